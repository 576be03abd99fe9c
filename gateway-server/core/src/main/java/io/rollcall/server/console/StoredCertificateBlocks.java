package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleAdmission.CertificateBlock;
import io.rollcall.adminui.ConsoleAdmission.MemberCertificate;
import io.rollcall.adminui.ConsoleStore;
import io.rollcall.adminui.ConsoleStore.Change;
import io.rollcall.adminui.StoredRecords;
import io.rollcall.server.auth.identity.Caller;
import io.rollcall.server.auth.trust.CertificateBlocklist;
import io.rollcall.server.namespace.NamespaceName;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores the certificates that administrators have blocked. Each entry is keyed by the certificate's holder (a node or
 * an operator) and the certificate's serial number. Thread-safe.
 */
public final class StoredCertificateBlocks implements CertificateBlocklist {
    private final StoredRecords<CertificateBlock> blocks;
    private volatile Consumer<NamespaceName> onChange = namespace -> {};

    /** @throws IOException if the store is unreadable or corrupt */
    public StoredCertificateBlocks(ConsoleStore store) throws IOException {
        blocks = new StoredRecords<>(
                store,
                ConsoleStore.Kind.CERTIFICATE_BLOCK,
                CertificateBlock.class,
                block -> onChange.accept(new NamespaceName(block.certificate().namespace())));
    }

    /**
     * Sets the listener that is called after a certificate is blocked or unblocked, on this gateway or another. The
     * listener must not block.
     */
    public void onChange(Consumer<NamespaceName> listener) {
        onChange = listener;
    }

    @Override
    public boolean contains(Caller holder, String serial) {
        return blocks.get(key(holder.toString(), serial)).isPresent();
    }

    Optional<CertificateBlock> find(MemberCertificate certificate) {
        return blocks.get(key(certificate));
    }

    /** Returns all blocked certificates, most recently blocked first. */
    List<CertificateBlock> all() {
        return blocks.all().stream()
                .sorted(Comparator.comparing(CertificateBlock::at).reversed())
                .toList();
    }

    int count(String namespace) {
        return blocks.matching(block -> block.certificate().namespace().equals(namespace))
                .size();
    }

    void add(CertificateBlock block, List<Change> conditions) throws IOException {
        blocks.replace(key(block.certificate()), null, block, conditions);
    }

    void remove(CertificateBlock block, List<Change> conditions) throws IOException {
        blocks.replace(key(block.certificate()), block, null, conditions);
    }

    private static String key(MemberCertificate certificate) {
        return key(certificate.member(), certificate.serial());
    }

    private static String key(String member, String serial) {
        return member + "/" + serial;
    }
}

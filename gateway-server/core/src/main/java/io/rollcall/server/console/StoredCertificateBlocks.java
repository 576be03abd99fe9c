package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleAdmission.CertificateBlock;
import io.rollcall.adminui.ConsoleAdmission.MemberCertificate;
import io.rollcall.adminui.ConsoleStore;
import io.rollcall.adminui.StoredRecords;
import io.rollcall.server.identity.Caller;
import io.rollcall.server.identity.CertificateBlocks;
import io.rollcall.server.namespace.NamespaceName;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The certificates that administrators have blocked, by member and serial number. Thread-safe. */
public final class StoredCertificateBlocks implements CertificateBlocks {
    private final StoredRecords<CertificateBlock> blocks;
    private volatile Consumer<NamespaceName> onChange = namespace -> {};

    /** @throws IOException if the store cannot be read, or is damaged */
    public StoredCertificateBlocks(ConsoleStore store) throws IOException {
        blocks = new StoredRecords<>(
                store,
                ConsoleStore.Kind.CERTIFICATE_BLOCK,
                CertificateBlock.class,
                block -> onChange.accept(new NamespaceName(block.certificate().namespace())));
    }

    /** @param listener called after each change, also by another gateway; must return at once */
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

    /** Returns all, the latest first. */
    List<CertificateBlock> all() {
        return blocks.all().stream()
                .sorted(Comparator.comparing(CertificateBlock::at).reversed())
                .toList();
    }

    int count(String namespace) {
        return blocks.keys(block -> block.certificate().namespace().equals(namespace))
                .size();
    }

    void add(CertificateBlock block) throws IOException {
        blocks.put(key(block.certificate()), block);
    }

    void remove(MemberCertificate certificate) throws IOException {
        blocks.remove(key(certificate));
    }

    private static String key(MemberCertificate certificate) {
        return key(certificate.member(), certificate.serial());
    }

    private static String key(String member, String serial) {
        return member + "/" + serial;
    }
}

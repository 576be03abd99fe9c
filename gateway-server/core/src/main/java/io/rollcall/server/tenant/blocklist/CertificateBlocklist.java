package io.rollcall.server.tenant.blocklist;

import static io.rollcall.server.access.limits.NamespaceBudget.RECORD_BYTES;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Stores the client certificates that administrators have blocked. Each entry is keyed by the certificate's holder (a
 * node, operator or reader) and the certificate's serial number. Thread-safe.
 *
 * <p>{@code TrustPolicies} consults the blocklist after a certificate's path has been validated. Open connections are
 * checked against the blocklist again whenever their namespace's trust policy changes.
 */
public final class CertificateBlocklist {
    private final StoredRecords<CertificateBlock> blocks;
    private volatile Consumer<NamespaceName> onChange = _ -> {};

    /** @throws IOException if the store is unreadable or corrupt */
    public CertificateBlocklist(RecordStore store, GatewayBudget budget) throws IOException {
        blocks = new StoredRecords<>(
                store,
                RecordStore.Kind.CERTIFICATE_BLOCK,
                CertificateBlock.class,
                (block, _, _) ->
                        onChange.accept(new NamespaceName(block.certificate().namespace())));
        blocks.meter(
                (block, count) -> budget.of(block.certificate().namespace()).addRecords(RECORD_BYTES * count));
    }

    /**
     * Sets the listener that is called after a certificate is blocked or unblocked, on this gateway or another. The
     * listener must not block.
     */
    public void onChange(Consumer<NamespaceName> listener) {
        onChange = listener;
    }

    /**
     * Returns whether the certificate is blocked. This method reads only memory, so event loops may call it.
     *
     * @param serial the certificate's serial number, in the format of {@link CallIdentity#serial()}
     */
    public boolean contains(Caller holder, String serial) {
        return blocks.get(key(holder.toString(), serial)).isPresent();
    }

    /** Returns the certificate's block, or empty if the certificate is not blocked. */
    public Optional<CertificateBlock> find(MemberCertificate certificate) {
        return blocks.get(key(certificate));
    }

    /** Returns all blocked certificates, most recently blocked first. */
    public List<CertificateBlock> all() {
        return blocks.all().stream()
                .sorted(Comparator.comparing(CertificateBlock::at).reversed())
                .toList();
    }

    /** Returns the number of blocked certificates in a namespace. */
    public int count(String namespace) {
        return blocks.matching(block -> block.certificate().namespace().equals(namespace))
                .size();
    }

    /** Stores a block, provided that all of the {@code conditions} hold. */
    public void add(CertificateBlock block, List<Change> conditions) throws IOException {
        blocks.replace(key(block.certificate()), null, block, conditions);
    }

    /** Deletes a block, provided that all of the {@code conditions} hold. */
    public void remove(CertificateBlock block, List<Change> conditions) throws IOException {
        blocks.replace(key(block.certificate()), block, null, conditions);
    }

    /** Deletes all blocks of a namespace, provided that all of the {@code conditions} hold. */
    public void removeAll(String namespace, List<Change> conditions) throws IOException {
        blocks.removeAll(block -> block.certificate().namespace().equals(namespace), conditions);
    }

    /** Returns the namespaces that have a block. */
    public Stream<String> namespaces() {
        return blocks.all().stream().map(block -> block.certificate().namespace());
    }

    private static String key(MemberCertificate certificate) {
        return key(certificate.member(), certificate.serial());
    }

    private static String key(String member, String serial) {
        return member + "/" + serial;
    }
}

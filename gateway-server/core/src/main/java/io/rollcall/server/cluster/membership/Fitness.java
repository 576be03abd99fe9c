package io.rollcall.server.cluster.membership;

import com.google.protobuf.ByteString;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.etcd.ChecksummedValue;
import java.io.IOException;
import java.util.Collection;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The work that a gateway can do as an owner, which the gateway publishes next to its {@link Member} record. The
 * names of this record's components are stored in etcd as JSON field names, so they must not change.
 *
 * @param namespaces the namespaces whose writes and leases the gateway can handle, or null if they are unknown
 * @param untrusted the configured namespaces whose callers the gateway cannot authenticate, because it has not loaded
 *     their trust files. The gateway may still serve such a namespace for other gateways.
 * @param canWrite false while the gateway cannot write its audit log, and therefore refuses all changes
 * @param configured the namespaces in the gateway's configuration file, or null if they are unknown
 */
public record Fitness(
        @Nullable Set<String> namespaces,
        Set<String> untrusted,
        boolean canWrite,
        @Nullable Set<String> configured) {
    /** The fitness of a gateway that has not reported one yet, and is assumed to serve everything. */
    public static final Fitness UNKNOWN = new Fitness(null, Set.of(), true, null);

    private static final Row<Fitness> ROW = Row.acrossVersions("fitness", Fitness.class);

    /** Returns the namespaces that at least one of the gateways reports as served. */
    public static SortedSet<String> servedByAny(Collection<Member> gateways) {
        return gateways.stream()
                .flatMap(gateway -> Stream.ofNullable(gateway.fitness().namespaces))
                .flatMap(Set::stream)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public boolean serves(String namespace) {
        return namespaces == null || namespaces.contains(namespace);
    }

    /** Returns whether the gateway's configuration file defines the namespace, or may define it. */
    public boolean hasConfigured(String namespace) {
        return configured == null || configured.contains(namespace);
    }

    /** Returns whether the gateway accepts calls from the namespace's nodes. */
    public boolean authenticates(String namespace) {
        return serves(namespace) && !untrusted.contains(namespace);
    }

    /** @throws IOException if the value is corrupt */
    static Fitness read(ByteString value) throws IOException {
        return ChecksummedValue.read(ROW, "", 0, value);
    }

    ByteString write() throws IOException {
        return ChecksummedValue.write(ROW, "", 0, this);
    }
}

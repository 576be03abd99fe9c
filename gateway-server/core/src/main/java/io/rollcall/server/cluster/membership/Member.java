package io.rollcall.server.cluster.membership;

import com.google.protobuf.ByteString;
import io.rollcall.net.HostPort;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.StorageFormat;
import io.rollcall.server.store.etcd.ChecksummedValue;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The membership record that a gateway publishes about itself. The names of this record's components are stored in
 * etcd as JSON field names, so they must not change.
 *
 * @param id the gateway's id, which is stored in the gateway's data directory
 * @param nodes the address to which nodes connect
 * @param console the address to which browsers connect
 * @param peers the address to which other gateways connect
 * @param peerId the SPIFFE ID that the gateway presents on its peer port
 * @param format the {@link StorageFormat} that the gateway writes
 * @param settings a hash of the gateway's value for each setting that must match on all gateways, by the setting's name
 * @param cannotWrite whether the gateway cannot write its audit log, and would refuse all changes as an owner
 * @param deletions the IDs of the unfinished namespace deletions that the gateway has seen. A deletion completes only
 *     after every running gateway has seen it.
 * @param reachability the peers that the gateway cannot reach
 * @param hasSteppedDown whether the gateway has stopped claiming slots (groups of namespaces) because it is
 *     partitioned from other gateways
 * @param isLeaving whether the gateway is shutting down and has stopped claiming slots
 * @param behind the gateway's replication lag, in etcd revisions
 * @param at the time at which the gateway published this record, on its own clock
 */
public record Member(
        String id,
        String nodes,
        String console,
        HostPort peers,
        String peerId,
        String version,
        int format,
        Instant since,
        Map<String, String> settings,
        boolean cannotWrite,
        Set<String> deletions,
        Reachability reachability,
        boolean hasSteppedDown,
        boolean isLeaving,
        long behind,
        Instant at) {
    private static final Row<Member> ROW = Row.acrossVersions("gateway", Member.class);

    public Member {
        deletions = Objects.requireNonNullElse(deletions, Set.of());
    }

    /**
     * Returns whether this record must be published immediately instead of at the next interval. That is the case
     * if, compared with {@code previous}, a field has changed that other gateways act on.
     */
    boolean needsImmediatePublish(@Nullable Member previous) {
        return previous == null
                || isLeaving != previous.isLeaving
                || hasSteppedDown != previous.hasSteppedDown
                || cannotWrite != previous.cannotWrite
                || !deletions.equals(previous.deletions)
                || !reachability.equals(previous.reachability);
    }

    /** @throws IOException if the value is corrupt */
    static Member read(ByteString value) throws IOException {
        return ChecksummedValue.read(ROW, "", 0, value);
    }

    ByteString write() throws IOException {
        return ChecksummedValue.write(ROW, "", 0, this);
    }
}

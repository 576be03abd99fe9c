package io.rollcall.server.cluster.membership;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.net.HostPort;
import io.rollcall.process.Build;
import io.rollcall.server.store.StorageFormat;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.Requests;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Publishes this gateway's membership record ({@link Member}) in etcd. The record is attached to this gateway's etcd
 * lease, so it disappears when the gateway stops. This class also writes a copy without a lease, from which
 * {@link AbsentGateways} can later tell that the gateway is missing.
 *
 * <p>Threading: {@link #publish} must be called from one thread. The other methods may be called from any thread.
 */
public final class MemberPublisher {
    /**
     * The interval at which each gateway republishes its membership record, which keeps values such as its replication
     * lag up to date.
     */
    static final Duration PUBLISH_INTERVAL = Duration.ofSeconds(5);

    private static final String BUILD = Build.current().toString();

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final String self;
    private final GatewayLease lease;
    private final Clock clock;
    private final Ticker ticker;
    private final Instant startedAt;

    private volatile String nodeAddress = "";
    private volatile String consoleUrl = "";
    private volatile @Nullable HostPort peerAddress;
    private volatile String peerId = "";
    private volatile Map<String, String> settings = Map.of();
    private volatile boolean isWritable = true;
    private volatile Set<String> deletions = Set.of();
    private volatile Reachability reachability = Reachability.FULL;
    private volatile boolean isLeaving;

    /** The etcd revision at which this gateway last published its record. */
    private long publishedRevision;

    private long publishedAt;
    private long publishedLease;
    private @Nullable Member lastPublished;

    /** @param self this gateway's id */
    public MemberPublisher(Etcd etcd, EtcdKeys keys, String self, GatewayLease lease, Clock clock, Ticker ticker) {
        this.etcd = etcd;
        this.keys = keys;
        this.self = self;
        this.lease = lease;
        this.clock = clock;
        this.ticker = ticker;
        this.startedAt = clock.instant();
    }

    /** Sets the address to which nodes connect, and the URL of the console. Nothing is published before this call. */
    public void advertise(String nodes, String console) {
        consoleUrl = console;
        nodeAddress = nodes;
    }

    /** Sets the address of this gateway's peer port, and the SPIFFE ID in this gateway's peer certificate. */
    public void advertisePeerPort(HostPort address, String id) {
        peerId = id;
        peerAddress = address;
    }

    /** Sets the hashes of this gateway's values for the settings that must be identical on all gateways, by name. */
    public void reportSettings(Map<String, String> latest) {
        settings = latest;
    }

    /** Returns the hashes that were last passed to {@link #reportSettings}. */
    public Map<String, String> settings() {
        return settings;
    }

    /** Sets whether this gateway can write its audit log. */
    public void reportWritable(boolean latest) {
        isWritable = latest;
    }

    /** Sets the IDs of the unfinished namespace deletions that this gateway has seen. */
    public void reportDeletions(Set<String> latest) {
        deletions = latest;
    }

    /** Sets the peers that this gateway cannot reach. */
    public void reportReachability(Reachability latest) {
        reachability = latest;
    }

    /** Marks this gateway as shutting down, so that other gateways do not wait for it to claim a slot. */
    public void reportLeaving() {
        isLeaving = true;
    }

    /**
     * Publishes the record if an update is due, and this gateway has a lease and has advertised all its ports.
     * Blocks while it calls etcd.
     *
     * @param hasSteppedDown whether this gateway has given up its slots because of a {@link PartialPartition}
     * @param appliedRevision the latest etcd revision that this gateway has applied
     */
    public void publish(boolean hasSteppedDown, long appliedRevision) throws IOException {
        long leaseId = lease.current().id();
        if (leaseId == 0 || nodeAddress.isEmpty() || peerAddress == null) {
            return;
        }
        Member member = new Member(
                self,
                nodeAddress,
                consoleUrl,
                peerAddress,
                peerId,
                BUILD,
                StorageFormat.ETCD.newest(),
                startedAt,
                settings,
                !isWritable,
                deletions,
                reachability,
                hasSteppedDown,
                isLeaving,
                Math.max(0, publishedRevision - appliedRevision),
                clock.instant());
        long now = ticker.read();
        if (leaseId != publishedLease
                || member.needsImmediatePublish(lastPublished)
                || now - publishedAt >= PUBLISH_INTERVAL.toNanos()) {
            write(member, leaseId, now);
        }
    }

    private void write(Member member, long leaseId, long now) throws IOException {
        ByteString record = member.write();
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(keys.gateway(self), record, leaseId))
                .addSuccess(Requests.put(keys.lastRecord(self), record, 0))
                .build());
        publishedRevision = response.getHeader().getRevision();
        publishedLease = leaseId;
        lastPublished = member;
        publishedAt = now;
    }
}

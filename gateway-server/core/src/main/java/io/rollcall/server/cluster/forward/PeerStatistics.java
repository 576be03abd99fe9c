package io.rollcall.server.cluster.forward;

import com.google.common.collect.Maps;
import io.rollcall.server.cluster.peer.PeerLinks;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counts the calls that this gateway has forwarded, and the peers that it can reach. Thread-safe. */
public final class PeerStatistics {
    /** The types of calls that a standby forwards to the owner of their namespace. */
    public enum CallType {
        WRITE,
        HEARTBEAT,
        CONSOLE_ACTION
    }

    private final PeerLinks links;
    private final Map<CallType, LongAdder> forwarded = Maps.toMap(List.of(CallType.values()), _ -> new LongAdder());

    PeerStatistics(PeerLinks links) {
        this.links = links;
    }

    void recordForwarded(CallType type) {
        counter(type).increment();
    }

    /** Returns the number of calls forwarded since startup, whatever their outcome. */
    public long forwarded(CallType type) {
        return counter(type).sum();
    }

    /** Returns the number of other running gateways that do, or do not, respond on their peer port. */
    public long peers(boolean isReachable) {
        return links.count(isReachable);
    }

    private LongAdder counter(CallType type) {
        return Objects.requireNonNull(forwarded.get(type));
    }
}

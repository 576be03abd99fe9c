package io.rollcall.server.cluster.membership;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.net.HostPort;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.KeyListener;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the gateways that share the store. Each gateway publishes a record under a key that is attached to that
 * gateway's etcd lease. Thread-safe.
 */
public final class Membership implements KeyListener {
    private static final Logger log = LoggerFactory.getLogger(Membership.class);

    private final EtcdKeys keys;
    private final String self;
    private final Ticker ticker;
    private final Map<String, RunningGateway> running = new ConcurrentHashMap<>();

    /**
     * A running gateway, as this gateway observes it in etcd.
     *
     * @param lease the etcd lease to which the running gateway's keys are attached
     * @param since the monotonic time at which the running gateway's record was first seen. {@link #candidates}
     *     measures the gateway's uptime from this time. The time is reset when the gateway recovers from a network
     *     partition that made it step down, or from being unable to write its audit log.
     */
    private record RunningGateway(Member gateway, long lease, long since) {}

    /**
     * @param self this gateway's id
     */
    public Membership(EtcdKeys keys, String self, Ticker ticker) {
        this.keys = keys;
        this.self = self;
        this.ticker = ticker;
    }

    /** Returns this gateway's id. */
    public String self() {
        return self;
    }

    /** Returns the running gateways, ordered by id. */
    public List<Member> all() {
        return running.values().stream()
                .map(RunningGateway::gateway)
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    /**
     * Returns the running gateway with the given ID. Returns empty for this gateway itself, and for a crashed gateway
     * whose peer address a newer gateway has taken.
     */
    public Optional<Member> findPeer(String id) {
        return Optional.ofNullable(running.get(id))
                .map(RunningGateway::gateway)
                .filter(member -> !id.equals(self) && !isReplaced(member));
    }

    /**
     * Returns whether a newer gateway has started at this member's peer address since the member last published its
     * record. The member must then have crashed, although its record remains until its lease expires.
     */
    boolean isReplaced(Member member) {
        for (RunningGateway other : running.values()) {
            Member successor = other.gateway();
            if (!successor.id().equals(member.id())
                    && successor.peers().equals(member.peers())
                    && successor.since().isAfter(member.at())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a gateway with this SPIFFE ID is running. */
    public boolean isRunning(String peerId) {
        return running.values().stream()
                .anyMatch(member -> peerId.equals(member.gateway().peerId()));
    }

    /** Returns the names of the settings whose values differ between this gateway and any other. */
    public SortedSet<String> differingSettings(Map<String, String> own) {
        SortedSet<String> differing = new TreeSet<>();
        for (RunningGateway other : running.values()) {
            Map<String, String> theirs = other.gateway().settings();
            own.forEach((name, value) -> {
                if (!value.equals(theirs.getOrDefault(name, value))) {
                    differing.add(name);
                }
            });
        }
        return differing;
    }

    /** Returns the etcd lease id of another gateway, provided that the gateway still advertises the given address. */
    Optional<Long> leaseOf(String id, HostPort peerAddress) {
        return Optional.ofNullable(running.get(id))
                .filter(member ->
                        !id.equals(self) && peerAddress.equals(member.gateway().peers()))
                .map(RunningGateway::lease);
    }

    /**
     * Returns the ids of the gateways that are eligible to own namespaces. A gateway is not eligible if it is shutting
     * down or has stepped down because of a network partition. Gateways other than this one must also have been running
     * for at least {@code minUptime}.
     */
    public List<String> candidates(Duration minUptime) {
        long now = ticker.read();
        return running.values().stream()
                .filter(member ->
                        !member.gateway().isLeaving() && !member.gateway().hasSteppedDown())
                .filter(member -> member.gateway().id().equals(self) || now - member.since() >= minUptime.toNanos())
                .map(member -> member.gateway().id())
                .sorted()
                .toList();
    }

    @Override
    public void reset(List<KeyValue> watched, long revision) {
        running.keySet()
                .retainAll(watched.stream()
                        .filter(value -> value.getKey().startsWith(keys.gateways()))
                        .map(value -> keys.gatewayId(value.getKey()))
                        .toList());
        watched.forEach(this::put);
    }

    @Override
    public void changed(Event event) {
        if (event.getType() == Event.EventType.PUT) {
            put(event.getKv());
        } else if (event.getKv().getKey().startsWith(keys.gateways())) {
            running.remove(keys.gatewayId(event.getKv().getKey()));
        }
    }

    private void put(KeyValue value) {
        if (value.getKey().startsWith(keys.gateways())) {
            try {
                String id = keys.gatewayId(value.getKey());
                Member published = Member.read(value.getValue());
                running.merge(
                        id,
                        new RunningGateway(published, value.getLease(), ticker.read()),
                        (known, now) -> known.gateway().hasSteppedDown()
                                        || known.gateway().cannotWrite()
                                ? now
                                : new RunningGateway(now.gateway(), now.lease(), known.since()));
            } catch (IOException e) {
                log.warn("ignoring an unreadable membership record, which another gateway version may have written", e);
            }
        }
    }
}

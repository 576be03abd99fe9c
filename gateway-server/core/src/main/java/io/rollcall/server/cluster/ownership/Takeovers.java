package io.rollcall.server.cluster.ownership;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.KeyListener;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Counts the slots that this gateway has taken over from other gateways. Thread-safe.
 *
 * <p>This listener must receive each etcd event after {@link Membership} does. It distinguishes a handover from a
 * failover by checking whether the previous owner still has a membership record.
 */
public final class Takeovers implements KeyListener {
    /** The reason why the previous owner no longer has the slot. */
    public enum Cause {
        /** The previous owner released the slot, for example at shutdown or to rebalance. */
        HANDOVER,
        /** The previous owner's etcd lease expired or was revoked. */
        FAILOVER
    }

    private final EtcdKeys keys;
    private final Membership membership;
    private final Map<ByteString, SlotState> slots = new HashMap<>();
    private final Map<Cause, Long> counts = new EnumMap<>(Cause.class);

    /**
     * The last known state of one slot's etcd key.
     *
     * @param owner the owner's id, or an empty string if the slot is vacant
     * @param cause why the previous owner no longer has the slot. Set only while the slot is vacant, and only if the
     *     previous owner was another gateway
     */
    private record SlotState(String owner, @Nullable Cause cause, long revision) {
        static final SlotState UNUSED = new SlotState("", null, 0);
    }

    public Takeovers(EtcdKeys keys, Membership membership) {
        this.keys = keys;
        this.membership = membership;
    }

    public synchronized long count(Cause cause) {
        return counts.getOrDefault(cause, 0L);
    }

    @Override
    public synchronized void reset(List<KeyValue> watched, long revision) {
        Set<ByteString> existing = watched.stream().map(KeyValue::getKey).collect(Collectors.toSet());
        for (ByteString deleted : Sets.difference(slots.keySet(), existing).immutableCopy()) {
            update(KeyValue.newBuilder()
                    .setKey(deleted)
                    .setModRevision(revision)
                    .build());
        }
        watched.forEach(this::update);
    }

    @Override
    public synchronized void changed(Event event) {
        update(event.getKv());
    }

    private void update(KeyValue value) {
        SlotState before = slots.getOrDefault(value.getKey(), SlotState.UNUSED);
        if (!value.getKey().startsWith(keys.slots()) || value.getModRevision() <= before.revision()) {
            return;
        }
        // The slot's key is attached to an etcd lease only while a gateway owns the slot. A key without a lease has
        // been released or deleted, so the slot is vacant.
        String owner = value.getLease() == 0 ? "" : value.getValue().toStringUtf8();
        Cause cause = before.owner().isEmpty() ? before.cause() : causeOfLoss(before.owner());
        if (cause != null && owner.equals(membership.self())) {
            counts.merge(cause, 1L, Long::sum);
        }
        slots.put(value.getKey(), new SlotState(owner, owner.isEmpty() ? cause : null, value.getModRevision()));
    }

    /**
     * Returns why another gateway no longer owns a slot, or null if {@code owner} is this gateway. If the previous
     * owner still has a membership record in etcd, it has handed the slot over. If its etcd lease had expired or been
     * revoked instead, that record would already be gone: etcd deletes a lease's keys in sorted order, and the
     * membership key sorts before the slot keys.
     */
    private @Nullable Cause causeOfLoss(String owner) {
        if (owner.equals(membership.self())) {
            return null;
        }
        return membership.all().stream().anyMatch(member -> member.id().equals(owner))
                ? Cause.HANDOVER
                : Cause.FAILOVER;
    }
}

package io.rollcall.client.internal.connection;

import com.google.protobuf.Message;
import io.rollcall.client.Revision;
import io.rollcall.v1.WatchNodesResponse;
import java.time.Duration;

/**
 * Describes how recent a gateway's state is, according to a reply to a read or a watch message (R2).
 *
 * @param age the time since the state was last known to be current, or zero if the state is current
 */
public record GatewayState(Revision revision, Duration age) {
    /**
     * At the same revision, a gateway counts as fresher only if its state is younger by this much. Gateways that lose
     * etcd together report slightly different ages, which must not attract all clients to one of them.
     */
    private static final Duration MIN_AGE_DIFFERENCE = Duration.ofSeconds(5);

    /** Limits a reported age, so that an extreme value cannot cause an overflow. */
    private static final long MAX_AGE_MILLIS = Duration.ofDays(3650).toMillis();

    static GatewayState of(Message reply) {
        return new GatewayState(Replies.revision(reply), ageOf(reply));
    }

    public static Duration ageOf(Message reply) {
        long millis = reply instanceof WatchNodesResponse watch
                ? watch.getStateAgeMs()
                : (long) reply.getField(reply.getDescriptorForType().findFieldByName("state_age_ms"));
        return Duration.ofMillis(Math.clamp(millis, 0, MAX_AGE_MILLIS));
    }

    boolean isCurrent() {
        return age.isZero();
    }

    /**
     * Returns whether this state is fresher than {@code stale}, so that the client should move to this state's gateway.
     * A gateway that has only just lost contact with etcd still reports an {@link #age} of zero, although its state may
     * be outdated. The revisions are therefore compared first, and the ages only break a tie.
     */
    boolean isFresherThan(GatewayState stale) {
        if (!revision.registryId().equals(stale.revision.registryId())) {
            return isCurrent();
        }
        if (revision.number() != stale.revision.number()) {
            return revision.number() > stale.revision.number();
        }
        return isCurrent() || age.plus(MIN_AGE_DIFFERENCE).compareTo(stale.age) < 0;
    }
}

package io.rollcall.server.cluster.ownership;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.membership.Member;
import io.rollcall.server.cluster.membership.Membership;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Raises an alarm for each namespace that this gateway serves, but that its owner does not serve. That state persists
 * only if no gateway can serve all the namespaces that share a slot. Not thread-safe.
 */
public final class UnfitOwnerAlarm {
    /** The time allowed for the owner to hand the slot over, or to load the namespace. */
    private static final Duration DELAY = Duration.ofSeconds(5);

    private final Membership membership;
    private final SlotClaimer slots;
    private final Alarms alarms;
    private final Ticker ticker;
    private Map<NamespaceName, Long> unservedSince = Map.of();

    public UnfitOwnerAlarm(Membership membership, SlotClaimer slots, Alarms alarms, Ticker ticker) {
        this.membership = membership;
        this.slots = slots;
        this.alarms = alarms;
        this.ticker = ticker;
    }

    /** @param served the namespaces that this gateway serves */
    void check(List<NamespaceName> served) {
        long now = ticker.read();
        Map<String, Member> peers = membership.all().stream()
                .collect(Collectors.toMap(Member::id, member -> member, (first, second) -> first, HashMap::new));
        if (peers.remove(membership.self()) == null) {
            return; // An owner cannot hand a slot over to a gateway that has not published its record yet.
        }
        Map<NamespaceName, Long> unserved = new HashMap<>();
        for (NamespaceName name : served) {
            Member owner = peers.get(slots.owner(name));
            if (owner != null && !owner.fitness().serves(name.value())) {
                long since = unservedSince.getOrDefault(name, now);
                unserved.put(name, since);
                if (now - since >= DELAY.toNanos()) {
                    raise(name, owner);
                }
            }
        }
        unservedSince.keySet().stream()
                .filter(name -> !unserved.containsKey(name))
                .forEach(name -> alarms.clear(Subject.of(AlarmType.UNFIT_OWNER, name)));
        unservedSince = unserved;
    }

    /** The namespace's users can read the alarm, so it must not name the other namespaces in the slot. */
    private void raise(NamespaceName namespace, Member owner) {
        boolean isConfigured = owner.fitness().untrusted().contains(namespace.value());
        alarms.raise(
                Subject.of(AlarmType.UNFIT_OWNER, namespace),
                "the namespace's owner, gateway " + owner.nodes()
                        + (isConfigured ? ", cannot load its trust files" : ", does not have it in its configuration"),
                "the namespace's writes and heartbeats are refused, because no other gateway can take over without"
                        + " interrupting another namespace",
                "give all gateways the same namespaces and trust files; the console's Gateways page shows what each"
                        + " gateway lacks");
    }
}

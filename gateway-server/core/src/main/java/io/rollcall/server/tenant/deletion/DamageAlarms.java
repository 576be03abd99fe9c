package io.rollcall.server.tenant.deletion;

import com.google.common.collect.Sets;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Registry;
import java.util.Map;
import java.util.Set;

/** Keeps an alarm active for each namespace whose stored data is damaged (D3). Not thread-safe. */
final class DamageAlarms {
    private final Registry registry;
    private final Alarms alarms;
    private Set<NamespaceName> raised = Set.of();

    DamageAlarms(Registry registry, Alarms alarms) {
        this.registry = registry;
        this.alarms = alarms;
    }

    /** Raises and clears the alarms. Call this method at startup, and then periodically. */
    void check() {
        Map<NamespaceName, String> damaged = registry.damaged();
        damaged.forEach((name, problem) -> alarms.raise(
                Subject.of(AlarmType.NAMESPACE_DAMAGED, name),
                "the namespace's stored data is damaged (" + problem + ")",
                "the namespace is not served, and backups fail or include the damage; other namespaces are not affected",
                "check the disk, and restore a backup into a new, empty store with 'rollcall-gateway restore'."
                        + " To discard the data instead, stop the namespace's nodes and run"
                        + " 'rollcall namespace delete " + name + "'"));
        Sets.difference(raised, damaged.keySet())
                .forEach(name -> alarms.clear(Subject.of(AlarmType.NAMESPACE_DAMAGED, name)));
        raised = damaged.keySet();
    }
}

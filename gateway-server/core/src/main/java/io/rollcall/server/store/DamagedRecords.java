package io.rollcall.server.store;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.text.Printable;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the {@link RecordStore}, and decides what happens when a stored record cannot be read. Thread-safe.
 *
 * <ul>
 *   <li>If the record belongs to a namespace, the gateway stops serving that namespace, and keeps serving all others.
 *       Ignoring the record would be unsafe, because it may have revoked someone's access (D3).
 *   <li>If the record holds past incidents, it is deleted, because no access decision depends on it (H5).
 *   <li>Any other damaged record prevents the gateway from starting. A gateway that is already running raises an alarm.
 * </ul>
 */
public final class DamagedRecords implements RecordStore {
    private static final Logger log = LoggerFactory.getLogger(DamagedRecords.class);

    private final RecordStore store;
    private final Map<NamespaceName, Map<String, Change>> removals = new ConcurrentHashMap<>();
    private final Map<NamespaceName, String> problems = new ConcurrentHashMap<>();
    private final Map<RecordId, String> gatewayWide = new ConcurrentHashMap<>();
    private volatile BiConsumer<NamespaceName, String> onQuarantine = (_, _) -> {};

    private record RecordId(Kind kind, String key) {}

    public DamagedRecords(RecordStore store) {
        this.store = store;
    }

    @Override
    public boolean quarantine(Kind kind, String key, String json) {
        if (kind.isHistory()) {
            discardHistory(new Change(kind, key, json, null));
            return true;
        }
        Optional<NamespaceName> namespace =
                NamespaceName.parse(key.split("/", 2)[0]).filter(_ -> kind.belongsToNamespace());
        namespace.ifPresent(name -> {
            String problem = "the " + kind + " record '" + Printable.line(key) + "' cannot be read";
            removals.computeIfAbsent(name, _ -> new ConcurrentHashMap<>())
                    .put(kind + "/" + key, new Change(kind, key, json, null));
            report(name, problem);
            onQuarantine.accept(name, problem);
        });
        if (namespace.isEmpty()) {
            gatewayWide.put(new RecordId(kind, key), json);
        }
        return namespace.isPresent();
    }

    /** Keeps an alarm active while a record that belongs to no namespace is known to be unreadable. */
    public void checkAlarm(Alarms alarms) {
        // The alarm names only the kinds of the damaged records. It omits their keys, because the keys of sessions and
        // API tokens are derived from secrets.
        String kinds = gatewayWide.keySet().stream()
                .map(id -> id.kind().name())
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        alarms.raiseIf(
                !kinds.isEmpty(),
                AlarmType.RECORD_DAMAGED,
                "stored records of the whole gateway cannot be read (" + kinds + "); the log names them",
                "access that depends on them is refused, backups fail, and a gateway that stops cannot start again",
                "if a newer release has written them, upgrade this gateway; otherwise, stop all gateways, and restore"
                        + " a backup into a new, empty store with 'rollcall-gateway restore FILE'");
    }

    /**
     * Stops reporting a gateway-wide record as damaged once it has been overwritten. If the new value is also
     * unreadable, the code that parses it reports the record again.
     */
    private void forgetIfReplaced(Kind kind, String key, @Nullable String latest) {
        gatewayWide.computeIfPresent(new RecordId(kind, key), (_, damaged) -> damaged.equals(latest) ? damaged : null);
    }

    /**
     * Deletes an unreadable record of past incidents. If the deletion fails, this method only logs a warning. The next
     * attempt to update the record will find that it is still unreadable, and call this method again.
     */
    private void discardHistory(Change removal) {
        String key = Printable.line(removal.key());
        log.warn("Deleting the {} record '{}', which cannot be read", removal.kind(), key);
        try {
            store.commit(List.of(removal));
        } catch (IOException e) {
            log.warn("Cannot delete the {} record '{}': {}", removal.kind(), key, e.getMessage());
        }
    }

    /**
     * Registers a listener that is told which namespaces have damaged records. It is called immediately for each of the
     * known {@link #problems}, and again whenever another damaged record is found. Each call passes the namespace and a
     * description of the damage.
     */
    public void onQuarantine(BiConsumer<NamespaceName, String> listener) {
        onQuarantine = listener;
        problems().forEach(listener);
    }

    /**
     * Marks a namespace as damaged. Callers also use this method for a record that can be parsed but has unusable
     * content.
     */
    public void report(NamespaceName namespace, String problem) {
        problems.putIfAbsent(namespace, problem);
    }

    /** Returns the namespaces that have a damaged record, each with a description of the first one. */
    public Map<NamespaceName, String> problems() {
        return Map.copyOf(problems);
    }

    public boolean affects(String namespace) {
        return NamespaceName.parse(namespace).filter(problems::containsKey).isPresent();
    }

    public boolean isEmpty() {
        return problems.isEmpty();
    }

    /**
     * Deletes a namespace's damaged records of the given kinds. A record that was overwritten after its damage was
     * found is kept. The namespace remains marked as damaged.
     */
    public void discard(NamespaceName namespace, Set<Kind> kinds) throws IOException {
        for (Change removal : removals.getOrDefault(namespace, Map.of()).values()) {
            if (kinds.contains(removal.kind())) {
                store.commit(List.of(removal));
            }
        }
    }

    /** Deletes all damaged records of a namespace, except those that were overwritten after their damage was found. */
    public void discardAll(NamespaceName namespace) throws IOException {
        discard(namespace, EnumSet.allOf(Kind.class));
    }

    /** Stops treating a namespace as damaged. Call this method when the namespace has been deleted. */
    public void forget(NamespaceName namespace) {
        removals.remove(namespace);
        problems.remove(namespace);
    }

    @Override
    public Map<String, String> all(Kind kind, Listener listener) throws IOException {
        return store.all(kind, (key, json) -> {
            forgetIfReplaced(kind, key, json);
            listener.changed(key, json);
        });
    }

    @Override
    public @Nullable String get(Kind kind, String key) throws IOException {
        return store.get(kind, key);
    }

    @Override
    public boolean commit(List<Change> changes) throws IOException {
        return store.commit(changes);
    }
}

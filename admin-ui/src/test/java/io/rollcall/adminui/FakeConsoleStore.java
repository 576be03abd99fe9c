package io.rollcall.adminui;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory {@link ConsoleStore} that can be reused across console restarts or shared by several consoles. After
 * {@code setFailing(true)}, every write throws and changes nothing.
 */
final class FakeConsoleStore implements ConsoleStore {
    private final Map<Kind, Map<String, String>> records = new TreeMap<>();
    private final Map<Kind, List<Listener>> listeners = new TreeMap<>();
    private final List<Change> unreported = new ArrayList<>();
    private boolean failing;

    private record Change(Kind kind, String key, @Nullable String json) {}

    synchronized void setFailing(boolean enabled) {
        failing = enabled;
    }

    /** Returns all records as text. */
    synchronized String content() {
        return records.toString();
    }

    /**
     * Delivers all record changes made since the previous call to the registered listeners. This simulates the
     * notifications sent by a store that several gateways share.
     */
    void notifyListeners() {
        List<Change> changes;
        Map<Kind, List<Listener>> recipients;
        synchronized (this) {
            changes = List.copyOf(unreported);
            recipients = Map.copyOf(listeners);
            unreported.clear();
        }
        changes.forEach(change -> recipients
                .getOrDefault(change.kind(), List.of())
                .forEach(listener -> listener.changed(change.key(), change.json())));
    }

    @Override
    public synchronized Map<String, String> all(Kind kind, Listener listener) {
        listeners.computeIfAbsent(kind, unused -> new ArrayList<>()).add(listener);
        return Map.copyOf(records.getOrDefault(kind, Map.of()));
    }

    @Override
    public synchronized void put(Kind kind, String key, String json) throws IOException {
        throwIfFailing();
        records.computeIfAbsent(kind, unused -> new TreeMap<>()).put(key, json);
        unreported.add(new Change(kind, key, json));
    }

    @Override
    public synchronized void remove(Kind kind, String key) throws IOException {
        throwIfFailing();
        records.getOrDefault(kind, new TreeMap<>()).remove(key);
        unreported.add(new Change(kind, key, null));
    }

    private void throwIfFailing() throws IOException {
        if (failing) {
            throw new IOException("disk full");
        }
    }
}

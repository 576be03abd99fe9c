package io.rollcall.server.admin;

import com.google.common.collect.Maps;
import io.rollcall.server.store.records.RecordStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory {@link RecordStore} that can be reused across console restarts or shared by several consoles. After
 * {@code setFailing(true)}, every write throws and changes nothing.
 */
public final class FakeRecordStore implements RecordStore {
    private final Map<Kind, Map<String, String>> records = new TreeMap<>();
    private final Map<Kind, List<Listener>> listeners = new TreeMap<>();
    private final List<Change> unreported = new ArrayList<>();
    private boolean failing;
    private Runnable beforeNextCommit = () -> {};
    private Runnable afterNextCommit = () -> {};

    /** Runs {@code race} at the start of the next commit, after the caller has made all of its checks. */
    synchronized void beforeNextCommit(Runnable race) {
        beforeNextCommit = race;
    }

    /** Runs {@code fault} after the next successful commit, before the caller receives the result. */
    synchronized void afterNextCommit(Runnable fault) {
        afterNextCommit = fault;
    }

    synchronized void setFailing(boolean enabled) {
        failing = enabled;
    }

    /** Returns all records as text, except for the history, which the gateway writes in the background. */
    synchronized String content() {
        return Maps.filterKeys(records, kind -> !kind.isHistory()).toString();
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
                .forEach(listener -> listener.changed(change.key(), change.replacement())));
    }

    @Override
    public synchronized Map<String, String> all(Kind kind, Listener listener) {
        listeners.computeIfAbsent(kind, _ -> new ArrayList<>()).add(listener);
        return Map.copyOf(records.getOrDefault(kind, Map.of()));
    }

    @Override
    public synchronized @Nullable String get(Kind kind, String key) {
        return records.getOrDefault(kind, Map.of()).get(key);
    }

    @Override
    public synchronized boolean commit(List<Change> changes) throws IOException {
        // The gateway writes its history in the background. Such a write must not trigger the hook that a test has
        // prepared for a request's commit.
        if (changes.stream()
                .anyMatch(change -> change.isWrite() && change.kind().isHistory())) {
            return apply(changes);
        }
        // Skip the hook for the write that records a token's use. That write precedes the request's checks, and the
        // simulated race must happen after them.
        if (!changes.stream().filter(Change::isWrite).map(Change::kind).toList().equals(List.of(Kind.API_TOKEN_USE))) {
            Runnable race = beforeNextCommit;
            beforeNextCommit = () -> {};
            race.run();
        }
        if (!apply(changes)) {
            return false;
        }
        Runnable fault = afterNextCommit;
        afterNextCommit = () -> {};
        fault.run();
        return true;
    }

    private boolean apply(List<Change> changes) throws IOException {
        throwIfFailing();
        if (!changes.stream().allMatch(change -> Objects.equals(change.expected(), get(change.kind(), change.key())))) {
            return false;
        }
        changes.stream()
                .filter(Change::isWrite)
                .forEach(change -> put(change.kind(), change.key(), change.replacement()));
        return true;
    }

    /** Writes a record unconditionally, or removes the record if {@code json} is null. */
    synchronized void put(Kind kind, String key, @Nullable String json) {
        unreported.add(new Change(kind, key, get(kind, key), json));
        records.computeIfAbsent(kind, _ -> new TreeMap<>()).compute(key, (_, _) -> json);
    }

    private void throwIfFailing() throws IOException {
        if (failing) {
            throw new IOException("disk full");
        }
    }
}

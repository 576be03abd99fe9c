package io.rollcall.server.registry;

import io.rollcall.server.failure.Refusal;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.watchdog.CheckIn;
import java.io.IOException;
import java.time.Clock;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The registries of all namespaces, over one store and one writer. Thread-safe.
 *
 * <p>A change goes one way: {@link Command decide} → {@link AuditSink record} → {@link RegistryStore commit} → apply →
 * {@link RegistryListener publish} → reply. See {@link RegistryWriter}.
 */
public final class Registry implements AutoCloseable {
    private final RegistryStore store;
    private final RegistryWriter writer;
    private final List<RegistryListener> listeners;
    private final Clock clock;
    /** Includes stored namespaces that are not served; guarded by this. */
    private final Map<NamespaceName, NamespaceRegistry> known = new HashMap<>();
    /** Replaced, never changed. */
    private volatile SortedMap<NamespaceName, NamespaceRegistry> served = Collections.emptySortedMap();
    /** By which this gateway decides, by slot; for the others another one does. Changes guarded by this. */
    private final Map<Integer, Tenure> tenures = new ConcurrentHashMap<>();

    private Registry(RegistryStore store, RegistryWriter writer, List<RegistryListener> listeners, Clock clock) {
        this.store = store;
        this.writer = writer;
        this.listeners = List.copyOf(listeners);
        this.clock = clock;
    }

    /** As {@link #open(RegistryStore, AuditSink, Collection, List, Clock, LongSupplier)}, without an audit log. */
    public static Registry open(
            RegistryStore store,
            Collection<NamespaceName> names,
            List<RegistryListener> listeners,
            Clock clock,
            LongSupplier nanos)
            throws IOException {
        return open(store, AuditSink.NONE, names, listeners, clock, nanos);
    }

    /**
     * Reads the store, passes its content to the listeners, and starts the writer. This gateway decides then, unless another
     * one that shares the store does.
     *
     * @param store closed by the caller, after the registry
     * @param audit records each change before its commit
     * @param clock for displayed times
     * @param nanos the monotonic clock
     * @throws IOException if the store cannot be read
     */
    public static Registry open(
            RegistryStore store,
            AuditSink audit,
            Collection<NamespaceName> names,
            List<RegistryListener> listeners,
            Clock clock,
            LongSupplier nanos)
            throws IOException {
        Registry registry = prepare(store, audit, names, listeners, clock, nanos);
        registry.writer.start();
        return registry;
    }

    /** Does all of it but start the writer. */
    static Registry prepare(
            RegistryStore store,
            AuditSink audit,
            Collection<NamespaceName> names,
            List<RegistryListener> listeners,
            Clock clock,
            LongSupplier nanos)
            throws IOException {
        Map<NamespaceName, StoredNamespace> stored = store.load();
        RegistryWriter writer = new RegistryWriter(store, audit, listeners, new StoreHealth(clock, nanos));
        Registry registry = new Registry(store, writer, listeners, clock);
        stored.forEach((name, namespace) -> registry.know(name, namespace.state()));
        store.follow(registry.new Following());
        writer.hearNews();
        names.forEach(name -> registry.serve(
                name,
                Optional.ofNullable(stored.get(name))
                        .map(StoredNamespace::history)
                        .orElse(List.of())));
        return registry;
    }

    private synchronized NamespaceRegistry know(NamespaceName name, NamespaceState state) {
        NamespaceRegistry namespace = new NamespaceRegistry(name, state, writer::wake);
        known.put(name, namespace);
        return namespace;
    }

    /**
     * Starts serving a namespace with its known state; no effect if it is already served. Its watchers begin with a
     * snapshot.
     */
    public void serve(NamespaceName name) {
        serve(name, List.of());
    }

    private synchronized void serve(NamespaceName name, List<LogEntry> history) {
        if (served.containsKey(name)) {
            return;
        }
        NamespaceRegistry namespace = known(name);
        List<LogEntry> upToNow = history.isEmpty()
                        || history.get(history.size() - 1).revision()
                                == namespace.state().revision()
                ? history
                : List.of(); // another gateway has committed since
        listeners.forEach(listener -> listener.begin(name, namespace.state(), upToNow));
        SortedMap<NamespaceName, NamespaceRegistry> more = new TreeMap<>(served);
        more.put(name, namespace);
        served = Collections.unmodifiableSortedMap(more);
        Tenure by = tenures.get(store.slot(name));
        if (by != null) {
            tellThatItDecides(namespace, by);
        }
    }

    /** Returns what is known of a namespace: nothing, if nobody has ever registered there. */
    private synchronized NamespaceRegistry known(NamespaceName name) {
        NamespaceRegistry namespace = known.get(name);
        if (namespace != null) {
            return namespace;
        }
        int slot = store.slot(name);
        Tenure by = tenures.get(slot);
        NamespaceState empty = NamespaceState.empty(clock.instant());
        NamespaceRegistry fresh = know(name, by == null ? empty : empty.startedAs(store.branch(slot)));
        fresh.decideBy(by);
        return fresh;
    }

    private void tellThatItDecides(NamespaceRegistry namespace, Tenure by) {
        listeners.forEach(listener -> listener.decides(namespace.name(), namespace.state(), by));
    }

    /** Does on the writer's thread what the store tells. */
    private final class Following implements RegistryStore.Follower {
        @Override
        public void decides(int slot, Tenure by) {
            writer.tell(() -> beginToDecide(slot, by));
        }

        @Override
        public CompletableFuture<Void> standsBy(int slot) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            writer.tell(() -> {
                standBy(slot);
                done.complete(null);
            });
            return done;
        }

        @Override
        public void committed(NamespaceName name, long branch, List<LogEntry> entries) {
            writer.tell(() -> follow(name, branch, entries));
        }

        @Override
        public void reloaded(Map<NamespaceName, StoredNamespace> namespaces) {
            writer.tell(() -> namespaces.forEach(Registry.this::replace));
        }
    }

    private synchronized void beginToDecide(int slot, Tenure by) {
        List<NamespaceRegistry> decided = of(slot);
        for (NamespaceRegistry namespace : decided) {
            namespace.publish(namespace.state().startedAs(store.branch(slot)));
            if (served.containsKey(namespace.name())) {
                tellThatItDecides(namespace, by);
            }
            namespace.decideBy(by); // its leases run now
        }
        tenures.put(slot, by);
    }

    private synchronized void standBy(int slot) {
        tenures.remove(slot);
        for (NamespaceRegistry namespace : of(slot)) {
            namespace.decideBy(null);
            if (served.containsKey(namespace.name())) {
                listeners.forEach(listener -> listener.standsBy(namespace.name()));
            }
        }
    }

    /** Returns the known namespaces of a slot. */
    private List<NamespaceRegistry> of(int slot) {
        return known.values().stream()
                .filter(namespace -> store.slot(namespace.name()) == slot)
                .toList();
    }

    /** Applies what is not known yet of changes that the store tells. */
    private void follow(NamespaceName name, long branch, List<LogEntry> entries) {
        NamespaceRegistry namespace = known(name);
        NamespaceState state = namespace.state().startedAs(branch);
        List<LogEntry> fresh = entries.stream()
                .filter(entry -> entry.revision() > namespace.state().revision())
                .toList();
        for (LogEntry entry : fresh) {
            state = entry.change().applyTo(state);
        }
        show(namespace, state, fresh);
    }

    private void replace(NamespaceName name, StoredNamespace stored) {
        NamespaceRegistry namespace = known(name);
        long before = namespace.state().revision();
        show(
                namespace,
                stored.state(),
                stored.history().stream()
                        .filter(entry -> entry.revision() > before)
                        .toList());
    }

    private void show(NamespaceRegistry namespace, NamespaceState state, List<LogEntry> entries) {
        if (state.revision() > namespace.state().revision()) {
            namespace.publish(state);
            if (served.containsKey(namespace.name())) {
                listeners.forEach(listener -> listener.committed(namespace.name(), state, entries));
            }
            namespace.answerAwaited();
        }
    }

    /**
     * Stops serving a namespace. Its state is kept in memory and in the store, and is used when it is served again.
     * Commands in flight are still executed.
     */
    public synchronized void unserve(NamespaceName name) {
        SortedMap<NamespaceName, NamespaceRegistry> fewer = new TreeMap<>(served);
        if (fewer.remove(name) != null) {
            served = Collections.unmodifiableSortedMap(fewer);
            if (tenures.containsKey(store.slot(name))) {
                listeners.forEach(listener -> listener.standsBy(name));
            }
            listeners.forEach(listener -> listener.end(name));
        }
    }

    /** Returns whether this gateway decides for any slot. */
    public boolean decides() {
        return !tenures.isEmpty();
    }

    /** Returns {@link RegistryStore#registryId}. */
    public String id() {
        return store.registryId();
    }

    /** Returns all namespaces served now, ordered by name. */
    public Collection<NamespaceRegistry> all() {
        return served.values();
    }

    public Optional<NamespaceRegistry> find(NamespaceName name) {
        return Optional.ofNullable(served.get(name));
    }

    /**
     * Returns the namespace of an authenticated caller.
     *
     * @throws io.rollcall.server.failure.RefusedException if it is no longer served
     */
    public NamespaceRegistry of(NamespaceName name) {
        NamespaceRegistry namespace = served.get(name);
        if (namespace == null) {
            throw Refusal.NOT_PERMITTED.because("namespace: not served by this gateway");
        }
        return namespace;
    }

    /** Returns the store's health: whether changes can be made durable now. */
    public StoreHealth storeHealth() {
        return writer.health();
    }

    /** Takes a turn of the writer, which was not started. */
    void turn() throws InterruptedException {
        writer.turn(0);
    }

    /** Returns the check-in of the writer's thread. */
    public CheckIn checkIn() {
        return writer.checkIn();
    }

    /** Executes the waiting commands and refuses later ones. Waits for the writer for a bounded time. */
    @Override
    public void close() {
        writer.close();
    }
}

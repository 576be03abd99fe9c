package io.rollcall.server.registry;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.threads.CatchAll;
import io.rollcall.server.base.threads.ThreadHeartbeat;
import io.rollcall.server.registry.NamespaceRegistry.Suspension;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import java.io.IOException;
import java.time.Clock;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The registries of all namespaces, which share one store and one writer. Thread-safe.
 *
 * <p>Every change follows the same path. The change is computed by a {@link Command}, written to the
 * {@link AuditSink audit log}, committed to the {@link RegistryStore store}, applied to the state in memory, and passed
 * to the {@link RegistryListener listeners}. Only then does the caller get a reply. See {@link RegistryWriter}.
 */
public final class Registry implements AutoCloseable {
    private final RegistryStore store;
    private final RegistryWriter writer;
    private final List<RegistryListener> listeners;
    private final Clock clock;
    private final ReadBarrier.Timeout readTimeout;
    /**
     * All known namespaces, including those that exist in the store but that this gateway does not serve. Updates
     * are guarded by {@code this}.
     */
    private final Map<NamespaceName, NamespaceRegistry> known = new ConcurrentHashMap<>();
    /**
     * The namespaces for which {@link #serve} was called. A namespace stays in this set while it is damaged or is being
     * deleted, although it is not served during that time. Guarded by {@code this}.
     */
    private final Set<NamespaceName> requested = new HashSet<>();

    /** The namespaces that are being deleted. Guarded by {@code this}. */
    private final Set<NamespaceName> deleting = new HashSet<>();

    /**
     * The namespaces whose stored registry data cannot be read, each with a description of the problem. Updates are
     * guarded by {@code this}.
     */
    private final Map<NamespaceName, String> damaged = new ConcurrentHashMap<>();

    /**
     * The namespaces for which a stored record other than the registry data cannot be read, for example the record of a
     * revoked certificate. Each value describes the problem. Guarded by {@code this}.
     */
    private final Map<NamespaceName, String> withDamagedRecords = new ConcurrentHashMap<>();

    /** The namespaces that this gateway currently serves. */
    private final SortedMap<NamespaceName, NamespaceRegistry> served = new ConcurrentSkipListMap<>();
    /**
     * The slots that this gateway owns, by slot number. A slot is a group of namespaces that have the same owner.
     * Updates are guarded by {@code this}.
     */
    private final Map<Integer, Ownership> ownerships = new ConcurrentHashMap<>();

    private volatile BiFunction<NamespaceName, Integer, Machine> machines = (_, _) -> Machine.UNKNOWN;

    /** See {@link #startAt}. Guarded by {@code this}. */
    private ToLongFunction<NamespaceName> firstRevisions = _ -> 0;

    /**
     * Loads the store, passes its contents to the listeners, and starts the writer thread. If the store is not shared,
     * this gateway owns all namespaces. If the store is shared, other gateways may own some or all of the namespaces.
     *
     * @param store the store, which the caller must close after closing the registry
     * @param audit logs each change before it is committed
     * @param clock the wall clock, for displayed times
     * @throws IOException if the store cannot be read
     */
    public static Registry open(
            RegistryStore store,
            AuditSink audit,
            Collection<NamespaceName> names,
            List<RegistryListener> listeners,
            Clock clock,
            Ticker ticker)
            throws IOException {
        Registry registry =
                new Registry(store, audit, names, listeners, clock, ticker, ReadBarrier.Timeout.THREE_SECONDS);
        registry.writer.start();
        return registry;
    }

    /** Opens the registry like {@link #open}, but does not start the writer thread. */
    Registry(
            RegistryStore store,
            AuditSink audit,
            Collection<NamespaceName> names,
            List<RegistryListener> listeners,
            Clock clock,
            Ticker ticker,
            ReadBarrier.Timeout readTimeout)
            throws IOException {
        Map<NamespaceName, StoredNamespace> stored = store.load();
        this.store = store;
        this.writer = new RegistryWriter(store, audit, listeners, clock, ticker);
        this.listeners = List.copyOf(listeners);
        this.clock = clock;
        this.readTimeout = readTimeout;

        stored.forEach((name, namespace) -> addNamespace(name, namespace.state()));
        store.damaged().forEach(this::markDamaged);
        store.follow(new StoreFollower());
        writer.runScheduledTasks();
        for (NamespaceName name : names) {
            serve(name, stored.containsKey(name) ? stored.get(name).history() : List.of());
        }
    }

    /**
     * Makes the writer divide its time equally among tenants, so that a team with many namespaces gets no more of it
     * than a single namespace (I4). Until this call, each namespace counts as a tenant of its own.
     */
    void shareAmong(Tenants tenants) {
        writer.shareAmong(tenants);
    }

    private synchronized NamespaceRegistry addNamespace(NamespaceName name, NamespaceState state) {
        NamespaceRegistry namespace = new NamespaceRegistry(name, state, writer::wake, readTimeout);
        known.put(name, namespace);
        return namespace;
    }

    /**
     * Starts serving a namespace from its last known state. Does nothing if the namespace is already served. No change
     * history is loaded, so watchers of the namespace must start from a snapshot. A namespace that is damaged or is
     * being deleted is served only once that condition has ended.
     */
    public void serve(NamespaceName name) {
        serve(name, List.of());
    }

    private synchronized void serve(NamespaceName name, List<LogEntry> history) {
        requested.add(name);
        NamespaceRegistry namespace = getOrCreate(name);
        if (served.containsKey(name) || namespace.isSuspended() || !advanceToFirstRevision(namespace)) {
            return;
        }
        List<LogEntry> currentHistory = history.isEmpty()
                        || history.getLast().revision() == namespace.state().revision()
                ? history
                // Discard the history as outdated: another gateway committed changes after the history was loaded.
                : List.of();
        listeners.forEach(listener -> listener.begin(name, namespace.state(), currentHistory));
        served.put(name, namespace);
        Ownership ownership = ownerships.get(store.slot(name));
        if (ownership != null) {
            notifyPromoted(namespace, ownership);
        }
    }

    /**
     * Sets the revision at which each namespace begins. Once the store has {@linkplain #forget forgotten} a name,
     * it no longer has the name's last revision, but a new namespace of that name must still begin above it. Call this
     * method before any command is submitted.
     *
     * @param lookup must return the same value for the life of a namespace, at every gateway, and must not block
     */
    public synchronized void startAt(ToLongFunction<NamespaceName> lookup) {
        firstRevisions = lookup;
        all().forEach(this::advanceToFirstRevision);
    }

    /**
     * Gives a new namespace its first revision. Returns false if the namespace must not be served, because its data is
     * older than that revision, and so belongs to an earlier namespace of the same name (I1). A gateway has such data
     * if it missed the whole deletion, until it has reloaded the registry.
     */
    private boolean advanceToFirstRevision(NamespaceRegistry namespace) {
        NamespaceState state = namespace.state();
        long first = firstRevisions.applyAsLong(namespace.name());
        if (state.revision() < first && !state.isEmpty()) {
            markDamaged(namespace.name(), "its nodes belong to an earlier namespace of the same name");
            return false;
        }
        if (state.revision() < first) {
            publishIfNewer(namespace, state.restartedAt(first, clock.instant()), List.of());
        }
        return true;
    }

    /** Returns the registry of a namespace, creating an empty one if no node has ever registered in that namespace. */
    private synchronized NamespaceRegistry getOrCreate(NamespaceName name) {
        NamespaceRegistry namespace = known.get(name);
        if (namespace != null) {
            return namespace;
        }
        int slot = store.slot(name);
        Ownership ownership = ownerships.get(slot);
        NamespaceState empty = NamespaceState.empty(clock.instant());
        NamespaceRegistry created = addNamespace(name, ownership == null ? empty : empty.startedAs(store.branch(slot)));
        created.setOwnership(ownership);
        return created;
    }

    private void notifyPromoted(NamespaceRegistry namespace, Ownership ownership) {
        listeners.forEach(listener -> listener.promoted(namespace.name(), namespace.state(), ownership));
    }

    /**
     * Receives notifications from the store when ownership changes or a commit is made, and passes each notification to
     * the writer thread.
     */
    private final class StoreFollower implements RegistryStore.Follower {
        @Override
        public void promoted(int slot, Ownership ownership) {
            writer.schedule(() -> promote(slot, ownership));
        }

        @Override
        public CompletableFuture<Void> demoted(int slot) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            writer.schedule(() -> {
                demote(slot);
                done.complete(null);
            });
            return done;
        }

        @Override
        public void committed(NamespaceName name, long branch, List<LogEntry> entries) {
            writer.schedule(() -> follow(name, branch, entries));
        }

        @Override
        public void reloaded(Map<NamespaceName, StoredNamespace> namespaces) {
            writer.schedule(() -> namespaces.forEach(Registry.this::replace));
        }

        @Override
        public void forgotten(NamespaceName name, long upTo) {
            writer.schedule(() -> {
                if (revision(name) <= upTo) {
                    discard(name);
                }
            });
        }

        @Override
        public void damaged(NamespaceName name, String problem) {
            writer.schedule(() -> markDamaged(name, problem));
        }

        @Override
        public void whenApplied(Runnable task) {
            writer.afterScheduledTasks(task);
        }
    }

    private synchronized void promote(int slot, Ownership ownership) {
        List<NamespaceRegistry> namespaces = of(slot);
        for (NamespaceRegistry namespace : namespaces) {
            namespace.publish(namespace.state().startedAs(store.branch(slot)));
            if (served.containsKey(namespace.name())) {
                notifyPromoted(namespace, ownership);
            }
            // Set the ownership last, so that commands are accepted only after the listeners have started tracking
            // leases.
            namespace.setOwnership(ownership);
        }
        ownerships.put(slot, ownership);
    }

    private synchronized void demote(int slot) {
        ownerships.remove(slot);
        for (NamespaceRegistry namespace : of(slot)) {
            namespace.setOwnership(null);
            if (served.containsKey(namespace.name())) {
                listeners.forEach(listener -> listener.demoted(namespace.name()));
            }
        }
    }

    /** Returns the known namespaces that belong to the given slot. */
    private List<NamespaceRegistry> of(int slot) {
        return known.values().stream()
                .filter(namespace -> store.slot(namespace.name()) == slot)
                .toList();
    }

    /** Applies the changes reported by the store, skipping any that have already been applied. */
    private void follow(NamespaceName name, long branch, List<LogEntry> entries) {
        NamespaceRegistry namespace = getOrCreate(name);
        NamespaceState state = namespace.state().startedAs(branch);
        List<LogEntry> newEntries = unapplied(namespace, entries);
        if (!newEntries.isEmpty() && newEntries.getFirst().revision() > state.revision() + 1) {
            // These are the first changes of a new namespace that this gateway does not serve yet.
            state = state.restartedAt(newEntries.getFirst().revision() - 1, clock.instant());
        }
        for (LogEntry entry : newEntries) {
            state = entry.change().applyTo(state);
        }
        publishIfNewer(namespace, state, newEntries);
    }

    private static List<LogEntry> unapplied(NamespaceRegistry namespace, List<LogEntry> entries) {
        long applied = namespace.state().revision();
        return entries.stream().filter(entry -> entry.revision() > applied).toList();
    }

    private void replace(NamespaceName name, StoredNamespace stored) {
        NamespaceRegistry namespace = getOrCreate(name);
        NamespaceState state =
                namespace.isOwner() ? stored.state().startedAs(store.branch(store.slot(name))) : stored.state();
        publishIfNewer(namespace, state, unapplied(namespace, stored.history()));
        markIntact(name);
    }

    private void publishIfNewer(NamespaceRegistry namespace, NamespaceState state, List<LogEntry> entries) {
        // Hold the lock, because another thread may be starting to serve this namespace. That thread could otherwise
        // pass the previous state to the listeners as their initial state, and they would miss this update.
        try {
            synchronized (this) {
                if (state.revision() > namespace.state().revision()) {
                    namespace.publish(state);
                    if (served.containsKey(namespace.name())) {
                        listeners.forEach(listener -> listener.committed(namespace.name(), state, entries));
                    }
                }
            }
        } finally {
            namespace.barrier().applied(namespace.state().revision());
        }
    }

    /**
     * Stops serving a namespace. Its state remains in memory and in the store, and is reused if the namespace is served
     * again. Commands in flight are still executed.
     */
    public synchronized void unserve(NamespaceName name) {
        requested.remove(name);
        stopServing(name);
    }

    private void stopServing(NamespaceName name) {
        if (served.remove(name) != null) {
            if (ownerships.containsKey(store.slot(name))) {
                listeners.forEach(listener -> listener.demoted(name));
            }
            if (isDamaged(name)) {
                listeners.forEach(listener -> listener.endAsDamaged(name));
            } else {
                listeners.forEach(listener -> listener.end(name));
            }
        }
    }

    private synchronized void markDamaged(NamespaceName name, String problem) {
        damaged.put(name, problem);
        updateSuspension(name);
    }

    /**
     * Stops serving a namespace because one of its stored records other than the registry data cannot be read, for
     * example the record of a revoked certificate. Deleting the namespace clears this mark (see {@link #endDeletion}),
     * so that a new namespace of the same name can be served.
     */
    public synchronized void markRecordsDamaged(NamespaceName name, String problem) {
        withDamagedRecords.put(name, problem);
        updateSuspension(name);
    }

    private synchronized void markIntact(NamespaceName name) {
        if (damaged.remove(name) != null) {
            updateSuspension(name);
        }
    }

    private void updateSuspension(NamespaceName name) {
        Suspension ifKept = damaged().containsKey(name) ? Suspension.DAMAGED : Suspension.NONE;
        NamespaceRegistry namespace = getOrCreate(name);
        namespace.setSuspension(deleting.contains(name) ? Suspension.DELETING : ifKept);
        if (namespace.isSuspended()) {
            stopServing(name);
        } else if (requested.contains(name)) {
            serve(name);
        }
    }

    /** Stops serving a namespace until {@link #endDeletion}, and refuses its queued commands. */
    public synchronized void beginDeletion(NamespaceName name) {
        deleting.add(name);
        updateSuspension(name);
    }

    /**
     * {@linkplain EraseNamespace Erases} a namespace that is being deleted and that this gateway {@link #owns}.
     *
     * @param expectedRevision the {@link #revision} that the namespace must still have
     * @return a future with the revision of the empty state, which completes once that state is durable
     */
    public CompletableFuture<Long> erase(NamespaceName name, long expectedRevision) {
        return getOrCreate(name)
                .submit(new EraseNamespace(expectedRevision, damaged.containsKey(name), clock.instant()))
                .thenApply(revision -> {
                    markIntact(name);
                    return revision;
                });
    }

    /**
     * Ends the deletion of a namespace at this gateway, and allows a new namespace of the same name to be served. Call
     * {@link #dropRuntime} first.
     */
    public synchronized void endDeletion(NamespaceName name) {
        deleting.remove(name);
        withDamagedRecords.remove(name);
        updateSuspension(name);
    }

    /** Discards the {@link NamespaceRuntime} of a namespace that no longer exists. */
    public void dropRuntime(NamespaceName name) {
        getOrCreate(name).dropRuntime();
    }

    /** Returns the names that this gateway has a state for, whether or not they are served. */
    public List<NamespaceName> names() {
        return List.copyOf(known.keySet());
    }

    /**
     * Returns whether this gateway may {@link #forget} a name. The name must have no data and a revision below
     * {@code floor}, and must be neither served, damaged nor being deleted. If its revision is in the store, only the
     * owner may remove it, and the other gateways follow.
     */
    public synchronized boolean canForget(NamespaceName name, long floor) {
        NamespaceRegistry namespace = known.get(name);
        if (namespace == null || namespace.isSuspended() || requested.contains(name)) {
            return false;
        }
        NamespaceState state = namespace.state();
        return state.isEmpty() && state.revision() < floor && (owns(name) || !state.isStored());
    }

    /**
     * Removes a name from memory and from the store, if {@link #canForget} allows it. The caller must ensure that any
     * later namespace of this name {@linkplain #startAt begins} at {@code floor} or above.
     */
    public CompletableFuture<Void> forget(NamespaceName name, long floor) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        writer.schedule(() -> CatchAll.failureOf(() -> forgetOnWriter(name, floor))
                .ifPresentOrElse(done::completeExceptionally, () -> done.complete(null)));
        return done;
    }

    private void forgetOnWriter(NamespaceName name, long floor) throws IOException {
        if (canForget(name, floor)) {
            if (owns(name)) {
                store.forget(name);
            }
            discard(name);
        }
    }

    /** Discards what this gateway has of a namespace that the store no longer has. */
    private synchronized void discard(NamespaceName name) {
        if (served.containsKey(name) && getOrCreate(name).state().isEmpty()) {
            return; // A new namespace has just taken the name.
        }
        stopServing(name);
        known.remove(name);
        damaged.remove(name);
        if (requested.contains(name) || deleting.contains(name) || withDamagedRecords.containsKey(name)) {
            updateSuspension(name);
        }
    }

    /**
     * Makes the writer refuse the commands of revoked callers (E4). The writer checks the caller immediately before it
     * executes a command. If a node registers while it is being revoked, the registration is therefore either refused,
     * or is committed before the revocation removes the node.
     *
     * <p>The check can also refuse a legitimate node that has just enrolled at another gateway, because the record of
     * its enrollment may not have reached this gateway yet. If a call that was forwarded to this gateway is refused by
     * this check, the forwarding gateway therefore retries it.
     *
     * @param isRevoked tests whether a caller is revoked; must neither block nor throw
     */
    public void refuseCallers(Predicate<CallIdentity> isRevoked) {
        writer.refuseCallers(isRevoked);
    }

    /**
     * Makes the writer refuse registrations in a throwaway namespace that is about to be deleted because it is idle
     * (E7).
     *
     * <p>Before the gateway deletes such a namespace, it submits a command that checks one last time that the namespace
     * is idle. If {@code isClosing} is already true at that point, the check is reliable: it sees every accepted
     * registration, and no registration can be accepted after it.
     *
     * @param isClosing tests whether a namespace is about to be deleted; must neither block nor throw
     */
    public void refuseRegistrations(Predicate<NamespaceName> isClosing) {
        writer.refuseRegistrations(isClosing);
    }

    /**
     * Sets the function that tells the registry on which machine a node runs.
     *
     * @param lookup returns the machine for a namespace and a node ID; must neither block nor throw
     */
    public void describeMachines(BiFunction<NamespaceName, Integer, Machine> lookup) {
        machines = lookup;
    }

    public Machine machine(NamespaceName namespace, int node) {
        return machines.apply(namespace, node);
    }

    /** Returns the namespaces that are not served because their data cannot be read (D3), each with the problem. */
    public Map<NamespaceName, String> damaged() {
        Map<NamespaceName, String> all = new HashMap<>(withDamagedRecords);
        all.putAll(damaged);
        return all;
    }

    /** Returns whether a namespace is among the {@link #damaged} ones, and is not being deleted. Never blocks. */
    public boolean isDamaged(NamespaceName name) {
        return suspensionOf(name) == Suspension.DAMAGED;
    }

    private Suspension suspensionOf(NamespaceName name) {
        NamespaceRegistry namespace = known.get(name);
        return namespace == null ? Suspension.NONE : namespace.suspension();
    }

    /** Returns whether the namespace's registry data was readable, so that its {@link #revision} is known. */
    public boolean isReadable(NamespaceName name) {
        return !damaged.containsKey(name);
    }

    /** Returns the states of the namespaces that have data, whether or not they are served. */
    public synchronized Map<NamespaceName, NamespaceState> withData() {
        return known.values().stream()
                .filter(namespace -> !namespace.state().isEmpty())
                .collect(Collectors.toMap(NamespaceRegistry::name, NamespaceRegistry::state));
    }

    /** Returns the latest known revision of a namespace, whether or not it is served. */
    public synchronized long revision(NamespaceName name) {
        NamespaceRegistry namespace = known.get(name);
        return namespace == null ? 0 : namespace.state().revision();
    }

    /** Returns whether this gateway owns a namespace, whether or not it is served. */
    public boolean owns(NamespaceName name) {
        return ownerships.containsKey(store.slot(name));
    }

    /** Returns whether this gateway owns at least one slot (a group of namespaces with the same owner). */
    public boolean ownsAnySlot() {
        return !ownerships.isEmpty();
    }

    /** Returns {@link RegistryStore#registryId}. */
    public String id() {
        return store.registryId();
    }

    /** Returns all currently served namespaces, ordered by name. */
    public Collection<NamespaceRegistry> all() {
        return List.copyOf(served.values());
    }

    public Optional<NamespaceRegistry> find(NamespaceName name) {
        return Optional.ofNullable(served.get(name));
    }

    /**
     * Returns the registry of the given namespace, for use in a call that has already been authenticated.
     *
     * @throws io.rollcall.server.base.error.RefusedException if the namespace is no longer served
     */
    public NamespaceRegistry of(NamespaceName name) {
        NamespaceRegistry namespace = served.get(name);
        if (namespace == null) {
            throw notServed(suspensionOf(name));
        }
        return namespace;
    }

    /**
     * Returns the runtime state of a namespace, whether or not it is served. An unknown name gets an entry, so
     * do not pass a name that an unauthenticated client has chosen.
     */
    public NamespaceRuntime runtime(NamespaceName name) {
        NamespaceRegistry namespace = known.get(name);
        return (namespace != null ? namespace : getOrCreate(name)).runtime();
    }

    static RefusedException notServed(Suspension suspension) {
        return suspension == Suspension.DAMAGED
                ? RefusedException.namespaceDamaged()
                : Refusal.NOT_PERMITTED.because("the namespace is not served by this gateway");
    }

    /** Returns the object that reports whether this gateway's copy of the state is up to date with the store. */
    public Freshness freshness() {
        return store.freshness();
    }

    /** Returns the wall clock from which the times in the state are taken. */
    public Clock clock() {
        return clock;
    }

    /** Returns the store's health, which indicates whether changes can currently be made durable. */
    public StoreHealth storeHealth() {
        return writer.health();
    }

    /**
     * Runs one iteration of the writer's loop on the calling thread, for tests. The writer thread must not have been
     * started.
     */
    void turn() throws InterruptedException {
        writer.turn(0);
    }

    /** Returns the writer thread's progress signal, which is used to detect that the thread has hung. */
    public ThreadHeartbeat writerHeartbeat() {
        return writer.heartbeat();
    }

    /**
     * Refuses new commands and lets the writer thread execute the commands that are already queued. Waits a limited
     * time for that thread to finish.
     */
    @Override
    public void close() {
        writer.close();
    }
}

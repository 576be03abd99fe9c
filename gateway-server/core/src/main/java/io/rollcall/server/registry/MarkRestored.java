package io.rollcall.server.registry;

import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Prepares the state of a namespace from a backup, before any gateway serves it (B11). See {@link Restored}. */
public final class MarkRestored {
    private MarkRestored() {}

    /**
     * The changes that a restore adds to a namespace.
     *
     * @param before the state to which the entries apply
     */
    public record Marked(NamespaceState before, List<LogEntry> entries, NamespaceState after) {
        /** Returns the namespace with these changes, given what was stored for it, if anything. */
        public StoredNamespace appliedTo(@Nullable StoredNamespace stored) {
            List<LogEntry> history = new ArrayList<>();
            if (stored != null && stored.state().revision() == before.revision()) {
                history.addAll(stored.history());
            }
            history.addAll(entries);
            return new StoredNamespace(after, history);
        }
    }

    /**
     * Returns the changes, or empty if the state belongs to an earlier namespace of the same name.
     *
     * @param stored the namespace's state, or null if no node had registered
     * @param firstRevision the revision at which the namespace begins (see {@link Registry#startAt})
     * @param branch a random number other than 0 for the {@linkplain Branches branch} of the changes
     */
    public static Optional<Marked> of(@Nullable NamespaceState stored, long firstRevision, long branch, Instant now) {
        NamespaceState state = stored == null ? NamespaceState.empty(now) : stored;
        if (state.revision() < firstRevision && !state.isEmpty()) {
            return Optional.empty();
        }
        NamespaceState before =
                (state.revision() < firstRevision ? state.restartedAt(firstRevision, now) : state).startedAs(branch);
        Draft draft = new Draft(before);
        mark(draft, now);
        return Optional.of(new Marked(before, draft.entries(ChangeCause.RESTORE, now), draft.state()));
    }

    private static void mark(Draft draft, Instant now) {
        NamespaceState state = draft.state();
        Bootstrap bootstrap = state.bootstrap();
        List<Restored.RefusedNode> refused =
                bootstrap.restored().map(Restored::refused).orElse(List.of());
        // The nodes that were joining may have become ready since the backup, and would never report that again. End
        // their sessions, so that they register as what they are now. If one of them had the grant, the epoch must
        // stay, because the cluster that it may have created has that number.
        Bootstrap kept = state.joiningBootstrapNode().isPresent() ? Bootstrap.open(bootstrap.epoch()) : bootstrap;
        draft.set(kept.with(kept.precautions().with(new Restored(now, true, refused, null, null))), now);
        state.liveNodes().filter(node -> node.role().isJoining()).forEach(draft::forgetSession);
    }
}

package io.rollcall.server.registry.simulation;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.Draft;
import io.rollcall.server.registry.MarkRestored;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeProcess;
import io.rollcall.server.registry.RestoreTimers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One namespace that runs the real commands, behind a network that reorders, loses and duplicates messages. */
final class SimulatedGateway {
    final BootstrapPolicy policy;
    NamespaceState state = NamespaceState.empty(Instant.EPOCH);
    int registryId;
    boolean isReliable;

    /** How often the registry has been restored or rolled back. */
    int rewinds;

    /** The process that registered last for each node. */
    final Map<NodeId, SimulatedSession> processes = new HashMap<>();

    /** The members that were closed by processes that still exist. */
    final List<ClosedMember> closed = new ArrayList<>();

    RestoreTimers restoreTimers = new RestoreTimers();

    private final Random random;
    private final List<Runnable> messages = new ArrayList<>();
    private final List<Runnable> duplicates = new ArrayList<>();

    SimulatedGateway(BootstrapPolicy policy, Random random) {
        this.policy = policy;
        this.random = random;
    }

    <R> R commit(Command<R> command) {
        Draft draft = new Draft(state);
        R reply = command.decide(draft);
        state = draft.state();
        return reply;
    }

    /** Sends a request. Exactly one of the two callbacks runs later. A timeout is reported as {@code NOT_READY}. */
    <R> void call(Supplier<R> request, Consumer<R> onReply, Consumer<Refusal> onFailure) {
        int calledRegistry = registryId;
        Supplier<Runnable> handle = () -> {
            try {
                if (registryId != calledRegistry) {
                    return () -> onFailure.accept(Refusal.NOT_READY); // No connection outlives its registry.
                }
                R reply = request.get();
                return () -> onReply.accept(reply);
            } catch (RefusedException e) {
                return () -> onFailure.accept(e.refusal());
            }
        };
        Runnable timeout = () -> onFailure.accept(Refusal.NOT_READY);
        int fate = isReliable ? -1 : random.nextInt(16);
        if (fate == 0 || fate == 1) {
            duplicates.add(handle::get);
        }
        messages.add(
                fate == 1 || fate == 2
                        ? timeout
                        : () -> {
                            Runnable reply = handle.get();
                            messages.add(fate == 3 || fate == 4 ? timeout : reply);
                        });
    }

    /** Delivers one message. Duplicates and requests that have timed out wait much longer than the others. */
    void deliver() {
        List<Runnable> queue = random.nextInt(isReliable ? 2 : 25) == 0 ? duplicates : messages;
        if (!queue.isEmpty()) {
            queue.remove(random.nextInt(queue.size())).run();
        }
    }

    void deliverAll() {
        while (!messages.isEmpty()) {
            messages.removeFirst().run();
        }
    }

    void discardDuplicates() {
        duplicates.clear();
    }

    boolean isLivingOn(@Nullable NodeProcess process) {
        return process != null && closed.stream().anyMatch(member -> process.equals(member.process));
    }

    /** Ends the process of a member, which may have closed other members before. */
    void endProcessOf(SimulatedMember member) {
        closed.removeIf(earlier -> Objects.equals(earlier.process, member.session.process));
    }

    /**
     * An operator stops each process whose close the registry may have missed, unless it hosts one of the given nodes.
     */
    void stopIdleProcessesWithMissedCloses(List<SimulatedMember> running) {
        List<NodeProcess> stopped = closed.stream()
                .filter(member -> member.isMissed() && running.stream().noneMatch(it -> it.runsIn(member.process)))
                .map(member -> member.process)
                .toList();
        closed.removeIf(member -> stopped.contains(member.process));
    }

    /** Returns to an older state without marking it, as a snapshot of the gateway's machine does. */
    void rollBack(NamespaceState snapshot) {
        rewinds++;
        replaceRegistry(snapshot);
    }

    void loseRegistry() {
        replaceRegistry(NamespaceState.empty(Instant.EPOCH));
    }

    void restore(NamespaceState backup) {
        rollBack(MarkRestored.of(backup, 0, 1, Instant.EPOCH).orElseThrow().after());
    }

    private void replaceRegistry(NamespaceState next) {
        state = next;
        registryId++;
        restoreTimers = new RestoreTimers();
        for (SimulatedSession process : processes.values()) {
            process.isDismissed = true;
            process.isReportedAsReached = false;
        }
    }
}

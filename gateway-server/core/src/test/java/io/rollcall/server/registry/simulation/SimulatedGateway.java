package io.rollcall.server.registry.simulation;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.Draft;
import io.rollcall.server.registry.MarkRestored;
import io.rollcall.server.registry.NamespaceState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One namespace that runs the real commands, behind a network that reorders, loses and duplicates messages. */
final class SimulatedGateway {
    final BootstrapPolicy policy;
    NamespaceState state = NamespaceState.empty(Instant.EPOCH);
    int registryId;
    boolean isReliable;

    /** The process that registered last for each node. */
    final Map<NodeId, SimulatedSession> processes = new HashMap<>();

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

    void loseRegistry() {
        replaceRegistry(NamespaceState.empty(Instant.EPOCH));
    }

    void restore(NamespaceState backup) {
        replaceRegistry(
                MarkRestored.of(backup, 0, 1, Instant.EPOCH).orElseThrow().after());
    }

    private void replaceRegistry(NamespaceState next) {
        state = next;
        registryId++;
        for (SimulatedSession process : processes.values()) {
            process.isDismissed = true;
            process.isReportedAsReached = false;
        }
    }
}

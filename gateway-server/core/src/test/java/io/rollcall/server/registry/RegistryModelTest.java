package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.api.registry.EncodedLists;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random commands against both the server and {@link RegistryModel}. After every step, the reply and the whole
 * state must match the model, and {@link RegistryInvariants} must hold. Earlier states must never be modified.
 *
 * <p>A failure message includes the random seed of the failing run. Pass {@code -Drollcall.seed=…} to repeat only that
 * run, or {@code -Drollcall.commands=…} to set the total number of commands.
 */
@Tag("e2e")
class RegistryModelTest {
    private static final int COMMANDS = Boolean.getBoolean("rollcall.all") ? 150_000 : 20_000;
    private static final int SHOWN_ON_FAILURE = 25;

    @Test
    void theRegistry_keepsItsGuarantees_forRandomCommandSequences() {
        Long seed = Long.getLong("rollcall.seed");
        if (seed != null) {
            new Run(seed).execute();
            return;
        }
        Random seeds = new Random();
        int commands = Integer.getInteger("rollcall.commands", COMMANDS);
        for (int done = 0; done < commands; ) {
            done += new Run(seeds.nextLong()).execute();
        }
    }

    /**
     * One random sequence of commands, starting from an empty namespace. Most sequences are short, so that the
     * bootstrap logic, which matters only in the first few commands, is tested often. A few sequences have thousands of
     * commands.
     */
    private static final class Run {
        private final long seed;
        private final int length;
        private final RegistryModel model = new RegistryModel();
        private final Map<RegistryModel.Session, Incarnation> incarnations = new HashMap<>();
        private final RandomCommands commands;
        private final SynchronousNamespace server = new SynchronousNamespace();
        private final RegistryInvariants invariants = new RegistryInvariants();
        private final EncodedLists lists = new EncodedLists();
        private final Map<NamespaceState, String> snapshots = new LinkedHashMap<>();
        private final Deque<String> recentLines = new ArrayDeque<>();

        Run(long seed) {
            this.seed = seed;
            Random random = new Random(seed);
            this.length = random.nextInt(400) == 0 ? 5000 : 10 + random.nextInt(30);
            this.commands = new RandomCommands(random, 1 + random.nextInt(5), model, incarnations);
        }

        int execute() {
            try {
                for (int now = 1; now <= length; now++) {
                    step(now);
                }
                checkOldStatesUnchanged();
                checkHistoryReplay();
            } catch (AssertionError | IOException | RuntimeException e) {
                throw new AssertionError(
                        e.getMessage() + "\nrepeat with -Drollcall.seed=" + seed + "; the last commands:\n"
                                + String.join("\n", recentLines),
                        e);
            }
            return length;
        }

        private void step(int now) throws IOException {
            ModelCommand command = commands.next();
            remember(now + ": " + command);
            NamespaceState before = server.state();
            int historySizeBefore = server.history().size();
            String viewBefore = model.view();

            String reply = command.runOn(server, now);
            remember("   " + reply);
            assertThat(reply).as("reply").isEqualTo(command.runOn(model, now));
            NamespaceState after = server.state();
            String view = model.view();
            if (!RegistryView.of(after).equals(view)) {
                assertThat(RegistryView.of(after)).as("state").isEqualTo(view);
            }
            if (view.equals(viewBefore) && !reply.startsWith("registered")) {
                assertThat(after.revision())
                        .as("revision after a command that changed nothing")
                        .isEqualTo(before.revision());
            }
            lists.check(after);
            recordIncarnation(command, reply);
            invariants.check(
                    command,
                    reply,
                    before,
                    after,
                    server.history().subList(historySizeBefore, server.history().size()));
            if (now % 7 == 0 && snapshots.size() < 100) {
                snapshots.put(after, after.toString());
            }
        }

        private void recordIncarnation(ModelCommand command, String reply) {
            if (command instanceof ModelCommand.Register register && reply.startsWith("registered")) {
                Incarnation incarnation = server.state()
                        .node(NodeId.of(register.node()))
                        .orElseThrow()
                        .session()
                        .incarnation();
                assertThat(incarnation.matches(register.incarnation())).isTrue();
                if (incarnation.implicit()) {
                    assertThat(incarnations)
                            .as("implicit sessions are all different")
                            .doesNotContainValue(incarnation);
                }
                incarnations.put(model.entries.get(register.node()).session, incarnation);
            }
        }

        private void checkOldStatesUnchanged() {
            snapshots.forEach((state, snapshot) -> {
                if (!state.toString().equals(snapshot)) {
                    assertThat(state).as("an old state").hasToString(snapshot);
                }
            });
        }

        private void checkHistoryReplay() {
            NamespaceState replayed = NamespaceState.empty(SynchronousNamespace.NOW);
            for (Change change : server.history()) {
                replayed = change.applyTo(replayed);
                String snapshot = snapshots.get(replayed);
                assertThat(snapshot == null || snapshot.equals(replayed.toString()))
                        .isTrue();
            }
            assertThat(replayed).isEqualTo(server.state());
        }

        private void remember(String line) {
            recentLines.add(line);
            if (recentLines.size() > 2 * SHOWN_ON_FAILURE) {
                recentLines.remove();
            }
        }
    }
}

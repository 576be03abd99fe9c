package io.rollcall.server.tenant.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.registry.ReportExit;
import io.rollcall.server.registry.ReportReady;
import io.rollcall.server.registry.ResetBootstrap;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Derives runs from the changes that the registry's real commands make. Each step takes one second. */
class RunTrackerTest {
    private static final Instant START = Instant.parse("2026-11-01T12:00:00Z");

    private final SynchronousNamespace nodes = new SynchronousNamespace();
    private final List<Session> brokenStreams = new ArrayList<>();
    private RunLog log = new RunLog(new Ref("lab", "id"), List.of());
    private RunTracker tracker = newTracker();
    private Instant now = START;
    private long incarnation;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stop 1, stop 2, stop 3                 | FINISHED |
            stop 1, stop 2                         | RUNNING  |
            fail 2, stop 1, stop 3                 | FAILED   | node 2 reported a failure
            fail 2, fail 3, fail 1                 | FAILED   | node 2 reported a failure
            fail 2, join 2                         | RUNNING  | node 2 reported a failure
            fail 2, join 2, stop 1, stop 2, stop 3 | FAILED   | node 2 reported a failure
            join 2, stop 1, stop 2, stop 3         | FAILED   | node 2 crashed and restarted
            stop 2, join 2, stop 1, stop 2, stop 3 | FINISHED |
            expire 3, stop 1, stop 2               | FAILED   | node 3 stopped sending heartbeats
            fail 2, expire 1, expire 3             | FAILED   | node 2 reported a failure
            expire 1, expire 2, expire 3           | LOST     | node 1 stopped sending heartbeats
            exit 1, exit 2, exit 3                 | FINISHED |
            crash 3, exit 1, exit 2                | FAILED   | node 3 reported a failure
            reset 1                                | LOST     | a reset or a recovery ended its epoch
            cut 2, fail 3, fail 1, expire 2        | FAILED   | node 2 stopped sending heartbeats
            cut 2, crash 3, stop 1, join 2, stop 2 | FAILED   | node 2 crashed and restarted
            fail 3, cut 2, expire 2, stop 1        | FAILED   | node 3 reported a failure
            cut 2, fail 3, fail 2, stop 1          | FAILED   | node 3 reported a failure
            cut 2, stop 1, stop 3, expire 2        | FAILED   | node 2 stopped sending heartbeats
            stop 1, wait 1, expire 2, expire 3     | LOST     | node 2 stopped sending heartbeats
            """)
    void aRun_hasTheOutcomeOfItsEndings_andItsFirstCause(String steps, Run.Outcome outcome, String summary) {
        perform("join 1, join 2, join 3, " + steps);

        assertThat(log.runs()).singleElement().satisfies(run -> {
            assertThat(run.outcome()).isEqualTo(outcome);
            assertThat(run.summary()).isEqualTo(Strings.nullToEmpty(summary));
            assertThat(run.nodes()).isEqualTo(3);
            assertThat(run.name()).isEqualTo("seed");
        });
    }

    @Test
    void eachEpoch_isOneRun_andOnlyTheLatestFiftyAreKept() {
        perform("join 1, fail 1, reset 1");
        assertThat(log.runs().getFirst().duration(now)).contains(Duration.ofSeconds(1));

        for (int i = 0; i < 50; i++) {
            perform("join 1, stop 1, reset 1");
        }

        assertThat(log.runs()).hasSize(50).allMatch(run -> run.outcome() == Run.Outcome.FINISHED);
        assertThat(log.runs().getFirst().epoch()).isEqualTo(2);
    }

    @Test
    void aNewOwner_continuesTheStoredRun() {
        perform("join 1, join 2, fail 2");
        Run stored = log.runs().getFirst();

        tracker = newTracker();
        perform("stop 1");

        assertThat(log.runs()).singleElement().satisfies(run -> {
            assertThat(run.outcome()).isEqualTo(Run.Outcome.FAILED);
            assertThat(run.start()).isEqualTo(stored.start());
            assertThat(run.nodes()).isEqualTo(2);
        });
    }

    @Test
    void aRunWhoseEndWasNotStored_isLost_insteadOfRunningForever() {
        perform("join 1");
        RunLog stored = log;
        perform("stop 1");

        log = stored;
        tracker = newTracker();

        assertThat(log.runs().getFirst().summary()).isEqualTo("no gateway recorded its end");
        assertThat(log.runs().getFirst().duration(now)).isEmpty();
    }

    private RunTracker newTracker() {
        return new RunTracker(
                nodes.state(),
                Iterables.getLast(log.runs(), null),
                brokenStreams::stream,
                (run, _) -> log = log.with(List.of(run)));
    }

    private void perform(String steps) {
        for (String step : Splitter.on(", ").split(steps)) {
            now = now.plusSeconds(1);
            NodeId id = NodeId.of(Integer.parseInt(step.replaceAll("\\D", "")));
            long session = nodes.state()
                    .live(id)
                    .map(node -> node.session().incarnation().number())
                    .orElse(0L);
            switch (step.replaceAll(" .*", "")) {
                case "join" -> join(id);
                case "stop" -> nodes.decide(new RemoveNode(id, session, RemoveNode.Kind.STOP, "", now));
                case "fail" -> nodes.decide(new RemoveNode(id, session, RemoveNode.Kind.FAILURE, "boom", now));
                case "exit" -> nodes.decide(new ReportExit(id, session, "", now));
                case "crash" -> nodes.decide(new ReportExit(id, session, "boom", now));
                case "cut" ->
                    brokenStreams.add(nodes.state().live(id).orElseThrow().session());
                case "wait" -> now = now.plus(nodes.timing.nodeTimeout());
                case "expire" -> nodes.expire(id.value());
                default ->
                    nodes.decide(
                            new ResetBootstrap(true, nodes.state().bootstrap().epoch(), "test", now));
            }
            tracker.committed(
                    nodes.state(),
                    nodes.history().stream()
                            .map(change -> new LogEntry(change, 1))
                            .toList(),
                    now);
            nodes.history().clear();
        }
    }

    private void join(NodeId id) {
        NodeDetails details = new NodeDetails("10.0.0." + id.value(), 5000, List.of(), Map.of()).inRun("seed");
        nodes.decide(new RegisterNode(
                id,
                details,
                new RegisterNode.Intent(++incarnation, 0, NodeRole.JOINING, false, false),
                new RegisterNode.Settings(Registrations.UNBOUNDED, BootstrapPolicy.WHEN_EMPTY, nodes.timing),
                now));
        long epoch = nodes.state().bootstrap().epoch();
        nodes.decide(new ReportReady(
                id, incarnation, epoch, !nodes.state().bootstrap().confirmed(), false, false, now));
    }
}

package io.rollcall.server.tenant.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.advice.Severity;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An observation has a time in seconds, a health and a cause. The cause "b2" has the code b, and two nodes that are not
 * ready. "b2q" adds a quotation, and "b2m" is observed during a mute. The code r stands for "rejoining".
 */
class IncidentLogTest {
    private IncidentLog log = IncidentLog.empty(new Ref("alpha", "id"));

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            0 ok, 9 ok                                                      |
            5 down a1                                                       | down 5- a1
            5 down a1, 200 down b2, 300 ok                                  | down 5-300 a1
            5 degraded a1, 6 ok                                             | degraded 5-6 a1
            0 down a1, 10 ok, 69 down a2, 80 ok                             | down 0-80 a1
            0 down a1, 10 ok, 20 down b1, 80 ok                             | down 0-10 a1, down 20-80 b1
            0 down a1, 10 ok, 20 down r1, 80 ok                             | down 0-80 a1
            0 down r1, 2 down a1, 9 down r1                                 | down 0- a1
            0 down a1, 10 ok, 70 down a2, 80 ok                             | down 0-10 a1, down 70-80 a2
            0 degraded a1, 9 ok, 20 degraded a2, 29 ok, 40 degraded a3      | degraded 0- a1
            0 degraded a1, 15 down b3, 240 degraded c1, 250 ok              | down 0-250 b3
            0 degraded a1, 900 down b3, 990 degraded a1                     | degraded 0-900 a1, down 900-990 b3, degraded 990- a1
            0 down a3, 90 degraded b1, 150 ok                               | down 0-90 a3, degraded 90-150 b1
            0 down a3, 90 degraded b1, 120 down a2, 200 ok                  | down 0-200 a3
            0 down a3, 90 ok, 100 degraded b1, 110 down a2                  | down 0- a3
            0 down a3, 9 ok, 20 degraded b1, 25 ok, 50 degraded b1, 55 ok   | down 0-9 a3, degraded 20-55 b1
            0 degraded a1, 9 ok, 20 down b3                                 | degraded 0-9 a1, down 20- b3
            0 down a1, 2 down a2, 9 down a1                                 | down 0- a2
            0 down a1, 2 down a1q, 9 down a1                                | down 0- a1q
            0 down a1, 2 down b2                                            | down 0- a1
            0 down a1, 60 down a2                                           | down 0- a1
            0 down a1m, 90 ok, 100 down a1                                  | down 0-90 a1m, down 100- a1
            0 down a1m, 90 ok, 100 down a2m                                 | down 0- a1m
            900 down a1, 100 ok                                             | down 900-900 a1
            """)
    void h5_observations_becomeIncidents(String observations, @Nullable String expected) {
        Splitter.on(", ").split(observations).forEach(this::observe);

        assertThat(log.incidents().stream().map(IncidentLogTest::describe).collect(Collectors.joining(", ")))
                .isEqualTo(expected == null ? "" : expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            0 degraded a1, 200 degraded b9, 300 degraded c2, 400 ok | a1; at the worst point, b9
            0 degraded a1, 200 degraded a9                          | a1; at the worst point, a9
            0 degraded a1, 10 ok, 20 degraded a9                    | a1; at the worst point, a9
            0 degraded a1, 2 degraded a9                            | a9
            0 degraded a2, 200 degraded b2, 300 degraded c1         | a2
            """)
    void anIncident_namesItsWorstCauseToo(String observations, String expected) {
        Splitter.on(", ").split(observations).forEach(this::observe);

        assertThat(log.incidents()).map(Incident::summary).containsExactly(expected);
    }

    @Test
    void anOutage_doesNotSwallowTheExplanationOfAnotherFault() {
        List.of("0 degraded a1q", "17 down b2", "90 ok").forEach(this::observe);

        assertThat(log.incidents())
                .map(IncidentLogTest::describe)
                .containsExactly("degraded 0-17 a1q", "down 17-90 b2");
    }

    @Test
    void anObservation_findsTheWorstCause_behindAnEarlierOne() {
        Instant now = Instant.ofEpochSecond(100_000);
        List<Integer> many = IntStream.range(2, 102).boxed().toList();
        List<Issue> issues = List.of(
                new Issue(Severity.PROBLEM, "a", "disk full", now.minusSeconds(50), "", "", "", List.of(1), ""),
                new Issue(Severity.PROBLEM, "b", "100 died", now.minusSeconds(9), "", "", "", many, ""));

        assertThat(Incident.observed(
                                new ClusterHealth(NamespaceState.empty(now), true, now),
                                issues,
                                Optional.empty(),
                                now,
                                null)
                        .summary())
                .isEqualTo("disk full; at the worst point, 100 died");
    }

    @ParameterizedTest
    @CsvSource({"100, disk full", "101, 'disk full; at the worst point, 101 died'"})
    void anIssueThatIsLeftOverFromThePreviousIncident_isTheWorstPointOnlyIfItHasGrown(int dead, String expected) {
        Instant now = Instant.ofEpochSecond(100_000);
        Instant earlier = now.minusSeconds(600);
        Incident.Cause died = new Incident.Cause("b", "100 died", 100, null, 100);
        IncidentLog before = new IncidentLog(
                log.namespace(), List.of(new Incident(true, earlier, earlier.plusSeconds(90), died, null, null)), null);
        List<Integer> many = IntStream.range(2, 2 + dead).boxed().toList();
        List<Issue> issues = List.of(
                new Issue(Severity.PROBLEM, "b", dead + " died", earlier, "", "", "", many, ""),
                new Issue(Severity.PROBLEM, "a", "disk full", now, "", "", "", List.of(1), ""));
        ClusterHealth health = new ClusterHealth(NamespaceState.empty(now), true, now);

        assertThat(Incident.observed(health, issues, before.before(health.health()), now, null)
                        .summary())
                .isEqualTo(expected);
    }

    @Test
    void h5_theLastFiftyAreKept_andTheLogKnowsFromWhenItIsComplete() {
        for (int number = 0; number < 52; number++) {
            observe(1_000 * number + " down a1");
            observe(1_000 * number + 7 + " ok");
        }

        assertThat(log.incidents()).hasSize(50);
        assertThat(describe(log.incidents().getFirst())).isEqualTo("down 2000-2007 a1");
        assertThat(log.droppedUntil()).isEqualTo(Instant.ofEpochSecond(1_007));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "no_heartbeats, restart_loop, restart_loop",
        "reported_failure, restart_loop, restart_loop",
        "stopped, restart_loop, stopped",
        "cannot_serve, flapping, flapping",
        "reported_failure, flapping, reported_failure"
    })
    void aSeriesOfFailures_replacesOnlyACauseThatWasOneOfThem(String first, String series, String expected) {
        log = log.failing(
                new Incident(false, Instant.EPOCH, null, new Incident.Cause(first, "", 1, null, 1), null, null));
        Incident.Cause loop = new Incident.Cause(series, "", 0, null, 1);

        log = log.failing(new Incident(false, Instant.ofEpochSecond(300), null, loop, null, null));

        assertThat(log.incidents()).map(incident -> incident.cause().code()).containsExactly(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            5 20 10     | 20
            86400 5 20  | 20
            86400 900   | 900
            """)
    void theCause_isTheFirstRecentIssue_orElseTheLatest(String agesInSeconds, String expected) {
        Instant now = Instant.ofEpochSecond(100_000);
        List<Issue> issues = Stream.of(agesInSeconds.split(" "))
                .map(age -> new Issue(Severity.PROBLEM, age, "", now.minusSeconds(Long.parseLong(age)), "", ""))
                .toList();

        assertThat(Incident.Cause.of(new ClusterHealth(NamespaceState.empty(now), true, now), issues, now)
                        .code())
                .isEqualTo(expected);
    }

    private void observe(String observation) {
        List<String> words = Splitter.on(' ').splitToList(observation);
        Instant now = Instant.ofEpochSecond(Long.parseLong(words.get(0)));
        if (words.get(1).equals("ok")) {
            log = log.recovered(now);
            return;
        }
        String text = words.get(2);
        Incident.Cause cause = new Incident.Cause(
                text.startsWith("r") ? "rejoining" : text.substring(0, 1),
                text.substring(0, 2),
                text.charAt(1) - '0',
                text.endsWith("q") ? new Incident.Quotation(1, "disk full") : null,
                text.charAt(1) - '0');
        log = log.failing(new Incident(
                words.get(1).equals("down"), now, null, cause, text.endsWith("m") ? "upgrade" : null, null));
    }

    private static String describe(Incident incident) {
        return incident.health().label() + " " + incident.start().getEpochSecond() + "-"
                + (incident.end() == null ? "" : incident.end().getEpochSecond()) + " "
                + incident.cause().summary()
                + (incident.cause().quotation() == null ? "" : "q")
                + (incident.muteReason() == null ? "" : "m");
    }
}

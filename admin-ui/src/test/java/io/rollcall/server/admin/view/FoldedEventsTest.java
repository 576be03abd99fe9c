package io.rollcall.server.admin.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.rollcall.server.admin.view.EventPage.Coverage;
import io.rollcall.server.admin.view.EventPage.Stop;
import io.rollcall.server.admin.view.GatewayEvent.EpochMark;
import io.rollcall.server.registry.ChangeCause;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoldedEventsTest {
    private final List<GatewayEvent> events = new ArrayList<>();

    /** Adds an event that is older than the others. */
    private void add(int minutesAgo, String namespace, String summary, String address, String message) {
        add(minutesAgo, namespace, summary, address, message, Optional.empty());
    }

    private void add(int minutesAgo, String summary, long epoch, String run, boolean isStart) {
        add(minutesAgo, "alpha", summary, "", "", Optional.of(new EpochMark(epoch, Optional.ofNullable(run), isStart)));
    }

    private void add(
            int minutesAgo,
            String namespace,
            String summary,
            String address,
            String message,
            Optional<EpochMark> epoch) {
        Instant time = Instant.EPOCH.minusSeconds(60L * minutesAgo);
        events.add(new GatewayEvent(
                new EventId(namespace, 10_000L - events.size()),
                time,
                EventKind.CHANGE,
                SampleEvents.source(1),
                summary,
                new GatewayEvent.Details(List.of(summary), message, List.of(), Optional.empty()),
                new GatewayEvent.Request("", address, "", "", ""),
                GatewayEvent.Failure.NONE,
                epoch.map(_ -> new GatewayEvent.Change(ChangeCause.LEADER_REPORT, summary.equals("updated"), epoch))));
    }

    private void add(int minutesAgo, String summary) {
        add(minutesAgo, "alpha", summary, "", "");
    }

    private FoldedEvents fold(EventQuery rows) {
        return FoldedEvents.of(
                rows,
                query -> {
                    List<GatewayEvent> matches =
                            events.stream().filter(query::matches).toList();
                    List<GatewayEvent> page =
                            matches.stream().limit(query.limit()).toList();
                    boolean isFull = matches.size() > page.size();
                    return new EventPage(
                            page,
                            isFull ? Optional.of(page.getLast().id()) : Optional.empty(),
                            new Coverage(isFull ? Stop.PAGE_FULL : Stop.END, Optional.empty(), Optional.empty()));
                },
                List.of());
    }

    /** Each word is an event, newest first. A digit is a change of the leader. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3 1 2 3 1                     | 9 | 3, 1, 2, 3, 1
            3 3 1 3                       | 9 | 2x3, 1, 3
            updated 1 updated 1 updated   | 9 | 3xupdated, 1, 1
            refused 1 refused 2 refused 3 | 9 | 3xrefused, 1, 2, 3
            refused refused 1 1 2 3       | 2 | at least 2xrefused, 2x1
            1 1 1 1 1 1                   | 1 | at least 5x1
            1 1 1 1 1                     | 1 | 5x1
            """)
    void changesOfState_foldOnlyWhenAdjacent_andACountThatIsCutOffSaysSo(String words, int limit, String expected) {
        for (String word : Splitter.on(' ').split(words)) {
            if (word.equals("refused")) {
                add(0, word);
            } else {
                add(0, word, 1, null, false);
            }
        }

        assertThat(fold(EventQuery.newest(limit, EventFilter.ALL)).rows().stream()
                        .map(row -> (row.isCutOff() ? "at least " : "")
                                + (row.events().size() > 1 ? row.events().size() + "x" : "")
                                + row.newest().summary())
                        .collect(Collectors.joining(", ")))
                .isEqualTo(expected);
    }

    @Test
    void changesOfState_areNotFolded_ifAFilterHidesWhatHappenedBetweenThem() {
        List.of("1", "3", "1").forEach(leader -> add(0, leader, 1, null, false));

        assertThat(fold(EventQuery.newest(9, EventFilter.ALL.withText("1"))).rows())
                .hasSize(2);
    }

    @Test
    void refusalsThatAlternate_areFolded_butNotWithAnEarlierIncident() {
        for (int minute = 0; minute < 18; minute++) {
            add(minute, minute % 2 == 0 ? "expired" : "forged");
        }
        add(27, "expired");

        assertThat(fold(EventQuery.newest(9, EventFilter.ALL)).rows())
                .map(row -> row.events().size() + " " + row.newest().summary())
                .containsExactly("9 expired", "9 forged", "1 expired");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            10.0.0.1:4000, alpha, 10.0.0.1:4001, expired 12 s ago, 1
            [fd00::1]:400, alpha, [fd00::1]:401, expired 3 s ago,  1
            10.0.0.1:4000, alpha, 10.0.0.2:4000, expired 3 s ago,  2
            fd00::1,       alpha, fd00::2,       expired 3 s ago,  2
            10.0.0.1:4000, beta,  10.0.0.1:4000, expired 3 s ago,  2
            10.0.0.1:4000, alpha, 10.0.0.1:4000, not signed,       2
            """)
    void aRepeat_differsOnlyInItsPortAndInTheNumbersOfItsMessage(
            String firstAddress, String namespace, String address, String message, int rows) {
        add(0, "alpha", "refused", firstAddress, "expired 3 s ago");
        add(1, namespace, "refused", address, message);

        assertThat(fold(EventQuery.newest(9, EventFilter.ALL)).rows()).hasSize(rows);
    }

    @Test
    void pages_areBounded_andContainEachEventOnce() {
        for (int i = 0; i < 60; i++) {
            add(0, i < 30 ? "flood" : "event " + i / 2 % 4);
        }
        EventQuery query = EventQuery.newest(2, EventFilter.ALL);
        List<FoldedEvents> pages = new ArrayList<>(List.of(fold(query)));
        for (int i = 0; pages.get(i).next().isPresent(); i++) {
            pages.add(fold(query.olderThan(pages.get(i).next().orElseThrow())));
        }

        assertThat(pages.getFirst().rows().getFirst().events()).hasSize(10);
        assertThat(pages).allMatch(page -> page.rows().size() <= 2);
        assertThat(pages.stream().flatMap(page -> page.rows().stream()).flatMap(row -> row.events().stream()))
                .containsExactlyInAnyOrderElementsOf(events);
    }

    @Test
    void events_areGroupedByEpoch_andNeverFoldedAcrossEpochs() {
        add(0, "muted");
        add(1, "ready", 2, null, false);
        add(2, "ready", 2, null, false);
        add(3, "chosen", 2, "seed-2", true);
        add(4, "muted");
        add(5, "ready", 1, null, false);
        add(6, "chosen", 1, "seed-1", true);
        add(7, "chosen", 1, "of a deleted namespace", true);
        add(8, "muted");

        assertThat(fold(EventQuery.newest(9, EventFilter.ALL)).byEpoch())
                .map(rows -> rows.getFirst()
                                .epoch()
                                .map(epoch -> epoch.number() + " " + epoch.run().orElseThrow() + " "
                                        + epoch.start().orElseThrow().getEpochSecond())
                                .orElse("none")
                        + rows.stream()
                                .map(row ->
                                        row.events().size() + " " + row.newest().summary())
                                .toList())
                .containsExactly(
                        "2 seed-2 -180[1 muted, 2 ready, 1 chosen]",
                        "1 seed-1 -360[1 muted, 1 ready, 1 chosen]",
                        "1 of a deleted namespace -420[1 chosen]",
                        "none[1 muted]");
    }
}

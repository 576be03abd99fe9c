package io.rollcall.server.admin.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.view.GatewayEvent.EpochMark;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
        events.add(new GatewayEvent(
                new EventId(namespace, 10_000L - events.size()),
                OptionalLong.empty(),
                Instant.EPOCH.minusSeconds(60L * minutesAgo),
                EventKind.CHANGE,
                namespace,
                summary,
                List.of(summary),
                "",
                address,
                "",
                "",
                "",
                "",
                message,
                "",
                List.of(),
                EventOrigin.AUDIT_LOG,
                Optional.empty(),
                epoch,
                "",
                false));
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
                    return new EventPage(
                            matches.stream().limit(query.limit()).toList(),
                            matches.size() > query.limit(),
                            Optional.empty());
                },
                List.of());
    }

    @Test
    void aRestartLoop_isFolded_butNotWithAnEarlierIncident() {
        for (int minute = 0; minute < 18; minute++) {
            add(minute, minute % 2 == 0 ? "failed" : "registered");
        }
        add(27, "failed");

        assertThat(fold(EventQuery.newest(9)).rows())
                .map(row -> row.events().size() + " " + row.newest().summary())
                .containsExactly("9 failed", "9 registered", "1 failed");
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

        assertThat(fold(EventQuery.newest(9)).rows()).hasSize(rows);
    }

    @Test
    void pages_areBounded_andContainEachEventOnce() {
        for (int i = 0; i < 60; i++) {
            add(0, i < 30 ? "flood" : "event " + i / 2 % 4);
        }
        EventQuery query = EventQuery.newest(2);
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

        assertThat(fold(EventQuery.newest(9)).byEpoch())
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

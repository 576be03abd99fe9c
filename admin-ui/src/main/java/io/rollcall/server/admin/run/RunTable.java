package io.rollcall.server.admin.run;

import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.QueryString;
import io.rollcall.server.tenant.run.Run;
import io.rollcall.text.Durations;
import io.rollcall.text.Printable;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The model of the table of a namespace's runs.
 *
 * @param rows the runs, newest first; empty if the namespace has had only one epoch
 */
public record RunTable(String namespace, List<Row> rows) {
    private static final int MAX_OPEN_ROWS = 10;

    /**
     * @param duration empty if the run's end is unknown
     * @param eventsPath the page that lists the run's events
     */
    public record Row(Run run, String duration, String eventsPath) {
        public String outcome() {
            return Parameters.enumValue(run.outcome());
        }

        /** Returns the text with which a node has reported the first failure, in quotes, or an empty string. */
        public String quotation() {
            Run.Failure failure = run.failure();
            return failure == null || failure.message().isEmpty() ? "" : Printable.quotation(failure.message());
        }
    }

    /** @param runs the namespace's runs, newest first */
    public static RunTable of(NamespaceSummary namespace, List<Run> runs, Instant now) {
        List<Row> rows = new ArrayList<>();
        // The last events of a run that has failed may follow its end, as when a lease expires. They precede the next
        // run, however.
        String until = "";
        for (Run run : namespace.epoch() > 1 ? runs : List.<Run>of()) {
            Instant start = run.start().truncatedTo(ChronoUnit.SECONDS);
            QueryString period = new QueryString()
                    .with("epoch", Long.toString(run.epoch()))
                    .with("from", start.minusSeconds(1).toString())
                    .with("to", run.outcome() == Run.Outcome.FINISHED ? String.valueOf(run.end()) : until);
            String duration = run.duration(now).map(Durations::describe).orElse("");
            rows.add(new Row(run, duration, "/namespaces/" + namespace.name() + "/events" + period));
            until = start.plusSeconds(1).toString();
        }
        return new RunTable(namespace.name(), rows);
    }

    public boolean hasNames() {
        return rows.stream().anyMatch(row -> row.run().name() != null);
    }

    public List<Row> latest() {
        return rows.subList(0, Math.min(rows.size(), MAX_OPEN_ROWS));
    }

    /** Returns the rows that the user has to unfold. */
    public List<Row> earlier() {
        return rows.subList(latest().size(), rows.size());
    }

    public String earlierLabel() {
        long faulty =
                earlier().stream().filter(row -> !row.run().summary().isEmpty()).count();
        return Formats.count(earlier().size(), "earlier run", "earlier runs")
                + (faulty == 0 ? "" : " (" + faulty + " failed or lost)");
    }
}

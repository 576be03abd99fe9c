package io.rollcall.server.admin.namespace;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.rollcall.protocol.NodeState;
import io.rollcall.server.admin.view.IncidentReport;
import io.rollcall.server.admin.view.IncidentReport.Period;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.chart.Band;
import io.rollcall.server.admin.web.chart.ChartFacade;
import io.rollcall.server.admin.web.chart.LeaderBands;
import io.rollcall.server.admin.web.chart.TimeAxis;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.tenant.run.Run;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The model of a cluster's timeline, which covers as much of the last hour as has data.
 *
 * <pre>
 *   Nodes      ▂▆▆▆▆▆▃▃▆▆▆▆    the ready and the failed nodes
 *   Leader     [ 1  ][/][ 3 ]   the leaders, or the runs of a cluster that elects none
 *   Incidents        ▬▬
 * </pre>
 *
 * @param steps the node counts, oldest first. Adjacent steps differ
 * @param bandName says whether the bands are leaders or runs
 */
public record Timeline(
        String namespace, TimeAxis axis, List<Step> steps, String bandName, List<Band> bands, List<Band> incidents) {
    private static final int MAX_LEADER_BANDS = 100;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).withZone(Formats.ZONE);

    /** The legend's text for each kind of band that has a color. */
    private static final Map<String, String> LEGEND = ImmutableMap.<String, String>builder()
            .put("l0", "leader")
            .put("l1", "leader")
            .put("l2", "leader")
            .put("l3", "leader")
            .put("none", "no leader")
            .put("many", "many leaders")
            .put("running", "current run")
            .put("finished", "finished run")
            .put("failed", "failed run")
            .put("lost", "lost run")
            .put("degraded", "degraded")
            .put("down", "down")
            .put("unknown", "not recorded")
            .buildOrThrow();

    /** A period in which all samples were equal. */
    public record Step(Instant from, Instant until, int ready, int failed) {
        public String title() {
            return Formats.number(ready) + " ready, " + Formats.number(failed) + " failed";
        }

        private boolean isEmpty() {
            return ready == 0 && failed == 0;
        }
    }

    /**
     * Returns the timeline, or empty if the namespace has had no nodes in the recorded time.
     *
     * @param runs the namespace's runs, newest first
     */
    static Optional<Timeline> of(
            NamespaceSummary summary, ChartFacade charts, List<Run> runs, IncidentReport incidents, Instant now) {
        NamespaceHistory history = charts.history(summary.name()).orElse(null);
        if (history == null) {
            return Optional.empty();
        }
        Duration interval = charts.gatewayHistory().interval();
        List<Step> steps = steps(history, interval, summary.cluster(), now);
        Instant recordedSince = history.sampledAt()
                .minus(interval.multipliedBy(history.counts().ready().size()));
        Instant end = steps.getLast().until();
        // A short run may fall between two samples.
        Optional<Instant> start = Streams.concat(
                        steps.stream().filter(step -> !step.isEmpty()).map(Step::from),
                        runs.stream().map(Run::start).filter(time -> time.isAfter(recordedSince) && time.isBefore(end)),
                        summary.nodes() > 0 ? Stream.of(history.sampledAt()) : Stream.empty())
                .min(Comparator.naturalOrder());
        boolean showsRuns =
                summary.term() == 0 && (runs.size() > 1 || summary.run().isPresent());
        return start.map(time -> new TimeAxis(time, end))
                .map(axis -> new Timeline(
                        summary.name(),
                        axis,
                        steps.stream()
                                .filter(step -> step.until().isAfter(axis.start()))
                                .toList(),
                        showsRuns ? "Runs" : "Leader",
                        showsRuns
                                ? runBands(runs, axis)
                                : LeaderBands.of(charts, summary.name(), history.leaders(), axis, MAX_LEADER_BANDS),
                        incidentBands(incidents, axis)));
    }

    /**
     * Each sample lasts from the change that led to it until the next step. The present counts follow the last sample in
     * the same way.
     */
    static List<Step> steps(NamespaceHistory history, Duration interval, ClusterHealth cluster, Instant now) {
        List<Step> steps = new ArrayList<>();
        NamespaceHistory.Counts counts = history.counts();
        Instant sampledAt = history.sampledAt();
        int samples = counts.ready().size();
        for (int i = 0; i < samples; i++) {
            Instant taken = sampledAt.minus(interval.multipliedBy(samples - 1 - i));
            Instant changed = taken.minusMillis(counts.ageMillis().get(i));
            Instant from = Comparators.max(changed, taken.minus(interval));
            append(
                    steps,
                    new Step(from, taken, counts.ready().get(i), counts.failed().get(i)));
        }
        Instant end = Comparators.max(now, sampledAt.plus(interval));
        Instant from = Comparators.min(Comparators.max(sampledAt, counts.changedAt()), Comparators.max(sampledAt, now));
        append(steps, new Step(from, end, cluster.ready(), cluster.count(NodeState.FAILED)));
        return steps;
    }

    private static void append(List<Step> steps, Step next) {
        if (steps.isEmpty()) {
            steps.add(next);
            return;
        }
        Step last = steps.removeLast();
        boolean isSame = last.ready() == next.ready() && last.failed() == next.failed();
        steps.add(new Step(last.from(), isSame ? next.until() : next.from(), last.ready(), last.failed()));
        if (!isSame) {
            steps.add(next);
        }
    }

    private static List<Band> runBands(List<Run> runs, TimeAxis axis) {
        return runs.reversed().stream()
                .map(run -> {
                    String outcome = Parameters.enumValue(run.outcome());
                    String name = Objects.requireNonNullElse(run.name(), "epoch " + run.epoch());
                    Instant until = run.start().plus(run.duration(axis.end()).orElse(Duration.ZERO));
                    String title = name + ", " + outcome + (run.summary().isEmpty() ? "" : ": " + run.summary());
                    return new Band(outcome, axis, run.start(), until, name, name, title);
                })
                .filter(Band::isVisible)
                .toList();
    }

    /** The worst incidents are drawn last, so that an overlapping one does not hide a short outage. */
    private static List<Band> incidentBands(IncidentReport incidents, TimeAxis axis) {
        return incidents.periods().stream()
                .sorted(Comparator.comparing(Period::health).reversed())
                .map(period -> {
                    String health = period.health().label();
                    Instant until = period.end().orElse(axis.end());
                    return new Band(health, axis, period.start(), until, "", "", health + ": " + period.summary());
                })
                .filter(Band::isVisible)
                .toList();
    }

    /** Returns the number of nodes at the top of the chart. */
    public int top() {
        return Math.max(
                1,
                steps.stream()
                        .mapToInt(step -> step.ready() + step.failed())
                        .max()
                        .orElse(0));
    }

    public Band area(Step step) {
        return new Band("", axis, step.from(), step.until(), "", "", step.title());
    }

    /** Returns the height of the area for this many nodes, in percent of the chart. */
    public static double height(int nodes, int top) {
        // Keep one failed node among thousands visible.
        return nodes == 0 ? 0 : Math.max(3, Math.round(1_000.0 * nodes / top) / 10.0);
    }

    public boolean hasFailedNodes() {
        return steps.stream().anyMatch(step -> step.failed() > 0);
    }

    /** Returns each text of the legend, with a kind of band that it explains. */
    public Map<String, String> legend() {
        Set<String> kinds = Stream.concat(bands.stream(), incidents.stream())
                .map(Band::kind)
                .collect(Collectors.toSet());
        Map<String, String> legend = new LinkedHashMap<>();
        Maps.filterKeys(LEGEND, kinds::contains).forEach((kind, text) -> legend.putIfAbsent(text, kind));
        return legend;
    }

    /** Returns the labels of the axis's start, middle and end. */
    public List<String> ticks() {
        Instant middle = axis.start().plus(axis.length().dividedBy(2));
        return List.of(TIME.format(axis.start()), TIME.format(middle), TIME.format(axis.end()) + " " + Formats.ZONE);
    }
}

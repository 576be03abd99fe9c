package io.rollcall.server.admin.event;

import com.google.common.collect.Streams;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventOrigin;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventPeriod;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.FoldedEvents;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.QueryString;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The model of the event list.
 *
 * @param auditHead the sequence number and hash of the audit log's latest checkpoint, against which the log can be
 *     verified; empty if the user may not see them
 * @param isTab whether the list is shown as the Events tab of one namespace's page
 * @param dataDir the gateway's data directory, quoted for the {@code rollcall-gateway audit} commands that the page
 *     suggests
 */
public record EventsModel(
        EventQuery query, FoldedEvents page, Optional<String> auditHead, boolean isTab, String dataDir) {

    /**
     * Returns whether this is the first page, which shows the newest events. Only the first page is updated as new
     * events occur.
     */
    public boolean isNewest() {
        return query.before().isEmpty();
    }

    /**
     * Returns whether the page must explain where its events come from. A gateway normally lists its own audit log. In
     * a gateway cluster, the page can also contain events from other sources (see {@code EventOrigin}), and another
     * gateway's page may then differ.
     */
    public boolean hasClusterEvents() {
        return page.rows().stream().anyMatch(row -> row.newest().source().origin() != EventOrigin.AUDIT_LOG);
    }

    /**
     * Returns the rows in groups. A namespace's tab has one group per epoch, and the list of all events a single group.
     */
    public List<List<FoldedEvents.Row>> groups() {
        return isTab || page.rows().isEmpty() ? page.byEpoch() : List.of(page.rows());
    }

    /** Returns the values of the parameter {@code kind}. */
    public static Set<String> kinds() {
        return EventRequests.KINDS.keySet();
    }

    /** Returns the selected value of the parameter {@code kind}. */
    public String kind() {
        return Objects.requireNonNull(
                EventRequests.KINDS.inverse().get(query.filter().kinds()));
    }

    public static String label(String kind) {
        return switch (kind) {
            case "activity" -> "Changes and actions";
            case "all" -> "All kinds";
            default -> Formats.capitalized(kind);
        };
    }

    /** Returns when the log begins, if the list has reached that point before the start of the selected period. */
    public Optional<Instant> startOfLog() {
        return page.coverage()
                .since()
                .filter(since -> page.coverage().stop() == EventPage.Stop.END
                        && query.filter().period().from().stream().allMatch(since::isAfter));
    }

    /** Returns the value of a date field. */
    public static String date(Optional<Instant> bound) {
        return bound.map(time -> LocalDate.ofInstant(time, Formats.ZONE).toString())
                .orElse("");
    }

    /** Returns the value of a time field, which is empty if the date alone stands for that time. */
    public static String time(Optional<Instant> bound, String ofDateAlone) {
        return bound.map(time -> LocalTime.ofInstant(time, Formats.ZONE).toString())
                .filter(time -> !time.equals(ofDateAlone))
                .orElse("");
    }

    /** Describes the filters that have no field, because only a link can set them. */
    public String linkedFilters() {
        EventFilter filter = query.filter();
        return Streams.concat(
                        filter.node().stream().mapToObj(node -> "node " + node),
                        filter.epoch().stream().mapToObj(epoch -> "epoch " + epoch),
                        Stream.of(filter.reason()).filter(reason -> !reason.isEmpty()))
                .collect(Collectors.joining(", "));
    }

    ApiEquivalent api() {
        return new ApiEquivalent(apiPath(query.before()));
    }

    /** Returns the API path that lists the matching events, from the newest one on. */
    public String exportPath() {
        return apiPath(Optional.empty());
    }

    private String apiPath(Optional<EventId> before) {
        return "/api/v1/audit"
                + queryString(query.filter(), before)
                        .with("updates", query.filter().hasUpdates() ? "" : "false")
                        .with("view", Parameters.enumValue(query.view()));
    }

    public String newestQueryString() {
        return queryString(query.filter(), Optional.empty()).toString();
    }

    /** Returns the query string of the next page, which has older events. */
    public String olderQueryString() {
        return queryString(query.filter(), page.next()).toString();
    }

    /** Returns whether the filter selects every kind, and the updates too. */
    public boolean hasAllKinds() {
        return query.filter().equals(query.filter().ofKinds(EventKind.ALL, true));
    }

    public String allKindsQueryString() {
        return queryString(query.filter().ofKinds(EventKind.ALL, true), Optional.empty())
                .toString();
    }

    public String anyTimeQueryString() {
        return queryString(query.filter().during(EventPeriod.ALWAYS), Optional.empty())
                .toString();
    }

    private static QueryString queryString(EventFilter filter, Optional<EventId> before) {
        return new QueryString()
                .with("namespace", filter.namespace().orElse(""))
                .with(
                        "kind",
                        Objects.requireNonNull(EventRequests.KINDS.inverse().get(filter.kinds())))
                .with("updates", filter.hasUpdates() ? "true" : "")
                .with(
                        "node",
                        filter.node().isEmpty()
                                ? ""
                                : Integer.toString(filter.node().getAsInt()))
                .with(
                        "epoch",
                        filter.epoch().isEmpty()
                                ? ""
                                : Long.toString(filter.epoch().getAsLong()))
                .with("reason", filter.reason())
                .with("text", filter.text())
                .with("from", filter.period().from().map(Instant::toString).orElse(""))
                .with("to", filter.period().to().map(Instant::toString).orElse(""))
                .with("before", before.map(EventId::toString).orElse(""));
    }

    /** Returns the caller's name for display. A SPIFFE ID is shortened to a form such as {@code alpha/node/7}. */
    public static String caller(GatewayEvent event) {
        String caller = event.request().caller();
        int namespace = caller.indexOf("/ns/");
        return caller.startsWith("spiffe://") && namespace > 0
                ? caller.substring(namespace + "/ns/".length())
                : caller.replaceFirst("^console/", "");
    }
}

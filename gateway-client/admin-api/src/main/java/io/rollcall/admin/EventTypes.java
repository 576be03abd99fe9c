package io.rollcall.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What has happened: events, incidents and runs. */
public final class EventTypes {
    private EventTypes() {}

    /**
     * @param since The time back to which events were searched.
     * @param sharedSince Set if changes that other gateways made before this time are missing.
     * @param next Set if there is more to search, even if no events were found yet. Pass it as before.
     * @param auditHead Null unless the token has a role in all namespaces.
     */
    public record EventList(
            @Nullable Instant since,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Instant sharedSince,

            boolean hasOlder,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String next,

            @Nullable String auditHead,
            List<Event> events) {}

    /**
     * @param line Null unless the token has a role in all namespaces.
     * @param actionId The ID that the records of one action share, or empty.
     * @param nodes All nodes that the event concerns.
     * @param changeCause Why the registry has changed, such as eviction or metadata_update. The value is unknown if an
     *     earlier release made the change at another gateway. The change then happened before the event's time.
     * @param repeats Set only with fold, if the event stands for several.
     */
    public record Event(
            String id,
            @Nullable Long line,
            Instant time,

            @Schema(
                    values = {
                        "change",
                        "action",
                        "enrollment",
                        "configuration",
                        "gateway",
                        "access",
                        "refusal",
                        "console"
                    })
            String kind,

            String namespace,
            List<String> descriptions,
            String caller,
            String from,
            String serial,
            String method,
            String reason,
            String cause,
            String message,
            String remedy,
            String actionId,
            List<Integer> nodes,

            @Schema(values = {"audit_log", "local", "replicated"})
            String origin,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String changeCause,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Repeats repeats) {}

    /**
     * @param count The number of events, including the latest.
     * @param since The time of the first.
     * @param isCutOff Set if the next page may have further repeats.
     */
    public record Repeats(
            int count,
            Instant since,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Boolean isCutOff) {}

    /**
     * @param recordedSince Before this time, the absence of an incident means nothing.
     * @param hasOlder Whether more than 1000 incidents match.
     */
    public record IncidentList(Instant recordedSince, boolean hasOlder, List<Incident> incidents) {}

    /**
     * @param namespace Null if the health is unknown, which applies to all namespaces.
     * @param health The health is unknown for a time in which no gateway could record incidents.
     * @param end Null while the incident lasts.
     * @param cause The cause of the first issue, or not_observed.
     * @param nodeId The node from which the message comes.
     * @param message A node's own text, or empty. Show it only as a quotation.
     * @param muteReason Set if the incident began during a mute.
     */
    public record Incident(
            @Nullable String namespace,

            @Schema(values = {"down", "degraded", "unknown"})
            String health,

            Instant start,
            @Nullable Instant end,
            String cause,
            String summary,
            @Nullable Integer nodeId,
            String message,
            @Nullable String muteReason) {}

    /** @param runs The latest 50 runs, newest first. */
    public record RunList(List<Run> runs) {}

    /**
     * The life of one epoch's cluster.
     *
     * @param name Null if the nodes have named no run.
     * @param end Null while the run lasts, and if no gateway has recorded its end.
     * @param nodes The highest number of nodes that were ready at the same time.
     * @param outcome A run has failed if any node has, and is lost if its last members have vanished without a report.
     * @param summary What went wrong first, or an empty string.
     * @param nodeId The node that failed first.
     * @param message That node's own text, or empty. Show it only as a quotation.
     */
    public record Run(
            long epoch,
            @Nullable String name,
            Instant start,
            @Nullable Instant end,
            int nodes,

            @Schema(values = {"running", "finished", "failed", "lost"})
            String outcome,

            String summary,
            @Nullable Integer nodeId,
            String message) {}
}

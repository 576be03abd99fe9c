package io.rollcall.admin;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What has happened: events and incidents. */
public final class EventTypes {
    private EventTypes() {}

    /**
     * @param since The time back to which events were searched.
     * @param auditHead Null unless the token has a role in all namespaces.
     */
    public record EventList(
            @Nullable Instant since,
            boolean hasOlder,
            @Nullable String auditHead,
            List<Event> events) {}

    /**
     * @param line Null unless the token has a role in all namespaces.
     * @param actionId The ID that the records of one action share, or empty.
     * @param nodes All nodes that the event concerns.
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
            String origin) {}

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
}

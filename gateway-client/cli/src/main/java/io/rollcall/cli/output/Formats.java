package io.rollcall.cli.output;

import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.Revision;
import io.rollcall.client.Stats;
import io.rollcall.text.Durations;
import io.rollcall.text.Printable;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Formats the gateway's responses as JSON objects and as text. */
public final class Formats {

    private Formats() {}

    public static String status(Node node) {
        return node.status().name().toLowerCase(Locale.ROOT);
    }

    /** Returns a value as text, or a hyphen if it is null. */
    public static String text(@Nullable Object value) {
        return Objects.toString(value, "-");
    }

    /** Returns a time without the fraction of a second, or a hyphen if it is null. */
    public static String time(@Nullable Instant time) {
        return time == null ? "-" : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Returns a text such as "3 min ago", or a hyphen if the time is null. */
    public static String ago(@Nullable Instant time) {
        return time == null ? "-" : Durations.ago(time, Instant.now());
    }

    /** Returns a node's message in quotes, after an introduction. Returns an empty string if the message is empty. */
    public static String quotation(String introduction, String message) {
        return message.isEmpty() ? "" : introduction + Printable.quotation(message);
    }

    /**
     * Describes why a session or a watch is retrying. If the error is not transient, for example because the gateway
     * has refused the credentials, the text starts with "action needed". The user then does not mistake the error for
     * an outage of the gateway.
     */
    public static String outage(GatewayException cause) {
        return (cause.isTransient() ? "gateway unavailable, retrying: " : "action needed, retrying: ")
                + cause.getMessage();
    }

    /** Returns the number of nodes with the status "active". The gateway's own count includes suspected nodes. */
    public static int activeCount(Stats stats) {
        return stats.activeNodes() - stats.suspectedNodes();
    }

    public static Map<String, Object> revision(Revision revision) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("revision", revision.number());
        json.put("epoch", revision.epoch());
        json.put("registry_id", revision.registryId());
        return json;
    }

    public static Map<String, Object> age(Duration age) {
        return Map.of("state_age_ms", age.toMillis());
    }

    /**
     * Returns the object's fields, followed by the field {@code state_age_ms}, which says how outdated the gateway's
     * state is.
     */
    public static JsonNode withAge(Object object, Duration age) {
        return Json.object(object).setAll(Json.object(age(age)));
    }

    public static String staleness(Duration age) {
        return "the gateway has lost contact with etcd, and its state is " + Durations.describe(age) + " old";
    }

    /** Returns "node 3", or {@code none} if there is no node. */
    public static String nodeOr(OptionalInt id, String none) {
        return id.isPresent() ? "node " + id.getAsInt() : none;
    }

    /** Converts a node ID to its JSON value. A missing node becomes null rather than 0, because 0 is a valid ID. */
    public static @Nullable Integer idOrNull(OptionalInt id) {
        return id.isPresent() ? id.getAsInt() : null;
    }
}

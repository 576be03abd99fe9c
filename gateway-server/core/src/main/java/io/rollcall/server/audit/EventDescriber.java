package io.rollcall.server.audit;

import io.rollcall.adminui.ConsoleReports.EventKind;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.adminui.EventId;
import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.auth.cert.HandshakeFailure.Reason;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts an audit event to the human-readable form that the console displays. */
final class EventDescriber {
    private static final Pattern NODE = Pattern.compile("spiffe://[^/]+/ns/[^/]+/node/(\\d{1,10})");

    private static final Pattern SPIFFE_ID = Pattern.compile("spiffe://[^/]+/ns/([^/]+)/.*");

    /**
     * The handshake failures that are reported only for a certificate that a CA of the claimed namespace has signed.
     * The namespace's users may see these failures. The namespace in any other refused certificate may be forged.
     */
    private static final Set<String> SIGNED_CERTIFICATE_REASONS = Set.of(
            Reason.CERTIFICATE_EXPIRED.name(),
            Reason.CERTIFICATE_NOT_YET_VALID.name(),
            Reason.CERTIFICATE_REVOKED.name(),
            Reason.CERTIFICATE_BLOCKED.name());

    private final AuditEvent event;

    private EventDescriber(AuditEvent event) {
        this.event = event;
    }

    static GatewayEvent of(EventId id, long line, AuditEvent event) {
        EventDescriber describer = new EventDescriber(event);
        String reason = describer.text("reason");
        String cause = describer.textOr("cause", "reason");
        Optional<ChangeDescriber> changes = describer.changes();
        return new GatewayEvent(
                id,
                OptionalLong.of(line),
                event.time(),
                describer.kind(),
                namespace(event),
                describer.capitalized(changes.map(ChangeDescriber::summary).orElseGet(describer::sentence)),
                changes.map(ChangeDescriber::descriptions).orElseGet(() -> List.of(describer.sentence())),
                describer.caller(),
                describer.text("from"),
                describer.text("serial"),
                describer.text("method"),
                reason,
                cause,
                describer.textOr("detail", "message"),
                Remedies.of(cause),
                describer.node());
    }

    /** Returns the namespace whose users may see the event, or an empty string for a gateway-wide event. */
    static String namespace(AuditEvent event) {
        EventDescriber describer = new EventDescriber(event);
        Matcher claimed = SPIFFE_ID.matcher(describer.text("claimed"));
        boolean isIssuedInNamespace =
                SIGNED_CERTIFICATE_REASONS.contains(describer.text("reason")) && claimed.matches();
        return isIssuedInNamespace ? claimed.group(1) : describer.text("namespace");
    }

    private String caller() {
        return event.hasKind(Kind.CERTIFICATE_REFUSED) ? text("claimed") : text("caller");
    }

    private String textOr(String name, String fallbackName) {
        return text(event.fields().containsKey(name) ? name : fallbackName);
    }

    private String text(String name) {
        Object value = event.fields().get(name);
        return value == null ? "" : value.toString();
    }

    private EventKind kind() {
        boolean isRefused = text("outcome").equals("refused");
        return switch (event.kind()) {
            case CHANGE, NOT_COMMITTED, SUMMARIZING -> EventKind.CHANGE;
            case CONNECTION, TOKEN -> isRefused ? EventKind.REFUSAL : EventKind.ACCESS;
            case REFUSAL, CERTIFICATE_REFUSED, DISCONNECTED, NACK -> EventKind.REFUSAL;
            case SUMMED_UP ->
                text("summarized_event").equals(Kind.CHANGE.logName()) ? EventKind.CHANGE : EventKind.REFUSAL;
            case CONFIGURATION -> EventKind.CONFIGURATION;
            case SIGN_IN, SIGN_OUT, CONSOLE_ACTION -> EventKind.CONSOLE;
            case GATEWAY_STARTED,
                    GATEWAY_STOPPED,
                    CLUSTER_JOINED,
                    CLUSTER_MEMBER,
                    NAMESPACE_OPENED,
                    NAMESPACE_CLOSED,
                    FILE_BEGUN,
                    RECOVERED,
                    CHAIN_BROKEN,
                    FILE_SORTED,
                    RECORD_CUT,
                    RESUMED,
                    LOST -> EventKind.GATEWAY;
        };
    }

    private Optional<ChangeDescriber> changes() {
        return event.fields().get("changes") instanceof List<?> changes && !changes.isEmpty()
                ? Optional.of(new ChangeDescriber(text("method"), changes))
                : Optional.empty();
    }

    /** Capitalizes a sentence unless it starts with the caller's name, because names are case-sensitive. */
    private String capitalized(String sentence) {
        String caller = text("caller");
        return sentence.isEmpty() || (!caller.isEmpty() && sentence.startsWith(caller))
                ? sentence
                : Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1);
    }

    private String sentence() {
        boolean isRefused = text("outcome").equals("refused");
        return switch (event.kind()) {
            case GATEWAY_STARTED -> "the gateway started, version " + text("version");
            case GATEWAY_STOPPED -> "the gateway stopped";
            case CLUSTER_JOINED -> "the gateway joined the gateway cluster as " + text("gateway");
            case CLUSTER_MEMBER -> "gateway " + text("member") + " was running at " + text("seen");
            case SUMMARIZING -> "the gateway started to summarize repeated registrations";
            case NAMESPACE_OPENED -> "the gateway started serving the namespace at revision " + text("revision");
            case NAMESPACE_CLOSED -> "the gateway stopped serving the namespace";
            case FILE_BEGUN -> "audit log file " + text("file") + " was started";
            case RECOVERED -> "the audit log was recovered after a crash";
            case CHAIN_BROKEN -> "the audit log was modified or corrupted";
            case FILE_SORTED -> "audit log file " + text("file") + " was archived";
            case RECORD_CUT -> "the oldest lines in the audit archive '" + text("of") + "' were deleted";
            case RESUMED -> "the audit log is writable again; writes had been failing since " + text("failed_since");
            case LOST -> text("events") + " audit events were dropped because the queue was full";
            case CHANGE -> "the registry changed";
            case NOT_COMMITTED -> "changes were written to the audit log, but were not committed";
            case REFUSAL -> "a " + text("method") + " request from " + callerName("a caller") + " was refused";
            case SUMMED_UP ->
                text("message").isEmpty()
                        ? text("count") + " similar '" + text("summarized_event")
                                + "' events were counted instead of logged individually; their reason was "
                                + text("reason")
                        : text("message");
            case CONNECTION -> isRefused ? "a connection was refused" : callerName("a caller") + " connected";
            case DISCONNECTED -> callerName("a caller") + " was disconnected";
            case CERTIFICATE_REFUSED -> "a certificate was refused";
            case TOKEN -> "a token from " + callerName("a caller") + " was accepted";
            case NACK -> callerName("an xDS client") + " rejected the " + text("resources") + " that it received";
            case SIGN_IN ->
                isRefused
                        ? "a sign-in was refused"
                        : text("caller") + " signed in"
                                + (text("display_name").isEmpty() ? "" : " as " + text("display_name"));
            case SIGN_OUT -> text("caller") + " signed out";
            case CONSOLE_ACTION ->
                (text("caller") + (isRefused ? " attempted an action that was refused: " : ": ") + text("method") + " "
                                + text("details"))
                        .strip();
            case CONFIGURATION -> (isRefused ? "the gateway cannot use the " : "the gateway loaded the ") + subject();
        };
    }

    private String subject() {
        return "new " + text("type").replace('_', ' ');
    }

    /**
     * Returns a short name for the caller, such as {@code node 7} or {@code operator admin}. Returns {@code fallback}
     * if the caller has no SPIFFE ID.
     */
    private String callerName(String fallback) {
        String caller = text("caller");
        String[] parts = caller.split("/", -1);
        return caller.startsWith("spiffe://") && parts.length == 7
                ? parts[5].toLowerCase(Locale.ROOT) + " " + parts[6]
                : fallback;
    }

    /**
     * Returns the ID of the node that the event is about. For a registry change, this is the affected node; the result
     * is empty if the change affects no node or several nodes. For any other event, this is the caller; the result is
     * empty if the caller is not a node.
     */
    private OptionalInt node() {
        if (event.fields().get("changes") instanceof List<?> changes) {
            List<Integer> nodes = changes.stream()
                    .map(change -> ((Map<?, ?>) change).get("node"))
                    .filter(Integer.class::isInstance)
                    .map(Integer.class::cast)
                    .distinct()
                    .toList();
            return nodes.size() == 1 ? OptionalInt.of(nodes.get(0)) : OptionalInt.empty();
        }
        Matcher node = NODE.matcher(caller());
        return node.matches() && !namespace(event).isEmpty() ? parseNodeId(node.group(1)) : OptionalInt.empty();
    }

    private static OptionalInt parseNodeId(String digits) {
        long id = Long.parseLong(digits);
        return id > Integer.MAX_VALUE ? OptionalInt.empty() : OptionalInt.of((int) id);
    }
}

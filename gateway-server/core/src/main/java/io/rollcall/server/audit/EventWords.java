package io.rollcall.server.audit;

import io.rollcall.adminui.ConsoleReports.EventKind;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.server.audit.AuditEvent.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes a line of the audit log for people. */
final class EventWords {
    private static final Pattern NODE = Pattern.compile("spiffe://[^/]+/ns/[^/]+/node/(\\d{1,10})");

    private final AuditEvent event;

    private EventWords(AuditEvent event) {
        this.event = event;
    }

    static GatewayEvent of(long line, AuditEvent event) {
        EventWords words = new EventWords(event);
        String reason = words.text("reason");
        return new GatewayEvent(
                line,
                event.time(),
                words.kind(),
                words.text("namespace"),
                words.what(),
                event.isOf(Kind.CERTIFICATE_REFUSED) ? words.text("claimed") : words.text("caller"),
                words.text("from"),
                words.text("serial"),
                words.text("method"),
                reason,
                words.text("message"),
                reason.isEmpty() ? "" : Remedies.of(reason),
                words.node());
    }

    private String text(String name) {
        Object value = event.fields().get(name);
        return value == null ? "" : value.toString();
    }

    private EventKind kind() {
        boolean isRefused = text("outcome").equals("refused");
        return switch (event.kind()) {
            case CHANGE, NOT_COMMITTED -> EventKind.CHANGE;
            case CONNECTION, TOKEN -> isRefused ? EventKind.REFUSAL : EventKind.ACCESS;
            case REFUSAL, CERTIFICATE_REFUSED, CUT_OFF, NACK -> EventKind.REFUSAL;
            case SUMMED_UP -> text("of").equals(Kind.CHANGE.word()) ? EventKind.CHANGE : EventKind.REFUSAL;
            case CONFIGURATION -> EventKind.CONFIGURATION;
            case SIGN_IN, SIGN_OUT, CONSOLE_ACTION -> EventKind.CONSOLE;
            case GATEWAY_STARTED,
                    GATEWAY_STOPPED,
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

    private List<String> what() {
        if (event.fields().get("changes") instanceof List<?> changes) {
            return changes.stream()
                    .map(change -> ChangeWords.of(text("method"), (Map<?, ?>) change))
                    .toList();
        }
        return List.of(sentence());
    }

    private String sentence() {
        boolean isRefused = text("outcome").equals("refused");
        return switch (event.kind()) {
            case GATEWAY_STARTED -> "the gateway started, version " + text("version");
            case GATEWAY_STOPPED -> "the gateway stopped";
            case NAMESPACE_OPENED -> "the namespace is served, from revision " + text("revision") + " on";
            case NAMESPACE_CLOSED -> "the namespace is no longer served";
            case FILE_BEGUN -> "the audit log began its file " + text("file");
            case RECOVERED -> "the audit log was recovered after a crash";
            case CHAIN_BROKEN -> "the audit log is not as it was written";
            case FILE_SORTED -> "file " + text("file") + " of the audit log was sorted by namespace";
            case RECORD_CUT -> "the oldest lines of " + text("of") + " in the audit log were deleted";
            case RESUMED -> "the audit log can be written again; it could not since " + text("failed_since");
            case LOST -> text("events") + " events are missing in the audit log: too many came at once";
            case CHANGE -> "the registry changed";
            case NOT_COMMITTED ->
                "the changes in lines " + text("first_line") + " to " + text("last_line")
                        + " of the audit log were not committed";
            case REFUSAL -> who("a caller") + " was refused " + text("method");
            case SUMMED_UP ->
                text("message").isEmpty()
                        ? text("more") + " more of the kind " + text("of") + ", " + text("reason")
                        : text("message");
            case CONNECTION -> isRefused ? "a connection was refused" : who("a caller") + " connected";
            case CUT_OFF -> who("a caller") + " was disconnected";
            case CERTIFICATE_REFUSED -> "a certificate was refused";
            case TOKEN -> "a token of " + who("a caller") + " was accepted";
            case NACK -> who("a mesh client") + " rejected the " + text("resources") + " that it was sent";
            case SIGN_IN -> isRefused ? "a sign-in was refused" : text("caller") + " signed in";
            case SIGN_OUT -> text("caller") + " signed out";
            case CONSOLE_ACTION ->
                (text("caller") + (isRefused ? " was refused: " : ": ") + text("method") + " " + text("about")).strip();
            case CONFIGURATION -> subject() + (isRefused ? " cannot be used" : " in force");
        };
    }

    private String subject() {
        return "new " + text("what").replace('_', ' ');
    }

    /** Returns {@code node 7} or {@code operator admin} of a SPIFFE ID. */
    private String who(String unknown) {
        String caller = text("caller");
        String[] parts = caller.split("/", -1);
        return caller.startsWith("spiffe://") && parts.length == 7
                ? parts[5].toLowerCase(Locale.ROOT) + " " + parts[6]
                : unknown;
    }

    /** Returns the node of a single change, or the calling node. */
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
        Matcher node = NODE.matcher(text("caller"));
        return node.matches() ? parsed(node.group(1)) : OptionalInt.empty();
    }

    private static OptionalInt parsed(String digits) {
        long id = Long.parseLong(digits);
        return id > Integer.MAX_VALUE ? OptionalInt.empty() : OptionalInt.of((int) id);
    }
}

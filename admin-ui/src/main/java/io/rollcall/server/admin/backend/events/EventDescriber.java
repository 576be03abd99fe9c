package io.rollcall.server.admin.backend.events;

import com.ethlo.time.ITU;
import com.google.common.base.Enums;
import com.google.common.base.Strings;
import com.google.common.primitives.Ints;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.backend.advice.RefusalAdvice;
import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventOrigin;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.registry.ChangeCause;
import io.rollcall.server.registry.advice.Severity;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.AuditEvent.Category;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.audit.AuditReader.ListedRecord;
import io.rollcall.server.tenant.change.Creator;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Converts an audit record to the human-readable form that the console displays. */
final class EventDescriber {
    private static final Pattern NODE = Pattern.compile("spiffe://[^/]+/ns/[^/]+/node/(\\d{1,10})");

    /** The name of each field that holds the ID of a single node ends with one of these words. */
    private static final List<String> NODE_FIELD_ENDINGS = List.of("node", "leader", "conflict_with");

    private static final TypeReference<Map<String, Object>> FIELDS = new TypeReference<>() {};
    private static final Map<String, Kind> KINDS =
            Arrays.stream(Kind.values()).collect(Collectors.toMap(Kind::logName, kind -> kind));

    private static final Set<Kind> FAILURES = Set.of(Kind.CHAIN_BROKEN, Kind.DROPPED, Kind.NOT_COMMITTED);

    private final Map<String, Object> fields;
    private final Kind kind;
    private final String namespace;
    private final boolean isInCluster;

    private EventDescriber(ListedRecord record, boolean isInCluster) {
        this.isInCluster = isInCluster;
        fields = parse(record);
        kind = KINDS.getOrDefault(text("event"), Kind.CHAIN_BROKEN);
        namespace = record.scope().equals(AuditEvent.GATEWAY_SCOPE) ? "" : record.scope();
    }

    /**
     * Returns the fields of an audit record. If the record is damaged, returns an empty map, and the console then shows
     * an event that reports the damage.
     */
    static Map<String, Object> parse(ListedRecord record) {
        try {
            return record.isIntact() ? JsonMapper.shared().readValue(record.text(), FIELDS) : Map.of();
        } catch (JacksonException _) {
            return Map.of();
        }
    }

    /**
     * Converts an audit record to an event.
     *
     * @param focus if the user is viewing the events of a single node, that node's ID
     */
    static GatewayEvent of(
            ListedRecord record,
            boolean isInCluster,
            MachineNames names,
            OptionalInt focus,
            boolean isOfDeletedNamespace) {
        EventDescriber describer = new EventDescriber(record, isInCluster);
        String time = describer.text("time");
        EventId id = new EventId(record.scope(), record.number());
        Optional<ChangeDescriber> changes = describer.changes();
        Instant at = time.isEmpty() ? id.time() : ITU.parseDateTime(time).toInstant();
        // Add machine names to the node IDs, except in the record of an enrollment or renewal request. That record
        // already names the machine that sent the request, which may differ from the machine that is enrolled with this
        // ID.
        UnaryOperator<String> named =
                text -> describer.fields.containsKey("key") ? text : names.addTo(text, describer.namespace, at);
        List<String> descriptions =
                changes.map(ChangeDescriber::descriptions).orElseGet(() -> List.of(describer.sentence()));
        GatewayEvent.Details details = new GatewayEvent.Details(
                descriptions.stream().map(named).toList(),
                describer.message(),
                changes.map(ChangeDescriber::nodes).orElseGet(describer::nodes),
                changes.flatMap(ChangeDescriber::severity).or(describer::severity));
        EventOrigin origin = isInCluster && changes.isEmpty() ? EventOrigin.LOCAL : EventOrigin.AUDIT_LOG;
        return new GatewayEvent(
                id,
                at,
                kind(record.category()),
                new GatewayEvent.Source(origin, OptionalLong.of(record.seq()), isOfDeletedNamespace, true),
                named.apply(describer.capitalized(
                        changes.map(all -> all.summary(focus)).orElseGet(descriptions::getFirst))),
                details,
                describer.request(),
                describer.failure(),
                changes.map(all -> all.change(record.category() == Category.UPDATE)));
    }

    private GatewayEvent.Request request() {
        String method = kind == Kind.ENROLLMENT ? "Enroll" : text("method");
        return new GatewayEvent.Request(caller(), text("from"), text("serial"), method, text("action_id"));
    }

    private GatewayEvent.Failure failure() {
        String cause = textOr("cause", "reason");
        if (cause.isEmpty()) {
            return GatewayEvent.Failure.NONE;
        }
        OptionalInt node = nodes().stream().mapToInt(id -> id).findFirst();
        return new GatewayEvent.Failure(
                text("reason"), cause, RefusalAdvice.forCaller(RefusalAdvice.of(cause), namespace, node));
    }

    private Optional<Severity> severity() {
        if (FAILURES.contains(kind) || text("reason").equals(RefusalReason.FAILED.name())) {
            return Optional.of(Severity.PROBLEM);
        }
        boolean isWarning = kind == Kind.NACK
                || !text("reason").isEmpty()
                || text("outcome").equals("refused");
        return isWarning ? Optional.of(Severity.WARNING) : Optional.empty();
    }

    /** Returns the details that the sentence leaves out. */
    private String message() {
        return switch (kind) {
            case LIKELY_CAUSE -> "";
            case NAMESPACE_OPENED -> "The namespace was at revision " + text("revision") + ".";
            case CONSOLE_ACTION ->
                (text("message") + (ActionDescriber.hasSerialNumber(text("method")) ? " " + text("details") : ""))
                        .strip();
            default -> textOr("detail", "message");
        };
    }

    /** Returns the name of the account or API token that has used the console or its API. */
    private String user() {
        return Creator.label(text("caller").replaceFirst("^console/", ""), Strings.emptyToNull(text("display_name")));
    }

    private String caller() {
        return kind == Kind.CERTIFICATE_REFUSED ? text("claimed") : text("caller");
    }

    private String textOr(String name, String fallbackName) {
        return text(fields.containsKey(name) ? name : fallbackName);
    }

    private String text(String name) {
        Object value = fields.get(name);
        return value == null ? "" : value.toString();
    }

    static EventKind kind(Category category) {
        return switch (category) {
            case CHANGE, UPDATE -> EventKind.CHANGE;
            case ACTION, ACCOUNT -> EventKind.ACTION;
            case ENROLLMENT -> EventKind.ENROLLMENT;
            case ACCESS -> EventKind.ACCESS;
            case REFUSAL -> EventKind.REFUSAL;
            case CONFIGURATION -> EventKind.CONFIGURATION;
            case CONSOLE -> EventKind.CONSOLE;
            case GATEWAY -> EventKind.GATEWAY;
        };
    }

    private Optional<ChangeDescriber> changes() {
        if (!(fields.get("changes") instanceof List<?> changes) || changes.isEmpty()) {
            return Optional.empty();
        }
        Map<?, ?> request = fields.get("request") instanceof Map<?, ?> parameters ? parameters : Map.of();
        ChangeDescriber describer = new ChangeDescriber(changeCause(request), changes);
        if (request.containsKey("ca_request")) {
            describer = describer.withCaRequestOf(request.get("node"));
        }
        if (request.get("explanation") instanceof String explanation) {
            describer = describer.withExplanationOf(request.get("node"), explanation);
        }
        return Optional.of(describer);
    }

    /** A record of an earlier release has only the method, and says whether a registration was repeated. */
    private ChangeCause changeCause(Map<?, ?> request) {
        return Enums.getIfPresent(ChangeCause.class, text("change_cause").toUpperCase(Locale.ROOT))
                .toJavaUtil()
                .orElseGet(() -> request.containsKey("repeated")
                        ? ChangeCause.REPEATED_REGISTRATION
                        : ChangeCause.ofMethod(text("method")));
    }

    /** Capitalizes a sentence unless it starts with the caller's name, because names are case-sensitive. */
    private String capitalized(String sentence) {
        return sentence.isEmpty()
                        || (!user().isEmpty()
                                && sentence.startsWith(user() + " ")
                                && text("caller").startsWith("console/"))
                ? sentence
                : Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1);
    }

    private String sentence() {
        boolean isRefused = text("outcome").equals("refused");
        return switch (kind) {
            case GATEWAY_STARTED -> "the gateway started, version " + text("version");
            case GATEWAY_STOPPED -> "the gateway stopped";
            case RESTORED ->
                (fields.containsKey("backup_time") ? "a backup from " + text("backup_time") : "an etcd snapshot")
                        + " was restored at " + text("restored_at") + " by the system user " + text("user");
            case NAMESPACE_OPENED ->
                isInCluster
                        ? "this gateway became the owner of the namespace"
                        : "the gateway started serving the namespace";
            case NAMESPACE_CLOSED ->
                isInCluster
                        ? "this gateway gave up the namespace, so that another gateway can take it over"
                        : "the gateway stopped serving the namespace";
            case NAMESPACE_IDLE ->
                "the idle namespace " + byOutcome("was deleted", "could not be deleted", "may have been deleted");
            case NAMESPACE_ERASED -> "the nodes and history of the deleted namespace were erased";
            case CHECKPOINT -> "a checkpoint was written to the audit log";
            case CHAIN_BROKEN -> "the audit log was modified or corrupted";
            case RECORDS_DELETED ->
                "the oldest audit records of " + text("chain") + " were deleted because of the " + text("limit")
                        + " limit";
            case RESUMED -> "the audit log is writable again; writes had been failing since " + text("failed_since");
            case DROPPED -> text("events") + " audit events were dropped because the queue was full";
            case CHANGE -> "the registry changed";
            case LIKELY_CAUSE -> text("message");
            case NOT_COMMITTED -> "changes were written to the audit log, but were not committed";
            case REFUSAL -> "a " + text("method") + " request from " + callerName("a caller") + " was refused";
            case SUMMARY ->
                text("message").isEmpty()
                        ? text("count") + " similar '" + text("summarized_event")
                                + "' events were counted instead of logged individually; their reason was "
                                + text("reason")
                        : text("message");
            case CONNECTION -> isRefused ? "a connection was refused" : callerName("a caller") + " connected";
            case DISCONNECTED -> callerName("a caller") + " was disconnected";
            case CERTIFICATE_REFUSED -> "a certificate was refused";
            case TOKEN -> "a token from " + callerName("a caller") + " was accepted";
            case ENROLLMENT -> enrollment();
            case IDENTITY_FORGOTTEN ->
                callerName("an identity") + " "
                        + byOutcome("was removed automatically", "could not be removed", "may have been removed");
            case NACK -> callerName("an xDS client") + " rejected the " + text("resources") + " that it received";
            case SIGN_IN -> isRefused ? refusedSignIn() + " was refused" : user() + " signed in";
            case SIGN_OUT -> user() + " signed out";
            case CONSOLE_ACTION, NAMESPACE_CREATED ->
                new ActionDescriber(text("method"), namespace, text("details"))
                        .sentence(user(), text("reason"), text("cause"));
            case CONFIGURATION ->
                (isRefused ? "the gateway cannot use the new " : "the gateway loaded the new ")
                        + text("type").replace('_', ' ');
        };
    }

    private String enrollment() {
        String caller = callerName("a caller");
        String token = text("join_token").isEmpty() ? "" : " with join token " + text("join_token");
        String request = "a request for credentials from " + caller + token;
        String enrolled = caller + " enrolled" + (text("replaced_key").isEmpty() ? "" : " a new key")
                + (text("pod").isEmpty() ? token : " as pod " + text("pod"));
        return byOutcome(enrolled, request + " was refused", request + " was not confirmed");
    }

    private String byOutcome(String accepted, String refused, String unknown) {
        return switch (text("outcome")) {
            case "refused" -> refused;
            case "unknown" -> unknown;
            default -> accepted;
        };
    }

    private String refusedSignIn() {
        if (text("reason").equals(RefusalReason.UNKNOWN_TOKEN.name())) {
            return user().isEmpty() ? "an API token" : "the expired or revoked API token " + user();
        }
        return user().isEmpty() ? "a sign-in" : "a sign-in of " + user();
    }

    /**
     * Returns a short name for the caller, such as {@code node 7} or {@code operator admin}. Returns {@code fallback}
     * if the caller has no SPIFFE ID.
     */
    private String callerName(String fallback) {
        String caller = text("caller");
        String[] parts = caller.split("/", -1);
        String identity = caller.startsWith("spiffe://") && parts.length == 7
                ? parts[5].toLowerCase(Locale.ROOT) + " " + parts[6]
                : fallback;
        return text("name").isEmpty() ? identity : identity + " (" + text("name") + ")";
    }

    /**
     * Returns the IDs of the nodes that a record concerns, for a record that contains no registry changes. These are
     * the nodes in its field {@code nodes} or {@code node}. If it has neither field, the result is the calling node.
     */
    private List<Integer> nodes() {
        if (namespace.isEmpty()) {
            return List.of();
        }
        if (fields.get("nodes") instanceof List<?> nodes) {
            return nodes.stream().map(Integer.class::cast).sorted().toList();
        }
        if (fields.get("node") instanceof Integer node) {
            return List.of(node);
        }
        Matcher caller = NODE.matcher(caller());
        Integer id = caller.matches() ? Ints.tryParse(caller.group(1)) : null;
        return id == null ? List.of() : List.of(id);
    }

    /**
     * Returns whether an audit record may concern the node, judging by its unparsed text. The result can be a false
     * positive, but never a false negative.
     */
    static boolean mayConcern(String record, int node) {
        return record.contains("/" + node + "\"")
                || record.contains("\"nodes\":[")
                || NODE_FIELD_ENDINGS.stream()
                        .map(name -> name + "\":" + node)
                        .anyMatch(field -> record.contains(field + ",") || record.contains(field + "}"));
    }

    /**
     * Returns whether an audit record may change the bootstrap state. Like {@link #mayConcern}, it reads only the text.
     */
    static boolean mayChangeEpoch(String record) {
        return record.contains("\"confirmed\":");
    }
}

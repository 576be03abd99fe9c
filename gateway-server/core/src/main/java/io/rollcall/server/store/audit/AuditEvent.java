package io.rollcall.server.store.audit;

import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.text.Printable;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An audit event that has not been added to its hash chain yet: an ordered set of named fields. Empty values are
 * omitted. One thread builds an event and then hands it off.
 *
 * <p>Values are strings, numbers, booleans, or lists or maps of these. Strings are truncated to
 * {@value #MAX_STRING_LENGTH} characters and made {@link Printable}, because untrusted callers supply some of them.
 *
 * <p>{@link Kind} lists the values of the field {@code event}. Depending on its event, a record also has these fields:
 *
 * <ul>
 *   <li>{@code caller}, {@code from} and {@code serial}: the client's identity, its address, and its certificate's
 *       serial number.
 *   <li>{@code token}: the token's ID, never the token itself.
 *   <li>{@code display_name}: the readable name of an OIDC user, who may have chosen it.
 *   <li>{@code action_id}: the ID that an action's record shares with the record of its outcome.
 *   <li>{@code cause} and {@code message}: why a permitted request has failed. The cause is a {@link FailureCause}.
 *   <li>{@code change_cause}: why a {@code change} was made, such as {@code eviction} or {@code metadata_update}.
 *   <li>{@code node}: the node that a {@code console-action} concerns.
 *   <li>{@code request.explanation} and {@code failure}: in a {@code change}, the node's own text on why it is not
 *       ready or has failed. Each has up to 200 characters, which the gateway does not verify.
 *   <li>{@code request.ca_request}: in a {@code change}, the SHA-256 hash of the metadata entry
 *       {@code rollcall.ca-request}, with which a node has requested a supervised cluster's CA. The record does not
 *       show whether a member has sent the CA.
 * </ul>
 */
public final class AuditEvent {
    /**
     * The {@link #scope} of events that concern the whole gateway, which no tenant may see. No namespace can have this
     * name.
     */
    public static final String GATEWAY_SCOPE = "gateway";

    static final int MAX_STRING_LENGTH = 300;
    private static final DateTimeFormatter RFC_3339 = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final Instant time;
    private final Kind kind;
    private final Map<String, Object> fields = new LinkedHashMap<>();
    private String chain = Chain.GATEWAY;
    private @Nullable NamespaceName visibleTo;
    private String namespaceId = "";
    private boolean isUpdate;

    private AuditEvent(Instant time, Kind kind) {
        this.time = time.truncatedTo(ChronoUnit.MILLIS);
        this.kind = kind;
    }

    /**
     * The event types. Each constant's name is written to the log in lower case with hyphens, so renaming a constant
     * changes the log's format.
     */
    public enum Kind {
        GATEWAY_STARTED,
        GATEWAY_STOPPED,
        /** A backup was restored, or an etcd snapshot was adopted. */
        RESTORED,
        /**
         * A user has created a namespace. The action's own record cannot belong to the namespace, because it is written
         * before the namespace exists.
         */
        NAMESPACE_CREATED,
        /** The gateway started to serve a namespace. The event records the namespace's revision at that time. */
        NAMESPACE_OPENED,
        /** A namespace is no longer served. */
        NAMESPACE_CLOSED,
        /** The gateway started to delete a throwaway namespace, because it was idle. */
        NAMESPACE_IDLE,
        /**
         * The nodes and history of a deleted namespace were erased. An erasure advances the namespace's revision, by
         * many numbers at once if the namespace was damaged. The event therefore records a range of revisions.
         */
        NAMESPACE_ERASED,
        /** The audit log was found to be modified, corrupted or incomplete. */
        CHAIN_BROKEN,
        /**
         * A checkpoint, which lists the number and hash of the last record of every other hash chain in the audit log.
         * It also removes the chains of deleted namespaces that have no events left, and lists those separately.
         */
        CHECKPOINT,
        /**
         * The oldest records of a hash chain were deleted because of the audit log's age or size limit. This event is
         * appended to the same chain, to account for the missing records.
         */
        RECORDS_DELETED,
        /** The audit log is writable again after a write failure. */
        RESUMED,
        /** Events were dropped because the queue was full. */
        DROPPED,
        /**
         * The registry has changed, for example because a node has registered or failed. With etcd, a change is
         * recorded before it is committed, so after a crash, the log can end with a change that never took effect.
         */
        CHANGE,
        /**
         * Registry changes were written to the audit log, but then failed to commit. The event identifies the records
         * that describe those changes.
         */
        NOT_COMMITTED,
        /** Nodes were suspected or have failed, probably because their credentials had expired or were refused. */
        LIKELY_CAUSE,
        /** A call was refused. */
        REFUSAL,
        /** A summary of events that were not logged individually because they exceeded a rate limit. */
        SUMMARY,
        /** A client has connected. */
        CONNECTION,
        /** An open connection was closed because its credentials are no longer valid. */
        DISCONNECTED,
        /** A client certificate was refused. */
        CERTIFICATE_REFUSED,
        /** A client has used a token for the first time on a connection. */
        TOKEN,
        /** An xDS client rejected an update. */
        NACK,
        /** A key was enrolled, or a request on the enrollment port was refused. */
        ENROLLMENT,
        /** The gateway deleted an ephemeral or expired identity. */
        IDENTITY_FORGOTTEN,
        SIGN_IN,
        SIGN_OUT,
        /**
         * A user is about to perform an action. If it fails, a second record follows with the reason {@code FAILED},
         * unless the gateway crashes first. The console, {@code rollcall status --events} and the API with
         * {@code view=outcomes} show the two as one event.
         */
        CONSOLE_ACTION,
        /** Changed files were reloaded or rejected. */
        CONFIGURATION;

        private final String logName = name().toLowerCase(Locale.ROOT).replace('_', '-');

        /** Returns the value of the {@code event} field. */
        public String logName() {
            return logName;
        }
    }

    /**
     * The categories by which the console's Events page filters audit records. The names of the constants are stored in
     * the database.
     */
    public enum Category {
        CHANGE,
        /** Changes of nothing but a node's metadata. A list that hides them does not have to read them. */
        UPDATE,
        ENROLLMENT,
        ACCESS,
        REFUSAL,
        CONFIGURATION,
        CONSOLE,
        ACTION,
        /**
         * Changes to accounts and API tokens. They have their own category, so that they remain easy to find even among
         * a flood of other console actions.
         */
        ACCOUNT,
        GATEWAY
    }

    /** Creates an event that happened at the given wall-clock time. */
    public static AuditEvent of(Instant time, Kind kind) {
        return new AuditEvent(time, kind).with("time", format(time)).with("event", kind.logName());
    }

    static String format(Instant time) {
        return RFC_3339.format(time);
    }

    /**
     * Stores the event in a namespace's hash chain, and lets the namespace's users see it. Does nothing if
     * {@code namespace} is null.
     */
    public AuditEvent in(@Nullable NamespaceName namespace) {
        return namespace == null
                ? this
                : inChain(namespace.value()).showTo(namespace).with("namespace", namespace.value());
    }

    /**
     * Stores the event in the hash chain for account changes. Tenants cannot add records to that chain, so a flood of
     * their events cannot cause this event to be deleted when the audit log reaches its size limit.
     */
    public AuditEvent inAccounts() {
        return inChain(Chain.ACCOUNTS);
    }

    /**
     * Stores the event in a team's hash chain, so that the event counts toward the team's share of the audit log's size
     * limit (I4). This does not make the event visible to the team.
     */
    public AuditEvent inTeam(String teamId) {
        return inChain(Chain.TEAM_PREFIX + teamId);
    }

    AuditEvent inChain(String name) {
        chain = name;
        return this;
    }

    /** Lets a namespace's users see the event, without changing the hash chain in which the event is stored. */
    AuditEvent showTo(@Nullable NamespaceName namespace) {
        visibleTo = namespace;
        return this;
    }

    /** Lists a change under {@link Category#UPDATE}. */
    AuditEvent asUpdate() {
        isUpdate = true;
        return this;
    }

    /** Adds the caller's identity, address, certificate serial number and token ID. */
    AuditEvent by(CallIdentity identity) {
        return with("caller", identity.id())
                .with("from", identity.address())
                .with("serial", identity.serial())
                .with("token", identity.tokenId());
    }

    public AuditEvent accepted() {
        return with("outcome", "accepted");
    }

    /** Records that the audited request was refused. {@code reason} is a stable, machine-readable code. */
    public AuditEvent refused(String reason) {
        return with("outcome", "refused").with("reason", reason);
    }

    /**
     * Records that a request has failed after it was recorded as accepted. The outcome is {@code refused} only if the
     * request is known to have had no effect, and otherwise {@code unknown}.
     */
    public AuditEvent failed(FailureCause cause) {
        return with("outcome", cause == FailureCause.REFUSED ? "refused" : "unknown")
                .with("reason", "FAILED")
                .with("cause", cause.name());
    }

    public AuditEvent with(String name, Object value) {
        if (!"".equals(value) && !(value instanceof List<?> list && list.isEmpty())) {
            fields.put(name, value instanceof String text ? truncate(text) : value);
        }
        return this;
    }

    static String truncate(String text) {
        return Printable.line(text.length() <= MAX_STRING_LENGTH ? text : text.substring(0, MAX_STRING_LENGTH) + "…");
    }

    /** Returns the time of the event, truncated to milliseconds as in the log. */
    Instant time() {
        return time;
    }

    String chain() {
        return chain;
    }

    Optional<NamespaceName> visibleTo() {
        return Optional.ofNullable(visibleTo);
    }

    /** Returns the ID of the namespace that had the name {@link #scope} at the time, or an empty string if none had. */
    String namespaceId() {
        return namespaceId;
    }

    void identifyNamespace(Function<NamespaceName, String> ids) {
        namespaceId = visibleTo().map(ids).orElse("");
    }

    /** Returns the name of the namespace whose users may see the event, or {@link #GATEWAY_SCOPE}. */
    String scope() {
        return visibleTo == null ? GATEWAY_SCOPE : visibleTo.value();
    }

    /** Returns the category under which the Events page lists the event, or empty if the page does not list it. */
    Optional<Category> category() {
        return Optional.ofNullable(
                switch (kind) {
                    case CHANGE -> isUpdate ? Category.UPDATE : Category.CHANGE;
                    case NOT_COMMITTED, LIKELY_CAUSE -> Category.CHANGE;
                    case CONNECTION, TOKEN -> isPermitted() ? Category.ACCESS : Category.REFUSAL;
                    // A gateway restart logs these two events for every namespace. They are classified as ACCESS
                    // because the Events page hides that category by default, which keeps them from burying other
                    // events.
                    case NAMESPACE_OPENED, NAMESPACE_CLOSED -> Category.ACCESS;
                    case ENROLLMENT, IDENTITY_FORGOTTEN -> isPermitted() ? Category.ENROLLMENT : Category.REFUSAL;
                    case REFUSAL, CERTIFICATE_REFUSED, DISCONNECTED, NACK -> Category.REFUSAL;
                    case SUMMARY ->
                        Kind.CHANGE.logName().equals(fields.get("summarized_event"))
                                ? Category.CHANGE
                                : Category.REFUSAL;
                    case CONFIGURATION -> Category.CONFIGURATION;
                    case SIGN_IN, SIGN_OUT -> Category.CONSOLE;
                    case CONSOLE_ACTION -> isPermitted() ? actionCategory() : Category.CONSOLE;
                    case NAMESPACE_CREATED -> Category.ACTION;
                    case GATEWAY_STARTED,
                            GATEWAY_STOPPED,
                            RESTORED,
                            NAMESPACE_IDLE,
                            NAMESPACE_ERASED,
                            CHAIN_BROKEN,
                            RECORDS_DELETED,
                            RESUMED,
                            DROPPED -> Category.GATEWAY;
                    case CHECKPOINT -> null;
                });
    }

    /**
     * Returns whether the audited request was permitted. An event with a {@code reason} field normally describes a
     * refused request. The exception is the reason FAILED: if a permitted request fails later, a second record with
     * that reason is written. That record counts as permitted too, so that the Events page lists both records in the
     * same category.
     */
    private boolean isPermitted() {
        return !fields.containsKey("reason") || "FAILED".equals(fields.get("reason"));
    }

    private Category actionCategory() {
        return chain.equals(Chain.ACCOUNTS) ? Category.ACCOUNT : Category.ACTION;
    }

    public Kind kind() {
        return kind;
    }

    Map<String, Object> fields() {
        return Collections.unmodifiableMap(fields);
    }
}

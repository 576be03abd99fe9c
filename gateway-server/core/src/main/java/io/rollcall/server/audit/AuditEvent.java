package io.rollcall.server.audit;

import io.rollcall.server.namespace.NamespaceName;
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
import org.jspecify.annotations.Nullable;

/**
 * An audit event that has not been added to the hash chain yet: an ordered set of named fields. Empty values are
 * omitted. One thread builds an event and then hands it off.
 *
 * <p>Values are strings, numbers, booleans, or lists or maps of these. Strings are truncated to
 * {@value #MAX_STRING_LENGTH} characters and made {@link Printable}, because untrusted callers supply some of them.
 */
final class AuditEvent {
    static final int MAX_STRING_LENGTH = 300;
    private static final DateTimeFormatter RFC_3339 = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final Instant time;
    private final Kind kind;
    private final Map<String, Object> fields = new LinkedHashMap<>();

    private AuditEvent(Instant time, Kind kind) {
        this.time = time.truncatedTo(ChronoUnit.MILLIS);
        this.kind = kind;
    }

    /**
     * The event types. Each constant's name is written to the log in lower case with hyphens, so renaming a constant
     * changes the file format.
     */
    enum Kind {
        GATEWAY_STARTED,
        GATEWAY_STOPPED,
        /** The gateway connected to a shared registry. The event has the ids of the gateway and the registry. */
        CLUSTER_JOINED,
        /** A gateway, possibly this one, uses the shared registry or has used it recently. */
        CLUSTER_MEMBER,
        /** The gateway started to serve a namespace. The event records the namespace's revision at that time. */
        NAMESPACE_OPENED,
        /** A namespace is no longer served. */
        NAMESPACE_CLOSED,
        /** A new log file was started. This event is the first line of every file. */
        FILE_BEGUN,
        /** The log was repaired after a crash: an incomplete line was removed, or lost lines were restored. */
        RECOVERED,
        /** The audit log was found to be modified, corrupted or incomplete. */
        CHAIN_BROKEN,
        /**
         * The lines of a closed log file were copied to the archives of their namespaces. The log file is deleted next.
         */
        FILE_SORTED,
        /** The oldest lines in a namespace's audit archive are about to be deleted. */
        RECORD_CUT,
        /** The audit log is writable again after a write failure. */
        RESUMED,
        /** Events were dropped because the queue was full. */
        LOST,
        CHANGE,
        /**
         * Registry changes were written to the audit log, but then failed to commit. The event identifies the log lines
         * that describe those changes.
         */
        NOT_COMMITTED,
        /**
         * From here until the namespace is opened again, some repeated registrations are recorded only in summaries,
         * which a crash can lose. Written only if the registry is shared.
         */
        SUMMARIZING,
        REFUSAL,
        /** A summary of events that were not logged individually because they exceeded a rate limit. */
        SUMMED_UP,
        CONNECTION,
        /** An open connection was closed because its credentials are no longer valid. */
        DISCONNECTED,
        CERTIFICATE_REFUSED,
        TOKEN,
        /** An xDS client rejected an update. */
        NACK,
        SIGN_IN,
        SIGN_OUT,
        CONSOLE_ACTION,
        CONFIGURATION;

        String logName() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Creates an event that happened at the given wall-clock time. */
    static AuditEvent of(Instant time, Kind kind) {
        return new AuditEvent(time, kind).with("time", RFC_3339.format(time)).with("event", kind.logName());
    }

    AuditEvent in(@Nullable NamespaceName namespace) {
        return namespace == null ? this : with("namespace", namespace.value());
    }

    AuditEvent accepted() {
        return with("outcome", "accepted");
    }

    /** Records that the audited request was refused. {@code reason} is a stable, machine-readable code. */
    AuditEvent refused(String reason) {
        return with("outcome", "refused").with("reason", reason);
    }

    AuditEvent with(String name, Object value) {
        if (!isEmpty(value)) {
            fields.put(name, value instanceof String text ? truncate(text) : value);
        }
        return this;
    }

    private static boolean isEmpty(Object value) {
        if (value instanceof String text) {
            return text.isEmpty();
        }
        return value instanceof List<?> list && list.isEmpty();
    }

    static String truncate(String text) {
        return Printable.line(text.length() <= MAX_STRING_LENGTH ? text : text.substring(0, MAX_STRING_LENGTH) + "…");
    }

    /** Returns the time of the event, truncated to milliseconds as in the log. */
    Instant time() {
        return time;
    }

    Kind kind() {
        return kind;
    }

    boolean hasKind(Kind expected) {
        return kind == expected;
    }

    Map<String, Object> fields() {
        return Collections.unmodifiableMap(fields);
    }
}

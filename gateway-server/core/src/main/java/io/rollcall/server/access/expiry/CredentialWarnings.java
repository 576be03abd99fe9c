package io.rollcall.server.access.expiry;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports problems with the credentials of one namespace's nodes. It logs the nodes whose heartbeats probably stopped
 * because of their credentials, and raises an alarm while any node's renewal is overdue.
 *
 * <p>To avoid flooding the log, each message covers all affected nodes, and messages are rate limited per namespace.
 * Only {@link #add} is thread-safe.
 */
final class CredentialWarnings {
    private static final Logger log = LoggerFactory.getLogger(CredentialWarnings.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long SCAN_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    /**
     * The minimum time between two updates of the alarm. The alarm's text lists the affected nodes, so it changes
     * often, and every change writes a line to the log.
     */
    private static final long ALARM_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final Subject subject;
    private final Alarms alarms;
    private final Queue<Lockout> unlogged = new ConcurrentLinkedQueue<>();
    private long nextLog;
    private long nextScan;
    private long nextAlarm;

    /** @param now the current time on the monotonic clock, in nanoseconds */
    CredentialWarnings(NamespaceName namespace, Alarms alarms, long now) {
        this.subject = Subject.of(AlarmType.NODE_CREDENTIALS, namespace);
        this.alarms = alarms;
        this.nextLog = now;
        this.nextScan = now;
        this.nextAlarm = now;
    }

    void add(Lockout lockout) {
        unlogged.add(lockout);
    }

    void report(Supplier<List<NodeExpiry>> expiries, long now) {
        if (now - nextLog >= 0 && !unlogged.isEmpty()) {
            nextLog = now + LOG_INTERVAL_NANOS;
            Lockout.merge(Stream.generate(unlogged::poll)
                            .takeWhile(Objects::nonNull)
                            .toList())
                    .forEach(CredentialWarnings::log);
        }
        if (now - nextScan >= 0) {
            nextScan = now + SCAN_INTERVAL_NANOS;
            updateAlarm(expiries.get(), now);
        }
    }

    private static void log(Lockout lockout) {
        log.atWarn()
                .addKeyValue("namespace", lockout.namespace())
                .addKeyValue(
                        "node", lockout.nodes().size() == 1 ? lockout.nodes().getFirst() : null)
                .addKeyValue("reason", lockout.cause().code())
                .log(
                        "{}: {}. To check a node's certificate and token, run 'rollcall doctor' on that node",
                        lockout.namespace(),
                        lockout.describe());
    }

    private void updateAlarm(List<NodeExpiry> expiries, long now) {
        String problem = expiries.stream()
                .filter(expiry -> !expiry.overdue().isEmpty())
                .map(CredentialWarnings::describe)
                .collect(Collectors.joining(", and "));
        if (problem.isEmpty()) {
            clearAlarm();
        } else if (now - nextAlarm >= 0
                && alarms.raise(
                        subject,
                        problem,
                        "a node cannot send heartbeats once its certificate or token has expired, and then fails",
                        "renew these credentials or their CA, or repair the job that renews them")) {
            nextAlarm = now + ALARM_INTERVAL_NANOS;
        }
    }

    private static String describe(NodeExpiry expiry) {
        String form = expiry.overdue().size() == 1 ? "the %s of %s is" : "the %ss of %s are";
        return form.formatted(expiry.type().label(), Lockout.name(expiry.overdue())) + " overdue for renewal";
    }

    void clearAlarm() {
        alarms.clear(subject);
    }
}

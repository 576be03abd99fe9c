package io.rollcall.server.base.alarm;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.text.Printable;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The set of active alarms. Logs each alarm when it is raised, updated or cleared. Thread-safe. The {@code onChange}
 * listener that is passed to the constructor must not block.
 */
public final class Alarms {
    private static final Logger log = LoggerFactory.getLogger(Alarms.class);

    private final Map<Alarm.Subject, Alarm> current = new ConcurrentHashMap<>();
    private final Clock clock;
    private final Consumer<Optional<NamespaceName>> onChange;

    /**
     * @param onChange a listener that is called on the thread that raised or cleared an alarm. Its argument is the
     *     alarm's namespace, or empty for a gateway-wide alarm.
     */
    public Alarms(Clock clock, Consumer<Optional<NamespaceName>> onChange) {
        this.clock = clock;
        this.onChange = onChange;
    }

    /**
     * Raises an alarm. If the alarm is already active, updates its text and keeps its start time.
     *
     * @return false if the alarm was already active with the same text
     */
    public synchronized boolean raise(Alarm.Subject subject, String problem, String consequence, String remedy) {
        Alarm before = current.get(subject);
        Alarm updated = new Alarm(
                subject,
                printable(problem),
                printable(consequence),
                printable(remedy),
                before == null ? clock.instant() : before.since());
        if (updated.equals(before)) {
            return false;
        }
        current.put(subject, updated);
        withFields(log.atWarn(), subject)
                .log("{}: {}; {}. Action needed: {}", name(subject), problem, consequence, remedy);
        onChange.accept(subject.namespace());
        return true;
    }

    /**
     * Clears an alarm.
     *
     * @return false if the alarm was not active
     */
    public synchronized boolean clear(Alarm.Subject subject) {
        Alarm cleared = current.remove(subject);
        if (cleared == null) {
            return false;
        }
        withFields(log.atInfo(), subject).log("{}: alarm cleared (was: {})", name(subject), cleared.problem());
        onChange.accept(subject.namespace());
        return true;
    }

    public boolean isActive(Alarm.Subject subject) {
        return current.containsKey(subject);
    }

    /** Returns the alarms of a namespace, or the gateway-wide alarms if {@code namespace} is empty. */
    public List<Alarm> forNamespace(Optional<NamespaceName> namespace) {
        return current.values().stream()
                .filter(alarm -> alarm.subject().namespace().equals(namespace))
                .toList();
    }

    /** Returns all active alarms in no particular order. */
    public List<Alarm> all() {
        return List.copyOf(current.values());
    }

    /**
     * Makes a text safe to display on one line. An alarm may quote untrusted text, such as the name of a CA or the
     * message of an exception.
     */
    private static String printable(String text) {
        return Printable.line(text.replace('\n', ' '));
    }

    private static LoggingEventBuilder withFields(LoggingEventBuilder entry, Alarm.Subject subject) {
        return entry.addKeyValue("alarm", subject.type().name().toLowerCase(Locale.ROOT))
                .addKeyValue("namespace", subject.namespace().orElse(null));
    }

    private static String name(Alarm.Subject subject) {
        return subject.namespace().map(NamespaceName::value).orElse("gateway");
    }

    /** Raises a gateway-wide alarm if the condition is true, and clears it otherwise. */
    public void raiseIf(boolean condition, Alarm.AlarmType type, String problem, String consequence, String remedy) {
        if (condition) {
            raise(Alarm.Subject.of(type), problem, consequence, remedy);
        } else {
            clear(Alarm.Subject.of(type));
        }
    }

    /** Clears every active alarm of the given type for which {@code applies} returns false. */
    public void retain(Alarm.AlarmType type, Predicate<Alarm.Subject> applies) {
        current.keySet().stream()
                .filter(subject -> subject.type() == type && !applies.test(subject))
                .forEach(this::clear);
    }
}

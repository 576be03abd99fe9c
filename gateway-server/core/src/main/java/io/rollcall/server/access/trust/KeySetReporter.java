package io.rollcall.server.access.trust;

import io.rollcall.server.access.token.IgnoredKeys;
import io.rollcall.server.access.token.IgnoredKeys.Cause;
import io.rollcall.server.access.token.TokenKeys;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reports the keys that the gateway ignores in a namespace's JWKS (JSON Web Key Set). The set of ignored keys is logged
 * and audited whenever it changes. An alarm is raised if all keys are ignored or if the JWKS contains a private or
 * symmetric key. Thread-safe.
 */
final class KeySetReporter {
    private static final Logger log = LoggerFactory.getLogger(KeySetReporter.class);

    private final Alarms alarms;
    private final KeySetListener listener;
    private final Map<NamespaceName, IgnoredKeys> lastReported = new ConcurrentHashMap<>();

    KeySetReporter(Alarms alarms, KeySetListener listener) {
        this.alarms = alarms;
        this.listener = listener;
    }

    /** @param keys the namespace's active keys */
    void report(NamespaceName namespace, TokenKeys keys) {
        IgnoredKeys ignored = keys.ignored();
        boolean isNew = !ignored.equals(lastReported.put(namespace, ignored));
        if (isNew && ignored.count() > 0) {
            boolean isExpected = ignored.worst() == Cause.OTHER_USE;
            String message = isExpected
                    ? "The JWKS of namespace {} has {} usable key(s) and {} key(s) not meant for signing tokens [{}]"
                    : "The JWKS of namespace {} has {} usable key(s); the gateway ignores {} other key(s): [{}]";
            log.atLevel(isExpected ? Level.INFO : Level.WARN)
                    .addKeyValue("namespace", namespace)
                    .log(message, namespace, keys.count(), ignored.count(), ignored);
            listener.keysIgnored(namespace, keys.count(), ignored.count(), ignored.describe());
        }
        updateAlarm(Subject.of(AlarmType.KEY_SET, namespace), keys);
    }

    private void updateAlarm(Subject subject, TokenKeys keys) {
        IgnoredKeys ignored = keys.ignored();
        if (ignored.count() > 0 && keys.count() == 0) {
            alarms.raise(
                    subject,
                    "the JWKS contains no usable key",
                    "all tokens of this namespace are refused",
                    ignored.toString());
        } else if (ignored.worst() == Cause.SECRET) {
            alarms.raise(
                    subject,
                    "the JWKS contains a secret key",
                    "the key is ignored, and tokens signed with it are refused",
                    ignored.toString());
        } else {
            alarms.clear(subject);
        }
    }

    /** Clears the alarm of a namespace that is no longer served. */
    void forget(NamespaceName namespace) {
        lastReported.remove(namespace);
        alarms.clear(Subject.of(AlarmType.KEY_SET, namespace));
    }
}

package io.rollcall.server.tenant.namespace;

import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A document that stands for all settings of its author, so that a deleted line is a change. As with {@code kubectl
 * apply}, the namespace {@linkplain NamespaceRecord#applied records} what the last such document named. A key that the
 * next one omits is reset, unless another request has changed its value in between.
 *
 * @param maySet tests whether the author may set a key. The other keys keep their values and stay in the record, so
 *     that a team's file does not make the gateway forget what another file has set
 */
record Declaration(NamespaceDocument document, Predicate<NamespaceKey<?>> maySet) {
    private static final List<NamespaceKey<?>> TIMEOUTS =
            List.of(NamespaceKey.HEARTBEAT_INTERVAL, NamespaceKey.NODE_TIMEOUT);

    /**
     * Returns the keys to reset.
     *
     * @param completion adds the values that a new namespace would get for the keys that its settings omit
     */
    Set<NamespaceKey<?>> omittedKeys(NamespaceRecord namespace, UnaryOperator<NamespaceSettings> completion) {
        NamespaceSettings last = lastOf(namespace);
        Set<NamespaceKey<?>> omitted =
                new HashSet<>(last.only(key -> mayReset(key, last, namespace)).keys());
        // A timeout that was only derived from the deleted one must go with it.
        if (NamespaceSettings.includesTimeout(omitted)) {
            NamespaceSettings derived = completion.apply(last);
            TIMEOUTS.stream().filter(key -> mayReset(key, derived, namespace)).forEach(omitted::add);
        }
        return omitted;
    }

    private boolean mayReset(NamespaceKey<?> key, NamespaceSettings expected, NamespaceRecord namespace) {
        return !document.keys().contains(key)
                && !key.isFixed()
                && maySet.test(key)
                && namespace.settings().find(key).equals(expected.find(key));
    }

    /** Returns the namespace's next record of named settings. */
    NamespaceSettings namedSettings(@Nullable NamespaceRecord namespace) {
        NamespaceSettings last = namespace == null ? NamespaceSettings.NONE : lastOf(namespace);
        return last.only(maySet.negate()).withAll(document.settings());
    }

    private static NamespaceSettings lastOf(NamespaceRecord namespace) {
        return Objects.requireNonNullElse(namespace.applied(), NamespaceSettings.NONE);
    }
}

package io.rollcall.server.tenant.namespace;

import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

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

    /** Returns the keys to reset. */
    Set<NamespaceKey<?>> omittedKeys(NamespaceRecord namespace) {
        NamespaceSettings last = lastOf(namespace);
        return last.only(key -> !document.keys().contains(key)
                        && !key.isFixed()
                        && maySet.test(key)
                        && namespace.settings().find(key).equals(last.find(key)))
                .keys();
    }

    /**
     * Returns the namespace's next record of named settings. It includes a timeout that is only derived from the named
     * one, so that it follows that one when it is changed or deleted.
     *
     * @param next the namespace with this document applied
     * @param whole the settings that a new namespace would get from this document
     */
    NamespaceSettings namedSettings(NamespaceRecord next, NamespaceSettings whole) {
        NamespaceSettings derived = whole.only(key -> TIMEOUTS.contains(key)
                && NamespaceSettings.includesTimeout(document.settings().keys())
                && next.settings().find(key).equals(whole.find(key)));
        return lastOf(next).only(maySet.negate()).withAll(derived).withAll(document.settings());
    }

    private static NamespaceSettings lastOf(NamespaceRecord namespace) {
        return Objects.requireNonNullElse(namespace.applied(), NamespaceSettings.NONE);
    }
}

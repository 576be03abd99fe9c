package io.rollcall.server.base.config;

import com.google.common.collect.Maps;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * An immutable set of {@link Setting} values. Most components do not read it directly, but receive a typed record that
 * is built from it, such as {@link LeaseSettings}.
 *
 * @param values maps each setting to its value, which must be of that setting's value type
 */
public record Settings(Map<Setting<?>, Object> values) {
    public Settings {
        values = Map.copyOf(values);
    }

    /**
     * @throws IllegalArgumentException if the setting has no value; {@link ConfigReader} ensures that required settings
     *     have one
     */
    @SuppressWarnings("unchecked") // a setting's value always has that setting's type
    public <T> T get(Setting<T> setting) {
        Object value = values.get(setting);
        if (value == null) {
            throw new IllegalArgumentException(setting + ": internal error: this required setting has no value");
        }
        return (T) value;
    }

    /** Returns these settings with one value replaced. */
    public <T> Settings with(Setting<T> setting, T value) {
        Map<Setting<?>, Object> changed = new HashMap<>(values);
        changed.put(setting, value);
        return new Settings(changed);
    }

    static String format(Object value) {
        if (value instanceof Duration duration) {
            return Durations.format(duration);
        }
        return value instanceof Long size ? Sizes.format(size) : value.toString();
    }

    /**
     * Returns the heartbeat interval and the node timeout, or empty if these are the settings of a namespace that uses
     * the gateway-wide timing.
     */
    public Optional<LeaseTiming> leaseTiming() {
        return !values.containsKey(Setting.NODE_TIMEOUT)
                ? Optional.empty()
                : Optional.of(LeaseTiming.of(get(Setting.HEARTBEAT_INTERVAL), get(Setting.NODE_TIMEOUT)));
    }

    public Settings with(LeaseTiming timing) {
        return with(Setting.HEARTBEAT_INTERVAL, timing.heartbeatInterval())
                .with(Setting.NODE_TIMEOUT, timing.nodeTimeout());
    }

    /** Combines the gateway-wide lease settings with the {@link LeaseSettings#overrides} of the namespaces. */
    public LeaseSettings leases(Function<NamespaceName, Optional<LeaseTiming>> overrides) {
        Duration interval = get(Setting.HEARTBEAT_INTERVAL);
        return new LeaseSettings(
                leaseTiming().orElseThrow(),
                overrides,
                get(Setting.SUSPECT_AFTER).orElse(interval.multipliedBy(5).dividedBy(2)),
                get(Setting.STREAM_GRACE),
                get(Setting.FAILED_RETENTION));
    }

    /**
     * Returns a copy with only the quotas and the bootstrap policy. These are the settings that a namespace can
     * override and whose gateway-wide values can change without a restart.
     */
    Settings perNamespace() {
        List<Setting<?>> overridden = NamespaceKey.overriddenSettings();
        return new Settings(Maps.filterKeys(values, setting -> setting.isReloadable() && overridden.contains(setting)));
    }
}

package io.rollcall.server.base.config;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.rollcall.text.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A namespace's own values for the settings in {@link Setting#ofNamespaces}. If a setting has no value here, the
 * namespace follows the gateway-wide value. The same type also describes a set of changes to those values.
 *
 * @param values the text of each value in configuration syntax, by the setting's name
 */
public record NamespaceSettings(Map<String, String> values) {
    public static final NamespaceSettings NONE = new NamespaceSettings(Map.of());

    /**
     * In a set of changes, the value that resets a setting. The setting then gets the value that it would have in a new
     * namespace. That value can differ between managed and other namespaces.
     */
    public static final String DEFAULT = "default";

    private static final Duration MANAGED_TIMEOUT = Duration.ofSeconds(30);
    private static final int HEARTBEATS_PER_TIMEOUT = 6;

    public NamespaceSettings {
        values = ImmutableSortedMap.copyOf(values);
    }

    /** @throws IllegalArgumentException if the text is invalid; the message describes the expected format */
    public NamespaceSettings with(Setting<?> setting, String text) {
        Map<String, String> changed = new HashMap<>(values);
        changed.put(setting.name(), text.equals(DEFAULT) ? text : Settings.format(setting.parse(text, Path.of(""))));
        return new NamespaceSettings(changed);
    }

    /**
     * Fills in {@code heartbeat-interval} and {@code node-timeout} for a new managed namespace, where they are absent
     * or {@link #DEFAULT}.
     *
     * <p>A missing value is copied from the gateway's configuration if it is set there explicitly. If both values are
     * still missing, they become 5 s and 30 s. If only the interval is missing, it becomes a sixth of the timeout,
     * within 1 to 5 s. If only the timeout is missing, it becomes six intervals, but at least 30 s.
     *
     * @param explicit the {@link GatewayConfig#explicitTimeouts}
     */
    public NamespaceSettings withInitialTimeouts(NamespaceSettings explicit) {
        Optional<Duration> ownInterval = duration(Setting.HEARTBEAT_INTERVAL);
        Optional<Duration> ownTimeout = duration(Setting.NODE_TIMEOUT);
        Optional<Duration> chosenTimeout = ownTimeout.or(() -> explicit.duration(Setting.NODE_TIMEOUT));
        Duration interval = ownInterval
                .or(() -> explicit.duration(Setting.HEARTBEAT_INTERVAL))
                .orElse(intervalFor(chosenTimeout.orElse(MANAGED_TIMEOUT)));
        Duration timeout =
                chosenTimeout.orElse(Comparators.max(interval.multipliedBy(HEARTBEATS_PER_TIMEOUT), MANAGED_TIMEOUT));
        if (ownInterval.isEmpty()
                && ownTimeout.isEmpty()
                && timeout.compareTo(LeaseTiming.minNamespaceTimeout(interval)) < 0) {
            // Both values come from the gateway's configuration or from defaults, and the timeout is below the minimum
            // for a namespace's own timeout. Copy neither value, so that the namespace keeps following the gateway's
            // configuration.
            return this;
        }
        return with(Setting.HEARTBEAT_INTERVAL, Durations.format(interval))
                .with(Setting.NODE_TIMEOUT, Durations.format(timeout));
    }

    private static Duration intervalFor(Duration timeout) {
        long seconds = Comparators.min(timeout, MANAGED_TIMEOUT).toSeconds() / HEARTBEATS_PER_TIMEOUT;
        return Duration.ofSeconds(Math.max(1, seconds));
    }

    private Optional<Duration> duration(Setting<Duration> setting) {
        return Optional.ofNullable(values.get(setting.name()))
                .filter(text -> !text.equals(DEFAULT))
                .map(Durations::parse);
    }

    /**
     * Returns a copy in which the changes replace the current values. Unlike {@link #merge}, this method keeps
     * {@link #DEFAULT} as a value.
     */
    public NamespaceSettings withAll(NamespaceSettings changes) {
        Map<String, String> all = new HashMap<>(values);
        all.putAll(changes.values);
        return new NamespaceSettings(all);
    }

    public boolean hasTimeouts() {
        return has(Setting.HEARTBEAT_INTERVAL) || has(Setting.NODE_TIMEOUT);
    }

    public boolean has(Setting<?> setting) {
        return values.containsKey(setting.name());
    }

    /**
     * Applies changes, and validates the result.
     *
     * <p>The result always includes a bootstrap policy. If the namespace has none of its own, the current gateway-wide
     * policy is copied. Without that copy, a later change of the gateway-wide policy, such as from {@code once} to
     * {@code when-empty}, could let a new cluster replace the namespace's existing one.
     *
     * <p>The result has either both {@code heartbeat-interval} and {@code node-timeout} or neither, because the allowed
     * range of the timeout depends on the interval.
     *
     * @param defaults the gateway-wide settings
     * @throws IllegalArgumentException if the interval or the timeout is out of bounds; the message starts with the
     *     name of that setting
     */
    public NamespaceSettings merge(NamespaceSettings changes, Settings defaults) {
        NamespaceSettings result =
                new NamespaceSettings(Maps.filterValues(withAll(changes).values, text -> !text.equals(DEFAULT)));
        Settings all = result.over(defaults);
        if (changes.hasTimeouts() && result.hasTimeouts()) {
            LeaseTiming.requireNamespaceBounds(
                    all.get(Setting.HEARTBEAT_INTERVAL),
                    all.get(Setting.NODE_TIMEOUT),
                    defaults.get(Setting.HEARTBEAT_INTERVAL));
            result = result.with(Setting.HEARTBEAT_INTERVAL, all.text(Setting.HEARTBEAT_INTERVAL))
                    .with(Setting.NODE_TIMEOUT, all.text(Setting.NODE_TIMEOUT));
        }
        return result.with(Setting.BOOTSTRAP_POLICY, all.get(Setting.BOOTSTRAP_POLICY));
    }

    /** Returns a copy of {@code defaults} in which this namespace's own values replace the gateway-wide ones. */
    public Settings over(Settings defaults) {
        Settings all = defaults;
        for (Setting<?> setting : Setting.ofNamespaces()) {
            String text = values.get(setting.name());
            all = text == null ? all : all.withText(setting, text);
        }
        return all;
    }
}

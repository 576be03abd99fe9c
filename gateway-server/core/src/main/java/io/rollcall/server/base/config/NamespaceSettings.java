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
 * The values that a namespace has for {@link Setting#ofNamespaces}, or changes to those values. For every other
 * setting, the namespace follows the gateway-wide value.
 *
 * @param values the text of each value in configuration syntax, by the setting's name
 */
public record NamespaceSettings(Map<String, String> values) {
    public static final NamespaceSettings NONE = new NamespaceSettings(Map.of());

    /** The change that selects the value that a new namespace of the same kind gets. */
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
     * Replaces each timeout that is absent or {@link #DEFAULT} with the one that a new managed namespace gets: the
     * gateway's explicit value, or else 5 s and 30 s. A longer interval or a shorter timeout changes the other of these
     * two in proportion.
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
            return this; // Only a gateway may have such a short timeout, so the namespace follows the gateway.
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

    /** Returns these values with the changes in their place. Unlike {@link #merge}, it keeps {@link #DEFAULT}. */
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
     * Applies changes. The result always has a bootstrap policy, because a gateway-wide change to it could destroy a
     * cluster. It has both timeouts or neither, because the bounds of one depend on the other.
     *
     * @param defaults the gateway-wide settings
     * @throws IllegalArgumentException if a timeout is out of bounds; the message starts with its name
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

    /** Returns the defaults with these values in their place. */
    public Settings over(Settings defaults) {
        Settings all = defaults;
        for (Setting<?> setting : Setting.ofNamespaces()) {
            String text = values.get(setting.name());
            all = text == null ? all : all.withText(setting, text);
        }
        return all;
    }
}

package io.rollcall.server.base.config;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedMap;
import io.rollcall.text.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The values that a namespace has for {@link Setting#ofNamespaces}, or changes to those values. For every other
 * setting, the namespace follows the gateway-wide value.
 *
 * @param values the text of each value in configuration syntax, by the setting's name
 */
public record NamespaceSettings(Map<String, String> values) {
    public static final NamespaceSettings NONE = new NamespaceSettings(Map.of());

    /** The change that makes a namespace follow the gateway-wide value again. */
    public static final String DEFAULT = "default";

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
     * Adds the timeouts with which a managed namespace starts, unless these values include them. A longer interval or a
     * shorter timeout than the initial 5 s and 30 s changes the other value in proportion.
     */
    public NamespaceSettings withInitialTimeouts() {
        Map<String, String> initial = new HashMap<>(values);
        String timeout = initial.getOrDefault(Setting.NODE_TIMEOUT.name(), DEFAULT);
        long seconds = timeout.equals(DEFAULT)
                ? 5
                : Setting.NODE_TIMEOUT.parse(timeout, Path.of("")).toSeconds() / 6;
        String interval = initial.computeIfAbsent(
                Setting.HEARTBEAT_INTERVAL.name(), name -> Math.max(1, Math.min(5, seconds)) + "s");
        initial.putIfAbsent(Setting.NODE_TIMEOUT.name(), interval.equals(DEFAULT) ? DEFAULT : timeoutFor(interval));
        return new NamespaceSettings(initial);
    }

    private static String timeoutFor(String interval) {
        Duration sixHeartbeats =
                Setting.HEARTBEAT_INTERVAL.parse(interval, Path.of("")).multipliedBy(6);
        return Durations.format(Comparators.max(sixHeartbeats, Duration.ofSeconds(30)));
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
        Map<String, String> merged = new HashMap<>(values);
        merged.putAll(changes.values);
        merged.values().removeIf(DEFAULT::equals);
        NamespaceSettings result = new NamespaceSettings(merged);
        Settings all = result.over(defaults);
        if (result.has(Setting.HEARTBEAT_INTERVAL) || result.has(Setting.NODE_TIMEOUT)) {
            LeaseTiming.forNamespace(all.get(Setting.HEARTBEAT_INTERVAL), all.get(Setting.NODE_TIMEOUT));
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

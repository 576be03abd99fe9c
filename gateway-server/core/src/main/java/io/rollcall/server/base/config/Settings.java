package io.rollcall.server.base.config;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.text.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An immutable set of {@link Setting} values. Features take typed records that are built from these values. */
public final class Settings {
    /** Indexed by {@link Setting#index}. An element is null if the setting has no value. */
    private final @Nullable Object[] values;

    private Settings(@Nullable Object[] values) {
        this.values = values;
    }

    /** @param values maps each setting to its value, which must be of that setting's value type */
    static Settings of(Map<Setting<?>, Object> values) {
        @Nullable Object[] byIndex = new @Nullable Object[Setting.all().size()];
        values.forEach((setting, value) -> byIndex[setting.index()] = value);
        return new Settings(byIndex);
    }

    /**
     * @throws IllegalArgumentException if the setting has no value; {@link ConfigReader} ensures that required settings
     *     have one
     */
    @SuppressWarnings("unchecked") // the element at a setting's index always has that setting's value type
    public <T> T get(Setting<T> setting) {
        Object value = values[setting.index()];
        if (value == null) {
            throw new IllegalArgumentException(setting + ": internal error: this required setting has no value");
        }
        return (T) value;
    }

    /** Returns these settings with one value replaced. */
    public <T> Settings with(Setting<T> setting, T value) {
        @Nullable Object[] changed = values.clone();
        changed[setting.index()] = value;
        return new Settings(changed);
    }

    /**
     * Returns a copy in which {@code setting} has the value parsed from {@code text}. The text uses the configuration
     * file syntax.
     *
     * @param setting the setting to replace, which must not be a path setting
     * @throws IllegalArgumentException if the text is invalid; the message describes the expected format
     */
    public <T> Settings withText(Setting<T> setting, String text) {
        return with(setting, setting.parse(text, Path.of("")));
    }

    /** Returns the value of one of {@link Setting#ofNamespaces} in configuration syntax. */
    public String text(Setting<?> setting) {
        return format(get(setting));
    }

    static String format(Object value) {
        if (value instanceof Duration duration) {
            return Durations.format(duration);
        }
        return value instanceof Long size ? Sizes.format(size) : value.toString();
    }

    /** Returns empty for the settings of a namespace that uses the gateway-wide timing. */
    public Optional<LeaseTiming> leaseTiming() {
        return values[Setting.NODE_TIMEOUT.index()] == null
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

    /** Returns a copy that contains only the settings that a namespace inherits on a reload. */
    Settings perNamespace() {
        @Nullable Object[] filtered = values.clone();
        for (Setting<?> setting : Setting.all()) {
            if (!setting.isPerNamespace() || !setting.isReloadable()) {
                filtered[setting.index()] = null;
            }
        }
        return new Settings(filtered);
    }

    boolean isSame(Setting<?> setting, Settings other) {
        return Objects.equals(values[setting.index()], other.values[setting.index()]);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Settings settings && Arrays.equals(values, settings.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return Setting.all().stream()
                .filter(setting -> values[setting.index()] != null)
                .map(setting -> setting + "=" + values[setting.index()])
                .collect(Collectors.joining(", ", "{", "}"));
    }
}

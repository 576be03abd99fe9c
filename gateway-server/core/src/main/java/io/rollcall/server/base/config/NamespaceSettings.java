package io.rollcall.server.base.config;

import static com.google.common.base.Preconditions.checkArgument;
import static io.rollcall.server.base.config.NamespaceKey.BOOTSTRAP_POLICY;
import static io.rollcall.server.base.config.NamespaceKey.HEARTBEAT_INTERVAL;
import static io.rollcall.server.base.config.NamespaceKey.NODE_TIMEOUT;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The values that a namespace has for some of the {@link NamespaceKey#settings}. Every other key has its default. The
 * JSON form, in the store and in the API, is the notation of a {@link NamespaceDocument}.
 *
 * @param values the parsed values, in the order in which their keys are declared
 */
public record NamespaceSettings(Map<NamespaceKey<?>, Object> values) {
    public static final NamespaceSettings NONE = new NamespaceSettings(Map.of());

    private static final Duration MANAGED_TIMEOUT = Duration.ofSeconds(30);
    private static final int HEARTBEATS_PER_TIMEOUT = 6;

    public NamespaceSettings {
        values = ImmutableSortedMap.copyOf(values, Comparator.comparingInt(NamespaceKey::index));
    }

    /** Reads stored settings. An unknown key might restrict access, so it is refused instead of being ignored. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static NamespaceSettings fromJson(ObjectNode json) {
        Map<NamespaceKey<?>, Object> values = new HashMap<>();
        for (NamespaceKey<?> key : NamespaceKey.settings()) {
            if (json.has(key.name())) {
                values.put(key, key.parse(json.get(key.name())));
            }
        }
        checkArgument(values.size() == json.size(), "the namespace has an unknown setting");
        return new NamespaceSettings(values);
    }

    @JsonValue
    public ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        keys().forEach(key -> json.set(key.name(), format(key)));
        return json;
    }

    private <T> JsonNode format(NamespaceKey<T> key) {
        return key.format(get(key));
    }

    public Set<NamespaceKey<?>> keys() {
        return values.keySet();
    }

    /** Returns the value, or empty if the key is not set. */
    @SuppressWarnings("unchecked") // A key's value always has that key's type.
    public <T> Optional<T> find(NamespaceKey<T> key) {
        return Optional.ofNullable((T) values.get(key));
    }

    /**
     * Returns the value, or else the default that the key declares.
     *
     * @throws java.util.NoSuchElementException if the key is not set and has no default of its own
     */
    public <T> T get(NamespaceKey<T> key) {
        return find(key).or(key::ownDefault).orElseThrow();
    }

    /** Returns the value in one line for people to read, or {@code default} if the key is not set. */
    public String text(NamespaceKey<?> key) {
        return find(key).map(Settings::format).orElse(NamespaceKey.DEFAULT);
    }

    /** Returns whether xDS clients may authenticate with only a certificate. */
    public boolean allowsDiscoveryWithoutToken() {
        return get(NamespaceKey.DISCOVERY_CREDENTIALS).equals("certificate");
    }

    public <T> NamespaceSettings with(NamespaceKey<T> key, T value) {
        return withAll(new NamespaceSettings(Map.of(key, value)));
    }

    /** Returns a copy in which the values of {@code changes} replace the current ones. */
    public NamespaceSettings withAll(NamespaceSettings changes) {
        Map<NamespaceKey<?>, Object> all = new HashMap<>(values);
        all.putAll(changes.values);
        return new NamespaceSettings(all);
    }

    public NamespaceSettings only(Predicate<NamespaceKey<?>> isKept) {
        return new NamespaceSettings(Maps.filterKeys(values, isKept::test));
    }

    /** Returns the keys whose values differ from the previous ones, including those that only one of the two sets. */
    public List<NamespaceKey<?>> changesSince(NamespaceSettings previous) {
        return NamespaceKey.settings().stream()
                .filter(key -> !find(key).equals(previous.find(key)))
                .toList();
    }

    /** Returns the defaults of the keys that have one, given the gateway-wide settings. */
    public static NamespaceSettings defaults(NamespaceKind kind, Settings gateway) {
        Map<NamespaceKey<?>, Object> values = new HashMap<>();
        for (NamespaceKey<?> key : NamespaceKey.settingsOf(kind)) {
            key.ownDefault().ifPresent(value -> values.put(key, value));
            key.overridden().ifPresent(setting -> values.put(key, gateway.get(setting)));
        }
        return new NamespaceSettings(values);
    }

    /** Returns a copy of the gateway-wide settings in which this namespace's own values replace them. */
    public Settings over(Settings gateway) {
        Map<Setting<?>, Object> all = new HashMap<>(gateway.values());
        values.forEach((key, value) -> key.overridden().ifPresent(setting -> all.put(setting, value)));
        return new Settings(all);
    }

    /**
     * Fills in {@code heartbeat-interval} and {@code node-timeout} for a managed namespace, where they are absent.
     *
     * <p>A missing value is copied from the gateway's configuration if it is set there explicitly. If both values are
     * still missing, they become 5 s and 30 s. If only the interval is missing, it becomes a sixth of the timeout,
     * within 1 to 5 s. If only the timeout is missing, it becomes six intervals, but at least 30 s.
     *
     * @param explicit the {@link GatewayConfig#explicitTimeouts}
     */
    public NamespaceSettings withInitialTimeouts(NamespaceSettings explicit) {
        NamespaceSettings chosen = explicit.withAll(this);
        Duration interval = chosen.find(HEARTBEAT_INTERVAL)
                .orElse(intervalFor(chosen.find(NODE_TIMEOUT).orElse(MANAGED_TIMEOUT)));
        Duration timeout = chosen.find(NODE_TIMEOUT)
                .orElse(Comparators.max(interval.multipliedBy(HEARTBEATS_PER_TIMEOUT), MANAGED_TIMEOUT));
        if (!hasTimeouts() && timeout.compareTo(LeaseTiming.minNamespaceTimeout(interval)) < 0) {
            // Both values come from the gateway's configuration or from defaults, and the timeout is below the minimum
            // for a namespace's own timeout. Copy neither value, so that the namespace keeps following the gateway's
            // configuration.
            return this;
        }
        return with(HEARTBEAT_INTERVAL, interval).with(NODE_TIMEOUT, timeout);
    }

    private static Duration intervalFor(Duration timeout) {
        long seconds = Comparators.min(timeout, MANAGED_TIMEOUT).toSeconds() / HEARTBEATS_PER_TIMEOUT;
        return Duration.ofSeconds(Math.max(1, seconds));
    }

    private boolean hasTimeouts() {
        return values.containsKey(HEARTBEAT_INTERVAL) || values.containsKey(NODE_TIMEOUT);
    }

    /**
     * Validates these settings, and returns them in the form in which a namespace stores them.
     *
     * <p>The result always includes a bootstrap policy. If the namespace has none of its own, the current gateway-wide
     * policy is copied. Without that copy, a later change of the gateway-wide policy, such as from {@code once} to
     * {@code when-empty}, could let a new cluster replace the namespace's existing one.
     *
     * <p>The result has either both {@code heartbeat-interval} and {@code node-timeout} or neither, because the allowed
     * range of the timeout depends on the interval.
     *
     * @param previous the settings that these replace. Unchanged timeouts are not checked again, because their range
     *     depends on the gateway's interval, which may have changed since.
     * @throws IllegalArgumentException if the interval or the timeout is out of bounds; the message starts with the
     *     name of that key
     */
    public NamespaceSettings completed(NamespaceSettings previous, Settings gateway) {
        Settings all = over(gateway);
        NamespaceSettings result = with(BOOTSTRAP_POLICY, all.get(Setting.BOOTSTRAP_POLICY));
        if (!hasTimeouts() || !includesTimeout(changesSince(previous))) {
            return result;
        }
        Duration interval = all.get(Setting.HEARTBEAT_INTERVAL);
        Duration timeout = all.get(Setting.NODE_TIMEOUT);
        LeaseTiming.requireNamespaceBounds(interval, timeout, gateway.get(Setting.HEARTBEAT_INTERVAL));
        return result.with(HEARTBEAT_INTERVAL, interval).with(NODE_TIMEOUT, timeout);
    }

    public static boolean includesTimeout(Collection<NamespaceKey<?>> keys) {
        return keys.contains(HEARTBEAT_INTERVAL) || keys.contains(NODE_TIMEOUT);
    }
}

package io.rollcall.server.cluster.trust;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.access.trust.TrustDigests.Kind;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Raises an alarm for each namespace whose trust has differed between gateways for longer than a grace period. The
 * alarm belongs to that namespace, so other tenants do not see it (I1).
 *
 * <p>Threading: {@link #configure} may be called from any thread, and the other methods from only one thread.
 */
public final class TrustMismatchAlarms {
    /** The time that a changed file may take to reach all gateways. The kubelet, for example, syncs every minute. */
    static final Duration GRACE = Duration.ofMinutes(1);

    /** @param namespace the namespace, or empty for trust that applies to the whole gateway */
    record Mismatch(Optional<NamespaceName> namespace, Kind kind) {
        Subject subject() {
            return new Subject(AlarmType.TRUST_MISMATCH, namespace);
        }
    }

    private final Alarms alarms;
    private final Ticker ticker;
    private final Map<Mismatch, Long> firstSeen = new HashMap<>();
    private Set<Subject> raised = Set.of();

    /** The refresh intervals of the namespaces that fetch their signing keys. Each gateway fetches at its own times. */
    private volatile Map<NamespaceName, Duration> refreshIntervals = Map.of();

    public TrustMismatchAlarms(Alarms alarms, Ticker ticker) {
        this.alarms = alarms;
        this.ticker = ticker;
    }

    void configure(GatewayConfig config) {
        refreshIntervals = config.namespaces().stream()
                .filter(namespace -> namespace.jwks().isFetched())
                .collect(Collectors.toMap(NamespaceConfig::name, namespace -> config.get(Setting.JWKS_REFRESH)));
    }

    /** @param current all current mismatches, each with the names of the gateways that differ from this gateway */
    void update(Map<Mismatch, ? extends Collection<String>> current) {
        long now = ticker.read();
        firstSeen.keySet().retainAll(current.keySet());
        current.keySet().forEach(mismatch -> firstSeen.putIfAbsent(mismatch, now));
        Map<Subject, String> problems = current.entrySet().stream()
                .filter(found -> now - firstSeen.getOrDefault(found.getKey(), now)
                        >= grace(found.getKey()).toNanos())
                .sorted(Comparator.comparing(found -> found.getKey().kind()))
                .collect(Collectors.groupingBy(
                        found -> found.getKey().subject(),
                        Collectors.mapping(
                                found -> "the " + found.getKey().kind().description()
                                        + " differ between this gateway and " + String.join(", ", found.getValue()),
                                Collectors.joining("; "))));
        raised.stream().filter(subject -> !problems.containsKey(subject)).forEach(alarms::clear);
        problems.forEach(
                (subject, problem) -> alarms.raise(
                        subject,
                        problem,
                        "a caller that one gateway refuses, such as one with a revoked certificate, may be admitted by another",
                        "install the same files and settings on all gateways, and check each gateway's alarms for a failed reload"));
        raised = problems.keySet();
    }

    /** Restarts the grace period of the mismatches that have no alarm yet. Alarms that are raised remain. */
    void restartGrace() {
        firstSeen.keySet().removeIf(mismatch -> !raised.contains(mismatch.subject()));
    }

    private Duration grace(Mismatch mismatch) {
        return GRACE.plus(mismatch.namespace()
                .filter(namespace -> mismatch.kind() == Kind.KEYS)
                .map(refreshIntervals::get)
                .orElse(Duration.ZERO));
    }
}

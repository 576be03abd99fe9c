package io.rollcall.server.cluster.trust;

import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.trust.TrustDigests;
import io.rollcall.server.access.trust.TrustDigests.Kind;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicy;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.trust.TrustMismatchAlarms.Mismatch;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes this gateway's {@link TrustDigests}, and compares them with those of the other gateways. Only digests that
 * both gateways have are compared, because a gateway that does not serve a namespace admits none of its callers.
 *
 * <p>Threading: {@link #check} must be called from one thread. The other methods may be called from any thread.
 */
public final class TrustComparison {
    private static final Logger log = LoggerFactory.getLogger(TrustComparison.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The scope of the digests that apply to the whole gateway. No namespace has this name. */
    private static final String GATEWAY_SCOPE = "";

    private final GatewayConfig startupConfig;
    private final PublishedDigests published;
    private final Membership membership;
    private final TrustMismatchAlarms alarms;
    private final ScheduledExecutorService timer;
    private final TrustDigests digests = new TrustDigests();
    private volatile Supplier<Map<Kind, String>> peerDigests = Map::of;

    /** @param timer a thread that may block on etcd */
    public TrustComparison(
            GatewayConfig startupConfig,
            PublishedDigests published,
            Membership membership,
            TrustMismatchAlarms alarms,
            ScheduledExecutorService timer) {
        this.startupConfig = startupConfig;
        this.published = published;
        this.membership = membership;
        this.alarms = alarms;
        this.timer = timer;
    }

    public void start(TrustPolicies policies) {
        timer.scheduleWithFixedDelay(() -> check(policies), 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    public void configure(GatewayConfig changed) {
        alarms.configure(changed);
    }

    /** Also compares the CAs and CRLs that are in effect on the peer port. */
    public void includePeers(Supplier<TrustMaterial> material) {
        peerDigests = () -> digests.ofPeers(material.get());
    }

    void check(TrustPolicies policies) {
        Map<String, Map<Kind, String>> own = ownDigests(policies);
        if (tryPublish(own)) {
            alarms.update(mismatches(own));
        } else {
            // While etcd is unreachable or full, the digests of the other gateways may be outdated too.
            alarms.restartGrace();
        }
    }

    private boolean tryPublish(Map<String, Map<Kind, String>> own) {
        try {
            return published.publish(own.entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, scope -> byName(scope.getValue()))));
        } catch (IOException e) {
            log.debug("cannot publish the trust digests; retrying", e); // Another alarm reports an unreachable etcd.
            return false;
        }
    }

    private Map<String, Map<Kind, String>> ownDigests(TrustPolicies policies) {
        Map<Kind, String> gatewayWide = new EnumMap<>(digests.ofConsole(startupConfig));
        gatewayWide.putAll(peerDigests.get());
        Map<String, Map<Kind, String>> own = new HashMap<>(Map.of(GATEWAY_SCOPE, gatewayWide));
        for (NamespaceName namespace : policies.served()) {
            TrustPolicy policy = policies.find(namespace);
            if (policy != null) {
                own.put(namespace.value(), digests.of(policy));
            }
        }
        return own;
    }

    private static Map<String, String> byName(Map<Kind, String> kinds) {
        return kinds.entrySet().stream()
                .collect(Collectors.toMap(kind -> kind.getKey().name(), Map.Entry::getValue));
    }

    private Map<Mismatch, SortedSet<String>> mismatches(Map<String, Map<Kind, String>> own) {
        Map<Mismatch, SortedSet<String>> found = new HashMap<>();
        for (PublishedDigests.Shard other : published.ofOthers()) {
            String gateway = describe(other.gateway());
            other.digests().forEach((scope, theirs) -> own.getOrDefault(scope, Map.of())
                    .forEach((kind, digest) -> {
                        if (!digest.equals(theirs.getOrDefault(kind.name(), digest))) {
                            found.computeIfAbsent(new Mismatch(namespace(scope), kind), first -> new TreeSet<>())
                                    .add(gateway);
                        }
                    }));
        }
        return found;
    }

    private static Optional<NamespaceName> namespace(String scope) {
        return scope.equals(GATEWAY_SCOPE) ? Optional.empty() : Optional.of(new NamespaceName(scope));
    }

    private String describe(String gateway) {
        return membership.all().stream()
                .filter(member -> member.id().equals(gateway))
                .map(member -> "gateway " + gateway + " at " + member.nodes())
                .findFirst()
                .orElse("gateway " + gateway);
    }
}

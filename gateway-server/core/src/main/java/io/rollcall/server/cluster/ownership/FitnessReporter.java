package io.rollcall.server.cluster.ownership;

import com.google.common.collect.Sets;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.membership.Fitness;
import io.rollcall.server.cluster.membership.Member;
import io.rollcall.server.cluster.membership.MemberPublisher;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.membership.WriteHealth;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.audit.Audit;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Decides which namespaces this gateway serves, and reports its {@link Fitness} to the other gateways.
 *
 * <p>A gateway serves each namespace whose trust files it has loaded. An owner needs no trust files to execute the
 * calls that other gateways have authenticated, so the gateway also serves the rest of its configured namespaces, but
 * only while another gateway can forward their calls. Otherwise their nodes would expire, although no gateway accepts
 * their heartbeats. Thread-safe.
 */
public final class FitnessReporter {
    private static final long INTERVAL_MILLIS = 200;

    private final Membership membership;
    private final MemberPublisher publisher;
    private final Audit audit;
    private final WriteHealth writes;
    private final UnfitOwnerAlarm alarm;
    private final ScheduledExecutorService timer;
    private final Set<NamespaceName> trusted = new HashSet<>();
    private Set<NamespaceName> configured = Set.of();
    private Set<String> inConfigFile = Set.of();

    public FitnessReporter(
            Membership membership,
            MemberPublisher publisher,
            Audit audit,
            WriteHealth writes,
            UnfitOwnerAlarm alarm,
            ScheduledExecutorService timer) {
        this.membership = membership;
        this.publisher = publisher;
        this.audit = audit;
        this.writes = writes;
        this.alarm = alarm;
        this.timer = timer;
    }

    /** Starts the reports. Call this method before the trust files can be reloaded. */
    public synchronized void start(Registry registry, TrustPolicies policies) {
        trusted.addAll(policies.served());
        policies.onServed(namespace -> trust(registry, namespace), namespace -> drop(registry, namespace));
        update(registry);
        timer.scheduleWithFixedDelay(() -> update(registry), INTERVAL_MILLIS, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    public synchronized void configure(GatewayConfig config) {
        configured = Set.copyOf(config.namespaceSettings().keySet());
        inConfigFile = names(configured);
    }

    private synchronized void trust(Registry registry, NamespaceName namespace) {
        registry.serve(namespace);
        trusted.add(namespace);
    }

    private synchronized void drop(Registry registry, NamespaceName namespace) {
        trusted.remove(namespace);
        configured = Set.copyOf(Sets.difference(configured, Set.of(namespace)));
        registry.unserve(namespace);
    }

    private synchronized void update(Registry registry) {
        Set<NamespaceName> untrusted = Sets.difference(configured, trusted);
        List<Member> peers = membership.all().stream()
                .filter(member -> !member.id().equals(membership.self()) && !member.hasSteppedDown())
                .toList();
        for (NamespaceName namespace : untrusted) {
            if (peers.stream().anyMatch(peer -> peer.fitness().authenticates(namespace.value()))) {
                registry.serve(namespace);
            } else if (registry.find(namespace).isPresent()) {
                registry.unserve(namespace);
            }
        }
        List<NamespaceName> served =
                registry.all().stream().map(NamespaceRegistry::name).toList();
        publisher.reportFitness(new Fitness(
                names(served), names(untrusted), writes.update(audit.isWritable(), audit.failures()), inConfigFile));
        alarm.check(served);
    }

    private static Set<String> names(Collection<NamespaceName> namespaces) {
        return namespaces.stream().map(NamespaceName::value).collect(Collectors.toUnmodifiableSet());
    }
}

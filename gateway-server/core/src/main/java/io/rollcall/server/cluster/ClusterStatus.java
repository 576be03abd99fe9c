package io.rollcall.server.cluster;

import io.rollcall.adminui.ConsoleReports.GatewayClusterView;
import io.rollcall.adminui.ConsoleReports.GatewayMemberView;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.ownership.Slots;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the gateway cluster for display in the console. Thread-safe. */
final class ClusterStatus {
    private final Membership membership;
    private final Slots slots;
    private final EtcdMaintenance maintenance;
    private volatile @Nullable Registry registry;

    ClusterStatus(Membership membership, Slots slots, EtcdMaintenance maintenance) {
        this.membership = membership;
        this.slots = slots;
        this.maintenance = maintenance;
    }

    /** Sets the registry whose namespaces are listed under their owners. */
    void follow(Registry joined) {
        registry = joined;
    }

    GatewayClusterView view() {
        Map<String, List<String>> byOwner = Stream.ofNullable(registry)
                .flatMap(joined -> joined.all().stream())
                .map(NamespaceRegistry::name)
                .collect(Collectors.groupingBy(
                        slots::owner, Collectors.mapping(NamespaceName::value, Collectors.toList())));
        List<GatewayMemberView> gateways = membership.all().stream()
                .map(member -> new GatewayMemberView(
                        member.id(),
                        member.nodes(),
                        member.console(),
                        member.version(),
                        member.since(),
                        byOwner.getOrDefault(member.id(), List.of()),
                        member.id().equals(membership.self()),
                        OptionalLong.of(member.behind()),
                        member.at()))
                .toList();
        return new GatewayClusterView(gateways, byOwner.getOrDefault("", List.of()), maintenance.warning());
    }
}

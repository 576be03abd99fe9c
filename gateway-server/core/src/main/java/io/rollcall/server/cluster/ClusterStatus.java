package io.rollcall.server.cluster;

import io.rollcall.adminui.ConsoleReports.GatewayClusterView;
import io.rollcall.adminui.ConsoleReports.GatewayMemberView;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.ownership.Slots;
import io.rollcall.server.namespace.NamespaceName;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Describes the gateway cluster for display in the console. Thread-safe. */
record ClusterStatus(Membership membership, Slots slots, EtcdMaintenance maintenance) {
    /** @param namespaces the namespaces to list under their owners */
    GatewayClusterView of(List<NamespaceName> namespaces) {
        Map<String, List<String>> byOwner = namespaces.stream()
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

package io.rollcall.server.admin.node;

import com.google.common.base.CharMatcher;
import io.rollcall.net.Host;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.team.Team;
import io.rollcall.text.NaturalOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Groups the nodes that a user may view by machine. Nothing is stored, so each call scans those nodes once.
 *
 * <p>A machine's name is the name that it reported when it enrolled. A node without such a name, for example one with
 * an external CA, is listed under the host that it advertises. The gateway verifies neither, so one team could claim
 * the name of another team's machine. Nodes are therefore grouped only within one team, or among the namespaces that
 * have no team (I1).
 */
public final class Machines {
    private static final Comparator<Node> NODE_ORDER = Comparator.comparing(Node::health, NodeOrder.WORST_FIRST)
            .thenComparing(node -> node.cluster().name())
            .thenComparingInt(Node::id);

    /** @param health empty if the node is enrolled, but is neither registered nor a missing member */
    public record Node(NamespaceSummary cluster, int id, Optional<NodeHealth> health) {
        /** Returns the node's last address, or an empty string. */
        public String address() {
            return health.map(NodeHealth::address).orElse("");
        }
    }

    /**
     * A machine and its nodes.
     *
     * @param name the machine's name in lower case
     * @param team the name of the team that owns the machine's clusters, if the user may open that team's page
     * @param nodes at least one node, worst first
     */
    public record Machine(String name, Optional<String> team, List<Node> nodes) {
        public List<String> namespaces() {
            return nodes.stream().map(node -> node.cluster().name()).distinct().toList();
        }

        private boolean isExactly(String text) {
            return name.equals(text)
                    || nodes.stream()
                            .map(node -> lowerCase(node.address()))
                            .anyMatch(address -> !address.isEmpty()
                                    && (address.equals(text) || host(address).equals(text)));
        }

        private boolean matches(String text) {
            return name.contains(text)
                    || nodes.stream().anyMatch(node -> lowerCase(node.address()).contains(text));
        }
    }

    /**
     * @param teamId empty for the namespaces without a team
     * @param qualifier distinguishes unrelated machines with the same name. It is a pod's UID, or the namespace for a
     *     loopback address, and otherwise empty
     */
    private record Key(String teamId, String name, String qualifier) {}

    private Machines() {}

    /**
     * Returns the machines whose name, or one of whose addresses, contains the text, ignoring case. Machines with
     * exactly that name or address come first. The rest are ordered by their worst node, and then by name.
     */
    public static List<Machine> matching(AdminFacade facade, String text) {
        String wanted = lowerCase(text);
        Map<Key, List<Node>> groups = new HashMap<>();
        facade.summaries().forEach(cluster -> addNodes(facade, cluster, groups));
        return groups.entrySet().stream()
                .map(group -> machine(facade, group.getKey().name(), group.getValue()))
                .filter(machine -> machine.matches(wanted))
                .sorted(Comparator.comparing((Machine machine) -> !machine.isExactly(wanted))
                        .thenComparing(machine -> machine.nodes().getFirst().health(), NodeOrder.WORST_FIRST)
                        .thenComparing(Machine::name, NaturalOrder::compare)
                        .thenComparing(machine -> machine.nodes().getFirst(), NODE_ORDER))
                .toList();
    }

    private static void addNodes(AdminFacade facade, NamespaceSummary cluster, Map<Key, List<Node>> groups) {
        String teamId = facade.record(cluster.name()).map(NamespaceRecord::team).orElse("");
        Map<Integer, EnrolledIdentity> enrolled = new HashMap<>();
        for (EnrolledIdentity identity : new IdentityFacade(facade).all(cluster.name())) {
            identity.name().nodeId().ifPresent(id -> enrolled.put(id, identity));
        }
        Stream<Node> known = cluster.cluster().nodes().map(node -> new Node(cluster, node.id(), Optional.of(node)));
        Stream<Node> onlyEnrolled = enrolled.entrySet().stream()
                .filter(entry -> entry.getValue().revocation() == null)
                .map(Map.Entry::getKey)
                .filter(id -> cluster.cluster().node(id).isEmpty())
                .map(id -> new Node(cluster, id, Optional.empty()));
        Stream.concat(known, onlyEnrolled).forEach(node -> {
            Optional<EnrolledIdentity> identity = Optional.ofNullable(enrolled.get(node.id()));
            String name = identity.map(EnrolledIdentity::machineName).orElseGet(() -> host(node.address()));
            String qualifier = identity.map(EnrolledIdentity::pod)
                    .map(EnrolledIdentity.Pod::uid)
                    .orElseGet(() -> Host.isLoopback(name) ? cluster.name() : "");
            if (!name.isEmpty()) {
                groups.computeIfAbsent(new Key(teamId, lowerCase(name), qualifier), _ -> new ArrayList<>())
                        .add(node);
            }
        });
    }

    private static Machine machine(AdminFacade facade, String name, List<Node> nodes) {
        Optional<String> team = facade.teamOf(nodes.getFirst().cluster().name())
                .filter(owner -> facade.access().allowsInTeam(Role.VIEWER, owner.id()))
                .map(Team::name);
        return new Machine(name, team, nodes.stream().sorted(NODE_ORDER).toList());
    }

    /** Returns a node's address without its port, and without the brackets around an IPv6 address. */
    public static String host(String address) {
        return CharMatcher.anyOf("[]").trimFrom(address.substring(0, Math.max(0, address.lastIndexOf(':'))));
    }

    private static String lowerCase(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}

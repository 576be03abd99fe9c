package io.rollcall.server.cluster;

import io.rollcall.server.cluster.membership.Member;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The state of a gateway cluster, as one of its gateways sees it.
 *
 * @param self the ID of that gateway
 * @param members the running gateways
 * @param absent the last membership records of the gateways that were lost or stopped
 * @param namespacesByOwner the names of the namespaces, keyed by their owner's ID. Namespaces without an owner are
 *     listed under the empty string.
 * @param warning a warning about the shared store, or empty if there is none
 */
public record ClusterStatus(
        String self,
        List<Member> members,
        List<Member> absent,
        Map<String, List<String>> namespacesByOwner,
        String warning) {
    public List<String> namespacesOf(String gatewayId) {
        return namespacesByOwner.getOrDefault(gatewayId, List.of());
    }

    public List<String> unownedNamespaces() {
        return namespacesOf("");
    }

    /** Returns the running gateways other than this one. */
    public Stream<Member> peers() {
        return members.stream().filter(member -> !member.id().equals(self));
    }
}

package io.rollcall.server.cluster;

import io.rollcall.server.cluster.membership.Fitness;
import io.rollcall.server.cluster.membership.Member;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The state of a gateway cluster, as one of its gateways sees it.
 *
 * @param self the ID of that gateway
 * @param members the running gateways
 * @param absent the last membership records of the gateways that were lost or stopped
 * @param namespacesByOwner the names of the namespaces by their owner's ID, which is empty if there is no owner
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

    /** Describes why a gateway cannot serve some namespaces, as sentences. Returns an empty string if it is fit. */
    public String problemOf(Member member) {
        Fitness fitness = member.fitness();
        List<String> missing = Fitness.servedByAny(members).stream()
                .filter(name -> !fitness.serves(name) && !fitness.untrusted().contains(name))
                .toList();
        return ((fitness.canWrite() ? "" : "Cannot write its audit log. ")
                        + sentence("Has no configuration for ", missing)
                        + sentence("Cannot load the trust files of ", new TreeSet<>(fitness.untrusted())))
                .strip();
    }

    private static String sentence(String start, Collection<String> namespaces) {
        return namespaces.isEmpty() ? "" : start + String.join(", ", namespaces) + ". ";
    }

    public List<String> unownedNamespaces() {
        return namespacesOf("");
    }

    /** Returns the running gateways other than this one. */
    public Stream<Member> peers() {
        return members.stream().filter(member -> !member.id().equals(self));
    }
}

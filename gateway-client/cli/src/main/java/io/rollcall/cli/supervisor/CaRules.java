package io.rollcall.cli.supervisor;

import io.rollcall.cli.supervisor.VolumeState.Mark;
import io.rollcall.protocol.SupervisorStatus;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The part of {@link MemberRules} that finds out from the other members which CA the cluster uses (S5). A node needs
 * this if it is joining, or if its CA's file is missing.
 */
final class CaRules {
    private static final String ANY_HOLDER =
            "a member that has the cluster's CA; if all have lost rollcall-ca.pem, read 'rollcall volume recover --help'";

    /**
     * The result of comparing this node's CA with the members' CA.
     *
     * @param waitingFor what the node must wait for, as a phrase that can follow "waiting for" in a message. It is
     *     empty if the server may start.
     * @param missingCa the fingerprint of the CA to request from the members, or empty
     */
    record Outcome(VolumeState state, String waitingFor, String missingCa) {}

    private CaRules() {}

    /**
     * Compares this node's CA with the CA that the other members publish, and returns what the node must do before its
     * server starts.
     *
     * @param ownCa the fingerprint of the CA on the volume, or empty
     */
    static Outcome followMembers(int self, VolumeState state, String ownCa, Peers peers) {
        Map<String, List<Integer>> idsByCa = peers.idsByCa(state.cluster());
        if (idsByCa.containsKey(ownCa)) {
            return new Outcome(state.with(Mark.WITHOUT_CA, false), "", "");
        }
        if (idsByCa.isEmpty()) {
            return waitFor(state, ANY_HOLDER);
        }
        // The members disagree about the CA. That happens while an operator is replacing the CA, or if a member
        // publishes a false fingerprint.
        if (idsByCa.size() > 1) {
            String groups = idsByCa.values().stream().map(List::toString).collect(Collectors.joining(" and "));
            return waitFor(
                    state,
                    "the members to agree on the cluster's CA, which differs between the nodes " + groups
                            + "; finish its replacement, or give all members the same rollcall-ca.pem and restart them");
        }
        String used = idsByCa.keySet().iterator().next();
        if (used.equals(SupervisorStatus.NO_CA)) {
            return followAdoptedMembers(state, ownCa);
        }
        // A member ignores a request for the CA from a node outside its --members. Name such a member in the message,
        // so that the operator sees why the CA does not arrive.
        String event = peers.members(state.cluster())
                .filter(peer -> peer.omits(self))
                .findFirst()
                .map(peer -> "the cluster's CA, and for " + peer.describeOmission(self))
                .orElse(SupervisorStatus.CLUSTER_CA);
        return new Outcome(state, event, used);
    }

    /**
     * Handles members that claim to use no CA, as they do in an adopted cluster (one that was formed without Rollcall).
     * A false claim would make this node's server run in plain text. The claim is therefore accepted only if this node
     * has never been ready and has no CA of its own.
     */
    private static Outcome followAdoptedMembers(VolumeState state, String ownCa) {
        if (state.phase().keepsData()) {
            return waitFor(state, ANY_HOLDER);
        }
        if (!ownCa.isEmpty()) {
            return waitFor(
                    state,
                    "an operator, because the members use no CA; if they were adopted, delete rollcall-ca.pem and restart");
        }
        return new Outcome(state.with(Mark.WITHOUT_CA, true), "", "");
    }

    private static Outcome waitFor(VolumeState state, String event) {
        return new Outcome(state, event, "");
    }
}

package io.rollcall.server.registry;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What the gateway knows about a member whose session has ended, but whose server may still be running. Each case is a
 * row of the table in B4, and determines what a waiting node must do before it may start the next cluster.
 */
public sealed interface FormerMember {

    /** Returns the member's stored session and address. */
    ExpiredMember stored();

    /**
     * A waiting node can look up the member's process, and has not reported its end. The process may be paused, and
     * need not have a port that a probe would find.
     */
    record Local(ExpiredMember stored, NodeProcess process) implements FormerMember {}

    /** Nothing has been heard of the member, which may only be cut off from the gateway. */
    record Silent(ExpiredMember stored) implements FormerMember {}

    /**
     * The member has accepted a probe. If its process is paused, the probes fill its listen queue, and later ones time
     * out. Only a refused connection therefore shows that it has stopped.
     */
    record Reached(ExpiredMember stored) implements FormerMember {}

    /** The member's process has ended or has closed the member, but may have left a server behind. */
    record Exited(ExpiredMember stored) implements FormerMember {}

    /** The member has exited, but a server at its address has accepted a probe. */
    record LeftServer(ExpiredMember stored) implements FormerMember {}

    /**
     * An active, joining node has the member's address, so a probe would only find that node. If the node is suspected,
     * the member is probed again, because it may have taken its address back.
     */
    record Displaced(ExpiredMember stored) implements FormerMember {}

    /** Returns the former members of the current epoch, ordered by node ID. Scans the namespace's nodes. */
    static List<FormerMember> allIn(NamespaceState state) {
        List<ExpiredMember> members = ExpiredMember.allIn(state);
        if (members.isEmpty()) {
            return List.of();
        }
        Set<String> takenAddresses = new HashSet<>();
        Set<Long> watchedScopes = new HashSet<>();
        Set<NodeProcess> responsive = new HashSet<>();
        state.liveNodes().filter(node -> node.status() == NodeStatus.ACTIVE).forEach(node -> {
            if (node.role().isJoining()) {
                takenAddresses.add(node.details().probeAddress());
            }
            NodeProcess process = node.details().process();
            if (process != null) {
                responsive.add(process);
                if (node.role() == NodeRole.JOINING) { // Only these nodes request epochs, and so look up processes.
                    watchedScopes.add(process.scope());
                }
            }
        });
        Precautions precautions = state.bootstrap().precautions();
        return members.stream()
                .<FormerMember>map(member -> {
                    // A process that sends heartbeats for another session is not paused, so its member would return if
                    // it were still open. Waiting for the end of that process would make a worker wait for itself.
                    NodeProcess process = member.process();
                    if (process != null && watchedScopes.contains(process.scope()) && !responsive.contains(process)) {
                        return new Local(member, process);
                    } else if (takenAddresses.contains(member.address())) {
                        return new Displaced(member);
                    } else if (precautions.wasReached(member.session())) {
                        return member.hasExited() ? new LeftServer(member) : new Reached(member);
                    }
                    return member.hasExited() ? new Exited(member) : new Silent(member);
                })
                .toList();
    }

    /** Returns whether the member may reconnect, so that a waiting node must give it a node timeout to do so. */
    default boolean mayReturn() {
        return switch (this) {
            case Local _, Silent _, Reached _ -> true;
            case Exited _, LeftServer _ -> false;
            case Displaced(ExpiredMember member) -> !member.hasExited();
        };
    }

    /**
     * Returns whether a probe that the member has not accepted shows that it has stopped.
     *
     * @param isRefused whether the connection was refused, as opposed to not being answered
     * @param hasWaited whether the probing node has been connected to the gateway for a whole node timeout
     */
    default boolean isGoneAfterProbe(boolean isRefused, boolean hasWaited) {
        return switch (this) {
            case Local _ -> false;
            case Silent _ -> hasWaited;
            case Reached _ -> hasWaited && isRefused;
            case Exited _ -> true;
            case LeftServer _ -> hasWaited || isRefused;
            case Displaced _ -> hasWaited || !mayReturn();
        };
    }
}

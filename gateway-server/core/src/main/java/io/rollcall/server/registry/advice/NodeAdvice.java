package io.rollcall.server.registry.advice;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.ClusterKind;
import io.rollcall.server.registry.Machine;
import io.rollcall.server.registry.health.NodeHealth.Reason;
import java.util.List;
import java.util.Optional;

/**
 * Produces the advice for nodes that are not ready. The advice depends on the kind of the cluster, and on where the
 * first affected node runs, for example in a pod. Each returned text is a clause without a final period. Any command
 * that it suggests is shown with its arguments.
 *
 * @param nodes the IDs of the affected nodes. If there are several, the commands have placeholders, because the gateway
 *     cannot tell which of them is gone and which is still running
 * @param run the named run of all affected nodes. Only a node of the same run takes an ephemeral node's place (H4)
 */
record NodeAdvice(
        NamespaceName namespace, ClusterKind kind, List<Integer> nodes, Machine machine, Optional<String> run) {
    /**
     * Returns the operator's next step, which must never destroy data. For example, a member without heartbeats may
     * only have lost its connection to the gateway, and restarting such members would destroy an in-memory cluster. The
     * advice is therefore to start a node only if it has really stopped.
     */
    String remedy(Reason reason) {
        return switch (reason) {
            case REPORTED_FAILURE ->
                readLog() + ", and correct the cause" + (isPod() ? "" : "; if the node has stopped, " + restart());
            case NO_HEARTBEATS ->
                isPod()
                        ? "check the pod with " + kubectl("describe pod") + ", and its network path to the gateway;"
                                + " delete a pod only if it has stopped, because running nodes reconnect"
                        : "check the machine and its network path to the gateway;"
                                + (machine.isEphemeral() ? " run the program again" : " start a node")
                                + " only if it has stopped, because running nodes reconnect";
            case STOPPED ->
                (isPod() ? "check the pod with " + kubectl("describe pod") : "start the node with its data")
                        + "; if it does not start, " + readLog();
            case CANNOT_START, NO_READY_MEMBER ->
                "start all members that have the cluster's data; if they are running, " + readLog();
            case CLUSTER_RESET ->
                "start no empty node until you know that this was intended, because it would create an empty cluster;"
                        + " the members keep their data";
            case EARLIER_EPOCH ->
                "the node must register again in the current epoch;"
                        + " if it belongs to the old cluster, keep its data, and stop it";
            default ->
                readLog() + "; if it names no cause, run 'rollcall doctor --credentials DIR' "
                        + (isPod() ? "in the pod," : "there,")
                        + " which checks that the members can reach each other";
        };
    }

    /**
     * Returns advice on which members to repair first after a supervised etcd or MongoDB cluster has lost its quorum,
     * for the caller to append to the remedy. Members with intact disks come first, because a server without data must
     * be added to the member list, and that change needs a quorum. Returns an empty string for other kinds of clusters.
     */
    String orderOfRepair() {
        return kind == ClusterKind.SUPERVISED
                ? "; begin with the members whose disks are intact, because an empty replacement needs a quorum to join"
                : "";
    }

    /** Returns the next step for a node that keeps crashing, but is ready in between. */
    String forRestartLoop() {
        return readLog() + ", to find out why the process exits or is killed, for example for lack of memory;"
                + " if it keeps running, check its connection to the gateway";
    }

    /** Returns the next step for a node that keeps running, but is repeatedly unready or suspected. */
    String forFlapping() {
        return readLog() + ", to find out why the node becomes unready or misses heartbeats;"
                + " an overloaded machine or an unreliable network can cause both";
    }

    private String restart() {
        String program = run.map("repeat the run "::concat).orElse("run its program again");
        return machine.isEphemeral() ? program + ", which starts a new node in its place" : "start it again";
    }

    private String readLog() {
        if (isPod()) {
            return "read each affected pod's log with " + kubectl("logs") + " (after a restart, add --previous)";
        }
        return kind.isSupervised()
                ? "read the log on each affected machine (with systemd: journalctl -u 'rollcall-*')"
                : "read the program's output on each affected machine";
    }

    /** Returns what an operator can do if a cluster with disks is down and the usual remedy does not help. */
    String forOutage() {
        String withoutMajority = switch (kind) {
            case SELF_RECOVERING -> "the cluster starts from its most advanced member once all are back";
            case SUPERVISED ->
                "if a majority of the disks is lost, read 'rollcall volume recover --help',"
                        + " which gives up the writes that the chosen member lacks";
            default -> "if a majority of the disks is lost, restore the program's data from a backup";
        };
        return "do not reset the cluster, which would give up its data; " + replaceMember() + "; " + withoutMajority;
    }

    /**
     * Returns how an operator can get the members' data back after a mistaken reset. Returns an empty string unless the
     * members run under {@code rollcall run}.
     */
    String forReset() {
        return kind.isSupervised()
                ? "after a mistake, read 'rollcall volume recover --help',"
                        + " which keeps one member's data and gives up the others'"
                : "";
    }

    /**
     * Returns advice on how to replace or retire a member that has a disk and is permanently gone. The advice applies
     * while the rest of the cluster is still serving.
     */
    String forMissingMember() {
        String retire = machine.isEnrolled()
                ? "'rollcall node revoke " + namespace + " " + node() + " --reason TEXT', which ends its access"
                : "'rollcall node remove " + namespace + " " + node() + "'";
        return replaceMember() + "; to retire the member instead, delete it from the cluster's own membership,"
                + " and then run " + retire;
    }

    /** Returns advice for a supervised member whose data may predate a recovery, and would then be refused (S4). */
    String forOutdatedMember() {
        return "if the cluster was formed again with 'rollcall volume recover' after a member stopped,"
                + " run 'rollcall volume rejoin DIR' on that member, which sets its old data aside";
    }

    /** Returns advice on how to remove a node that has no disk and is permanently gone. */
    String forMissingNode() {
        return "if a node is permanently gone, run 'rollcall node evict " + namespace + " " + node()
                + "', which stops it if it is still running";
    }

    private String replaceMember() {
        if (isPod()) {
            return "if a pod's volume is lost, let the StatefulSet start that pod with an empty one";
        }
        return "if a machine or its disk is lost, start an empty replacement with the same node ID"
                + (machine.isEnrolled()
                        ? ", and a token from 'rollcall join-token create " + namespace + " --node-id " + node() + "'"
                        : "");
    }

    private String node() {
        return nodes.size() == 1 ? nodes.getFirst().toString() : "ID";
    }

    private boolean isPod() {
        return machine.pod().isPresent();
    }

    private String kubectl(String verb) {
        Machine.Pod pod = machine.pod().orElseThrow();
        return "'kubectl " + verb + " " + (nodes.size() == 1 ? pod.name() : "POD")
                + (pod.namespace().isEmpty() ? "" : " -n " + pod.namespace()) + "'";
    }
}

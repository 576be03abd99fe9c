package io.rollcall.server.registry.advice;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.EpochWait;
import io.rollcall.server.registry.Node;
import io.rollcall.text.ActionWarnings;
import java.util.Optional;

/** What an operator can do when joining nodes find no ready member, and may not start a new cluster either. */
public final class EpochWaitAdvice {
    private EpochWaitAdvice() {}

    /**
     * Returns advice on what an operator can do for a node that is waiting for a cluster to join. The text is meant to
     * appear in that node's log.
     */
    public static String remedy(EpochWait wait, NamespaceName namespace, Bootstrap bootstrap) {
        String lastResort = lastResort(wait, namespace, bootstrap);
        if (wait.isDueToPolicy()) {
            return allowNewCluster(namespace)
                    + (wait.kind() == EpochWait.Kind.RETIRED ? "; " : "; otherwise, ")
                    + lastResort;
        }
        return aboutProcesses(wait).orElse(lastResort);
    }

    /** Returns the next step if the wait is for processes on the nodes' machines, and otherwise empty. */
    static Optional<String> aboutProcesses(EpochWait wait) {
        return switch (wait.kind()) {
            case PROCESS ->
                Optional.of("resume or stop that process; the log of a waiting node on its machine has the PID");
            case EXITED, EXITED_BATCH ->
                Optional.of("stop the processes that still listen at the members' addresses, such as "
                        + wait.toProbe().get(0).address());
            case LEASE, PROBE, RESTORE, RESET, RETIRED -> Optional.empty();
        };
    }

    /**
     * Returns the advice to set the bootstrap policy to {@code when-empty}. With that policy, a cluster that keeps its
     * state in memory can be bootstrapped again without a reset.
     */
    static String allowNewCluster(NamespaceName namespace) {
        return "if the cluster keeps its state only in memory, run 'rollcall namespace configure " + namespace
                + " --bootstrap-policy when-empty'";
    }

    /**
     * Returns advice on how an operator can unblock the waiting nodes if nothing else helps, and on what is lost by
     * doing so. For example, after a reset the gateway refuses the old members, which hold the cluster's data.
     */
    static String lastResort(EpochWait wait, NamespaceName namespace, Bootstrap bootstrap) {
        if (wait.kind() == EpochWait.Kind.RETIRED) {
            return "all members have left; to start a new cluster, run 'rollcall cluster reset " + namespace
                    + " --force --reason TEXT' with admin.json, or use the console; this locks out the old members,"
                    + " and gives up their data";
        }
        if (bootstrap.hasDisks()) {
            return ActionWarnings.INSTEAD_OF_A_RESET;
        }
        Node leaseHolder = wait.leaseHolder();
        String advice = leaseHolder == null
                ? "if the cluster is gone, run 'rollcall cluster reset " + namespace + " --force --reason TEXT'"
                : "if that node is gone for good, run 'rollcall node evict " + namespace + " " + leaseHolder.id() + "'";
        String price = leaseHolder == null
                ? "locks out the old members, and gives up their data"
                : "stops the node, whose data is lost if a new cluster starts";
        return advice + " with admin.json, or use the console; this " + price;
    }
}

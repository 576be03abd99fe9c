package io.rollcall.server.registry.advice;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.EpochWait;
import io.rollcall.server.registry.EpochWait.Adoption;
import io.rollcall.server.registry.EpochWait.Grant;
import io.rollcall.server.registry.EpochWait.Lease;
import io.rollcall.server.registry.EpochWait.ProcessEnd;
import io.rollcall.server.registry.EpochWait.Reset;
import io.rollcall.server.registry.EpochWait.ResetCause;
import io.rollcall.server.registry.EpochWait.Restore;
import io.rollcall.server.registry.EpochWait.Retired;
import io.rollcall.server.registry.EpochWait.Return;
import io.rollcall.server.registry.EpochWait.ServerStop;
import io.rollcall.server.registry.FormerMember;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Restored;
import io.rollcall.text.ActionWarnings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/**
 * Describes why joining nodes find no ready member and may not start a new cluster either, and what an operator can do.
 * Each text is a clause without a final period.
 *
 * @param now the wall-clock time from which the remaining waits are counted
 */
public record EpochWaitAdvice(EpochWait cause, NamespaceName namespace, Bootstrap bootstrap, Instant now) {
    private static final String CHECK_NODES =
            "check whether the awaited nodes are still running, and restore their connection to the gateway";

    /** Returns words that follow "The node is waiting for". */
    public String waitingFor() {
        return switch (cause) {
            case Grant _ -> "a node to bootstrap the cluster";
            case Lease(Node holder) ->
                "node " + holder.id()
                        + (bootstrap.confirmed() ? " to become ready or lose its lease" : " to bootstrap the cluster");
            case Reset(ResetCause why, var example) ->
                readyMember(example.map(id -> ", such as node " + id).orElse(""), why);
            case Retired(ResetCause why) -> readyMember("", why);
            case Adoption(var later) -> "the members of epoch " + later.number() + " to reconnect to the gateway";
            case Restore(Restored restored) -> restored.waitingFor();
            case ProcessEnd(FormerMember member) -> processOf(member) + " to reconnect to the gateway, or to end";
            case Return(List<FormerMember> members, var _) -> returnOf(members);
            case ServerStop _ -> "the servers of the members that have exited to stop";
        };
    }

    private String readyMember(String example, ResetCause why) {
        return "a ready member of epoch " + bootstrap.epoch() + example + ", with no time limit because "
                + switch (why) {
                    case POLICY -> "the bootstrap policy is once, not when-empty";
                    case DISKS -> "the members have disks";
                };
    }

    private static String returnOf(List<FormerMember> members) {
        String event = " to reconnect to the gateway";
        return members.stream()
                .filter(FormerMember.Reached.class::isInstance)
                .findFirst()
                .map(member -> processOf(member) + event
                        + ", or to refuse connections, because it has accepted one, and may be paused")
                .or(() -> members.stream()
                        .filter(FormerMember::mayReturn)
                        .findFirst()
                        .map(member -> processOf(member) + event))
                .orElse("a member" + event);
    }

    /**
     * If node 3 has restarted at another address, it may be waiting for its own previous process. A shorter text would
     * then say that node 3 is waiting for node 3.
     */
    private static String processOf(FormerMember member) {
        return "the process that last served as node "
                + member.stored().session().node();
    }

    /** Returns all advice in one text, for the log of a waiting node. */
    public String remedy() {
        return switch (cause) {
            case Reset(ResetCause why, var _)
            when why == ResetCause.POLICY -> allowNewCluster(namespace) + "; otherwise, " + lastResort();
            case Retired(ResetCause why) when why == ResetCause.POLICY -> nextStep() + "; " + lastResort();
            case ProcessEnd _, ServerStop _ -> nextStep();
            case Restore(Restored restored) -> lastResort() + restored.describeEnd(now);
            case Grant _, Lease _, Reset _, Retired _, Adoption _, Return _ -> lastResort();
        };
    }

    /** Returns the operator's next step, which never destroys data. */
    String nextStep() {
        return switch (cause) {
            case Reset(ResetCause why, var _)
            when why == ResetCause.POLICY -> allowNewCluster(namespace) + "; otherwise, " + CHECK_NODES;
            case Retired(ResetCause why) when why == ResetCause.POLICY -> allowNewCluster(namespace);
            case Restore(Restored restored) -> afterRestore(restored);
            case ProcessEnd _ -> "resume or stop that process; the log of a waiting node on its machine has the PID";
            case ServerStop(List<FormerMember> members, var _) ->
                "stop the processes that still listen at the members' addresses, such as "
                        + members.getFirst().stored().address();
            case Grant _, Lease _, Reset _, Retired _, Adoption _, Return _ -> CHECK_NODES;
        };
    }

    private static String afterRestore(Restored restored) {
        if (restored.refused().isEmpty()) {
            return "wait for the members to return";
        }
        return "if a refused node is still running, enroll it again under its ID"
                + (restored.forgetAt() == null ? "" : "; one that has exited needs no action");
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
     * Returns how an operator can unblock the waiting nodes if nothing else helps, and what is lost by doing so. For
     * example, after a reset the gateway refuses the old members, which hold the cluster's data.
     */
    String lastResort() {
        String reset =
                "run 'rollcall cluster reset " + namespace + " --force --reason TEXT' with admin.json, or use the"
                        + " console; this locks out the old members, and gives up their data";
        return switch (cause) {
            case Retired _ -> "all members have left; to start a new cluster, " + reset;
            case Lease(Node holder) ->
                "if that node is gone for good, run 'rollcall node evict " + namespace + " " + holder.id()
                        + "' with admin.json, or use the console; this stops the node, whose data is lost if a new"
                        + " cluster starts";
            case Grant _, Reset _, Adoption _, Restore _, ProcessEnd _, Return _, ServerStop _ ->
                bootstrap.hasDisks() ? ActionWarnings.INSTEAD_OF_A_RESET : "if the cluster is gone, " + reset;
        };
    }

    /**
     * Describes when the nodes will stop waiting if no operator intervenes.
     *
     * @param renewedAt returns the time from which a node's lease runs
     */
    String outlook(Node longestWaiting, Function<Node, Instant> renewedAt) {
        return switch (cause) {
            case Lease(Node holder) ->
                "without a heartbeat, that node's lease expires in " + secondsLeft(holder, renewedAt.apply(holder))
                        + " s";
            case Restore(Restored restored) ->
                "a new cluster starts only if no member returns, and no node is refused" + restored.describeEnd(now);
            case ProcessEnd _ -> "no new cluster starts while a waiting node finds that process on its machine";
            case ServerStop _ ->
                "a new cluster starts as soon as no child process accepts connections at those members' addresses";
            case Return _ -> {
                // This assumes that the node has been connected since it registered. If it has lost its connection
                // since then, it must wait longer. The gateway cannot tell, so the text says "at the earliest".
                long left = secondsLeft(longestWaiting, longestWaiting.statusSince());
                yield "a new cluster starts " + (left > 0 ? "in " + left + " s at the earliest, and " : "")
                        + "only if no expired member accepts a connection from a waiting node";
            }
            case Grant _, Reset _, Retired _, Adoption _ ->
                "the wait ends when a member that has the cluster's data returns";
        };
    }

    private long secondsLeft(Node node, Instant since) {
        Duration left = Duration.between(now, since.plus(node.timing().nodeTimeout()));
        return Math.max(0, Math.round(left.toMillis() / 1000.0));
    }
}

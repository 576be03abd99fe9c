package io.rollcall.demo;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Supervises the demo's node processes. Staggers their initial starts. Whenever a process dies, restarts it after a
 * delay. Not thread-safe.
 */
final class Fleet {

    private static final Duration STAGGER = Duration.ofMillis(300);
    private static final Duration RESTART_DELAY = Duration.ofSeconds(10);
    private static final Duration TICK = Duration.ofMillis(250);

    private final List<NodeProcess> nodes;
    private final Operator operator;
    private final FailureSchedule failures;
    private final boolean noKill;
    /** The scheduled start time of each node that is not running, as a {@link System#nanoTime} value. */
    private final Map<NodeProcess, Long> startTimes = new HashMap<>();

    private long nextKill;

    Fleet(List<NodeProcess> nodes, Operator operator, FailureSchedule failures, boolean noKill) {
        this.nodes = List.copyOf(nodes);
        this.operator = operator;
        this.failures = failures;
        this.noKill = noKill;
    }

    /** Runs until the thread is interrupted. */
    void run() throws InterruptedException {
        scheduleStarts();
        while (true) {
            supervise();
            Thread.sleep(TICK);
        }
    }

    private void scheduleStarts() {
        long now = System.nanoTime();
        for (int i = 0; i < nodes.size(); i++) {
            startTimes.put(nodes.get(i), now + STAGGER.multipliedBy(i).toNanos());
        }
        nextKill = now + failures.nextKillDelay().toNanos();
    }

    private void supervise() {
        nodes.forEach(this::supervise);
        if (!noKill && System.nanoTime() - nextKill >= 0) {
            killOne();
            nextKill = System.nanoTime() + failures.nextKillDelay().toNanos();
        }
    }

    private void supervise(NodeProcess node) {
        Long start = startTimes.get(node);
        if (start != null) {
            if (System.nanoTime() - start >= 0) {
                startTimes.remove(node);
                node.start();
                System.out.println(node + ": started");
            }
            return;
        }
        OptionalInt code = node.exitCode();
        if (code.isPresent()) {
            System.out.println(node + ": exited with code " + code.getAsInt() + ", restarting in "
                    + RESTART_DELAY.toSeconds() + " s");
            startTimes.put(node, System.nanoTime() + RESTART_DELAY.toNanos());
        }
    }

    /**
     * Kills a random node. Does nothing if that node's cluster has no leader, because on a slow machine the cluster may
     * not have formed yet. Never kills a cluster's last member, because the cluster would then need a reset.
     */
    private void killOne() {
        List<NodeProcess> running =
                nodes.stream().filter(NodeProcess::isRunning).toList();
        failures.victim(running, operator::leaderOf)
                .filter(victim -> operator.leaderOf(victim.namespace()).isPresent())
                .filter(victim -> hasAnotherMember(victim, running))
                .ifPresent(victim -> {
                    boolean wasLeader = operator.leaderOf(victim.namespace()).equals(OptionalInt.of(victim.id()));
                    Duration downtime = failures.downtime();
                    victim.kill();
                    startTimes.put(victim, System.nanoTime() + downtime.toNanos());
                    System.out.println(victim + ": killed" + (wasLeader ? " (was the leader)" : "") + ", restarting in "
                            + downtime.toSeconds() + " s");
                });
    }

    /** The gateway still lists a node that was just killed, and a node that has just started is no member yet. */
    private boolean hasAnotherMember(NodeProcess victim, List<NodeProcess> running) {
        Set<Integer> members = operator.readyMembersOf(victim.namespace());
        return running.stream()
                .anyMatch(node -> node.namespace().equals(victim.namespace())
                        && node.id() != victim.id()
                        && members.contains(node.id()));
    }

    /** Stops all nodes gracefully and waits for them to exit. */
    void stop() {
        nodes.forEach(NodeProcess::requestStop);
        nodes.forEach(NodeProcess::awaitExit);
    }
}

package io.rollcall.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs a Ratis group and a JGroups cluster, with a process for each node. One thread staggers their starts, kills a node
 * from time to time, and restarts every node that has died.
 */
final class Fleet implements AutoCloseable {

    private static final int NODES_PER_NAMESPACE = 3;
    private static final int FIRST_PORT = 5001;
    private static final Duration STAGGER = Duration.ofMillis(300);
    private static final Duration RESTART_DELAY = Duration.ofSeconds(10);
    private static final Duration TICK = Duration.ofMillis(250);

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final Operator operator;
    private final FailureSchedule failures = new FailureSchedule(new Random());
    private final ScheduledExecutorService supervisor = Executors.newSingleThreadScheduledExecutor();
    /** The scheduled start time of each node that is not running, as a {@link System#nanoTime} value. */
    private final Map<NodeProcess, Long> startTimes = new HashMap<>();

    private long nextKill;

    Fleet(Children children, List<String> targets, Path certs) throws IOException {
        int port = FIRST_PORT - 1;
        for (Framework framework : Framework.values()) {
            for (int id = 1; id <= NODES_PER_NAMESPACE; id++) {
                port = Children.freePortFrom(port + 1);
                nodes.add(new NodeProcess(framework, id, port, targets, certs, children));
            }
        }
        operator = new Operator(targets, certs);
        scheduleStarts();
        supervisor.scheduleWithFixedDelay(this::supervise, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void scheduleStarts() {
        long now = System.nanoTime();
        for (int i = 0; i < nodes.size(); i++) {
            startTimes.put(nodes.get(i), now + STAGGER.multipliedBy(i).toNanos());
        }
        nextKill = now + failures.nextKillDelay().toNanos();
    }

    private void supervise() {
        try {
            nodes.forEach(this::supervise);
            if (System.nanoTime() - nextKill >= 0) {
                nextKill = System.nanoTime() + failures.nextKillDelay().toNanos();
                killOne();
            }
        } catch (RuntimeException e) { // The executor would silently stop calling this method.
            System.err.println("cannot supervise the nodes: " + e.getMessage());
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

    /** Stops all nodes gracefully, and waits for them to exit. */
    @Override
    public void close() {
        supervisor.shutdownNow();
        supervisor.close();
        Children.stop(nodes.stream().flatMap(node -> node.silence().stream()).toList());
        operator.close();
    }
}

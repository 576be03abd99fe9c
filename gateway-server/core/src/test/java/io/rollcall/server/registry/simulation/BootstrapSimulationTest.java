package io.rollcall.server.registry.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.EpochWait;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.registry.ResetBootstrap;
import io.rollcall.server.registry.Restored;
import io.rollcall.server.registry.Restored.RefusedNode;
import io.rollcall.server.registry.UpdateRestored;
import io.rollcall.server.registry.Waits;
import io.rollcall.server.registry.simulation.SimulatedMember.Storage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Simulates nodes that form a cluster while processes crash, disks and messages are lost, leases expire, the network
 * splits, processes are paused, outlive their members or leave a server behind, proxies close connections, addresses
 * change or are reused, an operator resets the namespace, and the registry is lost or restored from an older backup.
 * {@link SafetyChecker} checks every step. After the faults have stopped, all nodes must serve in one cluster. With
 * several runs, each node moves on to its next run at its own pace, and that cluster must belong to the last run. Other
 * trials end with an {@link Aftermath}, which checks that the next cluster forms in time, and without an operator.
 *
 * <p>{@code -Drollcall.seeds} sets the number of trials, and {@code -Drollcall.seed} repeats one trial.
 */
class BootstrapSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("rollcall.seeds", Boolean.getBoolean("rollcall.all") ? 30_000 : 2_000);
    private static final int MAX_STEPS_TO_FORM = 20_000;

    @ParameterizedTest
    @Tag("e2e")
    @CsvSource({"ONCE, true", "ONCE, false", "WHEN_EMPTY, false", "WHEN_EMPTY, true"})
    void b1_b3_b4_b7_exactlyOneClusterForms_despiteFaults(BootstrapPolicy policy, boolean hasDisks) {
        simulate(SEEDS, policy, hasDisks, 0, false);
    }

    @ParameterizedTest
    @Tag("e2e")
    @CsvSource({"ONCE, true", "ONCE, false", "WHEN_EMPTY, false", "WHEN_EMPTY, true"})
    void b11_exactlyOneClusterForms_despiteRestoresOfOlderBackups(BootstrapPolicy policy, boolean hasDisks) {
        simulate(SEEDS / 2, policy, hasDisks, 0, true);
    }

    @ParameterizedTest
    @Tag("e2e")
    @EnumSource
    void b7_b11_b12_aClusterThatIsGone_formsAgainInTime(LastFault last) {
        seeds(SEEDS).forEach(seed -> recovers(seed, last));
    }

    @ParameterizedTest
    @EnumSource
    void b7_b11_b12_aClusterThatIsGone_formsAgainInTime_inASampleOfTheTrials(LastFault last) {
        seeds(50).forEach(seed -> recovers(seed, last));
    }

    /** What happens to the registry just before the faults stop. */
    enum LastFault {
        NONE,
        RESTORE,
        ROLLBACK
    }

    private static void recovers(long seed, LastFault last) {
        new Trial(seed, BootstrapPolicy.WHEN_EMPTY, false, 0, last == LastFault.RESTORE).checkAftermath(last);
    }

    /** Runs the first few trials of the tests above, which take too long for the default run. */
    @ParameterizedTest
    @CsvSource({"ONCE, true", "WHEN_EMPTY, false"})
    void b1_b3_b4_b7_b11_exactlyOneClusterForms_inASampleOfTheTrials(BootstrapPolicy policy, boolean hasDisks) {
        simulate(100, policy, hasDisks, 0, false);
        simulate(50, policy, hasDisks, 0, true);
    }

    @ParameterizedTest
    @EnumSource
    void b1_aRestartedLegacyNode_doesNotCreateASecondCluster(BootstrapPolicy policy) {
        long restartedHolders = seeds(SEEDS / 2)
                .filter(seed -> new LegacyTrial(seed, policy).restartsTheHolder())
                .count();
        assertThat(restartedHolders).isGreaterThanOrEqualTo(Long.getLong("rollcall.seed") == null ? SEEDS / 20 : 0);
    }

    private static LongStream seeds(int count) {
        Long seed = Long.getLong("rollcall.seed");
        return seed == null ? LongStream.range(0, count) : LongStream.of(seed);
    }

    @Test
    @Tag("e2e")
    void b10_nodesOfDifferentRuns_neverShareACluster_andAllReachTheLastRun() {
        simulate(SEEDS / 5, BootstrapPolicy.WHEN_EMPTY, false, 3, false); // These trials are longer.
    }

    /** @param lastRun the number of named runs that follow the unnamed one */
    private static void simulate(
            int seeds, BootstrapPolicy policy, boolean hasDisks, int lastRun, boolean hasRestores) {
        long formed = seeds(seeds)
                .filter(each -> new Trial(each, policy, hasDisks, lastRun, hasRestores).formsCluster())
                .count();
        assertThat(formed)
                .as("trials that met no exception to the guarantees")
                .isGreaterThanOrEqualTo(Long.getLong("rollcall.seed") == null ? seeds / 2 : 0);
    }

    private static final class Trial {
        private final long seed;
        private final boolean hasDisks;
        private final int lastRun;
        private final boolean needsReset;
        private final Random random;
        private final SimulatedGateway gateway;
        private final SafetyChecker checker;
        private final List<SimulatedMember> members = new ArrayList<>();
        private final List<SimulatedMember> stopped = new ArrayList<>();
        private final List<NamespaceState> backups = new ArrayList<>();

        Trial(long seed, BootstrapPolicy policy, boolean hasDisks, int lastRun, boolean hasRestores) {
            this.seed = seed;
            this.lastRun = lastRun;
            this.hasDisks = hasDisks;
            this.random = new Random(new Random(seed).nextLong()); // Consecutive seeds start with similar numbers.
            this.gateway = new SimulatedGateway(policy, random);
            this.needsReset = policy == BootstrapPolicy.ONCE || hasDisks;
            this.checker = new SafetyChecker(gateway, needsReset);
            checker.hasRestores = hasRestores;
            backups.add(gateway.state);
            for (int id = 0, nodes = 2 + random.nextInt(3); id < nodes; id++) {
                boolean isEligible = id == 0 || random.nextInt(6) > 0;
                members.add(new SimulatedMember(
                        NodeId.of(id), isEligible, hasDisks, freePort(), new Storage(), gateway, random));
            }
        }

        /** Returns false if the trial ends early with one of the exceptions that {@link SafetyChecker} lists. */
        boolean formsCluster() {
            int faultySteps = 50 + random.nextInt(600);
            int stepsPerFault = 8 << random.nextInt(4);
            for (int step = 0; !checker.isExempt; step++) {
                gateway.isReliable = step >= faultySteps;
                if (gateway.isReliable && members.stream().allMatch(this::isListedAndServing)) {
                    return true;
                }
                boolean isOverdue = step > faultySteps + MAX_STEPS_TO_FORM;
                explainingFailure("step " + step, () -> {
                    if (isOverdue) {
                        throw new AssertionError("a cluster forms after the faults have stopped");
                    }
                    step(random.nextInt(stepsPerFault) == 0);
                });
            }
            return false;
        }

        /** The namespace must recover even if the trial has met one of the exceptions to the other guarantees. */
        void checkAftermath(LastFault last) {
            int stepsPerFault = 8 << random.nextInt(4);
            explainingFailure("the aftermath", () -> {
                for (int step = 50 + random.nextInt(900); step > 0; step--) {
                    step(random.nextInt(stepsPerFault) == 0);
                }
                switch (last) {
                    case NONE -> {}
                    case RESTORE -> restore();
                    case ROLLBACK -> gateway.rollBack(backups.get(random.nextInt(backups.size())));
                }
                new Aftermath(gateway, checker, random).check(members);
            });
        }

        private void explainingFailure(String part, Runnable check) {
            try {
                check.run();
            } catch (AssertionError e) {
                throw new AssertionError(
                        e.getMessage() + "; violated in " + part + " of -Drollcall.seed=" + seed + ": "
                                + EpochWait.in(gateway.state, gateway.policy) + " in " + gateway.state,
                        e);
            }
        }

        private void step(boolean isDisruptive) {
            Bootstrap before = gateway.state.bootstrap();
            int resetsBefore = checker.resets;
            SimulatedMember member = members.get(random.nextInt(members.size()));
            if (isDisruptive && !gateway.isReliable) {
                injectFault(member);
            } else if (isDisruptive) {
                repair(member);
            } else {
                switch (random.nextInt(8)) {
                    case 0, 1 -> {
                        member.session.step();
                        gateway.closed.stream()
                                .filter(_ -> random.nextInt(8) == 0)
                                .forEach(ClosedMember::step);
                    }
                    case 2, 3, 4 -> {
                        if (!member.session.isPaused) {
                            runApplication(member);
                        }
                    }
                    default -> gateway.deliver();
                }
                if (random.nextInt(gateway.state.isClusterGone() ? 3 : 30) == 0) {
                    member.session.hasWaited |= random.nextInt(3) == 0;
                    member.requestEpoch(members, checker);
                }
            }
            followRestore();
            checker.check(before, checker.resets > resetsBefore, members);
        }

        /** Ends the wait after a restore once each process that can reach the gateway has done so. */
        private void followRestore() {
            Restored restored = gateway.state.bootstrap().restored().orElse(null);
            if (restored == null) {
                return;
            }
            members.forEach(member -> member.session.isWitness &=
                    !member.session.isCutOff && !member.session.isEvicted && !member.session.hasEpochEnded);
            boolean haveReturned = members.stream()
                    .allMatch(member ->
                            !member.session.isWitness || member.session.settledRegistry == gateway.registryId);
            List<RefusedNode> readmitted = restored.refused().stream()
                    .filter(node -> !members.get(node.id().value()).session.isUnknown)
                    .filter(node -> gateway.state
                            .live(node.id(), members.get(node.id().value()).session.incarnation)
                            .isPresent())
                    .toList();
            boolean endsWait = haveReturned && random.nextInt(20) == 0;
            gateway.commit(new UpdateRestored(List.of(), readmitted, endsWait, Instant.EPOCH));
        }

        private void restore() {
            int index = random.nextInt(backups.size());
            NamespaceState backup = backups.get(index);
            backups.subList(index + 1, backups.size()).clear(); // They are no longer part of the registry's past.
            gateway.restore(backup);
            for (SimulatedMember member : members) {
                member.session.isWitness = member.storage.hasBeenReady && member.session.memberOfEpoch != 0;
                member.session.isUnknown = backup.endedSessions().of(member.id).isEmpty()
                        && backup.node(member.id).isEmpty()
                        && random.nextInt(3) == 0;
            }
        }

        private void runApplication(SimulatedMember member) {
            if (member.session.hasEpochEnded || member.mustDiscard) {
                checker.onEpochEnded(member.storage);
                // A node that has been ready keeps its disk and stops, until an operator deletes the data.
                restart(member, gateway.isReliable || !member.storage.hasBeenReady);
            } else if (member.session.isEvicted) {
                restart(member, false);
            } else if (runOf(member) < lastRun
                    && (member.storage.hasBeenReady || !member.isEligible)
                    && random.nextInt(6) == 0) {
                // A member starts its next run after it has been ready. A node that is not leader-eligible does not
                // wait for that, because it could never start a run that it has missed.
                startNextRun(member);
            } else {
                member.step(members, checker);
            }
        }

        /** Deregisters the node, and restarts it in its next run, even if the deregistration is lost. */
        private void startNextRun(SimulatedMember member) {
            RemoveNode removal =
                    new RemoveNode(member.id, member.session.incarnation, RemoveNode.Kind.STOP, "", Instant.EPOCH);
            gateway.call(() -> gateway.commit(removal), _ -> {}, _ -> {});
            restart(member, true);
            members.get(member.id.value()).session.run = Integer.toString(runOf(member) + 1);
        }

        private static int runOf(SimulatedMember member) {
            return member.session.run == null ? 0 : Integer.parseInt(member.session.run);
        }

        private void injectFault(SimulatedMember member) {
            int kind = random.nextInt(member.session.isOrphaned ? 31 : 80);
            if (random.nextInt(4) == 0) {
                backups.add(gateway.state);
            }
            if (kind >= 74) {
                close(member);
            } else if (kind >= 68) {
                gateway.state.live(member.id).ifPresent(node -> apply(node, LeaseVerdict.Kind.SUSPECT));
            } else if (kind >= 62) {
                endProcess(member);
            } else if (kind < 16) {
                restart(member, kind < 2);
                members.get(member.id.value()).session.isCutOff = random.nextInt(4) == 0;
            } else if (kind == 16 && gateway.processes.get(member.id) == member.session) {
                outlastPredecessors(member);
                gateway.commit(
                        new RemoveNode(member.id, 0, RemoveNode.Kind.REVOCATION, "", Instant.EPOCH)); // A revocation
            } else if (kind < 31) {
                expireIf(member, _ -> true);
            } else if (kind < 33) {
                member.session.isDismissed |= gateway.state.live(member.id).isPresent();
                gateway.commit(new RemoveNode(member.id, 0, RemoveNode.Kind.EVICTION, "", Instant.EPOCH));
            } else if (kind < 34) {
                reset();
            } else if (kind < (lastRun == 0 ? 40 : 37)) {
                // With several runs, this fault is injected less often. Those trials have more epochs, so a lost
                // registry more often leads to one of the cases that SafetyChecker exempts, which ends the trial.
                if (checker.hasRestores) {
                    restore();
                } else {
                    gateway.loseRegistry();
                    checker.onRegistryLost();
                }
            } else if (kind < 46 || kind >= 56) {
                member.session.isCutOff = !member.session.isCutOff;
                member.session.isPaused = member.session.isCutOff && kind >= 56;
                member.session.queuedConnections = 0;
                expireIf(member, _ -> member.session.isCutOff);
            } else if (kind < 52) {
                member.session.isIsolated = !member.session.isIsolated;
            } else {
                gateway.state.node(member.id).ifPresent(node -> apply(node, LeaseVerdict.Kind.FORGET));
            }
        }

        /** The program stops its server and closes its member. Its process lives on, and may host the next one. */
        private void close(SimulatedMember member) {
            gateway.closed.add(new ClosedMember(member, gateway));
            startAgain(member, false);
            if (random.nextBoolean()) {
                members.get(member.id.value()).session.process = member.session.process;
            }
        }

        /** The process exits or is killed, and its server may outlive it. */
        private void endProcess(SimulatedMember member) {
            if (random.nextBoolean()) {
                member.reportExit();
            }
            if (member.storage.hasBeenReady
                    && gateway.processes.get(member.id) == member.session
                    && random.nextBoolean()) {
                outlastPredecessors(member);
                gateway.endProcessOf(member);
                member.session.isOrphaned = true;
                member.session.isCutOff = true;
                member.session.isPaused = false;
            } else {
                restart(member, false);
            }
        }

        /** Repairs the network, and expires dead processes. If needed, an operator resets a cluster that is lost. */
        private void repair(SimulatedMember member) {
            if (member.session.isOrphaned) {
                restart(member, false);
                return;
            }
            member.session.isCutOff = false;
            member.session.isPaused = false;
            member.session.isIsolated = false;
            member.session.isUnknown = false;
            gateway.stopIdleProcessesWithMissedCloses(members);
            expireIf(member, node -> !node.session().incarnation().matches(member.session.incarnation));
            // The last run never ends, so a node that is still waiting for an earlier run would wait forever. Move it
            // on to its next run.
            if (runOf(member) < lastRun
                    && Integer.toString(lastRun)
                            .equals(gateway.state.bootstrap().run())) {
                startNextRun(member);
            }
            if (needsReset
                    && gateway.state.bootstrap().confirmed()
                    && members.stream().noneMatch(each -> each.isEligible && holdsConfirmedCluster(each))) {
                reset();
            } else if (gateway.state
                            .bootstrap()
                            .restored()
                            .filter(Restored::preventsGrant)
                            .isPresent()
                    && members.stream().noneMatch(each -> each.isEligible && each.storage.hasBeenReady)) {
                reset(); // The refused nodes were not members.
            } else if (hasOtherServerTakenProbedPort(member)) {
                reset();
            }
        }

        /**
         * A service at an expired member's address cannot be told from that member, so the nodes wait. The same applies
         * to a node that cannot look up its own sockets.
         */
        private boolean hasOtherServerTakenProbedPort(SimulatedMember member) {
            return (!member.isEligible || member.session.process == null)
                    && members.stream().noneMatch(each -> each.isEligible && each.storage.hasBeenReady)
                    && EpochWait.in(gateway.state, gateway.policy).stream()
                            .flatMap(wait -> Waits.toProbe(wait).stream())
                            .anyMatch(expired -> expired.port() == member.session.port);
        }

        private void restart(SimulatedMember member, boolean deletesData) {
            gateway.endProcessOf(member);
            startAgain(member, deletesData);
        }

        private void startAgain(SimulatedMember member, boolean deletesData) {
            Storage storage = hasDisks && !deletesData ? member.storage : new Storage();
            int port = random.nextBoolean() ? member.session.port : freePort();
            stopped.add(member);
            members.set(
                    member.id.value(),
                    new SimulatedMember(member.id, member.isEligible, hasDisks, port, storage, gateway, random));
            members.get(member.id.value()).session.run = member.session.run;
        }

        private void expireIf(SimulatedMember member, Predicate<Node> condition) {
            gateway.state.live(member.id).filter(condition).ifPresent(node -> {
                if (gateway.processes.get(member.id) == member.session) {
                    outlastPredecessors(member);
                }
                apply(node, LeaseVerdict.Kind.EXPIRE);
            });
        }

        /** A process that expires has run for a node timeout, so other nodes that had its address are suspected. */
        private void outlastPredecessors(SimulatedMember member) {
            for (SimulatedMember earlier : stopped) {
                if (earlier.session.port == member.session.port && !earlier.id.equals(member.id)) {
                    earlier.session.isLongGone = true;
                    gateway.state
                            .live(earlier.id)
                            .filter(node -> node.details().port() == member.session.port)
                            .ifPresent(node -> apply(node, LeaseVerdict.Kind.SUSPECT));
                }
            }
        }

        private void apply(Node node, LeaseVerdict.Kind kind) {
            gateway.commit(new ApplyLeaseVerdicts(List.of(new LeaseVerdict(node.session(), kind)), Instant.EPOCH));
        }

        /** There are few ports, so that nodes often take over each other's addresses. */
        private int freePort() {
            int port = 5000 + random.nextInt(members.size() + 1);
            return members.stream().anyMatch(member -> member.session.port == port) ? freePort() : port;
        }

        private void reset() {
            gateway.commit(new ResetBootstrap(true, 0, "simulation", Instant.EPOCH));
            checker.resets++;
        }

        private boolean holdsConfirmedCluster(SimulatedMember member) {
            return member.storage.cluster != null && member.storage.cluster.equals(checker.confirmedCluster());
        }

        private boolean isListedAndServing(SimulatedMember member) {
            return member.storage.hasBeenReady
                    && runOf(member) == lastRun
                    && holdsConfirmedCluster(member)
                    && gateway.state
                            .live(member.id)
                            .filter(node -> gateway.state.isReady(node)
                                    && node.session().incarnation().matches(member.session.incarnation))
                            .isPresent();
        }
    }
}

package io.rollcall.server.registry.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.OpenEpochIfEmpty;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.registry.ResetBootstrap;
import io.rollcall.server.registry.simulation.SimulatedMember.Storage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Simulates nodes that form a cluster while processes crash, disks and messages are lost, leases expire, an operator
 * resets the namespace, and the registry is lost. {@link SafetyChecker} checks every step. After the faults have
 * stopped, all nodes must serve in one cluster.
 *
 * <p>{@code -Drollcall.seeds} sets the number of runs, and {@code -Drollcall.seed} repeats one run.
 */
class BootstrapSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("rollcall.seeds", Boolean.getBoolean("rollcall.all") ? 30_000 : 2_000);
    private static final int MAX_STEPS_TO_FORM = 20_000;

    @ParameterizedTest
    @CsvSource({"ONCE, true", "ONCE, false", "WHEN_EMPTY, false"})
    void b1_b3_b4_b7_exactlyOneClusterForms_despiteFaults(BootstrapPolicy policy, boolean hasDisks) {
        Long seed = Long.getLong("rollcall.seed");
        long formed = (seed == null ? LongStream.range(0, SEEDS) : LongStream.of(seed))
                .filter(each -> new Run(each, policy, hasDisks).formsCluster())
                .count();
        assertThat(formed)
                .as("runs that met no exception to the guarantees")
                .isGreaterThanOrEqualTo(seed == null ? SEEDS / 2 : 0);
    }

    private static final class Run {
        private final long seed;
        private final boolean hasDisks;
        private final Random random;
        private final SimulatedGateway gateway;
        private final SafetyChecker checker;
        private final List<SimulatedMember> members = new ArrayList<>();

        Run(long seed, BootstrapPolicy policy, boolean hasDisks) {
            this.seed = seed;
            this.hasDisks = hasDisks;
            this.random = new Random(new Random(seed).nextLong()); // Consecutive seeds start with similar numbers.
            this.gateway = new SimulatedGateway(policy, random);
            this.checker = new SafetyChecker(gateway);
            for (int id = 0, nodes = 2 + random.nextInt(3); id < nodes; id++) {
                boolean isEligible = id == 0 || random.nextInt(6) > 0;
                members.add(new SimulatedMember(NodeId.of(id), isEligible, hasDisks, new Storage(), gateway, random));
            }
        }

        /** Returns false if the run ends early with one of the exceptions that {@link SafetyChecker} lists. */
        boolean formsCluster() {
            int faultySteps = 50 + random.nextInt(600);
            int stepsPerFault = 8 << random.nextInt(4);
            for (int step = 0; !checker.isExempt; step++) {
                gateway.isReliable = step >= faultySteps;
                if (gateway.isReliable && members.stream().allMatch(this::isListedAndServing)) {
                    return true;
                }
                try {
                    if (step > faultySteps + MAX_STEPS_TO_FORM) {
                        throw new AssertionError("a cluster forms after the faults have stopped");
                    }
                    step(random.nextInt(stepsPerFault) == 0);
                } catch (AssertionError e) {
                    throw new AssertionError(
                            e.getMessage() + "; violated in step " + step + " of -Drollcall.seed=" + seed + ": "
                                    + gateway.state,
                            e);
                }
            }
            return false;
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
                    case 0, 1 -> member.session.step();
                    case 2, 3, 4 -> runApplication(member);
                    default -> gateway.deliver();
                }
                if (gateway.policy == BootstrapPolicy.WHEN_EMPTY && random.nextInt(10) == 0) {
                    checker.check(before, false, members);
                    before = gateway.state.bootstrap();
                    gateway.commit(new OpenEpochIfEmpty(Instant.EPOCH));
                }
            }
            checker.check(before, checker.resets > resetsBefore, members);
        }

        private void runApplication(SimulatedMember member) {
            if (member.session.hasEpochEnded || member.mustDiscard) {
                checker.onEpochEnded(member.storage);
                // A node that has been ready keeps its disk and stops, until an operator deletes the data.
                restart(member, gateway.isReliable || !member.storage.hasBeenReady);
            } else if (member.session.isEvicted) {
                restart(member, false);
            } else {
                member.step(members, checker);
            }
        }

        private void injectFault(SimulatedMember member) {
            int kind = random.nextInt(40);
            if (kind < 16) {
                restart(member, kind < 2);
            } else if (kind < 31) {
                expireIf(member, node -> true);
            } else if (kind < 33) {
                gateway.commit(new RemoveNode(member.id, 0, true, Instant.EPOCH));
            } else if (kind < 34) {
                reset();
            } else {
                gateway.loseRegistry();
                checker.onRegistryLost();
            }
        }

        /** Expires the leases of dead processes. Under once, an operator resets a cluster that no node holds. */
        private void repair(SimulatedMember member) {
            expireIf(member, node -> !node.session().incarnation().matches(member.session.incarnation));
            if (gateway.policy == BootstrapPolicy.ONCE
                    && gateway.state.bootstrap().confirmed()
                    && members.stream().noneMatch(each -> each.isEligible && holdsConfirmedCluster(each))) {
                reset();
            }
        }

        private void restart(SimulatedMember member, boolean deletesData) {
            Storage storage = hasDisks && !deletesData ? member.storage : new Storage();
            members.set(
                    member.id.value(),
                    new SimulatedMember(member.id, member.isEligible, hasDisks, storage, gateway, random));
        }

        private void expireIf(SimulatedMember member, Predicate<Node> condition) {
            gateway.state
                    .live(member.id)
                    .filter(condition)
                    .ifPresent(node -> gateway.commit(new ApplyLeaseVerdicts(
                            List.of(new LeaseVerdict(node.session(), LeaseVerdict.Kind.EXPIRE)), Instant.EPOCH)));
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
                    && holdsConfirmedCluster(member)
                    && gateway.state
                            .live(member.id)
                            .filter(node -> gateway.state.isReady(node)
                                    && node.session().incarnation().matches(member.session.incarnation))
                            .isPresent();
        }
    }
}

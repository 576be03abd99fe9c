package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.supervisor.SimulatedMachine.Data;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import io.rollcall.client.NodeStatus;
import io.rollcall.protocol.SupervisorStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link MemberRules} from the first start on, with random faults and operators' mistakes. When these end, an
 * operator follows the supervisors' advice, and all members must become ready. {@link SimulatedCluster} checks safety.
 *
 * <p>After a change of the rules, pass {@code -Drollcall.seeds=100000}, which takes about 15 minutes.
 */
@Tag("e2e")
class MemberSimulationTest {
    private static final int FAULTY_STEPS = 600;
    private static final int CALM_STEPS = 2_000;
    private static final int LIAR = SimulatedCluster.SPARE_ID;

    private final List<SimulatedMachine> intruders = new ArrayList<>();
    private SimulatedCluster cluster;
    private SimulatedGateway gateway;
    private SplittableRandom random;

    private enum Fault {
        CRASH,
        STOP,
        POWER_FAILURE,
        PARTITION,
        GATEWAY_CUT,
        REPLAY,
        LOST_DISK,
        COPIED_VOLUME,
        DISPLACED_MEMBER,
        SWAPPED_CREDENTIALS,
        UNMOUNTED_DATA,
        UNMOUNTED_VOLUME,
        OUTSIDER,
        FALSE_CLAIM,
        CHANGED_LIST,
        TAKEN_ADDRESS,
        RESTORED_DATA,
        OPERATOR_RECOVERY
    }

    @Test
    void s1_s2_s3_s4_noFaultOrMistake_losesAWrite_splitsTheCluster_orStopsItForGood() {
        int seeds = Integer.getInteger("rollcall.seeds", Boolean.getBoolean("rollcall.all") ? 20_000 : 300);
        long first = Long.getLong("rollcall.seed", 0);
        Map<String, Integer> counts = new TreeMap<>();
        for (long seed = first; seed < first + seeds; seed++) {
            cluster = new SimulatedCluster(seed, counts);
            gateway = cluster.gateway;
            random = cluster.random;
            intruders.clear();
            injectFaults();
            awaitAllMembers();
        }
        System.out.println(seeds + " seeds: " + counts);
        assertThat(Fault.values()).allMatch(fault -> counts.getOrDefault(fault.name(), 0) >= seeds / 50);
        assertThat(counts.getOrDefault("recover", 0)).isGreaterThanOrEqualTo(seeds / 2);
    }

    private void injectFaults() {
        int stepsPerFault = random.nextInt(3, 25);
        // Rare races need many recoveries with outdated views, which the other faults would crowd out.
        List<Fault> faults = random.nextInt(3) > 0
                ? List.of(Fault.values())
                : List.of(Fault.POWER_FAILURE, Fault.LOST_DISK, Fault.REPLAY, Fault.REPLAY, Fault.REPLAY);
        for (int step = 0; step < FAULTY_STEPS; step++) {
            if (random.nextInt(stepsPerFault) == 0) {
                Fault fault = any(faults);
                SimulatedMachine member = any(cluster.members);
                if (applies(fault, member)) {
                    cluster.count(fault.name());
                    inject(fault, member);
                }
            }
            if (random.nextInt(15) == 0) {
                repair(any(cluster.members));
            }
            if (!intruders.isEmpty() && random.nextInt(30) == 0) {
                reboot(any(intruders), random.nextBoolean(), 4);
            }
            cluster.step(any(cluster.members));
        }
    }

    private void awaitAllMembers() {
        cluster.isCalm = true;
        gateway.unlist(LIAR);
        for (int step = 0;
                cluster.quorum.size() < cluster.members.size()
                        || !cluster.members.stream().allMatch(gateway::listsAsReady);
                step++) {
            cluster.require(step < CALM_STEPS, "the cluster did not return");
            SimulatedMachine member = any(cluster.members);
            repair(member);
            cluster.step(member);
        }
    }

    private boolean applies(Fault fault, SimulatedMachine member) {
        boolean isMember = member.state.phase() == Phase.MEMBER
                && member.data != null
                && member.positionIn(cluster.serverCluster) >= 0
                && member.state.cluster().epoch() == gateway.epoch;
        boolean hasOtherCopy = gateway.isConfirmed
                && !cluster.mayForce
                && cluster.members.stream()
                        .anyMatch(other -> other != member
                                && other.state.phase() == Phase.MEMBER
                                && other.positionIn(cluster.serverCluster) >= 0);
        return switch (fault) {
            case CRASH, STOP, POWER_FAILURE, GATEWAY_CUT, OUTSIDER -> true;
            case PARTITION -> cluster.quorum.size() > 1;
            case REPLAY -> member.run != null && member.run.connection != null;
            case LOST_DISK -> hasOtherCopy;
            case COPIED_VOLUME, DISPLACED_MEMBER -> isMember && gateway.listsAsReady(member);
            case SWAPPED_CREDENTIALS, UNMOUNTED_DATA -> isMember;
            case UNMOUNTED_VOLUME -> isMember && !cluster.options.holdsCredentials();
            case FALSE_CLAIM -> !cluster.usesRecovery();
            case CHANGED_LIST -> !cluster.usesRecovery() && isMember;
            case TAKEN_ADDRESS -> !cluster.usesRecovery() && gateway.listsAsReady(member);
            case RESTORED_DATA -> !cluster.usesRecovery() && isMember && hasOtherCopy;
            case OPERATOR_RECOVERY -> isMember && random.nextInt(4) == 0;
        };
    }

    private void inject(Fault fault, SimulatedMachine member) {
        switch (fault) {
            case CRASH -> cluster.crash(member);
            case STOP -> cluster.stop(member);
            case POWER_FAILURE -> cluster.crashAll();
            case PARTITION -> cluster.quorum = Set.of();
            case GATEWAY_CUT -> cluster.members.forEach(it -> it.isConnected = random.nextInt(3) == 0);
            case REPLAY -> gateway.rewind(member.run.connection);
            case LOST_DISK -> replace(member);
            case COPIED_VOLUME -> startCopy(member);
            case DISPLACED_MEMBER -> displace(member);
            case SWAPPED_CREDENTIALS ->
                intrude(member.copyAs(member.id == 1 ? 2 : 1, member.host), "another node's volume");
            case UNMOUNTED_DATA, UNMOUNTED_VOLUME -> unmount(member, fault == Fault.UNMOUNTED_VOLUME);
            case OUTSIDER -> {
                // A recovery waits for every node that claims to be of this cluster, because it may have later writes.
                String claim = cluster.usesRecovery()
                        ? "other"
                        : member.state.cluster().id();
                listReady(9, SimulatedCluster.OUTSIDER, any(List.of("", "other", claim)));
            }
            case CHANGED_LIST -> {
                cluster.stop(member);
                member.omittedMembers = Set.of(member.id % cluster.members.size() + 1);
            }
            case FALSE_CLAIM -> listReady(LIAR, "liar", "false");
            case TAKEN_ADDRESS -> {
                SimulatedMachine fourth = new SimulatedMachine(8, member.host);
                fourth.mustNotStart = "a machine with a member's address";
                reboot(fourth, true, 4);
            }
            case RESTORED_DATA -> {
                cluster.crash(member);
                member.data = new Data("restored", 0);
            }
            case OPERATOR_RECOVERY -> {
                cluster.crashAll();
                cluster.mayForce = true;
                gateway.epoch++;
                Cluster next = new Cluster(gateway.epoch, "recovered-" + gateway.epoch, "");
                member.state = VolumeState.EMPTY
                        .usedBy(member.state.owner(), member.host)
                        .in(Phase.FORCING, next);
            }
        }
    }

    private void listReady(int id, String host, String clusterId) {
        gateway.list(
                id,
                host,
                new SupervisorStatus(clusterId, "", host, "", "", "", "", ""),
                true,
                NodeStatus.ACTIVE,
                gateway.epoch);
    }

    /** The old machine returns once while the gateway knows of the replacement, which a restore then undoes. */
    private void replace(SimulatedMachine member) {
        cluster.crash(member);
        if (member.state.phase() == Phase.MEMBER && member.data != null) {
            SimulatedMachine old = member.copyAs(member.id, member.host);
            old.isKeyReplaced = true;
            intrude(old, "a replaced machine");
            old.isKeyReplaced = false;
        }
        member.empty(!cluster.options.holdsCredentials());
    }

    /** A copy with the same address reaches the gateway once before an outage. Any other one starts in the outage. */
    private void startCopy(SimulatedMachine member) {
        SimulatedMachine copy = member.copyAs(member.id, random.nextBoolean() ? "copy" : member.host);
        copy.mustNotStart = "a copy";
        reboot(copy, copy.host.equals(member.host), 3);
        reboot(copy, false, 5);
        intrude(copy, "a copy");
    }

    /** Another process takes the session of a member that is cut off, and stops after the member has returned. */
    private void displace(SimulatedMachine member) {
        member.isConnected = false;
        SimulatedMachine rival = new SimulatedMachine(member.id, "rival");
        cluster.step(rival);
        rival.run.connection = new SimulatedGateway.Connection(rival);
        gateway.call(rival.run.connection);
        member.isConnected = true;
        for (int step = 0; step < 6; step++) {
            cluster.step(member);
        }
        cluster.stop(rival);
    }

    private void unmount(SimulatedMachine member, boolean isWholeVolume) {
        if (random.nextBoolean()) {
            cluster.crashAll();
        }
        cluster.crash(member);
        member.unmountedData = member.data;
        member.data = null;
        if (isWholeVolume) {
            member.unmountedState = member.state;
            member.unmountedCa = member.ca;
            member.state = VolumeState.EMPTY;
            member.ca = "";
        }
    }

    private void intrude(SimulatedMachine machine, String description) {
        machine.mustNotStart = description;
        reboot(machine, true, 80);
        intruders.add(machine);
    }

    private void reboot(SimulatedMachine machine, boolean isConnected, int steps) {
        machine.isConnected = isConnected;
        for (int step = 0; step < steps && machine.refusal == null; step++) {
            cluster.step(machine);
        }
        cluster.stop(machine);
    }

    /** Does what an operator or the service manager does. Data is given up only where a refusal advises that. */
    private void repair(SimulatedMachine member) {
        member.isConnected = true;
        if (random.nextInt(4) == 0) {
            gateway.unlist(LIAR);
        }
        if (!member.omittedMembers.isEmpty()) {
            cluster.stop(member);
            member.omittedMembers = Set.of();
        }
        if (member.unmountedData != null) {
            cluster.stop(member);
            member.data = member.unmountedData;
            if (member.unmountedState != null) {
                member.state = member.unmountedState;
                member.ca = member.unmountedCa;
            }
            member.unmountedData = null;
            member.unmountedState = null;
        } else if (member.refusal != null) {
            boolean isOutdated = member.positionIn(cluster.serverCluster) < 0
                    || member.state.cluster().epoch() < gateway.epoch;
            cluster.require(isOutdated && member.refusal.contains("volume rejoin"), "a member was refused");
            member.empty(true);
        } else if (member.run != null && member.run.decision.message().contains("if the disk is new")) {
            cluster.stop(member);
            member.empty(true);
        } else if (member.role() == Role.JOIN && member.state.cluster().id().equals("false")) {
            cluster.stop(member); // The recipes exit if they cannot join.
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}

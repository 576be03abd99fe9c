package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.Main;
import io.rollcall.client.GatewayClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Runs rounds of one operator's mistake and several faults under a writer. After each round, the faults end, the
 * documented remedies are applied, and all members must hold the same keys, including every acknowledged one.
 *
 * <p>The property {@code rollcall.minutes} sets the duration. {@code rollcall.seed} repeats the choices of an earlier
 * run, but not its timing.
 */
final class RandomFaults {
    private final ServerCluster cluster;
    private final StockServer server;
    private final long seed = Long.getLong("rollcall.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final List<Mistake> mistakes = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();

    /** The steps that end the current round's faults and mistake, the latest first. */
    private final Deque<Step> remedies = new ArrayDeque<>();

    private final Set<Machine> stopped = new HashSet<>();
    private final Set<Machine> enrolledSinceBackup = new HashSet<>();
    private Path backup;
    private boolean isGatewayDown;
    private boolean wasGatewayRestored;

    private enum Mistake {
        LOST_DISK,
        REPLACED_MACHINE,
        COPIED_VOLUME,
        UNMOUNTED_DATA,
        OUTSIDER,
        TAKEN_ADDRESS,
        OTHER_DATA,
        LOST_MAJORITY
    }

    private enum Fault {
        KILL,
        KILL_ALL,
        STOP_ALL,
        PAUSE,
        PARTITION,
        ISOLATION,
        GATEWAY_OUTAGE,
        GATEWAY_RESTORE,
        SIGNAL
    }

    private interface Step {
        void run() throws Exception;
    }

    /** The cluster must be ready. */
    RandomFaults(ServerCluster cluster) {
        this.cluster = cluster;
        this.server = cluster.server;
    }

    void run() throws Exception {
        Set<String> earlier = Set.copyOf(cluster.acknowledged);
        long end = System.nanoTime()
                + Duration.ofMinutes(Long.getLong("rollcall.minutes", 2)).toNanos();
        try {
            for (int round = 1; System.nanoTime() - end < 0; round++) {
                note("round " + round);
                runRound();
                compareMembers();
            }
        } catch (Throwable e) {
            cluster.machines.forEach(machine -> note("the log of node " + machine.id + ":\n" + machine.log()));
            throw new AssertionError("seed " + seed + ": " + e, e);
        }
        note("passed with " + cluster.acknowledged.size() + " acknowledged writes");
        assertThat(cluster.acknowledged)
                .as("the writer's keys")
                .anyMatch(key -> key.endsWith("-2") && !earlier.contains(key));
    }

    private void runRound() throws Exception {
        backUp();
        Mistake mistake = draw(mistakes, Mistake.values());
        if (mistake == Mistake.LOST_MAJORITY) {
            loseMajority(anyMachine()); // Without the writer, the survivor has every write.
        }
        BackgroundWriter writer = new BackgroundWriter(cluster);
        try (writer) {
            Thread.sleep(5_000);
            make(mistake, anyMachine());
            Set<Fault> chosen = new LinkedHashSet<>();
            for (int count = random.nextInt(2, 4); count > 0; count--) {
                chosen.add(draw(faults, Fault.values()));
            }
            for (Fault fault : chosen) {
                Thread.sleep(random.nextInt(12_000));
                inject(fault, anyMachine());
            }
            Thread.sleep(random.nextInt(20_000));
            repair();
        }
    }

    private void make(Mistake mistake, Machine machine) throws Exception {
        note(mistake + " at node " + machine.id);
        switch (mistake) {
            case LOST_DISK -> replace(machine);
            case REPLACED_MACHINE -> {
                Machine old = cluster.addSpareMachine(machine.id);
                machine.kill();
                machine.snapshotTo(old);
                replace(machine);
                expectRefusal(old, "key was replaced");
            }
            case COPIED_VOLUME -> {
                Machine copy = cluster.addSpareMachine(machine.id);
                machine.snapshotTo(copy);
                expectRefusal(copy, "is a copy");
            }
            case UNMOUNTED_DATA -> {
                machine.kill();
                Path disk = Files.move(machine.volume.resolve("data"), machine.home.resolve("unmounted"));
                machine.start();
                machine.assertRefusedWith("data is missing");
                stopped.add(machine);
                remedies.push(() -> Files.move(disk, machine.volume.resolve("data")));
            }
            case OUTSIDER -> {
                GatewayClient outsider =
                        cluster.listOutsider(cluster.addSpareMachine(9).address());
                remedies.push(() -> {
                    startStopped();
                    ServerCluster.eventually(
                            "a start beside an outsider",
                            () -> assertThat(cluster.machines).allMatch(Machine::isServing));
                    outsider.close();
                });
            }
            case TAKEN_ADDRESS -> {
                Machine fourth = cluster.addSpareMachine(4);
                cluster.issueToken(fourth);
                fourth.environment.put("ADVERTISED", machine.address() + ":" + server.port);
                fourth.environment.put("MEMBERS", "1,2,3,4");
                fourth.start();
                fourth.assertRefusedWith("already has the address");
            }
            case OTHER_DATA -> giveUpData(machine);
            case LOST_MAJORITY -> {}
        }
    }

    private void replace(Machine machine) throws Exception {
        cluster.loseDisk(machine);
        enrolledSinceBackup.add(machine);
        machine.start();
        ServerCluster.eventually(
                "an enrollment",
                () -> assertThat(machine.volume.resolve("rollcall-state")).exists());
    }

    /** The refusal must also outlast the round's faults. */
    private void expectRefusal(Machine spare, String reason) throws Exception {
        Step attempt = () -> {
            spare.start();
            spare.assertRefusedWith(reason);
        };
        attempt.run();
        remedies.push(attempt);
    }

    /** Only etcd's restore creates another cluster. The other servers' members just take the remedy. */
    private void giveUpData(Machine machine) throws Exception {
        if (server == StockServer.ETCD) {
            String snapshot = machine.home.resolve("snapshot").toString();
            machine.call("backup", snapshot);
            machine.kill();
            machine.call("restore_alone", snapshot);
            machine.start();
            ServerCluster.eventually(
                    "a refusal", () -> assertThat(machine.isRefused()).isTrue());
        }
        machine.kill();
        runVolumeCommand("rejoin", machine);
        machine.start();
    }

    private void loseMajority(Machine survivor) throws Exception {
        cluster.killAll();
        for (Machine machine : cluster.machines) {
            if (machine != survivor) {
                replace(machine);
            }
        }
        runVolumeCommand("recover", survivor);
        backUp();
        survivor.start();
    }

    /** Repeats the command while a killed member is still listed, or its server is still exiting. */
    private static void runVolumeCommand(String name, Machine machine) {
        ServerCluster.eventually(name, () -> {
            StringWriter output = new StringWriter();
            int exitCode = Main.run(
                    new PrintWriter(output),
                    new PrintWriter(output),
                    "volume",
                    name,
                    machine.volume.toString(),
                    "--yes");
            assertThat(exitCode).as("%s", output).isZero();
        });
    }

    private void inject(Fault fault, Machine machine) throws Exception {
        note(fault + " at node " + machine.id);
        switch (fault) {
            case KILL -> kill(List.of(machine));
            case KILL_ALL -> kill(cluster.machines);
            case STOP_ALL -> {
                for (Machine each : cluster.machines) {
                    each.terminate();
                    stopped.add(each);
                }
            }
            case PAUSE -> {
                machine.pause(true);
                remedies.push(() -> machine.pause(false));
            }
            case PARTITION -> {
                machine.host().cutOffFromOtherHosts(true);
                remedies.push(() -> machine.host().cutOffFromOtherHosts(false));
            }
            case ISOLATION -> {
                machine.host().cutOff(true);
                remedies.push(() -> machine.host().cutOff(false));
            }
            case GATEWAY_OUTAGE -> setGatewayDown(true);
            case GATEWAY_RESTORE -> {
                setGatewayDown(true);
                cluster.restoreGateway(backup);
                wasGatewayRestored = true;
                setGatewayDown(false);
            }
            case SIGNAL -> {
                String signal = random.nextBoolean() ? "HUP" : "USR1";
                if (machine.isServing()) {
                    machine.signalSupervisor(signal);
                }
            }
        }
    }

    /** Some of the machines start again while the faults last. */
    private void kill(List<Machine> machines) throws Exception {
        for (Machine machine : machines) {
            machine.kill();
        }
        for (Machine machine : machines) {
            if (random.nextInt(3) > 0 && !stopped.contains(machine)) {
                machine.start();
            } else {
                stopped.add(machine);
            }
        }
    }

    private void repair() throws Exception {
        note("the faults end");
        setGatewayDown(false);
        while (!remedies.isEmpty()) {
            remedies.pop().run();
        }
        for (Machine forgotten : wasGatewayRestored ? enrolledSinceBackup : Set.<Machine>of()) {
            forgotten.kill();
            stopped.add(forgotten);
            cluster.issueToken(forgotten);
        }
        startStopped();
        cluster.assertReady("the faults");
    }

    private void startStopped() throws IOException {
        for (Machine machine : cluster.machines) {
            if (stopped.remove(machine)) {
                ServerCluster.eventually(
                        "the stop of node " + machine.id,
                        () -> assertThat(machine.isRunning()).isFalse());
                machine.start();
            }
        }
    }

    private void compareMembers() {
        ServerCluster.eventually("equal members", () -> {
            Set<Set<String>> contents = new HashSet<>();
            for (Machine machine : cluster.machines) {
                Set<String> keys = Set.copyOf(machine.call("keys"));
                assertThat(cluster.acknowledged.stream().filter(key -> !keys.contains(key)))
                        .as("the writes that node %d lacks", machine.id)
                        .isEmpty();
                contents.add(keys);
            }
            assertThat(contents.size()).as("the number of different contents").isOne();
        });
    }

    private void backUp() {
        backup = cluster.backUpGateway();
        enrolledSinceBackup.clear();
        wasGatewayRestored = false;
    }

    private void setGatewayDown(boolean isDown) throws IOException {
        if (isDown && !isGatewayDown) {
            cluster.stopGateway();
        } else if (!isDown && isGatewayDown) {
            cluster.startGateway();
        }
        isGatewayDown = isDown;
    }

    /** Returns every value once before it repeats one, so that a short run covers many. */
    private <T> T draw(List<T> remaining, T[] all) {
        if (remaining.isEmpty()) {
            remaining.addAll(List.of(all));
        }
        return remaining.remove(random.nextInt(remaining.size()));
    }

    private Machine anyMachine() {
        return cluster.machine(random.nextInt(1, 4));
    }

    private void note(String event) {
        System.out.println(Instant.now() + " " + server.label() + ", seed " + seed + ": " + event);
    }
}

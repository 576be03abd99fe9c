package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.ChildProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;

/** Writes through one member after another, and adds the acknowledged keys to the cluster's when it is closed. */
final class BackgroundWriter implements AutoCloseable {
    private static final Duration TURN = Duration.ofSeconds(20);

    private final ServerCluster cluster;
    private final List<Machine> members;
    private final List<String> acknowledged = Collections.synchronizedList(new ArrayList<>());
    private final FutureTask<List<String>> keys = new FutureTask<>(this::write);
    private volatile boolean isClosed;

    BackgroundWriter(ServerCluster cluster) {
        this(cluster, cluster.machines);
    }

    BackgroundWriter(ServerCluster cluster, List<Machine> members) {
        this.cluster = cluster;
        this.members = members;
        new Thread(keys, "writer").start();
    }

    /** Waits until a member's turn has ended with further acknowledged writes. */
    void awaitMoreWrites() {
        int earlier = acknowledged.size();
        ServerCluster.eventually(
                "more writes", () -> assertThat(acknowledged.size()).isGreaterThan(earlier));
    }

    private List<String> write() throws InterruptedException {
        for (int turn = 0; !isClosed; turn++) {
            Machine machine = members.get(turn % members.size());
            if (!machine.isServing()) {
                Thread.sleep(300);
                continue;
            }
            String prefix = UUID.randomUUID().toString();
            long end = System.nanoTime() + TURN.toNanos();
            BooleanSupplier isDone = () -> isClosed || System.nanoTime() - end >= 0;
            acknowledged.addAll(
                    cluster.server == StockServer.MONGODB
                            ? new MongoFunctions(machine).keepWriting(prefix, isDone)
                            : runScript(machine, prefix, isDone));
        }
        return acknowledged;
    }

    private static List<String> runScript(Machine machine, String prefix, BooleanSupplier isDone)
            throws InterruptedException {
        try (ChildProcess writer = machine.begin("keep_writing", prefix)) {
            while (writer.isAlive() && !isDone.getAsBoolean()) {
                Thread.sleep(1_000);
            }
            ProcessHandle.of(writer.pid()).stream()
                    .flatMap(ProcessHandle::descendants)
                    .forEach(ProcessHandle::destroyForcibly);
            writer.kill();
            writer.exitCode();
            return writer.lines().stream()
                    .filter(line -> line.matches("acknowledged \\S+-\\d+"))
                    .map(line -> line.split(" ", 2)[1])
                    .toList();
        }
    }

    @Override
    public void close() throws InterruptedException, ExecutionException {
        isClosed = true;
        cluster.acknowledged.addAll(keys.get());
    }
}

package io.rollcall.demo;

import io.rollcall.process.StopSignal;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The main class of one demo node, which runs a {@link Workload} until its thread is interrupted. */
@Command(
        name = "demo-node",
        mixinStandardHelpOptions = true,
        description = "Runs a member of a Ratis group or a JGroups cluster that forms through the gateway.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:the node could not start",
            "2:invalid arguments",
            "3:the node was replaced or removed, or its epoch has ended"
        })
public final class DemoNode implements Callable<Integer> {
    private static final int EXIT_LEFT_CLUSTER = 3;
    private static final int STEPS_PER_REPORT = 10;

    @Option(names = "--framework", required = true, description = "One of ${COMPLETION-CANDIDATES}.")
    private Framework framework = Framework.RATIS;

    @Option(
            names = "--target",
            defaultValue = "localhost:8090",
            description = "Comma-separated gateway addresses. Default: ${DEFAULT-VALUE}.")
    private String targets = "";

    @Option(names = "--certs", required = true, description = "Node credentials, such as dev-certs/alpha/node-1.")
    private Path certs = Path.of("");

    @Option(names = "--port", required = true, description = "Port to listen on, at 127.0.0.1.")
    private int port;

    @Option(names = "--storage", required = true, description = "Directory for the Raft log. JGroups does not use it.")
    private Path storage = Path.of("");

    @Option(
            names = "--step-millis",
            defaultValue = "1000",
            description = "Pause between two writes or broadcasts. Default: ${DEFAULT-VALUE}.")
    private long stepMillis;

    private final Consumer<String> out;

    public DemoNode(Consumer<String> out) {
        this.out = out;
    }

    public static void main(String[] arguments) throws Exception {
        System.exit(StopSignal.run(() -> new DemoNode(System.out::println).execute(arguments)));
    }

    /** Runs the node on the calling thread, and returns its exit code. */
    public int execute(String... arguments) {
        return new CommandLine(this).setExpandAtFiles(false).execute(arguments);
    }

    @Override
    public Integer call() {
        try (Workload workload = start()) {
            print("is a member of the " + (framework == Framework.RATIS ? "Ratis group" : "JGroups cluster"));
            work(workload);
            print("has left its cluster, exiting");
            return EXIT_LEFT_CLUSTER;
        } catch (Exception e) {
            if (isInterruption(e)) {
                return CommandLine.ExitCode.OK;
            }
            print("giving up: " + e);
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private Workload start() throws Exception {
        return switch (framework) {
            case RATIS -> new RatisCounter(certs, targets, port, storage);
            case JGROUPS -> new JGroupsBroadcast(certs, targets, port);
        };
    }

    /** Runs the workload's steps. Only the leader prints the results, which keeps the output of six nodes readable. */
    private void work(Workload workload) throws Exception {
        boolean wasLeader = false;
        for (long step = 1; workload.isRunning(); step++) {
            try {
                workload.step();
            } catch (Exception e) {
                if (isInterruption(e)) {
                    throw e;
                }
                print("cannot work, retrying: " + e.getMessage());
            }
            boolean isLeader = workload.isLeader();
            if (isLeader && !wasLeader) {
                print("became the leader");
            }
            if (isLeader && step % STEPS_PER_REPORT == 0) {
                print(workload.report());
            }
            wasLeader = isLeader;
            Thread.sleep(stepMillis);
        }
    }

    /**
     * Returns whether the exception results from an interrupt. Ratis and JGroups wrap an InterruptedException in
     * another exception, and set the thread's interrupt flag, so that flag is checked too.
     */
    private static boolean isInterruption(Exception e) {
        return e instanceof InterruptedException || Thread.currentThread().isInterrupted();
    }

    private void print(String message) {
        Path directory = certs.toAbsolutePath();
        out.accept(directory.getName(Math.max(0, directory.getNameCount() - 2)) + "/" + directory.getFileName() + ": "
                + message);
    }
}

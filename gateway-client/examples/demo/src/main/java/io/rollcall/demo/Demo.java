package io.rollcall.demo;

import io.rollcall.process.StopSignal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The program behind {@code scripts/run --demo}. It runs gateways and two clusters until it is stopped. */
public final class Demo implements Callable<Integer> {
    @Option(names = "--programs", required = true, description = "Directory with the two launchers.")
    private Path programs = Path.of("");

    @Option(names = "--certs", required = true, description = "Directory of the development certificates.")
    private Path certs = Path.of("");

    @Option(names = "--etcd", description = "The etcd program. With it, the demo runs a cluster of two gateways.")
    private @Nullable Path etcd;

    @Parameters(description = "Options for the gateway.")
    private List<String> gatewayOptions = List.of();

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Demo()).setExpandAtFiles(false).execute(arguments));
    }

    static void say(String text) {
        IO.println("==> " + text);
    }

    @Override
    public Integer call() throws Exception {
        return StopSignal.run(this::run, Duration.ofMinutes(1));
    }

    private int run() throws InterruptedException {
        try (Children children = new Children()) {
            GatewayLauncher launcher = new GatewayLauncher(children, programs, certs, gatewayOptions);
            Gateways gateways =
                    etcd == null ? new SingleGateway(launcher) : new GatewayCluster(children, etcd, launcher);
            say("starting the demo nodes: an Apache Ratis group in alpha, and a JGroups cluster in beta");
            try (Fleet _ = new Fleet(children, gateways.targets(), certs)) {
                return gateways.supervise();
            } finally {
                say("stopping");
            }
        } catch (IOException e) {
            System.err.println("run: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
    }
}

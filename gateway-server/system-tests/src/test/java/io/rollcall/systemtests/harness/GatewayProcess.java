package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Runs the packaged gateway in a separate process. Use it to test signals, crashes, memory limits and exit codes. */
public final class GatewayProcess extends RunningGateway {
    private final ChildProcess process;

    /**
     * Wraps a newly started gateway process and waits until it prints its "Gateway ready" line. Kills the process if
     * that line does not appear.
     */
    public GatewayProcess(ChildProcess process, DevCerts certs, Path dataDir) {
        super(awaitReady(process), certs, dataDir);
        this.process = process;
    }

    private static String awaitReady(ChildProcess process) {
        try {
            return process.awaitLine("Gateway ready:");
        } catch (RuntimeException | Error e) {
            process.close();
            throw e;
        }
    }

    /** Short for {@code GatewayBuilder.in(dir).options(options).startProcess()}. */
    public static GatewayProcess start(Path dir, String... options) throws IOException {
        return GatewayBuilder.in(dir).options(options).startProcess();
    }

    public ChildProcess process() {
        return process;
    }

    @Override
    public List<String> log() {
        return List.copyOf(process.lines());
    }

    @Override
    public void sendSighup() throws IOException, InterruptedException {
        process.sendSighup();
    }

    @Override
    public void shutDown() throws IOException, InterruptedException {
        assertThat(process.terminate()).as("the exit code after SIGTERM").isZero();
    }

    /** Kills the process with SIGKILL, and waits until it has exited. */
    @Override
    public void close() {
        process.close();
    }
}

package io.rollcall.systemtests.harness;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.server.EmbeddedGateway;
import io.rollcall.server.registry.RegistryStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** The real gateway in the test's JVM, with real TLS, sockets and store, and a clock that the test can move. */
public final class InProcessGateway extends RunningGateway {
    private final EmbeddedGateway gateway;
    private final GatewayClock clock;
    private final LogCapture log;

    private InProcessGateway(
            EmbeddedGateway gateway, GatewayClock clock, LogCapture log, DevCerts certs, Path dataDir) {
        super(gateway.readyLine(), certs, dataDir);
        this.gateway = gateway;
        this.clock = clock;
        this.log = log;
    }

    /** Short for {@code GatewayBuilder.in(dir).options(options).start()}. */
    public static InProcessGateway start(Path dir, String... options) throws IOException {
        return GatewayBuilder.in(dir).options(options).start();
    }

    static InProcessGateway start(
            List<String> arguments,
            UnaryOperator<RegistryStore> store,
            GatewayClock clock,
            DevCerts certs,
            Path dataDir)
            throws IOException {
        LogCapture log = new LogCapture();
        try {
            EmbeddedGateway gateway = log.asOwner(() -> new EmbeddedGateway(arguments, clock, clock, store));
            return new InProcessGateway(gateway, clock, log, certs, dataDir);
        } catch (IOException | RuntimeException | Error e) {
            log.close();
            throw e;
        }
    }

    public GatewayClock clock() {
        return clock;
    }

    /**
     * Lets time pass while the gateway runs, and returns when all leases have been checked and the results committed.
     * The clock moves one sweep at a time, because the gateway does not count a larger jump against leases (T4).
     */
    public void elapse(Duration time) {
        long period = gateway.sweepPeriod().toNanos();
        gateway.sweepLeases();
        for (long left = time.toNanos(); left > 0; left -= period) {
            clock.jump(Duration.ofNanos(Math.min(left, period)));
            gateway.sweepLeases();
        }
        gateway.sweepLeases(); // The last one was skipped if a periodic sweep was still being committed.
    }

    @Override
    public List<String> log() {
        return log.lines();
    }

    @Override
    public void hangUp() {
        gateway.hangUp();
    }

    @Override
    public void shutDown() throws IOException {
        try (log) {
            log.asOwner(() -> {
                gateway.close();
                return gateway;
            });
        }
    }

    /** Same as {@link #shutDown}: only a {@link GatewayProcess} can be killed. */
    @Override
    public void close() {
        try {
            shutDown();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

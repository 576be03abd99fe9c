package io.rollcall.systemtests.harness;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.app.EmbeddedGateway;
import io.rollcall.server.registry.RegistryStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Runs a real gateway inside the test's JVM. TLS, sockets and the store are real, but the test can advance the clock.
 */
public final class InProcessGateway extends RunningGateway {
    private final EmbeddedGateway gateway;
    private final GatewayClock clock;
    private final GatewayClock consoleClock;
    private final LogCapture log;

    private InProcessGateway(
            EmbeddedGateway gateway,
            GatewayClock clock,
            GatewayClock consoleClock,
            LogCapture log,
            DevCerts certs,
            Path dataDir) {
        super(gateway.readyLine(), certs, dataDir);
        this.gateway = gateway;
        this.clock = clock;
        this.consoleClock = consoleClock;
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
        GatewayClock consoleClock = new GatewayClock();
        try {
            EmbeddedGateway gateway =
                    log.asOwner(() -> new EmbeddedGateway(arguments, clock, clock, consoleClock, store));
            return new InProcessGateway(gateway, clock, consoleClock, log, certs, dataDir);
        } catch (IOException | RuntimeException | Error e) {
            log.close();
            throw e;
        }
    }

    public GatewayClock clock() {
        return clock;
    }

    /** Returns the clock of the rate limits of the console and the administration API. */
    public GatewayClock consoleClock() {
        return consoleClock;
    }

    /**
     * Advances the clock as if the gateway had been running for the given time. Returns once the gateway has checked
     * all leases and committed the resulting changes.
     *
     * <p>The clock advances in small steps, each equal to the interval between the gateway's lease checks. The gateway
     * would treat a larger jump as a process pause, and would not count that time against leases (T4).
     */
    public void elapse(Duration time) {
        long period = gateway.sweepPeriod().toNanos();
        gateway.sweepLeases();
        for (long left = time.toNanos(); left > 0; left -= period) {
            clock.jump(Duration.ofNanos(Math.min(left, period)));
            gateway.sweepLeases();
        }
        // Check the leases once more, in case the last check was skipped. The gateway ignores sweepLeases() while it is
        // still committing the changes from one of its own periodic checks.
        gateway.sweepLeases();
    }

    /** Runs the maintenance of enrollment records, which the gateway otherwise runs every ten seconds of real time. */
    public void maintainEnrollment() {
        gateway.maintainEnrollment();
    }

    /** Checks for idle namespaces, which the gateway otherwise does every second of real time. */
    public void sweepIdleNamespaces() {
        gateway.sweepIdleNamespaces();
    }

    /** Forgets the deleted names that are due, which the gateway otherwise does every minute of real time. */
    public void forgetDeletedNames() {
        gateway.forgetDeletedNames();
    }

    /** Blocks all writes to {@code audit.db}, as a hanging disk does, until the result is closed. */
    public AutoCloseable hangAuditLog() throws ReflectiveOperationException {
        return gateway.hangAuditLog();
    }

    /** Applies the namespaces of a complete gateway.yaml, without an API token or a connection. */
    public void apply(Path namespaces) {
        gateway.apply(namespaces);
    }

    AdminFacade enrollment() {
        return gateway.enrollment();
    }

    @Override
    public List<String> log() {
        return log.lines();
    }

    @Override
    public void sendSighup() {
        gateway.sendSighup();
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

    /** Shuts the gateway down cleanly. Unlike a {@link GatewayProcess}, an in-process gateway cannot be killed. */
    @Override
    public void close() {
        try {
            shutDown();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

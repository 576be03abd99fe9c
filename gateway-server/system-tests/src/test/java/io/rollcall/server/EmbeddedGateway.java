package io.rollcall.server;

import io.rollcall.server.config.Arguments;
import io.rollcall.server.config.ConfigSource;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.liveness.LeaseSweeper;
import io.rollcall.server.liveness.Ticker;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.reload.SimulatedHangUp;
import io.rollcall.server.transport.DirectMemory;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** Does what {@link Main} does, without owning the process. The harness needs it for package-private access. */
public final class EmbeddedGateway {
    /** The watchdog would halt the tests' JVM, so it must not mistake a slow machine for a hung thread. */
    private static final int WATCHDOG_SECONDS = 600;

    private final SimulatedHangUp hangUp = new SimulatedHangUp();
    private final GatewayConfig config;
    private final Gateway gateway;

    /** Applies the gateway's process-wide settings. Call it before any class of netty or TLS is loaded. */
    public static void configureJvm() {
        Main.configureJvm();
        DirectMemory.limit();
    }

    /** Starts a gateway from command-line arguments. It throws what {@link Main} would print. */
    public EmbeddedGateway(List<String> arguments, Clock clock, Ticker ticker, UnaryOperator<RegistryStore> store)
            throws IOException {
        ConfigSource source = Arguments.parse(arguments.toArray(String[]::new)).orElseThrow();
        config = source.read();
        LogLevel.set(config.get(Setting.LOG_LEVEL));
        gateway = Gateway.start(
                config, Collaborators.real().clocks(clock, ticker).around(store).watchdogLimit(WATCHDOG_SECONDS));
        gateway.follow(source, hangUp.signal());
    }

    public String readyLine() {
        return Main.readyLine(gateway);
    }

    public void hangUp() {
        hangUp.raise();
    }

    public Duration sweepPeriod() {
        return LeaseSweeper.period(config.get(Setting.NODE_TIMEOUT));
    }

    /** Checks all leases, and waits until the resulting changes are committed or have failed. */
    public void sweepLeases() {
        gateway.sweepLeases().join();
    }

    public void close() throws IOException {
        gateway.close();
    }
}

package io.rollcall.server;

import io.rollcall.server.config.Arguments;
import io.rollcall.server.config.ConfigException;
import io.rollcall.server.config.ConfigSource;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.ops.health.StartupChecks;
import io.rollcall.server.ops.logging.LogLayout;
import io.rollcall.server.ops.logging.LogLevel;
import io.rollcall.server.ops.reload.HangUpSignal;
import io.rollcall.server.ops.watchdog.OutOfMemory;
import io.rollcall.server.ops.watchdog.Program;
import io.rollcall.server.transport.NettyDiagnostics;
import io.rollcall.server.transport.TlsDefaults;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of the server. Starts a gateway from the command-line arguments, and runs the gateway until the
 * process is terminated.
 */
public final class Main {
    private static final Logger log = LoggerFactory.getLogger(Main.class);
    private static final int CANNOT_RUN = 1;
    private static final int BAD_ARGUMENTS = 2;

    /**
     * The time after which a shutdown is aborted and the process is halted. This timeout is longer than any normal
     * shutdown, but shorter than the 30 seconds after which supervisors typically send SIGKILL.
     */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(20);

    private Main() {}

    public static void main(String[] arguments) {
        LogLayout.applyToJavaLogging(java.util.logging.Logger.getLogger(""));
        run(arguments, Gateway::start);
    }

    /** Starts a gateway with the given configuration. */
    interface Starter {
        Gateway start(GatewayConfig config) throws IOException;
    }

    static void run(String[] arguments, Starter starter) {
        try {
            // Install the SIGHUP handler first, because a SIGHUP without a handler terminates the process.
            HangUpSignal hangUp = HangUpSignal.listen();
            OutOfMemory.arm();
            configureJvm();
            Optional<ConfigSource> source = Arguments.parse(arguments);
            if (source.isPresent()) {
                serve(starter, source.get(), hangUp, System.out);
            }
        } catch (ConfigException e) {
            fail(String.valueOf(e.getMessage()), BAD_ARGUMENTS);
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            log.debug("startup failed", e);
            fail(Program.describe(e), CANNOT_RUN);
        }
    }

    /** Applies process-wide settings. Must be called before any Netty or TLS class is loaded. */
    static void configureJvm() {
        // Use the root locale, because some libraries convert case with the default locale. In a Turkish locale, for
        // example, Conscrypt fails to recognize "linux" and password4j fails to recognize "argon2id".
        Locale.setDefault(Locale.ROOT);
        TlsDefaults.apply();
        NettyDiagnostics.disable();
    }

    private static void serve(Starter starter, ConfigSource source, HangUpSignal hangUp, PrintStream out)
            throws IOException {
        GatewayConfig config = source.read();
        LogLevel.set(config.get(Setting.LOG_LEVEL));
        StartupChecks.applyLimits(config, hangUp.isIgnored()).forEach(log::warn);
        // The startup can wait for etcd indefinitely. No node is connected yet, so SIGTERM halts the process.
        AtomicReference<Runnable> onExit =
                new AtomicReference<>(() -> Runtime.getRuntime().halt(0));
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> Objects.requireNonNull(onExit.get()).run(), "shutdown"));
        Lifecycle lifecycle = new Lifecycle();
        try {
            Gateway gateway = lifecycle.register(starter.start(config));
            gateway.watchConfig(source, hangUp);
            Optional<Path> password = gateway.consolePasswordFile();
            onExit.set(() -> shutDown(gateway));
            password.ifPresent(file -> out.println("Console sign-in: user admin, password in " + file));
            out.println(readyLine(gateway));
        } catch (IOException | RuntimeException | Error e) {
            onExit.set(() -> {}); // keeps the exit code of the failure
            lifecycle.closeAfter(e);
            throw e;
        }
    }

    /**
     * Returns the line that announces readiness. Scripts and supervisors wait for this line, so its format must not
     * change.
     */
    static String readyLine(Gateway gateway) {
        return "Gateway ready: nodes " + gateway.address() + ", console " + gateway.consoleUrl()
                + gateway.discoveryUrl().map(address -> ", http_sd " + address).orElse("");
    }

    private static void shutDown(Gateway gateway) {
        haltAfter(SHUTDOWN_TIMEOUT);
        int code = 0;
        try {
            gateway.close();
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            log.error("the gateway did not shut down cleanly", e);
            code = CANNOT_RUN;
        }
        // Halt with an explicit exit code. By default, the JVM exits with code 143 after SIGTERM, which supervisors
        // treat as a failure.
        Runtime.getRuntime().halt(code);
    }

    private static void haltAfter(Duration limit) {
        Thread watchdog = new Thread(
                () -> {
                    try {
                        Thread.sleep(limit.toMillis());
                    } catch (InterruptedException e) {
                        return; // unreachable in practice, because no code interrupts this thread
                    }
                    log.error("the gateway did not shut down within {}; halting the process", limit);
                    Runtime.getRuntime().halt(CANNOT_RUN);
                },
                "shutdown-limit");
        watchdog.setDaemon(true);
        watchdog.start();
    }

    private static void fail(String reason, int code) {
        Program.exit("The gateway cannot start:\n" + reason.indent(2).stripTrailing(), code);
    }
}

package io.rollcall.server.app.command;

import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.process.Build;
import io.rollcall.process.ClassCache;
import io.rollcall.server.api.health.StartupChecks;
import io.rollcall.server.app.Gateway;
import io.rollcall.server.app.dev.DevGateway;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.logging.LogFormat;
import io.rollcall.server.base.logging.LogLevel;
import io.rollcall.server.base.logging.LogQueue;
import io.rollcall.server.base.reload.HangUpSignal;
import io.rollcall.server.base.system.HeapTrimmer;
import io.rollcall.server.base.threads.Lifecycle;
import io.rollcall.server.base.threads.OutOfMemory;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.backup.Backups;
import io.rollcall.server.tenant.namespace.DevelopmentStore;
import io.rollcall.text.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts a gateway, and runs it until the process is terminated. */
@Command(
        name = "serve",
        customSynopsis = "rollcall-gateway serve [--config=FILE | --dev[=DIR]] [OPTIONS]",
        description = {
            "Runs the gateway.",
            "",
            "The gateway logs to standard error. When it accepts nodes, it prints a line that starts with 'Gateway"
                    + " ready:' to standard output. SIGHUP reloads the configuration file and the files that it names."
                    + " SIGTERM and Ctrl-C stop the gateway gracefully.",
            "",
            "The keys of the configuration file are the option names without the leading dashes. Write a DURATION like"
                    + " 500ms, 30s, 5m, 1h or 30d, and a SIZE like 64KiB or 2GiB. Options other than"
                    + " --audit-retention also accept plain seconds."
        },
        exitCodeList = {
            "0:the gateway was stopped by a signal",
            "1:the gateway cannot start, stopped making progress, or did not shut down cleanly",
            "2:the arguments or the configuration are invalid",
            "3:the gateway ran out of memory"
        },
        footer = {
            "  rollcall-gateway serve --dev",
            "  rollcall-gateway serve",
            "  rollcall-gateway serve --config gateway.yaml --log-level debug"
        })
final class ServeCommand extends Subcommand {
    private static final Logger log = LoggerFactory.getLogger(ServeCommand.class);

    /**
     * The time after which a shutdown is aborted and the process is halted. This timeout is longer than any normal
     * shutdown, but shorter than the 30 seconds after which supervisors typically send SIGKILL.
     */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(20);

    private static final String IF_PORTS_ARE_TAKEN = ". If another user's gateway has these ports, change port,"
            + " enroll-port and console-port in your configuration, and run 'rollcall-gateway reset-admin-token'";

    @Option(
            names = "--dev",
            paramLabel = "DIR",
            arity = "0..1",
            fallbackValue = DevGateway.DEFAULT_DIRECTORY,
            description =
                    "Runs a development gateway, which needs no setup. It keeps its certificates, keys and data in"
                            + " DIR, and prints how to sign in and how to start a node. Never use it in production. Default"
                            + " DIR: ./${FALLBACK-VALUE}.")
    private @Nullable Path devDirectory;

    @Mixin
    private ConfigOptions options = ConfigOptions.listingAllSettings();

    private Starter starter = Gateway::start;
    private @Nullable HangUpSignal hangUpSignal;

    /** Starts a gateway with the given configuration. */
    interface Starter {
        Gateway start(GatewayConfig config) throws IOException;
    }

    /** Tells the user that the gateway has started. */
    private interface Announcer {
        void announce(Gateway gateway, GatewayConfig config) throws IOException;
    }

    /**
     * Returns a {@code serve} command that is ready to run, after installing the process's handlers for SIGHUP and for
     * out-of-memory errors. An instance that picocli creates by itself lacks this setup, and serves only to print help.
     */
    static ServeCommand prepare(Starter starter) {
        HangUpSignal hangUp = HangUpSignal.listen();
        OutOfMemory.arm();
        ServeCommand command = new ServeCommand();
        command.starter = starter;
        command.hangUpSignal = hangUp;
        return command;
    }

    @Override
    void run() throws IOException, InterruptedException {
        if (devDirectory == null) {
            start(options.source(), (gateway, _) -> announce(gateway));
        } else if (options.hasFile()) {
            throw usageError("--dev generates its own configuration; omit either --dev or --config");
        } else if (devDirectory.toString().isEmpty()) {
            throw usageError("--dev: the directory's name is empty");
        } else {
            DevGateway dev = new DevGateway(devDirectory, Clock.systemUTC(), new SecureRandom());
            ConfigSource source = dev.prepare(options.values());
            requireDevelopmentStore(dev, ConfigOptions.read(source));
            start(source, (gateway, config) -> announce(dev, gateway, config));
        }
        new CountDownLatch(1).await(); // The shutdown hook halts the process.
    }

    /** Runs before the gateway starts, because a start already changes the store and its data directory. */
    private static void requireDevelopmentStore(DevGateway dev, GatewayConfig config) throws IOException {
        if (!config.isShared() && !config.isEmbedded()) {
            return;
        }
        try (Backups store = Backups.of(config, Clock.systemUTC(), new SecureRandom())) {
            if (!DevelopmentStore.accepts(store.readRecords(), dev.gatewayCaId())) {
                String option = config.isShared() ? "--etcd-prefix" : "--data-dir";
                throw new IOException("the store that " + option + " selects belongs to a gateway without --dev, and"
                        + " --dev would give the development credentials access to it. Serve it with its own --config,"
                        + " or choose another " + option);
            }
        }
    }

    @Override
    String failureMessage(String reason) {
        boolean isPortTaken = devDirectory == null && reason.contains("cannot listen on");
        String text = reason + (isPortTaken ? IF_PORTS_ARE_TAKEN : "");
        return "The gateway cannot start:"
                + (LogFormat.isJson() ? " " + text : "\n" + text.indent(2).stripTrailing());
    }

    private void start(ConfigSource source, Announcer announcer) throws IOException {
        HangUpSignal hangUp = Objects.requireNonNull(hangUpSignal, "the command was not prepared");
        source.logFormat().ifPresent(LogFormat::set);
        LogQueue.install();
        GatewayConfig config = ConfigOptions.read(source);
        DataDirectory.requireNotRootForOtherUser(config.get(Setting.DATA_DIR));
        LogLevel.set(config.get(Setting.LOG_LEVEL));
        log.info("starting version {}", Build.current());
        if (source.file() != null) {
            log.info("using the configuration in {}", source.file().toAbsolutePath());
        }
        StartupChecks.applyLimits(config, hangUp.isIgnored()).forEach(log::warn);
        // During startup, which can wait for etcd indefinitely, SIGTERM halts the process at once. No node is connected
        // yet, so there is nothing to shut down gracefully.
        AtomicReference<Runnable> onExit = new AtomicReference<>(() -> halt(0));
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> Objects.requireNonNull(onExit.get()).run(), "shutdown"));
        Lifecycle lifecycle = new Lifecycle();
        try {
            Gateway gateway = lifecycle.register(starter.start(config));
            gateway.findMemoryShortage().ifPresent(log::warn);
            gateway.watchConfig(source, hangUp);
            onExit.set(() -> shutDown(gateway));
            HeapTrimmer.start();
            LogQueue.STDERR.drain(); // On a terminal, the startup log must appear before the announcement.
            announcer.announce(gateway, config);
        } catch (IOException | RuntimeException | Error e) {
            onExit.set(() -> {}); // The shutdown hook must not replace the failure's exit code with 0.
            lifecycle.closeAfter(e);
            throw e;
        }
    }

    private void announce(Gateway gateway) {
        gateway.consolePasswordFile()
                .ifPresent(file -> out().println("Console sign-in: user admin, password in " + file));
        out().println(readyLine(gateway));
        ClassCache.markLoaded("gateway");
    }

    private void announce(DevGateway dev, Gateway gateway, GatewayConfig config) throws IOException {
        dev.writeAdminFile(gateway, config);
        out().println(dev.instructions(gateway, config) + readyLineWithoutEnrollment(gateway));
        ClassCache.markLoaded("gateway");
    }

    /**
     * Returns the line that announces readiness. Scripts and supervisors wait for this line, so its format must not
     * change.
     */
    static String readyLine(Gateway gateway) {
        return readyLineWithoutEnrollment(gateway)
                + gateway.enrollAddress()
                        .map(address -> ", enrollment " + address)
                        .orElse("");
    }

    private static String readyLineWithoutEnrollment(Gateway gateway) {
        return "Gateway ready: nodes " + gateway.address() + ", console " + gateway.consoleUrl();
    }

    private static void shutDown(Gateway gateway) {
        haltAfter(SHUTDOWN_TIMEOUT);
        int code = 0;
        try {
            gateway.close();
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            LogQueue.STDERR.clearForFatalMessage();
            log.error("the gateway did not shut down cleanly", e);
            code = ExitCode.FAILED;
        }
        // Halt with an explicit exit code. By default, the JVM exits with code 143 after SIGTERM, which supervisors
        // treat as a failure.
        halt(code);
    }

    private static void halt(int code) {
        LogQueue.STDERR.drain();
        Runtime.getRuntime().halt(code);
    }

    private static void haltAfter(Duration limit) {
        Runnable halt = () -> {
            Uninterruptibles.sleepUninterruptibly(limit);
            LogQueue.STDERR.clearForFatalMessage();
            log.error("the gateway did not shut down within {}; halting the process", Durations.format(limit));
            halt(ExitCode.FAILED);
        };
        Thread.ofPlatform().name("shutdown-limit").daemon().start(halt);
    }
}

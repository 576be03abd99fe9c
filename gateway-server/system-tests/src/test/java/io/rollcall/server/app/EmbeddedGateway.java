package io.rollcall.server.app;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.access.transport.DirectMemory;
import io.rollcall.server.admin.AdminConsole;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.app.command.Serve;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.logging.LogLevel;
import io.rollcall.server.base.reload.SimulatedHangUp;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.liveness.LeaseSweeper;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.namespace.NamespaceEditor;
import io.rollcall.systemtests.harness.EnrollingGateway;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Starts a gateway as {@code serve} does, but inside the test JVM. This class is in the gateway's package because
 * starting a gateway needs package-private access.
 */
public final class EmbeddedGateway {
    /**
     * How long a gateway thread may be stuck before the watchdog halts the JVM. The limit is high so that it is never
     * reached merely because the machine is slow.
     */
    private static final int WATCHDOG_SECONDS = 600;

    private final SimulatedHangUp sighup = new SimulatedHangUp();
    private final GatewayConfig config;
    private final Gateway gateway;

    /** Applies the gateway's process-wide settings. Must be called before any Netty or TLS class is loaded. */
    public static void configureJvm() {
        Serve.configureJvm();
        DirectMemory.limit(Long.MAX_VALUE);
    }

    /** Starts a gateway from command-line arguments. Startup errors are thrown instead of printed. */
    public EmbeddedGateway(
            List<String> arguments,
            Clock clock,
            Ticker ticker,
            Ticker consoleTicker,
            UnaryOperator<RegistryStore> store)
            throws IOException {
        ConfigSource source = Serve.parse(arguments);
        config = source.read();
        LogLevel.set(config.get(Setting.LOG_LEVEL));
        Dependencies dependencies = new Dependencies();
        dependencies.clock = clock;
        dependencies.ticker = ticker;
        AdminConsole.Timing timing = dependencies.consoleTiming;
        dependencies.consoleTiming = new AdminConsole.Timing(timing.live(), consoleTicker, timing.clock());
        dependencies.storeDecorator = store;
        dependencies.watchdogLimit = WATCHDOG_SECONDS;
        gateway = Gateway.start(config, dependencies);
        gateway.watchConfig(source, sighup.signal());
    }

    public String readyLine() {
        return Serve.readyLine(gateway);
    }

    public void sendSighup() {
        sighup.raise();
    }

    public void maintainEnrollment() {
        gateway.tenants.enrollment().maintain();
    }

    public void sweepIdleNamespaces() {
        gateway.deletion.sweepIdleNow().join();
    }

    public void forgetDeletedNames() {
        gateway.deletion.forgetNamesNow().join();
    }

    public Duration sweepPeriod() {
        return LeaseSweeper.period(config.get(Setting.NODE_TIMEOUT));
    }

    /** Checks all leases, and waits until the resulting changes are committed or have failed. */
    public void sweepLeases() {
        gateway.nodes.sweeper().sweepNow().join();
    }

    /**
     * Simulates a hanging disk. Until the result is closed, every transaction of {@code audit.db} blocks, because
     * another thread holds the database's monitor.
     */
    public AutoCloseable hangAuditLog() throws ReflectiveOperationException {
        Object database = field(gateway.gateways.cluster().audit(), "ownDatabase");
        CompletableFuture<Void> hasStarted = new CompletableFuture<>();
        CompletableFuture<Void> hasEnded = new CompletableFuture<>();
        Runnable hang = () -> {
            synchronized (database) {
                hasStarted.complete(null);
                hasEnded.join();
            }
        };
        new Thread(hang, "hanging-disk").start();
        hasStarted.join();
        return () -> hasEnded.complete(null);
    }

    /** Returns the operations behind the console's pages, for an administrator of all namespaces. */
    public AdminFacade enrollment() {
        try {
            AdminFacade.Factory facades = (AdminFacade.Factory) field(gateway.admin, "facades");
            return facades.forRoles(RoleBindings.everywhere(Role.ADMINISTRATOR));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Gateway has no field admin.facades", e);
        }
    }

    /** Applies the namespaces of a single gateway's configuration file, without an audit record. */
    public void apply(Path file) {
        // Reading the file gives each namespace an explicit policy, which must not override this gateway's option.
        NamespaceFacade namespaces = new NamespaceFacade(enrollment());
        String policy = namespaces.defaults(NamespaceKind.EXTERNAL).get(NamespaceKey.BOOTSTRAP_POLICY);
        GatewayConfig source = new ConfigSource(file, Map.of(Setting.BOOTSTRAP_POLICY.name(), policy)).read();
        try {
            for (NamespaceConfig namespace : source.namespaces()) {
                NamespaceDocument document = new NamespaceDocument(
                        namespace.name(),
                        NamespaceKind.EXTERNAL,
                        source.ownSettings().get(namespace.name()),
                        Set.of(),
                        namespace.trustOnDisk());
                namespaces
                        .change(document, NamespaceEditor.Mode.APPLY)
                        .apply(EnrollingGateway.ADMIN, NamespaceEditor.Step.STORE);
            }
        } catch (IOException | ChangeRefusedException e) {
            throw new AssertionError("cannot apply " + file, e);
        }
        // Otherwise the alarm about a gateway without namespaces would stay for up to a second.
        gateway.tenants.imports().checkExpiry();
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    public void close() throws IOException {
        gateway.close();
    }
}

package io.rollcall.server.cluster;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.records.ConsoleStore;
import io.rollcall.server.audit.Audit;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.liveness.Leases;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.reload.ReloadReports;
import io.rollcall.server.ops.reload.Reloadable;
import io.rollcall.server.ops.watchdog.SharedExecutors;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.store.sqlite.SqliteConsoleStore;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;

/**
 * The gateway cluster that this gateway belongs to: where its state is stored, and who owns each namespace. A
 * standalone gateway is a cluster of one, so other code never needs to know which kind it runs in.
 *
 * <p>The gateway calls {@link #open}, {@link #join} and {@link #advertise} at startup, and {@link #leave} and
 * {@link #close} at shutdown. The queries are thread-safe and never block.
 */
public interface Cluster extends Reloadable, AutoCloseable {
    /**
     * Opens the configured stores.
     *
     * @param dataDir the data directory, which the caller has locked
     * @param embedded the embedded store, if it is configured. The caller closes it, because the audit log shares it.
     * @throws IOException if a store cannot be used, in which case nothing is left open
     */
    static Cluster open(
            GatewayConfig config,
            Path dataDir,
            Optional<SqliteStore> embedded,
            Audit audit,
            Alarms alarms,
            Clock clock,
            Ticker ticker)
            throws IOException {
        SecureRandom random = new SecureRandom();
        return config.isShared()
                ? EtcdCluster.open(config, dataDir, audit, alarms, random, clock, ticker)
                : new StandaloneCluster(
                        embedded.isPresent() ? embedded.get() : new InMemoryStore(random),
                        SqliteConsoleStore.open(dataDir));
    }

    /**
     * Loads the etcd and peer credentials that a start with this configuration would use. Opens no connection.
     *
     * @throws IOException if a file cannot be used; {@link IllegalArgumentException} may be thrown instead
     */
    static void checkCredentials(GatewayConfig config, Clock clock) throws IOException {
        if (config.isShared()) {
            EtcdCluster.checkCredentials(config, clock);
        }
    }

    /** Returns the store of the registry. Closing the cluster closes the store. */
    RegistryStore registryStore();

    /** Returns the store of accounts, certificate blocks and quota overrides. Closing the cluster closes the store. */
    ConsoleStore consoleStore();

    /** Starts to acquire namespaces for the registry. Waits up to 10 seconds until some gateway owns namespaces. */
    void join(Registry registry);

    /**
     * Creates the means to reach the owners of the namespaces that this gateway does not own.
     *
     * @throws IllegalArgumentException if the peer credentials cannot be used; the message names the file
     */
    Forwarding forwarding(
            Registry registry, Leases leases, Audit audit, ReloadReports reports, SharedExecutors threads);

    /** Publishes the addresses at which nodes and administrators reach this gateway. */
    void advertise(int nodePort, int consolePort);

    /**
     * Returns whether this gateway has lost contact with etcd or with its peers, so that nodes must use another one.
     */
    boolean isIsolated();

    /** Returns whether the other gateways have switched to a storage format that this version cannot read. */
    boolean isOutdated();

    /** Returns the gateways and the namespaces that each one owns, or empty if there can be no other gateway. */
    Optional<ClusterStatus> status();

    /** Hands this gateway's namespaces over to its peers, in at most two seconds. Calls are still served afterwards. */
    void leave();

    @Override
    void close() throws IOException;
}

package io.rollcall.server.cluster;

import com.google.common.io.Closer;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.sqlite.ExpectedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The gateway cluster that this gateway belongs to: where its state is stored, and who owns each namespace. A
 * standalone gateway is a cluster of one, so other code never needs to know which kind it runs in. The default methods
 * implement the behavior of a standalone gateway.
 *
 * <p>The gateway calls {@link #open}, {@link #join} and {@link #advertise} at startup, and {@link #leave} and
 * {@link #close} at shutdown. The queries are thread-safe and never block.
 */
public interface Cluster extends Reloadable, AutoCloseable {
    /**
     * Opens the configured stores and the audit log. Closing the cluster closes them.
     *
     * @param dataDir the data directory, which the caller has locked
     * @throws IOException if a store or the audit log cannot be used, in which case nothing is left open
     */
    static Cluster open(BasePart base, Path dataDir) throws IOException {
        Closer resources = Closer.create();
        try {
            return base.config().isShared()
                    ? new EtcdCluster(base, dataDir, resources)
                    : new StandaloneCluster(base, dataDir, resources);
        } catch (IOException | RuntimeException | Error e) {
            try (resources) {
                throw e;
            }
        }
    }

    /** Throws if the configuration expects an SQLite store that the data directory lacks. Changes nothing. */
    static void requireExpectedStore(GatewayConfig config) throws IOException {
        if (config.isEmbedded()) {
            ExpectedStore.requireNotLost(config);
        }
    }

    /** Makes later starts expect the store, which must be open. See {@link ExpectedStore}. */
    static void expectStore(GatewayConfig config) throws IOException {
        ExpectedStore.endFirstStart(config);
        if (config.isEmbedded()) {
            ExpectedStore.createIfMissing(config);
        }
    }

    /** Returns whether a gateway with this configuration opens the peer port. */
    static boolean hasPeerPort(GatewayConfig config) {
        return config.isShared();
    }

    /**
     * Checks that a gateway with this configuration could load its credentials for etcd and for the peer port. Opens no
     * connection.
     */
    static void checkCredentials(GatewayConfig config, Clock clock, Problems problems) {
        if (config.isShared()) {
            EtcdCluster.checkCredentials(config, clock, problems);
        }
    }

    /** Lists the startup checks that {@link #checkCredentials} omits because they require the network. */
    static List<String> describeOnlineChecks(GatewayConfig config) {
        return config.isShared()
                ? List.of(
                        "whether etcd is reachable and accepts the credentials",
                        "the advertised address, and whether the other gateways have the same settings")
                : List.of();
    }

    /**
     * Checks a changed configuration before it is accepted (I3). After a restart with that configuration, the other
     * gateways must still be able to reach this gateway at the address that it would advertise. May block on DNS
     * lookups.
     *
     * @throws IllegalArgumentException if other gateways could not reach this gateway at that address
     */
    void checkAddress(GatewayConfig changed);

    default Audit audit() {
        return storage().audit();
    }

    Storage storage();

    /**
     * Joins the gateway cluster, after which this gateway can become the owner of namespaces. Returns as soon as at
     * least one slot is owned by this gateway or by another, or after 10 seconds at the latest.
     *
     * @throws IllegalArgumentException if this gateway's address conflicts with the address of a running gateway
     */
    default void join(Registry registry) {}

    /**
     * Creates the components that forward calls to a namespace's owner when that owner is another gateway.
     *
     * @throws IllegalArgumentException if the peer credentials cannot be used; the message names the file
     */
    default Forwarding forwarding(Registry registry, Leases leases, ReloadReports reports) {
        return Forwarding.NONE;
    }

    /** Publishes the addresses at which nodes and administrators reach this gateway. */
    default void advertise(int nodePort, int consolePort) {}

    /**
     * Informs the other gateways of the namespace deletions that this gateway has seen. A deletion completes only after
     * every running gateway has seen it and has stopped admitting nodes to the namespace.
     *
     * @param ids the IDs of the unfinished deletions that this gateway has seen, including the attempts to delete an
     *     idle throwaway namespace
     */
    default void acknowledgeDeletions(Set<String> ids) {}

    /**
     * Returns whether this gateway has lost contact with etcd or with the other gateways. Nodes must then connect to
     * another gateway.
     */
    default boolean isIsolated() {
        return false;
    }

    /**
     * Returns the IDs of the running gateways that are not shutting down, or an empty list on a standalone gateway.
     * Never blocks.
     */
    default List<String> servingGateways() {
        return List.of();
    }

    /** Returns whether the store that all gateways share has no space left. */
    default boolean isStoreFull() {
        return false;
    }

    /** Returns whether the other gateways have switched to a storage format that this version cannot read. */
    default boolean isOutdated() {
        return false;
    }

    /** Returns the gateways and the namespaces that each one owns, or empty on a standalone gateway. */
    default Optional<ClusterStatus> status() {
        return Optional.empty();
    }

    /** Returns the sources of the metrics about the gateway cluster, or empty on a standalone gateway. */
    default Optional<ClusterStatistics> statistics() {
        return Optional.empty();
    }

    /**
     * Forgets a gateway that has crashed or was stopped and will not return, so that no gateway reports it as absent
     * any more. Blocks while it writes to the store.
     *
     * @return false if no absent gateway has this ID
     * @throws IOException if the store did not confirm the change
     */
    default boolean dismiss(String gatewayId) throws IOException {
        return false;
    }

    /**
     * Hands this gateway's namespaces over to the other gateways at shutdown, blocking for at most two seconds.
     * Afterwards, this gateway still serves requests from nodes, and forwards their writes to the new owners.
     */
    default void leave() {}

    @Override
    void close() throws IOException;
}

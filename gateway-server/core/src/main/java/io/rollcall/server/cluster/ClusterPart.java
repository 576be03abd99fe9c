package io.rollcall.server.cluster;

import io.rollcall.server.access.AccessPart;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.registry.RegistryPart;
import io.rollcall.server.store.records.RecordStore;

/**
 * The gateway cluster that this gateway has joined, with the components that the rest of the gateway needs from it.
 *
 * @param forwarding forwards a call to the owner of its namespace, if that is another gateway
 * @param records the store of accounts, sessions and the tenants' records
 * @param reports receives the outcome whenever a configuration or credential file is reloaded
 */
public record ClusterPart(Cluster cluster, Forwarding forwarding, RecordStore records, ReloadReports reports) {
    /** See {@link Cluster#join} and {@link Cluster#forwarding}. */
    public static ClusterPart join(
            BasePart base,
            RegistryPart nodes,
            AccessPart access,
            Cluster cluster,
            RecordStore records,
            ReloadReports reports) {
        access.policies().onServed(nodes.registry()::serve, nodes.registry()::unserve);
        cluster.join(nodes.registry());
        Forwarding forwarding = cluster.forwarding(nodes.registry(), nodes.leases(), reports);
        cluster.audit().threadHeartbeats().forEach(base.watchdog()::watch);
        return new ClusterPart(cluster, base.lifecycle().register(forwarding), records, reports);
    }
}

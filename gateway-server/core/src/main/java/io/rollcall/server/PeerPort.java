package io.rollcall.server;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.rollcall.server.auth.access.AccessInterceptor;
import io.rollcall.server.auth.access.SubjectInterceptor;
import io.rollcall.server.cluster.ClusterCoordinator;
import io.rollcall.server.cluster.forward.ForwardedCallerInterceptor;
import io.rollcall.server.cluster.forward.ForwardedHeartbeatService;
import io.rollcall.server.cluster.forward.OwnerRevisionInterceptor;
import io.rollcall.server.cluster.membership.Reachability;
import io.rollcall.server.cluster.peer.PeerEndpoint;
import io.rollcall.server.cluster.peer.PeerInterceptor;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.console.ForwardedActionService;
import io.rollcall.server.console.RegistryActions;
import io.rollcall.server.error.RefusalInterceptor;
import io.rollcall.server.error.RefusalListener;
import io.rollcall.server.error.RefusalThrottle;
import io.rollcall.server.error.ReplyBudget;
import io.rollcall.server.ops.alarm.Alarm.AlarmType;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.transport.EventLoops;
import io.rollcall.server.transport.SocketTracker;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Assembles the gRPC endpoint to which other gateways forward writes, heartbeats and console actions. The forwarding
 * gateway authenticates the original caller and sends the caller's identity with each write. This endpoint then checks
 * the caller's permissions and rate limits again.
 */
final class PeerPort {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration HEARTBEAT_AGE_POLL_INTERVAL = Duration.ofSeconds(5);
    private static final String REMEDY =
            "make sure that every gateway can reach etcd and the other gateways' peer ports, and check the settings"
                    + " peer-certificate, peer-ca and peer-crl";

    final EventLoops eventLoops;

    private final String host;
    private final ClusterCoordinator cluster;
    private final Peers peers;
    private final PeerEndpoint endpoint;
    private final Closer closer;

    /** @param actions executes the administrator actions that other gateways forward from their consoles */
    PeerPort(
            GatewayConfig config,
            CoreComponents core,
            RegistryComponents parts,
            NodePort nodes,
            RegistryActions actions,
            Peers peers,
            Closer closer) {
        this.host = config.get(Setting.HOST);
        this.cluster = core.cluster.orElseThrow();
        this.peers = peers;
        this.closer = closer;
        PeerInterceptor gateways =
                new PeerInterceptor(peers.trust, cluster.membership::isRunning, core.audit.refusals());
        SocketTracker sockets = closer.register(SocketTracker.forPeers(core.audit.access(), core.ticker));
        eventLoops = sockets.eventLoops();
        // The PeerInterceptor audits the refusals of gateways. The refusal of a forwarded call is not throttled or
        // audited here, because the forwarding gateway does both when it returns the error to the original caller.
        RefusalInterceptor refusals = new RefusalInterceptor(
                core.random, RefusalThrottle.none(), RefusalListener.NOOP, ReplyBudget.UNLIMITED);
        endpoint = new PeerEndpoint(
                host,
                config.get(Setting.PEER_PORT).orElseThrow(),
                peers.tls,
                sockets,
                gateways,
                List.of(refusals, gateways),
                List.of(
                        ServerInterceptors.interceptForward(
                                writeMethods(nodes),
                                new ForwardedCallerInterceptor(),
                                new AccessInterceptor(nodes.permissions),
                                nodes.admission,
                                new SubjectInterceptor(nodes.permissions),
                                new OwnerRevisionInterceptor(parts.registry)),
                        new ForwardedHeartbeatService(
                                        parts.registry,
                                        parts.leases,
                                        nodes.renewer,
                                        config.get(Setting.HEARTBEAT_INTERVAL).multipliedBy(2),
                                        core.threads.lists)
                                .bindService(),
                        new ForwardedActionService(actions).bindService()));
        // Report a peer as unreachable only after twice the TTL of a gateway's etcd lease. A peer that has simply
        // exited is removed from the gateway cluster after one TTL, so it is never reported.
        Duration unreachableTimeout = config.get(Setting.CLUSTER_LEASE_TTL).multipliedBy(2);
        core.threads.repeat(
                new SharedExecutors.PeriodicTask(() -> checkPeers(core.alarms, unreachableTimeout), CHECK_INTERVAL));
        core.threads.repeat(new SharedExecutors.PeriodicTask(
                () -> peers.links.requestHeartbeatAges(
                        reply -> ForwardedHeartbeatService.storeHeartbeatAges(reply, parts.leases)),
                HEARTBEAT_AGE_POLL_INTERVAL));
    }

    private void checkPeers(Alarms alarms, Duration unreachableTimeout) {
        peers.tls.sweep();
        peers.links.checkPeers();
        List<String> unreachable = peers.links.unresponsiveFor(unreachableTimeout);
        // If a peer's certificate is revoked, report that peer immediately, without waiting for unreachableTimeout. The
        // peer will in turn report this gateway as unreachable. If the peer's report came first, this gateway, rather
        // than the revoked peer, might have to step down (give up its namespaces).
        Set<String> revoked = cluster.others().stream()
                .map(peer -> peer.address().toString())
                .filter(peers.tls::isRevoked)
                .collect(Collectors.toSet());
        cluster.report(new Reachability(Set.copyOf(unreachable), revoked));
        alarms.raiseIf(
                !unreachable.isEmpty(),
                AlarmType.PEER_UNREACHABLE,
                "these gateways are unreachable or refuse this gateway's connections: "
                        + String.join(", ", unreachable),
                "this gateway refuses heartbeats and writes for the namespaces that those gateways own,"
                        + " until the connection recovers or the namespaces get a new owner",
                REMEDY);
        alarms.raiseIf(
                cluster.slots.hasSteppedDown(),
                AlarmType.STEPPED_DOWN,
                "this gateway has stepped down because it cannot communicate with other gateways",
                "this gateway has given up all its namespaces, and its readiness probe fails",
                REMEDY);
    }

    /**
     * Returns only the write methods of the gateway service. Reads are never forwarded, because every gateway serves
     * reads locally.
     */
    private static ServerServiceDefinition writeMethods(NodePort nodes) {
        ServerServiceDefinition all = nodes.gateway.bindService();
        ServerServiceDefinition.Builder writes =
                ServerServiceDefinition.builder(all.getServiceDescriptor().getName());
        all.getMethods().stream()
                .filter(method -> nodes.traffic.isWrite(method.getMethodDescriptor()))
                .forEach(writes::addMethod);
        return writes.build();
    }

    /** Opens the port and advertises it to the other gateways. */
    void start() {
        closer.register(peers.links);
        closer.register(endpoint).start();
        cluster.advertisePeerAddress(host, endpoint.port(), peers.tls.id());
    }
}

package io.rollcall.server;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.rollcall.server.access.AccessInterceptor;
import io.rollcall.server.access.SubjectInterceptor;
import io.rollcall.server.alarm.Alarm.Matter;
import io.rollcall.server.alarm.Alarms;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.console.PassedActionsService;
import io.rollcall.server.console.RegistryActions;
import io.rollcall.server.failure.RefusalInterceptor;
import io.rollcall.server.failure.RefusalListener;
import io.rollcall.server.failure.RefusalThrottle;
import io.rollcall.server.failure.ReplyRoom;
import io.rollcall.server.identity.grpc.PassedCallers;
import io.rollcall.server.identity.grpc.PeerInterceptor;
import io.rollcall.server.liveness.PassedHeartbeatsService;
import io.rollcall.server.store.etcd.Reachability;
import io.rollcall.server.transport.PeerEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Assembles what other gateways call: the service of the nodes, with the caller whom they have authenticated, their
 * heartbeats, and what administrators do. Permissions and rates of nodes are checked here, too.
 */
final class PeersPort {
    private static final Duration LOOK = Duration.ofMillis(500);
    private static final Duration BETWEEN_SILENCES = Duration.ofSeconds(5);
    private static final String REMEDY =
            "let each gateway reach etcd and the others' peer-port, and check peer-certificate, peer-ca and peer-crl";

    private final String host;
    private final Cluster cluster;
    private final Peers peers;
    private final PeerEndpoint endpoint;
    private final Closer closer;

    /** @param actions what administrators do at the other gateways' consoles */
    PeersPort(
            GatewayConfig config,
            Foundation base,
            RegistryParts parts,
            NodesPort nodes,
            RegistryActions actions,
            Peers peers,
            Closer closer) {
        this.host = config.get(Setting.HOST);
        this.cluster = base.cluster.orElseThrow();
        this.peers = peers;
        this.closer = closer;
        PeerInterceptor gateways = new PeerInterceptor(peers.trust, cluster.registry.gateways()::runs);
        // The gateway that passes a call on tells its caller, and keeps the refusal on record.
        RefusalInterceptor refusals =
                new RefusalInterceptor(base.random, RefusalThrottle.none(), RefusalListener.NOBODY, ReplyRoom.ENOUGH);
        endpoint = new PeerEndpoint(
                host,
                config.get(Setting.PEER_PORT).orElseThrow(),
                peers.tls,
                gateways,
                List.of(refusals, gateways),
                List.of(
                        ServerInterceptors.interceptForward(
                                changes(nodes),
                                new PassedCallers(),
                                new AccessInterceptor(nodes.permissions),
                                nodes.admission,
                                new SubjectInterceptor(nodes.permissions)),
                        new PassedHeartbeatsService(
                                        parts.registry,
                                        parts.leases,
                                        config.get(Setting.HEARTBEAT_INTERVAL).multipliedBy(2),
                                        base.threads.lists)
                                .bindService(),
                        new PassedActionsService(actions).bindService()));
        // A gateway that is gone is off the record after one lease.
        Duration tooLong = config.get(Setting.CLUSTER_LEASE).multipliedBy(2);
        base.threads.repeat(new Threads.Repeated(() -> look(base.alarms, tooLong), LOOK));
        base.threads.repeat(
                new Threads.Repeated(() -> peers.links.askForSilences(parts.leases.distant()::told), BETWEEN_SILENCES));
    }

    private void look(Alarms alarms, Duration tooLong) {
        peers.tls.sweep();
        peers.links.look();
        List<String> silent = peers.links.silentFor(tooLong);
        // Without delay: a withdrawn gateway's own report must not count before this one.
        Set<String> withdrawn = cluster.others().stream()
                .map(peer -> peer.address().toString())
                .filter(peers.tls::isWithdrawn)
                .collect(Collectors.toSet());
        cluster.report(new Reachability(Set.copyOf(silent), withdrawn));
        alarms.raiseIf(
                !silent.isEmpty(),
                Matter.PEER_UNREACHABLE,
                "other gateways do not answer this one, or refuse it: " + String.join(", ", silent),
                "heartbeats and changes of their namespaces are refused here, until they or this one step down",
                REMEDY);
        alarms.raiseIf(
                cluster.registry.hasSteppedDown(),
                Matter.STEPPED_DOWN,
                "this gateway has stepped down, since it and others do not reach each other",
                "it decides for no namespace, and is not ready",
                REMEDY);
    }

    /** Returns the methods that another gateway passes on. It answers the others itself. */
    private static ServerServiceDefinition changes(NodesPort nodes) {
        ServerServiceDefinition all = nodes.gateway.bindService();
        ServerServiceDefinition.Builder changes =
                ServerServiceDefinition.builder(all.getServiceDescriptor().getName());
        all.getMethods().stream()
                .filter(method -> nodes.traffic.isChange(method.getMethodDescriptor()))
                .forEach(changes::addMethod);
        return changes.build();
    }

    /** Opens the port, and tells the other gateways of it. */
    void start() {
        closer.register(peers.links);
        closer.register(endpoint).start();
        cluster.answers(host, endpoint.port(), peers.tls.id());
    }
}

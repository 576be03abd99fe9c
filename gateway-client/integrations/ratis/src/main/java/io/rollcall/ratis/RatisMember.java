package io.rollcall.ratis;

import io.rollcall.client.EpochEndedException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeList;
import io.rollcall.client.PeerTls;
import io.rollcall.client.internal.credentials.PeerTlsSetting;
import io.rollcall.client.internal.session.Crashes;
import io.rollcall.client.internal.session.InterruptOnShutdown;
import java.io.Closeable;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Ratis server that creates or joins the one group of its Rollcall namespace. The leader adds new nodes, replaces the
 * peer of a node that has lost its disk, and reports itself and its term to the gateway. A gateway outage does not
 * affect the group.
 *
 * <p>When another member moves to a new address, the Ratis server restarts within this process, with a new state
 * machine. Do not keep the results of {@link #client} and {@link #division}.
 *
 * <p>A stopped member remains a voter, so a group of one or two members cannot serve while a member is stopped. In a
 * group of two, remove a member while it is still running, before you replace or revoke it. Keep a member's storage and
 * credentials across restarts and upgrades.
 *
 * <p>This class is thread-safe.
 */
public final class RatisMember implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(RatisMember.class);
    private static final long MAX_SHUTDOWN_SECONDS = 30;

    private final Closeable storageLock;
    private final GatewayClient gateway;
    private final Membership membership;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private RatisMember(Closeable storageLock, GatewayClient gateway, Membership membership) {
        this.storageLock = storageLock;
        this.gateway = gateway;
        this.membership = membership;
    }

    /** Like {@link #start(RaftProperties, Parameters, StateMachine.Registry)}, but without parameters. */
    public static RatisMember start(RaftProperties properties, StateMachine.Registry stateMachines)
            throws IOException, InterruptedException {
        return start(properties, new Parameters(), stateMachines);
    }

    /**
     * Starts the server, and blocks until it is a member of the group. If the node has been a ready member before, this
     * method waits at most ten seconds for the gateway, and does not wait for the other members.
     *
     * @param properties Ratis's settings, which must include the gRPC server's host and port and one storage directory.
     *     They also configure the Rollcall client: add the prefix {@code rollcall.} to each name that
     *     {@link io.rollcall.client.GatewayClientBuilder#settings} lists. If {@code rollcall.peer-tls} is {@code true},
     *     all Ratis connections use {@link PeerTls}.
     * @param parameters Ratis's parameters, such as its own TLS configuration
     * @param stateMachines must return a new state machine on each call
     * @throws IllegalArgumentException if a setting is missing or invalid
     * @throws IOException if the storage is in use, is incomplete or belongs to another node, or if Ratis fails to
     *     start
     * @throws IllegalStateException if Ratis is older than 3.2, or if the node is new and the namespace has the
     *     bootstrap policy {@code when-empty}
     * @throws EpochEndedException if the storage holds the group of an ended epoch. The storage is kept.
     * @throws GatewayException if the gateway refuses a new member, for example because of its credentials
     */
    @SuppressWarnings("try") // The resource is declared only to close it.
    public static RatisMember start(
            RaftProperties properties, Parameters parameters, StateMachine.Registry stateMachines)
            throws IOException, InterruptedException {
        try (InterruptOnShutdown _ = new InterruptOnShutdown()) {
            return startOrCleanUp(properties, parameters, stateMachines);
        }
    }

    @SuppressWarnings("try") // The resources are declared only to close all of them after a failure.
    private static RatisMember startOrCleanUp(
            RaftProperties properties, Parameters parameters, StateMachine.Registry stateMachines)
            throws IOException, InterruptedException {
        ServerSettings settings = new ServerSettings(new RaftProperties(properties), parameters, stateMachines);
        boolean hasPeerTls = PeerTlsSetting.parse(properties.get("rollcall.peer-tls"));
        GatewayClient gateway = GatewayClient.builder()
                .settings(name -> properties.get("rollcall." + name))
                .hasDisk(true)
                .build();
        Closeable storageLock = null;
        Membership membership = null;
        try {
            storageLock = MemberStorage.lock(settings.directory());
            membership = join(gateway, hasPeerTls ? settings.withPeerTls(gateway.peerTls()) : settings);
            RatisMember member = new RatisMember(storageLock, gateway, membership);
            Thread.ofPlatform().name("rollcall-ratis").start(member::run);
            return member;
        } catch (Throwable e) {
            try (Closeable _ = storageLock;
                    gateway;
                    Closeable _ = membership) {
                throw e;
            }
        }
    }

    private static Membership join(GatewayClient gateway, ServerSettings settings)
            throws IOException, InterruptedException {
        int nodeId = gateway.nodeId()
                .orElseThrow(() -> new IllegalArgumentException(
                        "rollcall.credentials: the certificate has no node id (expected: a node's credentials)"));
        while (true) {
            MemberStorage storage =
                    new MemberStorage(settings.directory(), gateway.namespace(), nodeId, new SecureRandom());
            try {
                Membership membership = new Membership(gateway, settings, storage);
                try {
                    membership.awaitReady();
                    return membership;
                } catch (Throwable e) {
                    if (!(e instanceof EpochEndedException)) {
                        membership.recordFailure(e);
                    }
                    membership.close();
                    throw e;
                }
            } catch (EpochEndedException e) {
                if (e.hasBeenReady()) {
                    throw e;
                }
                log.warn("Node {} discards its Ratis group, whose epoch ended before the node was ready", nodeId);
                storage.discard();
            }
        }
    }

    private void run() {
        try (storageLock;
                gateway;
                membership) {
            maintainUntilClosed();
        } catch (Throwable e) {
            // Any failure stops the server and is reported to the application. A server that outlived this thread
            // would seem healthy, but would no longer report the leader or add new nodes to the group.
            log.error("The Ratis server has stopped, and its storage is kept: {}", e.getMessage(), e);
            stopped.completeExceptionally(e);
        }
        stopped.complete(null);
    }

    private void maintainUntilClosed() throws IOException, InterruptedException {
        try {
            do {
                membership.maintain();
            } while (!closing.await(Membership.POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (Throwable e) {
            membership.recordFailure(e);
            throw e;
        }
    }

    /**
     * Returns the group's ready members, for a client that is not a member, or empty if there are none. Such a client
     * builds its own {@link RaftClient}. If the group uses {@code peer-tls}, the client needs a node's credentials, and
     * a {@code GrpcTlsConfig} with the key and trust managers of {@link GatewayClient#peerTls}.
     *
     * @throws GatewayException if the gateway is unavailable or refuses the call
     */
    public static Optional<RaftGroup> findGroup(GatewayClient gateway) {
        NodeList list = gateway.nodes();
        long epoch = list.revision().epoch();
        List<RaftPeer> peers = Peers.among(list.nodes(), epoch).stream()
                .filter(node -> !node.joining())
                .map(Peers::of)
                .toList();
        return peers.isEmpty()
                ? Optional.empty()
                : Optional.of(RaftGroup.valueOf(Peers.groupId(gateway.namespace(), epoch), peers));
    }

    /** Returns the group's configured peers with their current addresses. The addresses in Ratis's log may be older. */
    public RaftGroup group() {
        return membership.group();
    }

    /**
     * Returns a shared client for the group, which retries a request 100 times at intervals of 200 ms. Do not close the
     * client. Its requests fail when the server restarts or stops.
     */
    public RaftClient client() {
        return membership.server().client();
    }

    /** Returns the running server's part of the group, which has the state machine, the role and the term. */
    public RaftServer.Division division() {
        return membership.server().division();
    }

    /**
     * Removes a node's peer from the group permanently, and waits until the change is committed. Does nothing if the
     * node has no peer. The node can return only with an empty storage directory. Remove a running member before you
     * stop it, because the change needs a majority of the previous voters.
     *
     * @throws IOException if the group has no majority, or is changed concurrently. The removal may still complete.
     */
    public void removeMember(int nodeId) throws IOException {
        RaftClientReply reply = client().admin().setConfiguration(Admissions.replace(group(), nodeId, List.of()));
        if (!reply.isSuccess()) {
            throw new IOException("node " + nodeId + " was not removed from the group", reply.getException());
        }
    }

    /**
     * Returns a future that completes when the server has stopped. The future completes normally if {@link #close}
     * stopped the server. Otherwise, it fails with the reason: the epoch has ended, the node was replaced, removed or
     * revoked, or Ratis has failed.
     *
     * <p>Each call creates a future that stays in memory until the server stops, so do not call this method in a loop.
     */
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    /**
     * Stops the server and deregisters the node, and waits for both. The peer remains in the group's configuration.
     * In a shutdown hook, this method waits for at most 30 seconds.
     */
    @Override
    public void close() {
        closing.countDown();
        CompletableFuture<Void> done = stopped.exceptionally(_ -> null);
        // If the Ratis server restarts and cannot bind its port, Ratis calls System.exit on the thread that would
        // complete this future. That thread then waits for the shutdown hooks, so a hook that calls this method would
        // wait forever. Limit the wait while the JVM is shutting down.
        (Crashes.isShuttingDown() ? done.completeOnTimeout(null, MAX_SHUTDOWN_SECONDS, TimeUnit.SECONDS) : done).join();
    }
}

package io.rollcall.jgroups;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.EpochEndedException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.client.internal.session.InterruptOnShutdown;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jgroups.JChannel;
import org.jgroups.logging.Log;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/** A channel's registration with the gateway, from one {@code connect} to the next {@code disconnect}. */
final class Membership implements AutoCloseable {
    private static final String CAPABILITY = "jgroups";

    private final JChannel channel;
    private final boolean exitJvm;
    private final Log log;
    private final InterruptOnShutdown interruptOnShutdown;
    private final GatewayClient client;
    private final ClusterMember member;

    /**
     * The gateway's instruction to create or join a cluster, which JGroups' membership protocol (GMS) is currently
     * following. It is null until there is an instruction. Only the thread that connects the channel uses this field.
     */
    private @Nullable ClusterStart attempt;

    /** Written only while holding the lock of {@code this}. */
    private volatile boolean isConnected;

    /**
     * The failure that {@link #close} reports (H2), or null once the channel has connected. JGroups never disconnects a
     * channel by itself, but it stops one that fails to connect. The initial value stands for the exceptions that never
     * pass through the discovery protocol, such as a refusal by the coordinator.
     */
    private volatile @Nullable Throwable connectFailure = new IllegalStateException("the channel has not connected");

    Membership(GatewayClientBuilder builder, IpAddress address, JChannel channel, boolean exitJvm, Log log) {
        this.channel = channel;
        this.exitJvm = exitJvm;
        this.log = log;
        // The zone of an IPv6 address has no meaning on other hosts.
        String host = address.getIpAddress().getHostAddress().replaceFirst("%.*", "");
        NodeDescription description =
                NodeDescription.of(host, address.getPort()).capabilities(CAPABILITY);
        this.interruptOnShutdown = new InterruptOnShutdown();
        try {
            this.client = builder.build();
            this.member = join(description);
        } catch (Throwable e) {
            interruptOnShutdown.close();
            throw e;
        }
    }

    private ClusterMember join(NodeDescription description) {
        try {
            if (channel.getProtocolStack().getTransport().getSocketFactory() instanceof PeerSockets sockets) {
                sockets.requireSameNode(client);
            }
            return client.join(description, SessionListener.onEnd(this::leave));
        } catch (Throwable e) {
            client.close();
            throw e;
        }
    }

    /**
     * Waits until the gateway tells this node to join or to create the cluster.
     *
     * <p>If the node receives the bootstrap grant, this method reports the node as ready at once, before the cluster
     * exists. The node learns that it has lost the grant when the gateway refuses this report. If it created the
     * cluster first, that would be too late: JGroups' membership protocol (GMS) would already have delivered the first
     * view to the application, and the cluster could no longer be discarded.
     */
    ClusterStart awaitStart() throws InterruptedException {
        while (true) {
            ClusterStart start = member.awaitStart();
            if (attempt != null && (start.bootstrap() || start.epoch() != attempt.epoch())) {
                // The cluster that this node was joining has ended. Fail instead of switching to the new one, because
                // JGroups would keep trying the old coordinator, and would accept a late response from it.
                throw new IllegalStateException("the cluster of epoch " + attempt.epoch() + " ended while node "
                        + member.nodeId() + " was joining it; connect again");
            }
            try {
                if (start.bootstrap()) {
                    member.reportReady(start);
                }
                return start;
            } catch (EpochEndedException _) {
                log.debug("node %d has lost the bootstrap grant of epoch %d", member.nodeId(), start.epoch());
            }
        }
    }

    void actOn(ClusterStart start) {
        attempt = start;
    }

    /**
     * Reports to the gateway that the node is ready, and marks the channel as connected. Throws if the node's session
     * has already ended. If the session ends later, {@link #leave} disconnects the channel.
     */
    void finishConnecting() throws InterruptedException {
        ClusterStart start = Objects.requireNonNull(attempt);
        member.reportReady(start);
        synchronized (this) {
            if (member.state().isTerminal()) {
                throw new IllegalStateException(
                        "the session of node " + member.nodeId() + " has ended with state " + member.state());
            }
            isConnected = true;
            connectFailure = null;
        }
        interruptOnShutdown.close();
    }

    void setCoordinator(boolean isCoordinator) {
        if (isCoordinator) {
            member.reportLeader(member.nodeId(), OptionalLong.empty());
        } else {
            member.clearLeaderReport();
        }
    }

    /**
     * Returns the live JGroups nodes. They include joining and suspected ones, which may already be in the JGroups
     * view, or on the other side of a partition.
     */
    List<Node> knownNodes() {
        return member.view().map(view -> jgroupsNodes(view.nodes().values())).orElse(List.of());
    }

    static List<Node> jgroupsNodes(Collection<Node> nodes) {
        return nodes.stream()
                .filter(node -> node.capabilities().contains(CAPABILITY))
                .toList();
    }

    private synchronized void leave(String reason) {
        if (isConnected) {
            log.error("Rollcall node %d is disconnecting from its cluster, because %s", member.nodeId(), reason);
            // Disconnect on another thread. This method runs in the session's callback, and disconnecting waits for the
            // session to close.
            // With a daemon thread, the JVM could exit with code 0 before this thread has finished.
            Thread.ofPlatform().name("rollcall-disconnect").daemon(false).start(this::disconnect);
        }
    }

    private void disconnect() {
        try {
            channel.disconnect();
        } finally {
            if (exitJvm) {
                System.exit(1);
            }
        }
    }

    /**
     * Remembers an exception that has prevented the channel from connecting, so that {@link #close} reports its type to
     * the gateway (H2). An interrupt is reported as an orderly stop. Does nothing if the channel is connected.
     */
    void recordFailure(Throwable cause) {
        if (!isConnected) {
            connectFailure = cause;
        }
    }

    /**
     * Deregisters the node if its channel has failed to connect. Does nothing if the channel is connected, because the
     * node is then still a running member.
     */
    void closeUnlessConnected() {
        if (!isConnected) {
            close();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isConnected = false;
        }
        Optional.ofNullable(connectFailure).ifPresentOrElse(client::fail, client::close);
        interruptOnShutdown.close();
    }
}

package io.rollcall.client.legacy;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.client.internal.concurrent.Backoff;
import io.rollcall.client.internal.concurrent.SystemScheduler;
import io.rollcall.client.internal.connection.ClientContext;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.session.LegacyJoin;
import io.rollcall.client.internal.session.LegacySession;
import io.rollcall.client.internal.session.RegisteredSession;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the state that the {@link GatewayDiscovery} mixin needs: the node's client and, after the node has joined, the
 * node's session. Thread-safe.
 */
public final class ClusterMembership {
    private static final Logger log = LoggerFactory.getLogger(ClusterMembership.class);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

    private final GatewayClient client;
    private final Duration timeout;
    private @Nullable DiscoverySession session;

    /**
     * Whether the node has ever joined a cluster. If so, it may still be running in that cluster, so a later call of
     * {@code join} must not register it as joining, which could start a new epoch (B4).
     */
    private boolean hasJoined;

    /**
     * Performs the ready step for this node. Null unless the node began to join under the policy {@code when-empty}.
     */
    private volatile @Nullable LegacyJoin readyStep;

    /**
     * Creates the state for a node that has not joined yet.
     *
     * @param client the client to use. It stays open when the node leaves, so the caller must close it.
     */
    public ClusterMembership(GatewayClient client) {
        this(client, RegisteredSession.DEFAULT_TIMEOUT);
    }

    ClusterMembership(GatewayClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    synchronized DiscoverySession join(NodeDescription description, SessionListener listener) {
        if (session != null && !session.state().isTerminal()) {
            throw new IllegalStateException("node " + session.nodeId() + " has already joined the cluster");
        }
        if (description.run().isPresent()) {
            throw new IllegalArgumentException("a legacy node cannot name its run; use GatewayClient.join instead");
        }
        ClientContext context = GatewayChannel.contextOf(client.channel());
        context.requireNodeId();
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean isNew = !hasJoined && description.leaderEligible() && description.memberOfEpoch() == 0;
        LegacyJoin step = readyStep;
        if (isNew && (step == null || !step.resume(description, listener))) {
            step = read(client::stats, deadline).bootstrapPolicy().equals("when-empty")
                    ? new LegacyJoin(client, description, listener)
                    : null;
            readyStep = step;
        }
        Duration left = Duration.ofNanos(deadline - System.nanoTime());
        DiscoverySession joined =
                isNew && step != null ? step.await(left) : register(context, description, listener, left);
        session = joined;
        hasJoined = true;
        return joined;
    }

    private static <T> T read(Supplier<T> call, long deadline) {
        Backoff backoff = new Backoff(new SecureRandom());
        while (true) {
            try {
                return call.get();
            } catch (GatewayException e) {
                Duration pause = backoff.next(e, MAX_BACKOFF);
                if (!e.isTransient() || pause.toNanos() >= deadline - System.nanoTime()) {
                    throw e;
                }
                log.info("Cannot read the namespace; retrying in {} ms: {}", pause.toMillis(), e.getMessage());
                try {
                    Thread.sleep(pause);
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw e;
                }
            }
        }
    }

    /**
     * Registers the node directly, instead of through a {@link LegacyJoin}, which performs the ready step. If an
     * earlier call of {@code join} has completed that step, the node registers as a member of the epoch that it joined
     * then (B7).
     */
    private DiscoverySession register(
            ClientContext context, NodeDescription description, SessionListener listener, Duration limit) {
        // A node that has joined may still be serving, so only leaving the cluster closes its earlier session (B4).
        if (!hasJoined) {
            Optional.ofNullable(readyStep).ifPresent(LegacyJoin::close);
        }
        LegacyJoin passed = hasJoined ? readyStep : null;
        readyStep = passed;
        DiscoverySession registered = RegisteredSession.register(
                context,
                passed == null ? description : description.memberOfEpoch(passed.epoch()),
                listener,
                limit,
                new SystemScheduler(),
                new SecureRandom(),
                (calls, loop) -> new LegacySession(calls, loop, new SystemScheduler(), passed));
        if (description.leaderEligible() && description.memberOfEpoch() == 0) {
            explainMissingGrant(registered.registration());
        }
        return registered;
    }

    /**
     * Warns if the node has no bootstrap grant and finds no active leader, because it may then wait forever. The
     * warning is logged even if other nodes are registered, because they may all be waiting too.
     */
    private void explainMissingGrant(Registration registration) {
        if (!registration.bootstrap()
                && registration.leader().map(Node::status).orElse(NodeStatus.FAILED) != NodeStatus.ACTIVE) {
            log.warn(
                    "Node {} finds no leader, and does not bootstrap because {}. If the cluster is gone for good, stop"
                            + " all nodes and run {}. Under the policy when-empty, new objects replace"
                            + " a cluster that keeps its state only in memory",
                    registration.nodeId(),
                    hasJoined
                            ? "this object has joined a cluster before"
                            : "the namespace has had a cluster, and its bootstrap policy is once",
                    "'rollcall cluster reset " + client.namespace() + " --force --reason TEXT'");
        }
    }

    boolean isVisible(Node node) {
        LegacyJoin step = readyStep;
        return step == null || step.isVisible(node);
    }

    GatewayClient client() {
        return client;
    }

    synchronized boolean isBootstrap() {
        return session != null && session.isBootstrap();
    }

    synchronized DiscoverySession session() {
        if (session == null) {
            throw new IllegalStateException("this node has not joined the cluster; call joinCluster() first");
        }
        return session;
    }

    void leave() {
        DiscoverySession current;
        LegacyJoin step;
        synchronized (this) {
            current = session;
            step = readyStep;
            session = null;
        }
        if (current != null) {
            current.close();
        } else if (step != null) {
            step.close();
        }
    }
}

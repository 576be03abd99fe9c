package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.client.SessionState;
import io.rollcall.client.legacy.DiscoverySession;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A test node that uses the Java client, and records its registrations and any heartbeats that were not acknowledged.
 */
public final class MemberNode implements SessionListener, AutoCloseable {
    private final List<Registration> registrations = new CopyOnWriteArrayList<>();
    private final List<String> lost = new CopyOnWriteArrayList<>();
    private final List<String> failed = new CopyOnWriteArrayList<>();
    private final Path credentials;
    private final GatewayClient client;
    private final DiscoverySession session;

    public MemberNode(List<String> targets, Path credentials) {
        this(targets, credentials, NodeDescription.of("10.0.0.1", 5000));
    }

    public MemberNode(List<String> targets, Path credentials, NodeDescription node) {
        this(GatewayClient.builder().targets(targets), credentials, node);
    }

    /** @param builder a client builder that lacks only the credentials */
    public MemberNode(GatewayClientBuilder builder, Path credentials, NodeDescription node) {
        this.credentials = credentials;
        client = builder.credentials(NodeCredentials.fromDirectory(credentials)).build();
        try {
            session = new DiscoveryNode(client).joinCluster(node, this);
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    @Override
    public void registered(Registration registration) {
        registrations.add(registration);
    }

    @Override
    public void outage(GatewayException cause) {
        lost.add(String.valueOf(cause.getMessage()));
        if (!cause.code().equals("DEADLINE_EXCEEDED")) {
            failed.add(String.valueOf(cause.getMessage()));
        }
    }

    public GatewayClient client() {
        return client;
    }

    public DiscoverySession session() {
        return session;
    }

    /** Returns all registrations of this node, including the initial one. */
    public List<Registration> registrations() {
        return registrations;
    }

    /** Returns the error message of each kind of failed heartbeat, once per outage. */
    public List<String> lostHeartbeats() {
        return lost;
    }

    /**
     * Returns the error messages of unacknowledged heartbeats, excluding timeouts. Timeouts are excluded because a slow
     * test machine can cause them at any time.
     */
    public List<String> failedHeartbeats() {
        return failed;
    }

    /**
     * Waits until the gateway receives this node's next heartbeat, and returns the time waited. Fails after two
     * heartbeat intervals, which is the longest that a client may take to recover from an outage.
     */
    public Duration awaitRecovery(GatewayClient observer) {
        return awaitHeartbeat(
                observer, session.registration().heartbeatInterval().multipliedBy(2));
    }

    /** Waits up to 30 seconds until the gateway receives this node's next heartbeat. */
    public void awaitHeartbeat(GatewayClient observer) {
        awaitHeartbeat(observer, Duration.ofSeconds(30));
    }

    /**
     * Waits until the gateway that owns the namespace has received a new heartbeat from each node, and asserts that no
     * node had to register again.
     *
     * @param credit the extra lease time that a gateway grants to nodes when it takes over their namespace. The
     *     extension can put a node's last-seen time in the future, so this method waits for a last-seen time later than
     *     now plus {@code credit}.
     */
    public static void awaitHeartbeats(List<MemberNode> members, RunningGateway owner, Duration credit) {
        Instant now = Instant.now().plus(credit);
        try (GatewayClient observer = GatewayClient.builder()
                .target(owner.target())
                .credentials(NodeCredentials.fromDirectory(members.getFirst().credentials))
                .build()) {
            awaitHeartbeats(members, observer, now);
        }
        assertThat(members)
                .allSatisfy(member -> assertThat(member.registrations)
                        .as("the node did not have to register again")
                        .hasSize(1));
    }

    private static void awaitHeartbeats(List<MemberNode> members, GatewayClient observer, Instant now) {
        await("a heartbeat from each node")
                .atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(GatewayException.class)
                .until(() -> {
                    List<Node> nodes = observer.nodes().nodes();
                    return nodes.size() == members.size()
                            && nodes.stream()
                                    .allMatch(node -> node.status() == NodeStatus.ACTIVE
                                            && node.lastSeen().isAfter(now));
                });
    }

    /**
     * Waits until the gateway has received a new heartbeat from this node, and returns the time waited. A heartbeat may
     * take up to half a second to show up in the node list that {@code observer} reads.
     */
    private Duration awaitHeartbeat(GatewayClient observer, Duration atMost) {
        Instant now = Instant.now();
        long startNanos = System.nanoTime();
        await("a heartbeat")
                .atMost(atMost)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(GatewayException.class)
                .until(() -> session.state() == SessionState.REGISTERED
                        && observer.nodes()
                                .find(session.nodeId())
                                .filter(node -> node.lastSeen().isAfter(now))
                                .isPresent());
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    @Override
    public void close() {
        client.close();
    }
}

package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.client.SessionState;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A node with the Java client, and what it was told. */
public final class MemberNode implements SessionListener, AutoCloseable {
    private final List<Registration> registrations = new CopyOnWriteArrayList<>();
    private final List<String> lost = new CopyOnWriteArrayList<>();
    private final List<String> failed = new CopyOnWriteArrayList<>();
    private final Path credentials;
    private final GatewayClient client;
    private final NodeSession session;

    public MemberNode(List<String> targets, Path credentials) {
        this(targets, credentials, NodeDescription.of("10.0.0.1", 5000));
    }

    public MemberNode(List<String> targets, Path credentials, NodeDescription node) {
        this.credentials = credentials;
        client = GatewayClient.builder()
                .targets(targets)
                .credentials(NodeCredentials.fromDirectory(credentials))
                .build();
        try {
            session = client.register(node, this);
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
    public void heartbeatLost(GatewayException why) {
        lost.add(String.valueOf(why.getMessage()));
        if (!why.code().equals("DEADLINE_EXCEEDED")) {
            failed.add(String.valueOf(why.getMessage()));
        }
    }

    public GatewayClient client() {
        return client;
    }

    public NodeSession session() {
        return session;
    }

    /** Returns all of them, the first one too. */
    public List<Registration> registrations() {
        return registrations;
    }

    /** Returns why, for each heartbeat that was not acknowledged. */
    public List<String> lostHeartbeats() {
        return lost;
    }

    /** Returns the {@link #lostHeartbeats} other than timeouts, which a stalled machine can cause at any time. */
    public List<String> failedHeartbeats() {
        return failed;
    }

    /** Waits for two heartbeat intervals at most, which is what an outage may cost after its end. */
    public Duration awaitMember(GatewayClient witness) {
        return awaitHeartbeat(
                witness, session.registration().heartbeatInterval().multipliedBy(2));
    }

    /** Waits for the next heartbeat. */
    public void awaitHeartbeat(GatewayClient witness) {
        awaitHeartbeat(witness, Duration.ofSeconds(30));
    }

    /**
     * Waits until the gateway that decides has heard from each of them after this moment, and none has to register anew.
     *
     * @param credit for how long it may say so after a takeover without having heard them
     */
    public static void awaitHeartbeats(List<MemberNode> members, RunningGateway deciding, Duration credit) {
        Instant now = Instant.now().plus(credit);
        try (GatewayClient witness = GatewayClient.builder()
                .target(deciding.target())
                .credentials(NodeCredentials.fromDirectory(members.get(0).credentials))
                .build()) {
            awaitHeartbeats(members, witness, now);
        }
        assertThat(members).allSatisfy(member -> assertThat(member.registrations)
                .as("it did not register anew")
                .hasSize(1));
    }

    private static void awaitHeartbeats(List<MemberNode> members, GatewayClient witness, Instant now) {
        await("a heartbeat of each node")
                .atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(GatewayException.class)
                .until(() -> {
                    List<Node> nodes = witness.nodes().nodes();
                    return nodes.size() == members.size()
                            && nodes.stream()
                                    .allMatch(node -> node.status() == NodeStatus.ACTIVE
                                            && node.lastSeen().isAfter(now));
                });
    }

    /** Until the gateway has heard from the node after this moment; it may say so half a second later. */
    private Duration awaitHeartbeat(GatewayClient witness, Duration atMost) {
        Instant now = Instant.now();
        long began = System.nanoTime();
        await("a heartbeat")
                .atMost(atMost)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(GatewayException.class)
                .until(() -> session.state() == SessionState.REGISTERED
                        && witness.nodes()
                                .find(session.nodeId())
                                .filter(node -> node.lastSeen().isAfter(now))
                                .isPresent());
        return Duration.ofNanos(System.nanoTime() - began);
    }

    @Override
    public void close() {
        client.close();
    }
}

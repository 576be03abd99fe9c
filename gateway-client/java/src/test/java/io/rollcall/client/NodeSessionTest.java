package io.rollcall.client;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.rollcall.client.internal.connection.ClientContext;
import io.rollcall.client.internal.connection.DueCheck;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.session.HeartbeatSender;
import io.rollcall.client.internal.session.LegacySession;
import io.rollcall.client.internal.session.RegisteredSession;
import io.rollcall.client.internal.session.SessionLoop;
import io.rollcall.client.internal.session.SessionOptions;
import io.rollcall.client.legacy.DiscoverySession;
import io.rollcall.client.legacy.GatewayDiscovery;
import io.rollcall.client.testing.FakeGateway;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a session against a fake gateway on a real socket, with a manually advanced clock. */
class NodeSessionTest {

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final NodeDescription NODE =
            NodeDescription.of("10.0.0.7", 5000).capabilities("raft").metadata(Map.of("zone", "a"));

    private final FakeGateway gateway = FakeGateway.start();
    private final GatewayClient client = gateway.client(7);
    private final ManualScheduler scheduler = new ManualScheduler();
    private final RecordingSessionListener listener = new RecordingSessionListener();

    NodeSessionTest() {
        gateway.heartbeatInterval(INTERVAL);
    }

    @AfterEach
    void close() {
        gateway.recover();
        client.close();
        gateway.close();
    }

    private NodeSession register() {
        return client.register(
                NODE.notLeaderEligible(),
                listener,
                Duration.ofSeconds(30),
                scheduler,
                new Random(1),
                RegisteredSession::new);
    }

    /** Registers as {@link GatewayDiscovery} does. */
    private DiscoverySession joinCluster(NodeDescription description) {
        return client.register(
                description,
                listener,
                Duration.ofSeconds(30),
                scheduler,
                new Random(2),
                (calls, loop) -> new LegacySession(calls, loop, new ManualScheduler()));
    }

    private SessionLoop newLoop() {
        ClientContext context = GatewayChannel.contextOf(client.channel());
        return new SessionLoop(context, NODE, SessionOptions.IN_MEMORY, listener, scheduler, new Random(1));
    }

    @Test
    void b8_aRegisteredNode_isNotLeaderEligible() {
        assertThat(client.register(NODE).registration().bootstrap()).isFalse();
        assertThat(client.nodes().find(7).orElseThrow().leaderEligible()).isFalse();
    }

    @Test
    void b8_aRegisteredNode_neverReceivesTheGrant_evenAfterAnUpdateAndAReset() {
        NodeSession session = register();
        session.update(NODE);
        gateway.reset();
        scheduler.runNext();

        assertThat(session.registration().epoch()).isEqualTo(2);
        assertThat(listener.bootstrapEpochs).isEmpty();
        assertThat(joinCluster(NODE).isBootstrap()).isTrue();
    }

    @Test
    void session_thatRegisters_isListedWithItsDescription() {
        DiscoverySession session = joinCluster(NODE);

        assertThat(session.nodeId()).isEqualTo(7);
        assertThat(session.isBootstrap()).isTrue();
        assertThat(session.registration().epoch()).isEqualTo(1);
        assertThat(session.registration().members()).isEmpty();
        assertThat(session.state()).isEqualTo(SessionState.REGISTERED);
        assertThat(client.nodes().nodes()).singleElement().satisfies(node -> {
            assertThat(node.host()).isEqualTo("10.0.0.7");
            assertThat(node.port()).isEqualTo(5000);
            assertThat(node.capabilities()).containsExactly("raft");
            assertThat(node.metadata()).containsEntry("zone", "a");
            assertThat(node.status()).isEqualTo(NodeStatus.ACTIVE);
        });
        assertThat(gateway.incarnations(7)).doesNotContain(0L);
    }

    @Test
    void heartbeat_followsEachRegistrationAndUpdateImmediately() {
        NodeSession session = register();
        assertImmediateHeartbeat(1);

        session.update(NODE.metadata(Map.of("zone", "b")));
        scheduler.runNext();
        assertImmediateHeartbeat(3);

        gateway.expire(7);
        scheduler.runNext();
        assertImmediateHeartbeat(4);
    }

    private void assertImmediateHeartbeat(int number) {
        assertThat(scheduler.delay()).isZero();
        scheduler.runNext();
        assertThat(gateway.heartbeatCount(7)).isEqualTo(number);
        assertThat(scheduler.delay()).isGreaterThanOrEqualTo(Duration.ofSeconds(9));
    }

    @Test
    void updateCheck_isAnsweredOnlyByAnAcknowledgedHeartbeat() {
        List<Duration> lookaheads = new ArrayList<>();
        List<DueCheck.Answer> answers = new ArrayList<>();
        GatewayChannel.contextOf(client.channel()).setUpdateChecks(time -> {
            lookaheads.add(time);
            return Optional.of(new DueCheck("1", ByteString.EMPTY, answers::add));
        });
        register();
        gateway.fail();
        scheduler.runNext();
        gateway.recover();
        gateway.expire(7);
        scheduler.runNext();
        assertThat(answers).isEmpty();

        scheduler.runNext();
        assertThat(answers).hasSize(1);
        assertThat(lookaheads).containsOnly(Duration.ofSeconds(11));
    }

    @Test
    void session_sendsHeartbeats_withinTenPercentOfTheGatewaysInterval() {
        register();
        scheduler.runNext();
        for (int heartbeat = 2; heartbeat <= 20; heartbeat++) {
            assertThat(scheduler.delay()).isBetween(Duration.ofSeconds(9), Duration.ofSeconds(11));
            scheduler.runNext();
            assertThat(gateway.heartbeatCount(7)).isEqualTo(heartbeat);
        }
    }

    /**
     * Verifies that a registration whose reply was lost is retried with the same session id (incarnation). The gateway
     * recognizes the retry by that id, and repeats its decision on whether the node must bootstrap the cluster (B1).
     */
    @Test
    void registration_whoseReplyWasLost_isRepeatedWithTheSameIncarnation() {
        gateway.loseReplies(2);

        DiscoverySession session = joinCluster(NODE);

        assertThat(gateway.incarnations(7)).hasSize(3);
        assertThat(gateway.incarnations(7).stream().distinct()).hasSize(1);
        assertThat(session.isBootstrap()).isTrue();
        assertThat(scheduler.sleeps()).hasSize(2);
    }

    @Test
    void session_whoseLeaseExpired_registersAgainWithANewIncarnation() {
        NodeSession session = register();
        gateway.expire(7);

        scheduler.runNext();

        assertThat(gateway.incarnations(7)).hasSize(2).doesNotHaveDuplicates();
        assertThat(session.registration().incarnation())
                .isEqualTo(gateway.incarnations(7).get(1));
        assertThat(session.state()).isEqualTo(SessionState.REGISTERED);
        assertThat(listener.callbacks).containsExactly("registered", "lease lost", "registered");
        scheduler.runNext();
        assertThat(gateway.heartbeatCount(7)).isEqualTo(1);
    }

    @Test
    void session_whoseGatewayLostItsState_registersAgain() {
        register();
        gateway.loseState();

        scheduler.runNext();

        assertThat(gateway.isRegistered(7)).isTrue();
        assertThat(gateway.incarnations(7)).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void session_thatWasReplaced_endsAndDoesNotRegisterAgain() {
        NodeSession session = register();
        gateway.replace(7);

        scheduler.runNext();

        assertThat(session.state()).isEqualTo(SessionState.REPLACED);
        assertThat(listener.callbacks).containsExactly("registered", "replaced");
        assertThat(scheduler.isIdle()).isTrue();
        assertThat(gateway.incarnations(7)).hasSize(1);
        session.close();
        assertThat(gateway.isRegistered(7)).as("the successor stays registered").isTrue();
    }

    @Test
    void session_thatWasRemoved_endsAndDoesNotRegisterAgain() {
        NodeSession session = register();
        gateway.evict(7);

        scheduler.runNext();

        assertThat(session.state()).isEqualTo(SessionState.EVICTED);
        assertThat(listener.callbacks).containsExactly("registered", "evicted");
        assertThat(scheduler.isIdle()).isTrue();
        assertThat(gateway.incarnations(7)).hasSize(1);
    }

    /** Verifies that a session registers again when a heartbeat response carries a higher epoch (B5). */
    @Test
    void session_thatSeesAHigherEpochInAHeartbeat_registersAgain() {
        NodeSession session = register();
        gateway.incrementEpoch();

        scheduler.runNext();

        assertThat(session.registration().epoch()).isEqualTo(2);
        assertThat(gateway.incarnations(7)).hasSize(2).doesNotHaveDuplicates();
    }

    /**
     * Verifies that a session registers again as soon as any other call on the same client returns a higher epoch (B5).
     * The session must not wait for its next scheduled heartbeat.
     */
    @Test
    void session_whoseClientSeesAHigherEpoch_sendsAHeartbeatImmediately() {
        NodeSession session = register();
        gateway.incrementEpoch();

        client.nodes();

        assertThat(scheduler.delay()).isZero();
        scheduler.runNext();
        assertThat(session.registration().epoch()).isEqualTo(2);
    }

    @Test
    void session_thatIsClosed_removesItsNode() {
        NodeSession session = register();

        session.close();
        session.close();

        assertThat(gateway.isRegistered(7)).isFalse();
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThat(scheduler.isIdle()).isTrue();
    }

    @Test
    void session_closedDuringAnOutage_doesNotThrow() {
        NodeSession session = register();
        gateway.fail();

        session.close();

        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
    }

    @Test
    void session_closedByAnInterruptedThread_removesItsNodeAndKeepsTheInterrupt() {
        NodeSession session = register();

        Thread.currentThread().interrupt();
        session.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(gateway.isRegistered(7)).isFalse();
    }

    @Test
    void client_thatCloses_closesItsSessions() {
        NodeSession session = register();

        client.close();

        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThat(gateway.isRegistered(7)).isFalse();
    }

    @Test
    void session_inAnOutage_reportsWhenItBegan() {
        NodeSession session = register();
        assertThat(session.disconnectedSince()).isEmpty();
        Instant before = Instant.now();
        gateway.fail();
        scheduler.runNext();
        Optional<Instant> since = session.disconnectedSince();
        assertThat(since).hasValueSatisfying(start -> assertThat(start).isBetween(before, Instant.now()));
        scheduler.runNext();
        assertThat(session.disconnectedSince())
                .as("the beginning of the outage")
                .isEqualTo(since);
        assertThat(session.state()).isEqualTo(SessionState.DISCONNECTED);
        assertThat(session.state().isTerminal()).isFalse();
        gateway.recover();
        scheduler.runNext();
        assertThat(session.disconnectedSince()).isEmpty();
        assertThat(session.state()).isEqualTo(SessionState.REGISTERED);
    }

    @Test
    void session_chosenToBootstrapAfterAReset_notifiesItsListener() {
        joinCluster(NODE);
        gateway.reset();
        scheduler.runNext();
        assertThat(listener.bootstrapEpochs).containsExactly(1L, 2L);
    }

    @Test
    void session_thatIsUpdated_keepsItsIncarnation_andLaterRegistersWithTheNewDetails() {
        NodeSession session = register();
        NodeDescription moved = NodeDescription.of("10.0.0.9", 9000).metadata(Map.of("zone", "b"));
        session.update(moved);
        scheduler.runNext();
        assertThat(gateway.incarnations(7))
                .hasSize(2)
                .containsOnly(session.registration().incarnation());
        assertThat(client.nodes().find(7)).hasValueSatisfying(node -> {
            assertThat(node.port()).isEqualTo(9000);
            assertThat(node.metadata()).containsEntry("zone", "b");
        });
        gateway.expire(7);
        scheduler.runNext();
        assertThat(client.nodes().find(7)).map(Node::port).contains(9000);
        session.close();
        assertThatThrownBy(() -> session.update(moved))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("has ended with state CLOSED");
    }

    @Test
    void session_inAnOutage_backsOff_andReportsTheOutageAndRecovery() {
        try (ClientLog log = new ClientLog()) {
            NodeSession session = register();
            gateway.fail();

            scheduler.runNext();
            assertThat(scheduler.delay()).isLessThanOrEqualTo(Duration.ofMillis(250));
            for (int failure = 0; failure < 9; failure++) {
                scheduler.runNext();
            }
            assertThat(scheduler.delay()).isBetween(INTERVAL.dividedBy(2), INTERVAL);
            gateway.recover();
            scheduler.runNext();

            assertThat(listener.callbacks).containsExactly("registered", "outage UNAVAILABLE", "recovered");
            assertThat(gateway.heartbeatCount(7)).isEqualTo(1);
            assertThat(session.state()).isEqualTo(SessionState.REGISTERED);
            assertThat(scheduler.delay()).isGreaterThanOrEqualTo(Duration.ofSeconds(9));
            gateway.fail();
            scheduler.runNext();
            assertThat(scheduler.delay())
                    .as("the backoff is reset for the next outage")
                    .isLessThanOrEqualTo(Duration.ofMillis(250));
            assertThat(log.messages).containsOnlyOnce("Node 7 has reconnected to the gateway");
        }
    }

    /**
     * Verifies that a session keeps retrying after its token is refused, because the token file may be renewed later.
     */
    @Test
    void runningSession_thatIsRefused_reportsAnOutageAndKeepsRetrying() {
        register();
        gateway.refuse(Status.Code.UNAUTHENTICATED, "TOKEN_EXPIRED");
        scheduler.runNext();
        gateway.recover();
        long refused = scheduler.nanoTime();
        while (gateway.heartbeatCount(7) == 0) {
            scheduler.runNext();
        }

        assertThat(Duration.ofNanos(scheduler.nanoTime() - refused))
                .isBetween(Duration.ofSeconds(10), Duration.ofSeconds(20));
        assertThat(listener.callbacks).containsExactly("registered", "outage UNAUTHENTICATED", "recovered");
        assertThat(gateway.heartbeatCount(7)).isEqualTo(1);
    }

    @Test
    void session_thatRegistersAgainAndLosesTheReply_reusesTheIncarnation() {
        NodeSession session = register();
        gateway.expire(7);
        gateway.loseRegistrationReplies(1);

        scheduler.runNext();
        assertThat(session.state()).isEqualTo(SessionState.REJOINING);
        scheduler.runNext();

        List<Long> incarnations = gateway.incarnations(7);
        assertThat(incarnations).hasSize(3);
        assertThat(incarnations.get(1)).isNotEqualTo(incarnations.get(0)).isEqualTo(incarnations.get(2));
        assertThat(session.state()).isEqualTo(SessionState.REGISTERED);
    }

    /**
     * Verifies that a retried registration does not displace a newer process. In this test, the gateway applies a
     * registration, but the response is lost. Before the session retries, another process registers as the same node.
     */
    @Test
    void sessionInDoubt_thatFindsItselfReplaced_doesNotDisplaceItsSuccessor() {
        NodeSession session = register();
        gateway.loseState();
        loseTheReplyToTheNextRegistration();
        gateway.replace(7);

        scheduler.runNext();

        assertThat(session.state()).isEqualTo(SessionState.REPLACED);
        assertThat(listener.callbacks).endsWith("replaced");
    }

    @Test
    void sessionInDoubt_thatFindsItselfExpired_usesANewIncarnation() {
        NodeSession session = register();
        gateway.loseState();
        loseTheReplyToTheNextRegistration();
        gateway.expire(7);

        scheduler.runNext();

        assertThat(session.state()).isEqualTo(SessionState.REGISTERED);
        List<Long> incarnations = gateway.incarnations(7);
        assertThat(incarnations).hasSize(4);
        assertThat(incarnations.get(1)).as("the retry reuses the incarnation").isEqualTo(incarnations.get(2));
        assertThat(incarnations.get(3))
                .as("the final attempt uses a new incarnation")
                .isNotIn(incarnations.get(0), incarnations.get(2));
    }

    private void loseTheReplyToTheNextRegistration() {
        gateway.loseRegistrationReplies(1);
        scheduler.runNext();
        assertThat(gateway.incarnations(7)).hasSize(2);
    }

    @Test
    void registration_thatIsPermanentlyRefused_isNotRetried() {
        for (Status.Code code : List.of(
                Status.Code.UNAUTHENTICATED,
                Status.Code.PERMISSION_DENIED,
                Status.Code.INVALID_ARGUMENT,
                Status.Code.FAILED_PRECONDITION)) {
            gateway.refuse(code, "SOME_REASON");

            assertThatThrownBy(this::register).isInstanceOfSatisfying(GatewayException.class, refused -> {
                assertThat(refused.code()).isEqualTo(code.name());
                assertThat(refused.reason()).contains("SOME_REASON");
                assertThat(refused)
                        .hasMessage("gateway " + gateway.target() + ": " + code
                                + " (SOME_REASON): refused by the fake gateway");
            });
            assertThat(scheduler.sleeps()).isEmpty();
        }
    }

    @Test
    void registration_whileTheGatewayIsUnavailable_failsAfterTheTimeout() {
        gateway.fail();

        assertThatThrownBy(this::register)
                .isInstanceOfSatisfying(
                        GatewayException.class,
                        failure -> assertThat(failure.code()).isEqualTo("UNAVAILABLE"));

        Duration slept = scheduler.sleeps().stream().reduce(Duration.ZERO, Duration::plus);
        assertThat(slept).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(30));
        assertThat(scheduler.sleeps()).allMatch(pause -> pause.compareTo(Duration.ofSeconds(5)) <= 0);
    }

    @Test
    void fakeGateway_distinguishesNodeZeroFromNoLeader() {
        try (GatewayClient zero = GatewayClient.builder()
                .target(gateway.target())
                .plaintextForTests(0)
                .build()) {
            DiscoverySession session = new DiscoveryNode(zero).joinCluster(NODE.memberOfEpoch(1));
            assertThat(client.nodes().find(0)).isPresent();
            assertThat(client.leader().leader()).isEmpty();
            assertThat(client.stats().leaderId()).isEmpty();

            assertThat(session.reportLeader(0, OptionalLong.of(1)).leaderId()).hasValue(0);
            assertThat(client.stats().leaderId()).hasValue(0);
        }
    }

    @Test
    void leaderReport_returnsTheRecordedState_whetherAcceptedOrNot() {
        DiscoverySession session = joinCluster(NODE);

        assertThat(session.reportLeader(7, OptionalLong.of(3)))
                .isEqualTo(new LeaderReport(true, OptionalInt.of(7), 3, ""));

        LeaderReport outdated = session.reportLeader(7, OptionalLong.of(2));
        assertThat(outdated.accepted()).isFalse();
        assertThat(outdated.term()).isEqualTo(3);
        assertThat(outdated.message()).contains("expected");
        assertThat(client.leader().leader())
                .hasValueSatisfying(node -> assertThat(node.id()).isEqualTo(7));
        assertThat(client.stats().leaderId()).hasValue(7);
    }

    /**
     * Verifies that a gateway that has lost its state does not choose an existing cluster member as the bootstrap node.
     * If a member could be chosen, restarting an in-memory gateway would create a second cluster (B2).
     */
    @Test
    void memberOfABootstrappedCluster_thatRegistersAgain_isNeverTheBootstrapNode() {
        DiscoverySession session = joinCluster(NODE);
        session.reportLeader(7, OptionalLong.of(1));
        gateway.loseState();

        scheduler.runNext();

        assertThat(gateway.claimedEpochs(7)).containsExactly(0L, 1L);
        assertThat(session.isBootstrap()).isFalse();
    }

    @Test
    void b5_aMemberWhoseSessionIsEndedByAReset_doesNotRegisterAgain() {
        DiscoverySession session = joinCluster(NODE.memberOfEpoch(1));
        assertThat(session.isBootstrap()).isFalse();
        gateway.reset();

        scheduler.runNext();

        assertThat(gateway.claimedEpochs(7)).containsExactly(1L);
        assertThat(session.state()).isEqualTo(SessionState.EPOCH_ENDED);
        assertThat(listener.callbacks).containsExactly("registered", "epoch ended");
        assertThat(scheduler.isIdle()).isTrue();
    }

    @Test
    void b5_aMemberThatSeesAHigherEpoch_isRefused_andRemovesItsEntry() {
        DiscoverySession session = joinCluster(NODE);
        session.markJoined();
        gateway.incrementEpoch();

        scheduler.runNext();

        assertThat(gateway.claimedEpochs(7)).containsExactly(0L, 1L);
        assertThat(session.state()).isEqualTo(SessionState.EPOCH_ENDED);
        assertThat(gateway.isRegistered(7)).isFalse();
    }

    @Test
    void b7_theFirstRegistrationOfAMemberOfAnEndedEpoch_failsImmediately() {
        gateway.incrementEpoch();

        assertThatThrownBy(() -> joinCluster(NODE.memberOfEpoch(1))).hasMessageContaining("EPOCH_ENDED");
        assertThat(gateway.incarnations(7)).hasSize(1);
    }

    @Test
    void b7_anUpdateByAMemberOfAnEndedEpoch_endsTheSession() {
        DiscoverySession session = joinCluster(NODE.memberOfEpoch(1));
        gateway.incrementEpoch();

        session.update(NODE);

        assertThat(scheduler.delay()).isZero();
        scheduler.runNext();
        assertThat(session.state()).isEqualTo(SessionState.EPOCH_ENDED);
    }

    @Test
    void aHeartbeatThatIsRequestedDuringAStep_isNotPostponed() {
        SessionLoop loop = newLoop();
        loop.startJoining(loop::sendHeartbeatSoon);

        scheduler.runNext();
        assertThat(scheduler.delay()).isZero();
        scheduler.runNext();
        assertThat(scheduler.delay()).isGreaterThanOrEqualTo(Duration.ofSeconds(9));
    }

    @Test
    void b4_theConnectedTime_startsAgainAfterAnOutage_andWithANewSession() {
        SessionLoop loop = newLoop();
        loop.startJoining(() -> {});
        for (int step = 0; step < 4; step++) {
            scheduler.runNext();
        }
        assertThat(loop.connectedFor()).isGreaterThan(INTERVAL);

        gateway.fail();
        scheduler.runNext();
        assertThat(loop.connectedFor()).isZero();
        gateway.recover();
        scheduler.runNext();
        assertThat(loop.connectedFor()).isZero();
        scheduler.runNext();
        assertThat(loop.connectedFor()).isPositive();

        gateway.expire(7);
        scheduler.runNext();
        assertThat(loop.connectedFor()).isZero();
    }

    @Test
    void b3_aReadyReportOfThePreviousSession_doesNotMakeTheNodeAMember() {
        SessionLoop loop = newLoop();
        loop.startJoining(() -> {});
        scheduler.runNext();
        long first = loop.incarnation();
        gateway.expire(7);
        scheduler.runNext();

        assertThat(loop.markReady(first, 1)).isFalse();

        gateway.expire(7);
        scheduler.runNext();
        assertThat(gateway.claimedEpochs(7)).containsExactly(0L, 0L, 0L);
    }

    @Test
    void listener_thatThrows_doesNotStopTheSession() {
        SessionListener throwingListener = new SessionListener() {
            @Override
            public void registered(Registration registration) {
                throw new IllegalStateException("listener failure");
            }
        };
        client.register(
                NODE.notLeaderEligible(),
                throwingListener,
                Duration.ofSeconds(30),
                scheduler,
                new Random(1),
                RegisteredSession::new);

        scheduler.runNext();

        assertThat(gateway.heartbeatCount(7)).isEqualTo(1);
    }

    @Test
    void session_sendsAllHeartbeatsOnOneStream() {
        register();
        for (int heartbeat = 1; heartbeat <= 5; heartbeat++) {
            scheduler.runNext();
        }
        assertThat(gateway.heartbeatCount(7)).isEqualTo(5);
        assertThat(gateway.requestedStreamCount()).isEqualTo(1);
        assertThat(gateway.openStreamCount()).isEqualTo(1);
    }

    @Test
    void session_thatIsClosed_removesItsNode_andThenClosesItsStream() {
        NodeSession session = register();
        scheduler.runNext();
        session.close();
        assertThat(gateway.isRegistered(7)).isFalse();
        await().until(() -> gateway.openStreamCount() == 0);
    }

    @Test
    void session_whoseStreamBreaks_reopensItPromptly_withoutReportingAnOutage() {
        register();
        scheduler.runNext();
        scheduler.runNext();
        gateway.breakStreams();
        await().until(() -> scheduler.delay().compareTo(Duration.ofMillis(250)) <= 0);
        scheduler.runNext();
        assertThat(gateway.heartbeatCount(7)).isEqualTo(3);
        assertThat(gateway.requestedStreamCount()).isEqualTo(2);
        assertThat(gateway.openStreamCount()).isEqualTo(1);
        assertThat(listener.callbacks).containsExactly("registered");
        assertThat(scheduler.delay()).isGreaterThanOrEqualTo(Duration.ofSeconds(9));
    }

    @Test
    void heartbeat_whoseStreamFails_isRetriedAsAUnaryCall() {
        register();
        gateway.loseReplies(1);
        scheduler.runNext();
        assertThat(gateway.heartbeatCount(7))
                .as("two heartbeats, including the one whose response was lost")
                .isEqualTo(2);
        assertThat(listener.callbacks).containsExactly("registered");
        scheduler.runNext();
        assertThat(gateway.requestedStreamCount()).isEqualTo(2);
    }

    /**
     * Verifies that the client falls back to unary heartbeats with a legacy gateway, which does not support streams.
     * The client periodically tries a stream again, in case a proxy has been reconfigured.
     */
    @Test
    void session_withALegacyGateway_sendsUnaryHeartbeats() {
        gateway.serveStreams(false);
        register();
        for (int heartbeat = 1; heartbeat <= 1 + HeartbeatSender.UNARY_CALLS_BEFORE_STREAM_RETRY; heartbeat++) {
            scheduler.runNext();
            assertThat(gateway.heartbeatCount(7)).isEqualTo(heartbeat);
            assertThat(gateway.requestedStreamCount()).isEqualTo(1);
        }
        gateway.serveStreams(true);
        scheduler.runNext();
        scheduler.runNext();
        assertThat(gateway.requestedStreamCount()).isEqualTo(2);
        assertThat(gateway.openStreamCount()).isEqualTo(1);
        assertThat(listener.callbacks).containsExactly("registered");
    }

    @Test
    void session_whoseStreamsKeepBreaking_sendsUnaryHeartbeats() {
        register();
        for (int broken = 1; broken <= HeartbeatSender.MAX_SHORT_LIVED_STREAMS; broken++) {
            scheduler.runNext();
            assertThat(gateway.requestedStreamCount()).isEqualTo(broken);
            gateway.breakStreams();
            await().until(() -> scheduler.delay().compareTo(Duration.ofSeconds(2)) < 0);
        }
        scheduler.runNext();
        scheduler.runNext();
        assertThat(gateway.heartbeatCount(7)).isEqualTo(HeartbeatSender.MAX_SHORT_LIVED_STREAMS + 2);
        assertThat(gateway.requestedStreamCount()).isEqualTo(HeartbeatSender.MAX_SHORT_LIVED_STREAMS);
    }

    /**
     * Verifies that a session registers again after its lease has expired (T2). The gateway reports the expiry by
     * sending {@code not_found} on the heartbeat stream, and then closes the stream. Closing the stream must not
     * trigger an early heartbeat. Nor does the registration, because the session ended at its first heartbeat.
     */
    @Test
    void session_thatGetsNotFoundOnAStream_registersAgain_andIgnoresTheStreamClosing() {
        register();
        gateway.expire(7);
        scheduler.runNext();
        assertThat(gateway.incarnations(7)).hasSize(2).doesNotHaveDuplicates();
        await().until(() -> gateway.openStreamCount() == 0);
        assertThat(scheduler.delay()).isGreaterThanOrEqualTo(Duration.ofSeconds(9));
        scheduler.runNext();
        assertThat(gateway.heartbeatCount(7)).isEqualTo(1);
        assertThat(gateway.requestedStreamCount()).isEqualTo(2);
    }

    @Test
    void update_insideTheRegisteredCallback_doesNotRunTheCallbackAgain() {
        List<NodeSession> sessions = new ArrayList<>();
        List<Registration> registrations = new ArrayList<>();
        SessionListener updating = new SessionListener() {
            @Override
            public void registered(Registration registration) {
                registrations.add(registration);
                sessions.forEach(session -> session.update(NODE.capabilities("updated")));
            }
        };
        sessions.add(client.register(
                NODE.notLeaderEligible(),
                updating,
                Duration.ofSeconds(30),
                scheduler,
                new Random(1),
                RegisteredSession::new));
        gateway.expire(7);
        scheduler.runNext();

        scheduler.runNext();
        assertThat(registrations).hasSize(2);
        assertThat(client.nodes().find(7).orElseThrow().capabilities()).containsExactly("updated");
    }
}

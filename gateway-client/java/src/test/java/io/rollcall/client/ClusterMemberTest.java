package io.rollcall.client;

import static io.rollcall.client.Eventually.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.session.SessionLoop;
import io.rollcall.client.internal.session.SessionOptions;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.v1.UpdateLeaderResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link ClusterMember} against a fake gateway. ClusterMemberIT uses a real one. */
class ClusterMemberTest {
    private static final NodeDescription NODE = NodeDescription.of("10.0.0.7", 5000);
    private static final Duration FAST = Duration.ofMillis(20);

    private final FakeGateway gateway = FakeGateway.start();
    private final RecordingSessionListener listener = new RecordingSessionListener();
    private final List<GatewayClient> clients = new ArrayList<>();

    @TempDir
    private Path disk;

    ClusterMemberTest() {
        // No test can then depend on a scheduled heartbeat, unless it sets a shorter interval.
        gateway.heartbeatInterval(Duration.ofHours(1));
    }

    @AfterEach
    void close() {
        gateway.recover();
        clients.forEach(GatewayClient::close);
        gateway.close();
    }

    @Test
    void aMember_receivesTheNodesOnlyInItsWatch() throws Exception {
        becomeReady(inMemory(1));
        CompletableFuture<Registration> first = new CompletableFuture<>();
        GatewayClient client = gateway.client(2);
        clients.add(client);

        ClusterMember member = client.join(NODE, new SessionListener() {
            @Override
            public void registered(Registration registration) {
                first.complete(registration);
            }
        });

        assertThat(member.awaitStart(TIMEOUT).members()).extracting(Node::id).containsExactly(1);
        until(first::isDone);
        assertThat(first.join().members()).isEmpty();
    }

    @Test
    void withoutAGateway_aNewMemberWaits_andRegistersInTheBackground() throws Exception {
        gateway.fail();
        ClusterMember member = inMemory(1);
        until(() -> listener.callbacks.contains("outage UNAVAILABLE"));

        assertThatThrownBy(() -> member.awaitStart(Duration.ZERO))
                .isInstanceOf(TimeoutException.class)
                .hasMessageContainingAll("node 1 is still waiting for the gateway", "UNAVAILABLE");

        gateway.recover();
        assertThat(member.awaitStart(TIMEOUT)).isEqualTo(bootstrap(1));
    }

    @Test
    void withoutAGateway_aMemberThatHasBeenReadyRestartsFromItsDisk() throws Exception {
        Files.writeString(epochFile(), "epoch=3 state=ready\n");
        gateway.fail();
        ClusterMember member = onDisk(1);

        ClusterStart start = member.awaitStart(Duration.ZERO);
        member.reportReady(start, Duration.ZERO);
        member.reportLeader(1, OptionalLong.of(4));

        assertThat(start).isEqualTo(new ClusterStart(3, false, true, List.of()));
        gateway.recover();
        until(() -> member.view().flatMap(ClusterView::leader).isPresent());
        assertThat(gateway.claimedEpochs(1)).containsExactly(3L);
    }

    @Test
    void aMemberThatHasBeenReady_repeatsARefusedReport_whileItsSessionLasts() throws Exception {
        Files.writeString(epochFile(), "epoch=3 state=ready\n");
        ClusterMember member = onDisk(1);
        // The fake would refuse the first heartbeat too, which would end the session.
        until(() -> gateway.heartbeatCount(1) > 0
                && member.view().flatMap(view -> view.find(1)).isPresent());
        gateway.refuse(Status.Code.FAILED_PRECONDITION, "EPOCH_ENDED");

        member.reportReady(member.awaitStart(Duration.ZERO), Duration.ZERO);
        until(() -> gateway.refusalCount() > 0);
        gateway.recover();

        until(() -> !member.view().orElseThrow().readyMembers().isEmpty());
    }

    @Test
    void closingBetweenTwoEpochs_removesThePreviousSession() throws Exception {
        AtomicBoolean isThrottled = new AtomicBoolean();
        ClientInterceptor throttle = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                if (isThrottled.get() && "RegisterNode".equals(method.getBareMethodName())) {
                    throw Status.RESOURCE_EXHAUSTED.asRuntimeException();
                }
                return next.newCall(method, options);
            }
        };
        ClusterMember holder = inMemory(1);
        holder.awaitStart(TIMEOUT);
        GatewayClient client = GatewayClient.builder()
                .target(gateway.target())
                .plaintextForTests(2)
                .intercept(throttle)
                .build();
        clients.add(client);
        ClusterMember waiting = client.join(NODE);
        until(() -> waiting.state() == SessionState.REGISTERED);
        isThrottled.set(true);
        holder.close();
        until(() -> waiting.state() == SessionState.REJOINING);

        waiting.close();

        assertThat(gateway.isRegistered(2)).isFalse();
    }

    @Test
    void b3_aStartThatThrows_releasesTheGrant() throws Exception {
        ClusterMember first = inMemory(1);

        assertThatThrownBy(() -> first.start(_ -> {
                    throw new IOException("port in use");
                }))
                .hasMessage("port in use");

        assertThat(gateway.isRegistered(1)).isFalse();
        assertThat(first.awaitEnd()).isEqualTo(SessionState.CLOSED);
        assertThat(inMemory(2).awaitStart(TIMEOUT)).isEqualTo(bootstrap(2));
    }

    @Test
    void b3_aStartWhoseEpochEnds_failsAndClosesTheMember() {
        ClusterMember member = inMemory(1);

        assertThatThrownBy(() -> member.start(_ -> gateway.incrementEpoch())).isInstanceOf(EpochEndedException.class);

        assertThat(member.state()).isEqualTo(SessionState.CLOSED);
    }

    @Test
    void b5_aStartedMember_isReady_untilItsEpochEnds() throws Exception {
        ClusterMember member = onDisk(1);
        member.start(_ -> assertThat(epochFile()).hasContent("epoch=1 state=bootstrapping"));
        assertThat(epochFile()).hasContent("epoch=1 state=ready");

        gateway.reset();

        assertThat(member.awaitEnd()).isEqualTo(SessionState.EPOCH_ENDED);
    }

    @Test
    void aRefusedFirstRegistration_endsTheWait() {
        gateway.refuse(Status.Code.UNAUTHENTICATED, "TOKEN_EXPIRED");

        assertThatThrownBy(() -> inMemory(1).awaitStart(TIMEOUT))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("TOKEN_EXPIRED");
    }

    @Test
    void b3_theEpochFile_recordsEachStepBeforeTheCallReturns() throws Exception {
        ClusterMember first = onDisk(1);
        ClusterStart start = first.awaitStart(TIMEOUT);
        assertThat(epochFile()).hasContent("epoch=1 state=bootstrapping");
        first.reportReady(start, TIMEOUT);
        assertThat(epochFile()).hasContent("epoch=1 state=ready");

        EpochFile.in(disk).delete();
        ClusterStart join = onDisk(2).awaitStart(TIMEOUT);

        assertThat(epochFile()).hasContent("epoch=1 state=joining");
        assertThat(join.members())
                .singleElement()
                .satisfies(node -> assertThat(node.incarnation())
                        .isEqualTo(gateway.incarnations(1).getFirst()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "epoch=0 state=ready", "epoch=3 state=rea", "epoch=99999999999999999999 state=ready"})
    void aDamagedEpochFile_isAnError_andIsKept(String content) throws IOException {
        Files.writeString(epochFile(), content);

        assertThatThrownBy(() -> onDisk(1))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageStartingWith(epochFile() + " is damaged");
        assertThat(epochFile()).hasContent(content);
    }

    @Test
    void b3_aBootstrapNodeWithADiskWhoseEpochEnded_isNotToldToRestartAgain() throws Exception {
        ClusterMember member = onDisk(1);
        ClusterStart start = member.awaitStart(TIMEOUT);

        gateway.expire(1);

        until(() -> member.hasEnded(start));
        assertThatThrownBy(() -> member.awaitStart(TIMEOUT))
                .isInstanceOfSatisfying(
                        EpochEndedException.class,
                        e -> assertThat(e.hasBeenReady()).isFalse());
        assertThat(gateway.claimedEpochs(1)).containsExactly(0L, 0L);
    }

    @Test
    void b5_aStartWhoseReadyReportWasRefused_isNotOfferedAgain() throws Exception {
        ClusterMember member = inMemory(1);
        ClusterStart start = member.awaitStart(TIMEOUT);
        // A late first heartbeat would reveal the new epoch.
        until(() -> gateway.heartbeatCount(1) > 0
                && member.view().flatMap(view -> view.find(1)).isPresent());
        gateway.skipChange(); // The watch misses the new epoch.
        gateway.incrementEpoch();

        assertThatThrownBy(() -> member.reportReady(start, TIMEOUT)).isInstanceOf(EpochEndedException.class);

        assertThat(member.hasEnded(start)).isTrue();
        assertThatThrownBy(() -> member.awaitStart(Duration.ZERO)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void b5_theLeaderReportOfAnEndedEpoch_isNotSent() throws Exception {
        ClusterMember member = inMemory(1);
        ClusterStart first = member.awaitStart(TIMEOUT);
        member.reportLeader(1, OptionalLong.of(9));
        gateway.expire(1);
        until(() -> member.hasEnded(first));

        assertThat(becomeReady(member)).isEqualTo(bootstrap(2));

        assertFirstLeaderReportIsTheNextOne(member);
    }

    @Test
    void b7_aGrantThatIsVoidedInTheSameEpoch_takesItsLeaderReportWithIt() throws Exception {
        ClusterMember member = inMemory(1);
        ClusterStart voided = member.awaitStart(TIMEOUT);
        member.reportLeader(1, OptionalLong.of(9));

        new DiscoveryNode(client(2)).joinCluster(NODE.memberOfEpoch(1));

        assertThatThrownBy(() -> member.reportReady(voided, TIMEOUT)).isInstanceOf(EpochEndedException.class);
        assertThat(becomeReady(member).members()).extracting(Node::id).containsExactly(2);
        assertFirstLeaderReportIsTheNextOne(member);
    }

    /** A pending report would be sent in the same step as the ready report, and its term would lock out term 1. */
    private void assertFirstLeaderReportIsTheNextOne(ClusterMember member) {
        until(() -> member.view().isPresent()); // A bootstrap node starts without waiting for its watch.
        until(() -> member.view().orElseThrow().readyMembers().stream().anyMatch(node -> node.id() == 1));
        member.reportLeader(1, OptionalLong.of(1));
        until(() -> member.view().flatMap(ClusterView::leader).isPresent());
        assertThat(member.view().orElseThrow().term()).isEqualTo(1);
    }

    @Test
    void b1_aBootstrapNodeThatIsReady_isNotToldToBootstrapAgain() throws Exception {
        ClusterMember member = inMemory(1);
        becomeReady(member);

        assertThatThrownBy(() -> member.awaitStart(Duration.ZERO)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void aLeaderReportWithATerm_isRepeatedOnlyAfterARegistration_evenAfterTheRegistryWasLost() throws Exception {
        gateway.heartbeatInterval(FAST);
        GatewayClient reader = closeLater(WithoutTimeouts.client(gateway, 1).build());
        ClusterMember member = reader.join(NODE);
        becomeReady(member);
        awaitProcessedRegistration();
        member.reportLeader(1, OptionalLong.of(5));
        until(() -> reader.leader().leader().isPresent());
        awaitHeartbeats(6);
        assertThat(gateway.leaderReportCount())
                .as("a report that races with the ready step is sent twice")
                .isBetween(1, 2);

        gateway.expire(1);
        until(() -> reader.leader().leader().isPresent());
        gateway.loseState();
        until(() -> reader.leader().leader().isPresent());

        assertThat(gateway.claimedEpochs(1)).containsExactly(0L, 1L, 1L);
        assertThat(reader.nodes().find(1)).map(Node::joining).contains(false);
    }

    @Test
    void l5_aLeaderReportWithoutATerm_isRepeatedUntilItIsCleared() throws Exception {
        gateway.heartbeatInterval(FAST);
        AtomicReference<ClusterMember> joined = new AtomicReference<>();
        // Clear the report while a repetition is in flight. If one were just starting, it would carry the withdrawal,
        // which would then be sent twice.
        ReplyTap clearAfterThirdReport = reply -> {
            if (reply instanceof UpdateLeaderResponse && gateway.leaderReportCount() == 3) {
                joined.get().clearLeaderReport();
            }
        };
        GatewayClient client = closeLater(WithoutTimeouts.client(gateway, 1)
                .intercept(clearAfterThirdReport)
                .build());
        ClusterMember member = client.join(NODE);
        joined.set(member);
        becomeReady(member);
        awaitProcessedRegistration();

        member.reportLeader(1, OptionalLong.empty());
        until(() -> gateway.leaderReportCount() >= 3 && client.leader().leader().isEmpty());

        int sent = gateway.leaderReportCount();
        awaitHeartbeats(5);
        assertThat(gateway.leaderReportCount()).isEqualTo(sent);
    }

    @Test
    void b9_anUnreadyMember_staysUnreadyInANewRegistry_andLeadsAgainWhenItIsReady() throws Exception {
        gateway.heartbeatInterval(FAST);
        GatewayClient reader = closeLater(WithoutTimeouts.client(gateway, 1).build());
        ClusterMember member = reader.join(NODE, EpochFile.in(disk), listener);
        assertThatThrownBy(() -> member.setReady(false)).hasMessageContaining("has never been ready");
        becomeReady(member);
        member.reportLeader(1, OptionalLong.of(5));
        until(() -> member.view().flatMap(ClusterView::leader).isPresent());

        member.setReady(false);

        until(() -> member.view().flatMap(ClusterView::leader).isEmpty());
        assertThat(member.view().orElseThrow().readyMembers()).isEmpty();
        gateway.loseState();
        until(() -> gateway.isRegistered(1));
        assertThat(reader.nodes().find(1)).map(Node::unready).contains(true);
        assertThat(gateway.claimedEpochs(1)).containsExactly(0L, 1L);
        assertThat(epochFile()).hasContent("epoch=1 state=ready");

        member.setReady(true);

        until(() -> reader.leader().leader().isPresent());
    }

    @Test
    void anUnreadyReason_survivesUpdatesAndALostRegistry_untilTheNextCall() throws Exception {
        gateway.heartbeatInterval(FAST);
        ClusterMember member = inMemory(1);
        becomeReady(member);
        NodeDescription node = NodeDescription.of("10.0.0.1", 5000);
        String key = "rollcall.unready-reason";

        member.setReady(false, "a\nb\ud800" + "x".repeat(2_000));
        awaitListed(true, Map.of(key, "a?b?" + "x".repeat(196) + "…"));
        member.setReady(false);
        awaitListed(true, Map.of());
        member.setReady(false, "no peers");
        member.update(node.metadata(Map.of("zone", "a")));
        awaitListed(true, Map.of(key, "no peers", "zone", "a"));
        gateway.loseState();
        awaitListed(true, Map.of(key, "no peers", "zone", "a"));
        member.setReady(true, "no peers");
        awaitListed(false, Map.of("zone", "a"));

        Map<String, String> full = IntStream.range(0, 64).boxed().collect(Collectors.toMap(i -> "k" + i, _ -> ""));
        member.update(node.metadata(full));
        member.setReady(false, "no room");
        awaitListed(true, full);
    }

    private void awaitListed(boolean isUnready, Map<String, String> metadata) {
        until(() -> clients.getFirst().nodes().nodes().stream()
                .anyMatch(node -> node.unready() == isUnready && node.metadata().equals(metadata)));
    }

    @Test
    void aLeaderReport_doesNotThrowDuringAnOutage_andIsRetried() throws Exception {
        ClusterMember member = inMemory(1);
        becomeReady(member);
        until(() -> member.view().isPresent());
        gateway.fail();

        member.reportLeader(1, OptionalLong.of(2));

        until(() -> gateway.refusalCount() > 0);
        gateway.recover();
        until(() -> member.view().flatMap(ClusterView::leader).isPresent());
    }

    @Test
    void b4_whenEmpty_aWaitingNodeBootstrapsAfterTheLastMemberHasGone() throws Exception {
        gateway.bootstrapWhenEmpty();
        client(3).register(NODE);
        ClusterMember first = inMemory(1);
        assertThat(becomeReady(first)).as("node 3 has no grant (B8)").isEqualTo(bootstrap(1));
        ClusterMember second = inMemory(2);
        ClusterStart join = second.awaitStart(TIMEOUT);
        assertThat(join.members()).extracting(Node::id).containsExactly(1);

        first.close();

        until(() -> second.hasEnded(join));
        assertThat(second.awaitStart(TIMEOUT)).isEqualTo(bootstrap(2));
    }

    @Test
    @Tag("e2e")
    void b4_whenEmpty_aWaitingNodeBootstrapsOnlyOnceAnExpiredMemberRefusesConnections() throws Exception {
        gateway.bootstrapWhenEmpty();
        ClusterMember waiting;
        try (ServerSocket running = new ServerSocket(0, 1_000, InetAddress.getByName("127.0.0.1"))) {
            // The scheduler never runs, so this member does not return after its expiry.
            new SessionLoop(
                            GatewayChannel.contextOf(client(1).channel()),
                            NodeDescription.of("127.0.0.1", running.getLocalPort()),
                            SessionOptions.IN_MEMORY,
                            listener,
                            new ManualScheduler(),
                            new Random(1))
                    .join(TIMEOUT);
            gateway.expire(1);
            gateway.heartbeatInterval(FAST);
            waiting = inMemory(2);
            until(() -> String.valueOf(catchThrowable(() -> waiting.awaitStart(Duration.ZERO)))
                    .contains("127.0.0.1 accepts connections"));
        }
        assertThat(waiting.awaitStart(TIMEOUT)).isEqualTo(bootstrap(2));
    }

    /** Like an older gateway, the fake one ignores the report that a member's address leads to the caller's server. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void b4_whenEmpty_aNodeWithANewAddress_doesNotWaitForItsOwnServer() throws Exception {
        gateway.bootstrapWhenEmpty();
        try (ServerSocket own = new ServerSocket(0)) {
            new SessionLoop(
                            GatewayChannel.contextOf(client(1).channel()),
                            NodeDescription.of("127.0.0.2", own.getLocalPort()),
                            SessionOptions.IN_MEMORY,
                            listener,
                            new ManualScheduler(),
                            new Random(1))
                    .join(TIMEOUT);
            gateway.expire(1);
            gateway.heartbeatInterval(FAST);

            ClusterMember waiting = client(2).join(NodeDescription.of("127.0.0.3", own.getLocalPort()));

            assertThat(waiting.awaitStart(TIMEOUT)).isEqualTo(bootstrap(2));
        }
    }

    @Test
    void b7_aListenerMayCloseTheClientWhenTheEpochEnds() throws Exception {
        GatewayClient client = client(1);
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        ClusterMember member = client.join(NODE, new SessionListener() {
            @Override
            public void epochEnded() {
                client.close();
                closed.complete(true);
            }
        });
        becomeReady(member);

        gateway.incrementEpoch();

        assertThat(closed).succeedsWithin(TIMEOUT);
        assertThat(gateway.isRegistered(1)).isFalse();
        assertThatThrownBy(() -> member.awaitStart(TIMEOUT))
                .isInstanceOfSatisfying(
                        EpochEndedException.class,
                        e -> assertThat(e.hasBeenReady()).isTrue());
    }

    @ParameterizedTest
    @ValueSource(strings = {"CLOSED", "EVICTED"})
    void theEndOfTheSession_endsAWait(String state) throws Exception {
        inMemory(1).awaitStart(TIMEOUT);
        ClusterMember member = inMemory(2);
        until(() -> member.view().flatMap(view -> view.find(2)).isPresent());
        until(() -> member.state() == SessionState.REGISTERED);
        FutureTask<ClusterStart> wait = new FutureTask<>(member::awaitStart);
        Thread waiter = new Thread(wait);
        waiter.start();
        until(() -> waiter.getState() == Thread.State.TIMED_WAITING);

        if (state.equals("CLOSED")) {
            member.close();
        } else {
            gateway.evict(2);
        }

        assertThatThrownBy(() -> wait.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .hasRootCauseMessage("the session of node 2 has ended with state " + state);
    }

    private static ClusterStart bootstrap(long epoch) {
        return new ClusterStart(epoch, true, false, List.of());
    }

    private static ClusterStart becomeReady(ClusterMember member) throws Exception {
        ClusterStart start = member.awaitStart(TIMEOUT);
        member.reportReady(start, TIMEOUT);
        return start;
    }

    private static void until(Callable<Boolean> condition) {
        Eventually.await().pollInterval(Duration.ofMillis(2)).until(condition);
    }

    /** A session repeats its reports when it processes its registration, and sends its first heartbeat after that. */
    private void awaitProcessedRegistration() {
        until(() -> gateway.heartbeatCount(1) > 0);
    }

    private void awaitHeartbeats(int count) {
        int before = gateway.heartbeatCount(1);
        until(() -> gateway.heartbeatCount(1) >= before + count);
    }

    private Path epochFile() {
        return disk.resolve("rollcall-epoch");
    }

    private ClusterMember inMemory(int id) {
        return client(id).join(NODE, listener);
    }

    private ClusterMember onDisk(int id) {
        return client(id).join(NODE, EpochFile.in(disk), listener);
    }

    private GatewayClient client(int id) {
        return closeLater(gateway.client(id));
    }

    private GatewayClient closeLater(GatewayClient client) {
        clients.add(client);
        return client;
    }
}

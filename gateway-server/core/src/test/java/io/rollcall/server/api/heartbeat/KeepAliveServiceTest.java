package io.rollcall.server.api.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.access.auth.LastHeartbeat;
import io.rollcall.server.api.registry.ReplyEnvelope;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.error.ManualNoOwnerRetry;
import io.rollcall.server.base.error.NoOwnerRetry;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.liveness.DuplicateNodeDetector;
import io.rollcall.server.registry.liveness.LeaseRenewer;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.registry.liveness.RemoteLeases;
import io.rollcall.server.registry.liveness.TestLease;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.FakeFreshness;
import io.rollcall.server.testing.ManualCall;
import io.rollcall.server.testing.TestOwnership;
import io.rollcall.server.testing.TestTicker;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.SessionEnd;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests one heartbeat stream with a fake client. The test controls when the client reads its replies. */
class KeepAliveServiceTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NodeId NODE_1 = NodeId.of(1);

    private final TestTicker ticker = new TestTicker();
    private final Leases leases = new Leases(ticker);
    private final ManualCall<HeartbeatResponse, HeartbeatResponse> client = new ManualCall<>(response -> response);
    private final List<Runnable> deferredTasks = new ArrayList<>();
    private final FakeFreshness freshness = new FakeFreshness();
    private final LastHeartbeat lastHeartbeat = new LastHeartbeat();
    private Registry registry;
    private KeepAliveService stream;

    @BeforeEach
    void setUp() throws Exception {
        registry = Registry.open(
                new InMemoryStore(new SecureRandom()),
                new DiscardingAuditSink(),
                List.of(ALPHA),
                List.of(leases),
                Clock.systemUTC(),
                System::nanoTime);
        Registrations.register(registry.of(ALPHA), 1, 11);
        open(NoOwnerRetry.NONE);
    }

    private void open(NoOwnerRetry retry) {
        stream = new KeepAliveService(
                        new Caller.NodeCaller(ALPHA, NODE_1),
                        lastHeartbeat,
                        new HeartbeatService(
                                new LeaseRenewer(leases, RemoteLeases.NONE, deferredTasks::add, (_, _) -> {}),
                                retry,
                                new HeartbeatMessages(
                                        registry,
                                        new DuplicateNodeDetector(new Alarms(Clock.systemUTC(), _ -> {}), ticker),
                                        Optional.empty(),
                                        new ReplyEnvelope(registry.id(), freshness)),
                                freshness,
                                deferredTasks::add),
                        client)
                .start();
    }

    @AfterEach
    void close() {
        registry.close();
    }

    @Test
    void aHeartbeat_renewsTheLease_andIsAcknowledged() {
        ticker.advance(Duration.ofSeconds(5));
        stream.onNext(heartbeat(1, 11));
        assertThat(lease().heartbeatAge()).isZero();
        assertThat(client.responses).singleElement().satisfies(response -> {
            assertThat(response.getStatus()).isEqualTo("acknowledged");
            assertThat(response.getRevision())
                    .isEqualTo(registry.of(ALPHA).state().revision());
            assertThat(response.getRegistryId()).isEqualTo(registry.id());
        });
    }

    @Test
    void r2_anAcknowledgment_hasTheAgeOfTheState_althoughTheRevisionIsUnchanged() {
        for (int seconds : List.of(0, 4, 6, 0)) {
            freshness.age = Duration.ofSeconds(seconds);
            stream.onNext(heartbeat(1, 11));
        }
        assertThat(client.responses)
                .extracting(HeartbeatResponse::getStateAgeMs)
                .containsExactly(0L, 4_000L, 6_000L, 0L);
    }

    @Test
    void onlyAnAcknowledgment_replacesTheProgressNotificationsOfTheConnection() {
        assertThat(lastHeartbeat.age(ticker.read())).isEqualTo(Long.MAX_VALUE);
        stream.onNext(heartbeat(1, 11));
        ticker.advance(Duration.ofSeconds(5));
        stream.onNext(heartbeat(1, 12));
        assertThat(Duration.ofNanos(lastHeartbeat.age(ticker.read()))).hasSeconds(5);
    }

    @Test
    void i2_aHeartbeatAwaitingAnOwner_doesNotRenewTheLease_afterItsStreamCloses() {
        ManualNoOwnerRetry retry = new ManualNoOwnerRetry(Duration.ofSeconds(7), ticker);
        open(retry.retry());
        leases.demoted(ALPHA);
        stream.onNext(heartbeat(1, 11));
        client.close();

        leases.promoted(ALPHA, registry.of(ALPHA).state(), new TestOwnership(Duration.ZERO));
        ticker.advance(Duration.ofSeconds(1));
        retry.runDueRetries();
        assertThat(lease().heartbeatAge()).isPositive();
        assertThat(client.responses).isEmpty();
    }

    /** The acknowledgment is cached to avoid allocation, but must still reflect every new revision. */
    @Test
    void theAcknowledgement_isTheSameObject_untilTheNamespaceChanges() {
        stream.onNext(heartbeat(1, 11));
        stream.onNext(heartbeat(1, 11));
        Registrations.register(registry.of(ALPHA), 2, 22);
        stream.onNext(heartbeat(1, 11));
        assertThat(client.responses.get(1)).isSameAs(client.responses.get(0));
        assertThat(client.responses.get(2).getRevision())
                .isEqualTo(registry.of(ALPHA).state().revision())
                .isGreaterThan(client.responses.get(1).getRevision());
    }

    @Test
    void theNextHeartbeat_isRequestedOnlyAfterTheReplyIsSent() {
        assertThat(client.requested).isEqualTo(1);
        stream.onNext(heartbeat(1, 11));
        assertThat(client.requested).isEqualTo(2);
        client.isReading = false;
        stream.onNext(heartbeat(1, 11));
        assertThat(client.requested)
                .as("no heartbeat is requested while the client is not reading")
                .isEqualTo(2);
        client.resumeReading();
        assertThat(client.requested).isEqualTo(3);
        client.resumeReading();
        assertThat(client.requested).isEqualTo(3);
    }

    @Test
    void anUnknownSession_getsNotFound_andTheStreamCompletes() {
        stream.onNext(heartbeat(1, 12));
        assertThat(client.responses).singleElement().satisfies(response -> {
            assertThat(response.getStatus()).isEqualTo("not_found");
            assertThat(response.getEnded()).isEqualTo(SessionEnd.SESSION_END_UNKNOWN);
        });
        assertThat(client.isCompleted).isTrue();
        assertThat(client.requested).isEqualTo(1);
    }

    @Test
    void t1_aBrokenStream_isRecordedInTheLease_regardlessOfTheCause() {
        for (Runnable end : List.<Runnable>of(
                () -> client.cancel(),
                () -> client.close(),
                () -> stream.onError(new IllegalStateException("canceled")),
                () -> stream.onCompleted())) {
            ticker.advance(Duration.ofSeconds(1));
            stream.onNext(heartbeat(1, 11));
            assertThat(lease().hasBrokenStream()).isFalse();
            end.run();
            assertThat(lease().hasBrokenStream()).isTrue();
        }
    }

    @Test
    void r2_aStreamThatClosesWhileTheGatewayIsBehind_isNotRecordedAsBroken() {
        stream.onNext(heartbeat(1, 11));
        freshness.isBehind = true;

        client.close();

        assertThat(lease().hasBrokenStream()).isFalse();
    }

    @Test
    void aStreamWithoutAnAcknowledgedHeartbeat_isNotRecordedAsBroken() {
        client.cancel();
        assertThat(lease().hasBrokenStream()).isFalse();
    }

    @Test
    void t2_aHeartbeatForASealedLease_getsNotFound_onceTheLeaseExpires() {
        TestLease sealed = lease();
        sealed.seal();
        stream.onNext(heartbeat(1, 11));
        assertThat(client.responses).isEmpty();
        assertThat(client.requested)
                .as("no heartbeat is requested while the reply is deferred")
                .isEqualTo(1);
        sealed.end();
        assertThat(client.responses).as("no reply is sent on the writer thread").isEmpty();
        runDeferredTasks();
        assertThat(client.responses)
                .singleElement()
                .satisfies(response -> assertThat(response.getStatus()).isEqualTo("not_found"));
        assertThat(client.isCompleted).isTrue();
    }

    @Test
    void d2_aHeartbeatForALeaseThatIsUnsealed_isAcknowledged_andTheStreamContinues() {
        lease().seal();
        ticker.advance(Duration.ofSeconds(5));
        stream.onNext(heartbeat(1, 11));
        client.isReading = false;
        lease().unseal();
        runDeferredTasks();
        assertThat(lease().heartbeatAge()).isZero();
        assertThat(client.responses)
                .singleElement()
                .satisfies(response -> assertThat(response.getStatus()).isEqualTo("acknowledged"));
        assertThat(client.requested)
                .as("no heartbeat is requested until the client reads")
                .isEqualTo(1);
        client.resumeReading();
        assertThat(client.requested).isEqualTo(2);
        stream.onNext(heartbeat(1, 11));
        assertThat(client.responses).hasSize(2);
        assertThat(client.requested).isEqualTo(3);
        lease().seal();
        stream.onNext(heartbeat(1, 11));
        lease().unseal();
        runDeferredTasks();
        assertThat(client.requested)
                .as("the next heartbeat is requested because the client is reading")
                .isEqualTo(4);
    }

    @Test
    void aStreamThatBreaksDuringAPendingHeartbeat_isRecorded_ifTheRenewalSucceeds() {
        lease().seal();
        ticker.advance(Duration.ofSeconds(5));
        stream.onNext(heartbeat(1, 11));
        client.cancel();
        lease().unseal();
        runDeferredTasks();
        assertThat(client.responses).isEmpty();
        assertThat(lease().hasBrokenStream()).isTrue();
    }

    @Test
    void aClientThatHalfCloses_stillReceivesTheDeferredReply() {
        lease().seal();
        stream.onNext(heartbeat(1, 11));
        stream.onCompleted();
        assertThat(client.isCompleted).isFalse();
        lease().unseal();
        runDeferredTasks();
        assertThat(client.responses).hasSize(1);
        assertThat(client.isCompleted).isTrue();
        assertThat(lease().hasBrokenStream()).isTrue();
    }

    @Test
    void aDroppedPendingHeartbeat_failsTheStream() {
        lease().seal();
        stream.onNext(heartbeat(1, 11));
        lease().displaceWaitingHeartbeats();
        runDeferredTasks();
        assertThat(client.responses).isEmpty();
        assertThat(client.failures).singleElement().asString().contains("send the heartbeat again");
    }

    @Test
    void aDeferredReplyThatCannotBeBuilt_failsTheStream() {
        TestLease sealed = lease();
        sealed.seal();
        stream.onNext(heartbeat(1, 11));
        registry.unserve(ALPHA);
        sealed.unseal();
        runDeferredTasks();
        assertThat(client.responses).isEmpty();
        assertThat(client.failures).singleElement().asString().contains("not served by this gateway");
    }

    @Test
    void aClosedStream_receivesNoError() {
        lease().seal();
        stream.onNext(heartbeat(1, 11));
        client.cancel();
        lease().displaceWaitingHeartbeats();
        runDeferredTasks();
        assertThat(client.failures).isEmpty();
    }

    private void runDeferredTasks() {
        deferredTasks.forEach(Runnable::run);
        deferredTasks.clear();
    }

    private TestLease lease() {
        return new TestLease(leases, ALPHA, NODE_1, 11);
    }

    private static HeartbeatRequest heartbeat(int node, long incarnation) {
        return HeartbeatRequest.newBuilder()
                .setNodeId(node)
                .setIncarnation(incarnation)
                .build();
    }
}

package io.rollcall.server.api.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.api.registry.ReplyEnvelope;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.error.NoOwnerRetry;
import io.rollcall.server.base.identity.CallIdentity;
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

/** Tests unary heartbeats: their effect on the lease, and their replies. */
class HeartbeatServiceTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NodeId NODE_1 = NodeId.of(1);

    private final TestTicker ticker = new TestTicker();
    private final Leases leases = new Leases(ticker);
    private final Alarms alarms = new Alarms(Clock.systemUTC(), _ -> {});
    private final DuplicateNodeDetector duplicates = new DuplicateNodeDetector(alarms, ticker);
    private final List<Runnable> deferredTasks = new ArrayList<>();
    private final Client client = new Client();
    private Registry registry;
    private HeartbeatService service;

    @BeforeEach
    void setUp() throws Exception {
        registry = Registry.open(
                new InMemoryStore(new SecureRandom()),
                new DiscardingAuditSink(),
                List.of(ALPHA),
                List.of(leases, duplicates),
                Clock.systemUTC(),
                System::nanoTime);
        service = new HeartbeatService(
                new LeaseRenewer(leases, RemoteLeases.NONE, deferredTasks::add, (_, _) -> {}),
                NoOwnerRetry.NONE,
                new HeartbeatMessages(
                        registry, duplicates, Optional.empty(), new ReplyEnvelope(registry.id(), registry.freshness())),
                registry.freshness(),
                deferredTasks::add);
        Registrations.register(registry.of(ALPHA), 1, 11);
    }

    @AfterEach
    void close() {
        registry.close();
    }

    @Test
    void aHeartbeat_renewsTheLease_andIsAcknowledgedImmediately() {
        ticker.advance(Duration.ofSeconds(5));
        sendHeartbeat(11);
        assertThat(client.received).containsExactly("acknowledged", "completed");
        assertThat(lease().heartbeatAge()).isZero();
    }

    @Test
    void anUnknownSession_getsNotFound() {
        sendHeartbeat(12);
        assertThat(client.received).containsExactly("not_found", "completed");
        assertThat(client.ended).isEqualTo(SessionEnd.SESSION_END_UNKNOWN);
    }

    @Test
    void t2_aHeartbeatForASealedLease_getsNotFound_onceTheLeaseExpires() {
        TestLease sealed = lease();
        sealed.seal();
        sendHeartbeat(11);
        assertThat(client.received).isEmpty();
        sealed.end();
        assertThat(client.received).as("no reply is sent on the writer thread").isEmpty();
        runDeferredTasks();
        assertThat(client.received).containsExactly("not_found", "completed");
    }

    @Test
    void d2_aHeartbeatForASealedLease_isAcknowledged_onceTheLeaseIsUnsealed() {
        lease().seal();
        ticker.advance(Duration.ofSeconds(5));
        sendHeartbeat(11);
        lease().unseal();
        runDeferredTasks();
        assertThat(client.received).containsExactly("acknowledged", "completed");
        assertThat(lease().heartbeatAge()).isZero();
    }

    /**
     * If a session keeps sending heartbeats after a newer registration has replaced it, then two running processes are
     * using the same node id.
     */
    @Test
    void aHeartbeatOfAReplacedSession_getsTheReason_andIsEvidenceOfADuplicate() {
        for (int incarnation = 12; incarnation < 12 + TestLease.DUPLICATE_THRESHOLD; incarnation++) {
            duplicates.check();
            assertThat(alarms.all()).isEmpty();
            Registrations.register(registry.of(ALPHA), 1, incarnation);
            sendHeartbeat(incarnation - 1);
            assertThat(client.ended).isEqualTo(SessionEnd.SESSION_END_REPLACED);
        }
        duplicates.check();
        assertThat(alarms.all())
                .singleElement()
                .extracting(Alarm::subject)
                .isEqualTo(Alarm.Subject.of(Alarm.AlarmType.DUPLICATE_NODE, ALPHA));
    }

    private void sendHeartbeat(long incarnation) {
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .setNodeId(1)
                .setIncarnation(incarnation)
                .build();
        Context.current()
                .withValue(CurrentCall.KEY, new CallIdentity(new Caller.NodeCaller(ALPHA, NODE_1), "", "", "", ""))
                .run(() -> service.heartbeat(request, client));
    }

    private void runDeferredTasks() {
        deferredTasks.forEach(Runnable::run);
        deferredTasks.clear();
    }

    private TestLease lease() {
        return new TestLease(leases, ALPHA, NODE_1, 11);
    }

    /** Records the replies and the completion of a call. */
    private static final class Client implements StreamObserver<HeartbeatResponse> {
        final List<String> received = new ArrayList<>();
        SessionEnd ended;

        @Override
        public void onNext(HeartbeatResponse response) {
            received.add(response.getStatus());
            ended = response.getEnded();
        }

        @Override
        public void onError(Throwable failure) {
            received.add(failure.toString());
        }

        @Override
        public void onCompleted() {
            received.add("completed");
        }
    }
}

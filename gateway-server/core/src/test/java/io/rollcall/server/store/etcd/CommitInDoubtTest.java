package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.SteppedGateway;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.SteppedRegistry;
import io.rollcall.server.testing.DiscardingAuditSink;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests D2: a commit that has reached etcd must not be treated as failed, whatever happens to its response. */
class CommitInDoubtTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final CallIdentity CALLER =
            new CallIdentity(new Caller.OperatorCaller(ALPHA, "admin"), "", "", "", "");

    /** A fault that is applied to the response of a txn. */
    private interface Fault {
        TxnResponse apply(TxnResponse response) throws EtcdException;
    }

    private final Queue<Fault> faults = new ArrayDeque<>();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final ReliableEtcd connection = new ReliableEtcd() {
        @Override
        public TxnResponse txn(TxnRequest request) throws EtcdException {
            if (isFull && request.getSuccessCount() > 0) {
                throw FakeEtcd.noSpace();
            }
            if (delaysNextRequest) {
                delaysNextRequest = false;
                isFull = true;
                delayed = request;
                throw new EtcdException("no response", false, new IOException("in a test"));
            }
            TxnResponse response = super.txn(request);
            return faults.isEmpty() ? response : faults.remove().apply(response);
        }
    };
    private SteppedRegistry registry;
    private boolean isFull;
    /** If true, the next txn is held in {@link #delayed} without a response, and etcd then becomes full. */
    private boolean delaysNextRequest;

    private TxnRequest delayed;
    private int retractions;

    @BeforeEach
    void becomeOwner() throws IOException {
        SteppedGateway gateway = new SteppedGateway(
                connection,
                keys.prefix(),
                SeenRevision.of("a"),
                SlotRules.of(Duration.ofMinutes(5), Duration.ZERO),
                new SecureRandom(),
                new EtcdStore.TimeSource() {
                    @Override
                    public long read() {
                        return connection.now;
                    }

                    @Override
                    public void pause(Duration time) {
                        connection.advance(time);
                    }
                },
                Runnable::run);
        AuditSink audit = new DiscardingAuditSink() {
            @Override
            public void retract() {
                retractions++;
            }
        };
        registry = new SteppedRegistry(gateway.store, audit, List.of(ALPHA), List.of(), () -> connection.now);
        long before = connection.etcd.revision();
        gateway.tick();
        connection.listeners.getLast().changed(connection.etcd.since(keys.watched(), before + 1));
        registry.turn();
        assertThat(registry.registry().of(ALPHA).isOwner()).isTrue();
    }

    @Test
    void anUnexpectedException_leavesTheCommitInDoubt() {
        faults.add(_ -> {
            throw new IllegalStateException("injected failure");
        });
        assertIsAppliedOnceSettled();
    }

    @Test
    void anUnreadableResponseToARetry_leavesTheCommitInDoubt() {
        faults.add(_ -> {
            throw new EtcdException("no response", false, new IOException("in a test"));
        });
        faults.add(response -> {
            TxnResponse.Builder garbled = response.toBuilder();
            garbled.getResponsesBuilder(response.getResponsesCount() - 1)
                    .getResponseRangeBuilder()
                    .getKvsBuilder(0)
                    .setValue(ByteString.copyFromUtf8("{"));
            return garbled.build();
        });
        assertIsAppliedOnceSettled();
    }

    @Test
    void d2_aCommitThatFillsEtcd_isAcknowledged() {
        faults.add(_ -> {
            isFull = true;
            throw FakeEtcd.noSpace();
        });
        assertThat(register(1)).isCompleted();
        assertThat(retractions).isZero();
    }

    @Test
    void d2_aCommitThatAFullEtcdRefuses_isRetracted_andTheOwnerContinues() {
        isFull = true;
        assertThat(register(1))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("could not be written to the store");
        assertThat(retractions).isOne();

        isFull = false;
        assertThat(register(1)).isCompleted();
    }

    @Test
    void d2_anAttemptInFlight_keepsTheCommitInDoubt_untilAReadShowsIt() {
        delaysNextRequest = true;
        assertThat(register(1))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("could not be written to the store");
        registry.turn();

        connection.etcd.txn(delayed);
        registry.turn();
        assertThat(registry.registry().of(ALPHA).state().node(NodeId.of(1))).isPresent();
        assertThat(retractions).isZero();
    }

    private CompletableFuture<?> register(int node) {
        CompletableFuture<?> reply = registry.registry().of(ALPHA).submit(CALLER, Registrations.command(node, 1));
        registry.turn();
        return reply;
    }

    private void assertIsAppliedOnceSettled() {
        NamespaceRegistry alpha = registry.registry().of(ALPHA);
        CompletableFuture<?> reply = alpha.submit(CALLER, Registrations.command(1, 1));
        registry.turn();
        assertThat(faults).isEmpty();
        assertThat(reply).isCompletedExceptionally();

        registry.turn();
        assertThat(alpha.state().node(NodeId.of(1))).isPresent();
    }
}

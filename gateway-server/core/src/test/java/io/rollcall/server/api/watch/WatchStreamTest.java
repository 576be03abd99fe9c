package io.rollcall.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.rollcall.server.access.admission.CallMemory;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.api.registry.EncodedReply;
import io.rollcall.server.api.registry.NodeLists;
import io.rollcall.server.api.registry.RegistryMessages;
import io.rollcall.server.api.registry.ReplyEnvelope;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.registry.LostBranchDetector;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.registry.watch.Feed;
import io.rollcall.server.registry.watch.QueueingExecutor;
import io.rollcall.server.registry.watch.WatchThreads;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.ManualCall;
import io.rollcall.server.testing.ManualScheduler;
import io.rollcall.server.testing.TestTicker;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import io.rollcall.v1.WatchNodesResponse.EventCase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a single watch stream in a namespace that allows only one watcher. The test controls the executor and the
 * client.
 */
class WatchStreamTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final int SMALL_MESSAGE = 2 << 10;
    private static final int FULL_MESSAGE = 16 << 10;
    /** An upper bound for the size of a watch message, excluding the nodes or changes that it carries. */
    private static final int OVERHEAD_BYTES = 128;

    private final QueueingExecutor pool = new QueueingExecutor();
    private final TestTicker ticker = new TestTicker();
    private final Leases leases = new Leases(ticker);
    private final Feed feed = new Feed(
            100,
            Long.MAX_VALUE,
            _ -> 1,
            new Tenants(),
            Duration.ofSeconds(15),
            new WatchThreads(pool, new ManualScheduler(ticker), ticker));
    private final ManualCall<EncodedReply, WatchNodesResponse> client = new ManualCall<>(WatchStreamTest::parse);
    private Registry registry;
    private WatchService service;

    @BeforeEach
    void open() throws Exception {
        registry = Registry.open(
                new InMemoryStore(new SecureRandom()),
                new DiscardingAuditSink(),
                List.of(ALPHA),
                List.of(leases, feed),
                Clock.systemUTC(),
                System::nanoTime);
        service = new WatchService(
                registry,
                feed,
                new LostBranchDetector(new Alarms(Clock.systemUTC(), _ -> {}), ticker),
                new NodeLists(new RegistryMessages(leases, Clock.systemUTC()), ticker),
                new ChangeMessages(new RegistryMessages(leases, Clock.systemUTC()), ticker),
                new ReplyEnvelope(registry.id(), registry.freshness()));
    }

    @AfterEach
    void close() {
        registry.close();
        assertThat(client.isCompleted)
                .as("a watch stream never completes normally")
                .isFalse();
    }

    @Test
    void w1_anUpToDateWatcher_getsProgress_evenInAnEmptyNamespace() {
        watch(after(0));
        assertThat(events()).containsExactly(EventCase.PROGRESS);
        assertThat(client.responses.getFirst().getRevision()).isZero();
    }

    @Test
    void aNegativeRevision_isRefused_andHoldsNoQuota() {
        assertThatThrownBy(() -> watch(after(-1)))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.BAD_FIELD))
                .hasMessage("after_revision: -1 (expected: 0 or more)");
        watch(fromSnapshot());
        assertThat(events()).containsExactly(EventCase.SNAPSHOT);
    }

    @Test
    void w1_aRevisionOfALostBranch_causesAResyncAndSnapshot() {
        register(1, "");
        register(2, "");
        watch(after(1).setBranch(branch() + 1));
        assertThat(events()).containsExactly(EventCase.RESYNC, EventCase.SNAPSHOT);
        assertThat(client.responses.getFirst().getResync().getReason())
                .isEqualTo(
                        "revision 1 is not in this registry's history; the store may have been restored to an earlier state");
    }

    @Test
    void w1_theBranchOfAnotherRegistry_isIgnored() {
        register(1, "");
        watch(after(1).setRegistryId("another").setBranch(branch()));
        assertThat(client.responses.getFirst().getResync().getReason())
                .isEqualTo("the request's registry_id does not match the current registry");
    }

    @Test
    void w1_eachMessage_namesTheBranchOfItsRevision_forResuming() {
        watch(fromSnapshot());
        register(1, "");
        pool.runAll();
        assertThat(events()).containsExactly(EventCase.SNAPSHOT, EventCase.CHANGES);
        assertThat(client.responses).allSatisfy(response -> {
            assertThat(response.getBranch()).isEqualTo(branch());
            assertThat(response.getRegistryId()).isEqualTo(registry.id());
        });
    }

    @Test
    void aCanceledOrClosedStream_releasesItsQuota() {
        for (Runnable end : List.<Runnable>of(client::cancel, client::close)) {
            watch(fromSnapshot());
            assertThatThrownBy(() -> watch(fromSnapshot())).isInstanceOfSatisfying(RefusedException.class, refused -> {
                assertThat(refused.refusal()).isEqualTo(Refusal.TOO_MANY_WATCHERS);
                assertThat(refused.retryDelay().orElseThrow()).isPositive();
            });
            end.run();
        }
        watch(fromSnapshot());
    }

    @Test
    void w2_aClientThatDoesNotRead_isSentNothing_untilItDoes() {
        watch(fromSnapshot());
        client.isReading = false;
        register(1, "");
        pool.runAll();
        assertThat(client.responses).hasSize(1);
        client.resumeReading();
        pool.runAll();
        assertThat(events()).containsExactly(EventCase.SNAPSHOT, EventCase.CHANGES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void w3_whileBuffersAreShort_aBatchOrSnapshotIsSplitIntoSmallMessages(boolean isSnapshot) {
        for (int node = 1; node <= 40; node++) {
            register(node, "");
        }
        CallMemory scarce = new CallMemory() {
            @Override
            public void setRetainedBytes(long bytes) {}

            @Override
            public int messageLimit(int wanted) {
                return 1_000;
            }
        };
        Context.current()
                .withValue(CallMemory.KEY, scarce)
                .run(() -> watch(isSnapshot ? WatchNodesRequest.newBuilder() : after(0)));

        assertThat(client.responses).allMatch(response -> response.getSerializedSize() <= 1_000);
        assertThat(client.responses)
                .last()
                .returns(registry.of(ALPHA).state().revision(), WatchNodesResponse::getRevision);
    }

    /**
     * The first message on a stream is smaller than the later ones, so that a watcher that never reads ties up little
     * of the gateway's memory.
     */
    @Test
    void w2_messagesAreBounded_andTheFirstIsSmaller() {
        for (int node = 1; node <= 40; node++) {
            register(node, "x".repeat(900));
        }
        for (WatchNodesRequest.Builder request : List.of(fromSnapshot(), after(0))) {
            client.responses.clear();
            watch(request);
            List<Integer> sizes = client.responses.stream()
                    .map(WatchNodesResponse::getSerializedSize)
                    .toList();
            assertThat(sizes.get(0)).isBetween(SMALL_MESSAGE / 2, SMALL_MESSAGE + OVERHEAD_BYTES);
            assertThat(sizes.get(1)).isBetween(FULL_MESSAGE - SMALL_MESSAGE, FULL_MESSAGE + OVERHEAD_BYTES);
            assertThat(sizes)
                    .hasSizeGreaterThan(3)
                    .allSatisfy(size -> assertThat(size).isLessThan(FULL_MESSAGE + OVERHEAD_BYTES));
            client.cancel();
        }
    }

    @Test
    void w1_anOversizedChange_isSentInItsOwnMessage() {
        register(1, "x".repeat(3_000));
        register(2, "");
        watch(after(0));
        assertThat(client.responses.getFirst().getRevision()).isEqualTo(1);
        assertThat(client.responses.getFirst().getSerializedSize()).isGreaterThan(SMALL_MESSAGE);
        assertThat(client.responses.getLast().getRevision())
                .isEqualTo(registry.of(ALPHA).state().revision());
    }

    @Test
    void shutdown_closesTheStreamWithShuttingDown() {
        watch(fromSnapshot());
        feed.close();
        pool.runAll();
        assertThat(client.failures)
                .singleElement()
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.SHUTTING_DOWN));
    }

    private static WatchNodesRequest.Builder fromSnapshot() {
        return WatchNodesRequest.newBuilder();
    }

    private WatchNodesRequest.Builder after(long revision) {
        return WatchNodesRequest.newBuilder().setAfterRevision(revision).setRegistryId(registry.id());
    }

    private void watch(WatchNodesRequest.Builder request) {
        Caller caller = new Caller.OperatorCaller(ALPHA, "admin");
        Context.current()
                .withValue(CurrentCall.KEY, new CallIdentity(caller, "", "", "", ""))
                .run(() -> service.watchNodes(request.build(), client));
        pool.runAll();
    }

    private void register(int node, String note) {
        Registrations.register(registry.of(ALPHA), node, node, Map.of("note", note));
    }

    private long branch() {
        return registry.of(ALPHA).state().branch();
    }

    private List<EventCase> events() {
        return client.responses.stream().map(WatchNodesResponse::getEventCase).toList();
    }

    private static WatchNodesResponse parse(EncodedReply response) {
        try {
            return WatchNodesResponse.parseFrom(response);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

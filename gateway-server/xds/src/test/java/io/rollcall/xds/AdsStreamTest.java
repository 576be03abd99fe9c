package io.rollcall.xds;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.envoyproxy.envoy.config.core.v3.Node;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.admission.CallMemory;
import io.rollcall.server.access.admission.ReadCostProbe;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.api.registry.EncodedReply;
import io.rollcall.server.api.xds.XdsContext;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.registry.NamespaceRuntime;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.watch.Feed;
import io.rollcall.server.registry.watch.WatchThreads;
import io.rollcall.server.testing.ManualCall;
import io.rollcall.server.testing.ManualScheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the ADS streams of one namespace. The tests run the thread pool manually, so that they can inject client
 * actions while a pool task is in progress.
 */
class AdsStreamTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    private final AtomicLong nanos = new AtomicLong(77);
    private final ManualScheduler timer = new ManualScheduler(nanos::get);
    private final Deque<Runnable> pool = new ArrayDeque<>();
    private final Feed feed = new Feed(_ -> 10, new Tenants(), new WatchThreads(pool::add, timer, nanos::get));
    private final AtomicLong retainedBytes = new AtomicLong();
    /**
     * An action that runs once, when the code under test next reads the clock. The thread pool's tasks read the clock
     * while they build a response, so a test can use this hook to act in the middle of a task.
     */
    private Runnable onClockRead = () -> {};

    /**
     * The context for the streams under test. The context's limit on buffered bytes is so small that only one response
     * can be in flight at a time.
     */
    private final XdsContext context = new XdsContext(
            feed, _ -> new NamespaceRuntime(), _ -> {}, _ -> {}, _ -> 2, timer, Clock.systemUTC(), this::readClock);

    private final XdsNamespace namespace = new XdsNamespace(ALPHA, context);

    private long readClock() {
        Runnable action = onClockRead;
        onClockRead = () -> {};
        action.run();
        return nanos.get();
    }

    @BeforeEach
    void setUp() {
        TestNamespace state = new TestNamespace().join(1).join(2, "node-2.example", NodeStatus.ACTIVE, Map.of());
        feed.begin(ALPHA, state.state(), List.of());
    }

    private final class Client {
        final ManualCall<EncodedReply, DiscoveryResponse> call = new ManualCall<>(AdsStreamTest::parse);
        final StreamObserver<DiscoveryRequest> requests;

        Client() throws Exception {
            CallIdentity identity = new CallIdentity(new Caller.OperatorCaller(ALPHA, "admin"), "", "", "", "");
            CallMemory memory = retainedBytes::set;
            requests = Context.current()
                    .withValue(CurrentCall.KEY, identity)
                    .withValue(CallMemory.KEY, memory)
                    .call(() -> AdsStream.open(context, namespace, call));
        }

        void subscribe(String... names) {
            requests.onNext(request(List.of(names)).build());
        }
    }

    private static DiscoveryRequest.Builder request(List<String> names) {
        return DiscoveryRequest.newBuilder()
                .setTypeUrl(ResourceType.ENDPOINTS.url())
                .addAllResourceNames(names);
    }

    private static DiscoveryResponse parse(EncodedReply reply) {
        try {
            return DiscoveryResponse.parseFrom(reply);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void runPool() {
        for (Runnable task = pool.poll(); task != null; task = pool.poll()) {
            task.run();
        }
    }

    @Test
    void aClientThatCancelsWhileItsResponseIsBuilt_leaksNothing() throws Exception {
        Client leaving = new Client();
        leaving.subscribe("raft");
        onClockRead = leaving.call::cancel;
        runPool();
        assertThat(namespace.status().streams()).isZero();

        nanos.addAndGet(SharedResources.MIN_REFRESH_INTERVAL.toNanos());
        timer.run();
        assertThat(namespace.status().excludedNodes())
                .as("the resource snapshot is released")
                .isEmpty();

        Client next = new Client();
        next.subscribe("raft");
        runPool();
        assertThat(next.call.responses).as("the response budget is released").hasSize(1);
    }

    @Test
    void aRequestJustBeforeHalfClose_getsAResponse() throws Exception {
        Client client = new Client();
        onClockRead = () -> {
            client.subscribe("raft");
            client.requests.onCompleted();
        };
        client.call.resumeReading();
        runPool();
        assertThat(client.call.responses).hasSize(1);
        assertThat(client.call.isCompleted).isTrue();
    }

    @Test
    void aQueuedRequest_countsAsCallMemory_andAnOversizedOneIsRefusedImmediately() throws Exception {
        Client client = new Client();
        List<String> maxNames = Collections.nCopies(AdsRequest.MAX_NAMES, "x".repeat(100));
        client.requests.onNext(request(maxNames).build());
        assertThat(retainedBytes.get()).isGreaterThan(100L * 100);
        runPool();
        assertThat(retainedBytes.get())
                .as("duplicate names are retained only once")
                .isEqualTo(2L * AdsRequest.BYTES_PER_NAME);
        assertThatThrownBy(() -> client.requests.onNext(
                        request(maxNames).addResourceNames("x").build()))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("resource_names: 101 names");
    }

    /**
     * A queued request must not keep the parsed protobuf message alive, because unknown fields in that message can take
     * up to 70 times their wire size in memory.
     */
    @Test
    void aQueuedRequest_doesNotRetainTheOriginalMessage() throws Exception {
        Client client = new Client();
        WeakReference<DiscoveryRequest> sent = sendLarge(client);
        await().until(() -> {
            System.gc();
            return sent.get() == null;
        });
        runPool();
        assertThat(client.call.responses).hasSize(1);
    }

    private static WeakReference<DiscoveryRequest> sendLarge(Client client) {
        UnknownFieldSet unknown = UnknownFieldSet.newBuilder()
                .addField(
                        1_000,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(ByteString.copyFromUtf8("x"))
                                .build())
                .build();
        DiscoveryRequest request = request(List.of("raft"))
                .setNode(Node.newBuilder().setUnknownFields(unknown))
                .build();
        client.requests.onNext(request);
        return new WeakReference<>(request);
    }

    /**
     * Returns a namespace whose endpoints encode to about 75 KiB. The read rate limit counts each 64 KiB as one read,
     * so sending these endpoints costs more than one read.
     */
    private static TestNamespace largeNamespace() {
        TestNamespace large = new TestNamespace();
        for (int id = 1; id <= 3_000; id++) {
            large.join(id, "10.0." + id / 250 + "." + id % 250, NodeStatus.ACTIVE, Map.of());
        }
        return large;
    }

    /** Verifies that a large response to a client request counts as more than one read against the read rate limit. */
    @Test
    void aRequestedResponse_isChargedBySize() throws Exception {
        feed.begin(ALPHA, largeNamespace().state(), List.of());
        ReadCostProbe read = new ReadCostProbe(1);
        read.context().call(Client::new).subscribe("raft");
        runPool();
        assertThat(read.wasChargedExtra()).isTrue();
    }

    /**
     * Verifies that unsolicited updates from the gateway do not count against the read rate limit, even if they are
     * large.
     */
    @Test
    void aPushedUpdate_isNotCharged() throws Exception {
        ReadCostProbe read = new ReadCostProbe(1);
        Client client = read.context().call(Client::new);
        client.subscribe("raft");
        runPool();
        feed.committed(ALPHA, largeNamespace().state(), List.of());
        nanos.addAndGet(SharedResources.MIN_REFRESH_INTERVAL.toNanos());
        timer.run();
        runPool();
        assertThat(client.call.responses).hasSize(2);
        assertThat(read.wasChargedExtra()).isFalse();
    }
}

package io.rollcall.mesh;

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
import io.rollcall.server.admission.AlmostPaidRead;
import io.rollcall.server.admission.CallMemory;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.identity.Caller;
import io.rollcall.server.identity.grpc.CurrentCall;
import io.rollcall.server.mesh.MeshContext;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.grpc.EncodedReply;
import io.rollcall.server.testing.ManualCall;
import io.rollcall.server.watch.Feed;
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
 * The streams of one namespace, with a pool that the test runs by hand, and clients that do something just while the pool
 * works for them.
 *
 * <p>Planted bugs: requests that are kept whole, and counted only when the pool takes them in; nothing released after the
 * response of a client that has left; the end of the requests seen before the last of them.
 */
class AdsStreamTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    private final AtomicLong nanos = new AtomicLong(77);
    private final HandTimer timer = new HandTimer(nanos::get);
    private final Deque<Runnable> pool = new ArrayDeque<>();
    private final Feed feed = new Feed(namespace -> 10, pool::add, nanos::get);
    private final AtomicLong heldBytes = new AtomicLong();
    /** Runs once, when the pool's thread reads the clock: that is when resources are looked up and encoded. */
    private Runnable meanwhile = () -> {};

    /** With room for one response at a time. */
    private final MeshContext gateway =
            new MeshContext(feed, nack -> {}, name -> 2, timer, Clock.systemUTC(), this::readClock);

    private final MeshNamespace namespace = new MeshNamespace(ALPHA, gateway);

    private long readClock() {
        Runnable now = meanwhile;
        meanwhile = () -> {};
        now.run();
        return nanos.get();
    }

    @BeforeEach
    void begin() {
        TestNamespace state = new TestNamespace().join(1).join(2, "node-2.example", NodeStatus.ACTIVE, Map.of());
        feed.begin(ALPHA, state.state(), List.of());
    }

    private final class Client {
        final ManualCall<EncodedReply, DiscoveryResponse> call = new ManualCall<>(AdsStreamTest::parse);
        final StreamObserver<DiscoveryRequest> requests;

        Client() throws Exception {
            CallIdentity identity = new CallIdentity(new Caller.OperatorCaller(ALPHA, "admin"), "", "", "", "");
            CallMemory memory = heldBytes::set;
            requests = Context.current()
                    .withValue(CurrentCall.KEY, identity)
                    .withValue(CallMemory.KEY, memory)
                    .call(() -> AdsStream.open(gateway, namespace, call));
        }

        void ask(String... names) {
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
    void aClientThatLeaves_whileItsResponseIsMade_leavesNothingBehind() throws Exception {
        Client leaving = new Client();
        leaving.ask("raft");
        meanwhile = leaving.call::cancel;
        runPool();
        assertThat(namespace.status().streams()).isZero();

        nanos.addAndGet(SharedResources.SHORTEST_INTERVAL.toNanos());
        timer.run();
        assertThat(namespace.status().leftOut()).as("its resources").isEmpty();

        Client next = new Client();
        next.ask("raft");
        runPool();
        assertThat(next.call.answers).as("there is room for its response").hasSize(1);
    }

    @Test
    void aRequestJustBeforeTheEndOfAllRequests_isAnswered() throws Exception {
        Client client = new Client();
        meanwhile = () -> {
            client.ask("raft");
            client.requests.onCompleted();
        };
        client.call.readAgain();
        runPool();
        assertThat(client.call.answers).hasSize(1);
        assertThat(client.call.isCompleted).isTrue();
    }

    @Test
    void aRequestThatWaitsForThePool_counts_andWithTooManyNamesDoesNotWait() throws Exception {
        Client client = new Client();
        List<String> most = Collections.nCopies(AdsRequest.MOST_NAMES, "x".repeat(100));
        client.requests.onNext(request(most).build());
        assertThat(heldBytes.get()).isGreaterThan(100L * 100);
        runPool();
        assertThat(heldBytes.get()).as("the same name each time").isEqualTo(2L * AdsRequest.NAME_BYTES);
        assertThatThrownBy(() -> client.requests.onNext(
                        request(most).addResourceNames("x").build()))
                .isInstanceOf(RefusedException.class);
    }

    /** In memory, unknown fields take 70 times what they take on the wire. */
    @Test
    void ofARequestThatWaitsForThePool_littleIsKept() throws Exception {
        Client client = new Client();
        WeakReference<DiscoveryRequest> sent = sendLarge(client);
        await().until(() -> {
            System.gc();
            return sent.get() == null;
        });
        runPool();
        assertThat(client.call.answers).hasSize(1);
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

    /** Some 75 KiB of endpoints, where 64 KiB are a read. */
    private static TestNamespace large() {
        TestNamespace large = new TestNamespace();
        for (int id = 1; id <= 3_000; id++) {
            large.join(id, "10.0." + id / 250 + "." + id % 250, NodeStatus.ACTIVE, Map.of());
        }
        return large;
    }

    /** Planted bug: a request cost a read, however large the response. */
    @Test
    void whatIsAskedFor_isChargedByItsSize() throws Exception {
        feed.begin(ALPHA, large().state(), List.of());
        AlmostPaidRead read = new AlmostPaidRead(1);
        read.context().call(Client::new).ask("raft");
        runPool();
        assertThat(read.costsMore()).isTrue();
    }

    /** Planted bug: each response was charged. */
    @Test
    void whatChanges_isNotCharged() throws Exception {
        AlmostPaidRead read = new AlmostPaidRead(1);
        Client client = read.context().call(Client::new);
        client.ask("raft");
        runPool();
        feed.committed(ALPHA, large().state(), List.of());
        nanos.addAndGet(SharedResources.SHORTEST_INTERVAL.toNanos());
        timer.run();
        runPool();
        assertThat(client.call.answers).hasSize(2);
        assertThat(read.costsMore()).isFalse();
    }
}

package io.rollcall.client;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.client.internal.connection.CallLimits;
import io.rollcall.client.internal.connection.ChannelPool;
import io.rollcall.client.internal.connection.Dialer;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.connection.PlaintextDialer;
import io.rollcall.client.internal.connection.ReadPosition;
import io.rollcall.client.internal.connection.Reads;
import io.rollcall.client.internal.connection.Target;
import io.rollcall.client.internal.credentials.SpiffeId;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.net.HostPort;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.Position;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests R1 and R2 in the client. {@code client-cases.txt} explains the tables, which the Python tests run too. */
class FreshReadsTest {
    private static final NodeDescription NODE = NodeDescription.of("10.0.0.7", 5000);
    private static final CallLimits LIMITS = new CallLimits(Eventually.TIMEOUT, CallLimits.DEFAULT.maxMessageBytes());

    private final List<FakeGateway> gateways = new ArrayList<>();
    private final List<Message> requests = new CopyOnWriteArrayList<>();
    /** The gateways behind each load balancer, starting with the gateway that receives the next connection. */
    private final Map<Target, List<Target>> balancers = new HashMap<>();

    private final AtomicLong nanos = new AtomicLong();
    private GatewayClient client;

    @AfterEach
    void close() {
        if (client != null) {
            client.close();
        }
        gateways.forEach(FakeGateway::close);
    }

    private final class RequestRecorder implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void sendMessage(Q request) {
                    requests.add((Message) request);
                    super.sendMessage(request);
                }
            };
        }
    }

    private final class BalancingDialer implements Dialer {
        private final Dialer plaintext = new PlaintextDialer(LIMITS, List.of(new RequestRecorder()));

        @Override
        public ManagedChannel dial(Target target, Supplier<Duration> handshakeTimeout) {
            List<Target> backends = balancers.getOrDefault(target, new ArrayList<>(List.of(target)));
            ManagedChannel channel = plaintext.dial(backends.getFirst(), handshakeTimeout);
            Collections.rotate(backends, -1);
            return channel;
        }
    }

    private HostPort startGateway(String state) {
        FakeGateway gateway = FakeGateway.start();
        gateways.add(gateway);
        if (state.equals("behind")) {
            gateway.refuse(Status.Code.UNAVAILABLE, "GATEWAY_BEHIND");
        } else {
            String[] revisionAndAge = state.split("@", -1);
            advance(gateway, Integer.parseInt(revisionAndAge[0]));
            gateway.stateAge(Duration.ofSeconds(Integer.parseInt(revisionAndAge[1])));
        }
        return new HostPort("127.0.0.1", gateway.port());
    }

    private static void advance(FakeGateway gateway, int revisions) {
        for (int i = 0; i < revisions; i++) {
            gateway.incrementEpoch();
        }
    }

    /** Starts gateways as described in the notation of the table "stale-gateways", and creates their client. */
    private void connect(String description) {
        Map<Target, List<Target>> hosts = new LinkedHashMap<>();
        for (String host : description.split(", ", -1)) {
            List<HostPort> endpoints =
                    Stream.of(host.split(" [+~] ")).map(this::startGateway).toList();
            HostPort name = new HostPort("localhost", endpoints.getFirst().port());
            List<Target> addresses =
                    endpoints.stream().map(ip -> new Target(name, ip)).toList();
            hosts.put(new Target(name), host.contains("+") ? addresses : List.of());
            if (host.contains("~")) {
                balancers.put(new Target(name), new ArrayList<>(addresses));
            }
        }
        Dialer dialer = new BalancingDialer();
        ChannelPool pool = new ChannelPool(
                List.copyOf(hosts.keySet()),
                () -> dialer,
                List::of,
                new Random(1),
                nanos::get,
                hosts::get,
                Runnable::run);
        client = new GatewayClient(new SpiffeId("spiffe://test", "test", OptionalInt.of(7), false), pool, LIMITS);
    }

    private ClusterWatch watch(WatchListener listener) {
        return client.watch(listener, new ImmediateScheduler(), new Random(1));
    }

    @ParameterizedTest
    @SharedCases("read-positions")
    void r1_position_isTheHighestRevisionOfTheLatestRegistry(String replies, String expected) {
        ReadPosition position = new ReadPosition();
        for (String reply : replies.split(", ", -1)) {
            String[] parts = reply.split("/", -1);
            position.advance(new Revision(parts[0], 1, Long.parseLong(parts[2]), Long.parseLong(parts[1])));
        }

        GetLeaderRequest request = Reads.notBefore(position.get(), GetLeaderRequest.getDefaultInstance());

        Position sent = request.getNotBefore();
        assertThat(
                        request.hasNotBefore()
                                ? sent.getRegistryId() + "/" + sent.getBranch() + "/" + sent.getRevision()
                                : null)
                .isEqualTo(expected);
    }

    @Test
    void r1_readsAndWatches_sendThePositionOfTheLastWrite() {
        connect("4@0");
        client.register(NODE);
        requests.clear();

        client.nodes();
        client.leader();
        client.stats();
        ClusterWatch watch = watch(_ -> {});
        await().until(() -> watch.view().isPresent());

        Position written = Position.newBuilder()
                .setRegistryId("registry-1")
                .setBranch(1)
                .setRevision(5)
                .build();
        assertThat(requests)
                .filteredOn(Reads::acceptsPosition)
                .hasSize(4)
                .allSatisfy(request -> assertThat(request.getAllFields()).containsValue(written));
    }

    @ParameterizedTest
    @SharedCases("ignored-positions")
    void r1_read_whosePositionIsIgnored_triesOtherTargetsAndThenResyncs(String revisions, long result) {
        connect(revisions.replaceAll("\\d+", "$0@0"));
        FakeGateway first = gateways.getFirst();
        first.saveSnapshot();
        advance(first, 2);
        assertThat(client.stats().revision().number()).isEqualTo(5);
        first.restoreSnapshot();

        assertThat(client.leader().revision().number()).isEqualTo(result);

        requests.clear();
        client.leader();
        assertThat(requests).hasSize(1);
    }

    @ParameterizedTest
    @SharedCases("stale-gateways")
    void r2_client_movesToTheFreshestGateway(String operation, String description, long age) {
        connect(description);
        if (operation.equals("watch")) {
            ClusterWatch watch = watch(_ -> {});
            await().until(() -> watch.age()
                    .filter(it -> it.toSeconds() >= age && it.toSeconds() < age + 50)
                    .isPresent());
            return;
        }
        if (operation.equals("retry")) {
            assertThatThrownBy(client::leader).hasMessageContaining("GATEWAY_BEHIND");
        }
        assertThat(List.of(
                        client.leader().age(),
                        client.nodes().age(),
                        client.stats().age(),
                        client.health().age()))
                .containsOnly(Duration.ofSeconds(age));
    }

    @ParameterizedTest
    @Tag("e2e")
    @SharedCases("moved-watches")
    void watchAndRawStream_followTheCallsToAnotherGateway(String description, String fault) {
        connect(description);
        ClusterWatch watch = watch(_ -> {});
        await().until(() -> watch.view().isPresent());
        Iterator<WatchNodesResponse> raw = openRawStream();
        if (fault.equals("stalled")) {
            gateways.getFirst().stall();
        } else {
            gateways.getFirst().fail();
        }

        AtomicLong timeoutMillis = new AtomicLong(100); // The timeout grows until it suffices on a slow machine.
        await().ignoreException(GatewayException.class).until(() -> {
            GatewayChannel.callsOf(client.channel())
                    .call(
                            GatewayServiceGrpc.getGetStatsMethod(),
                            GetStatsRequest.getDefaultInstance(),
                            Duration.ofMillis(timeoutMillis.getAndAdd(20)));
            return watch.view().orElseThrow().revision().number() == 2;
        });

        assertThatThrownBy(raw::next).hasMessageContaining("UNAVAILABLE: the client switched to a new connection");
    }

    @Test
    void stream_staysOpen_whileNoOtherGatewayServesCalls() {
        connect("1@0, 2@0");
        Iterator<WatchNodesResponse> raw = openRawStream();
        gateways.get(0).fail();
        gateways.get(1).refuse(Status.Code.RESOURCE_EXHAUSTED, "RATE_EXCEEDED");

        assertThatThrownBy(client::stats).hasMessageContaining("RATE_EXCEEDED");

        advance(gateways.get(0), 1);
        assertThat(raw.next().getRevision()).isEqualTo(2);
    }

    /** Opens a stream in the same way as an xDS client, and consumes its snapshot. */
    private Iterator<WatchNodesResponse> openRawStream() {
        Iterator<WatchNodesResponse> stream = GatewayServiceGrpc.newBlockingStub(client.channel())
                .withDeadlineAfter(Eventually.TIMEOUT.multipliedBy(2))
                .watchNodes(WatchNodesRequest.getDefaultInstance());
        assertThat(stream.next().getSnapshot().getComplete()).isTrue();
        return stream;
    }

    @ParameterizedTest
    @SharedCases("stale-everywhere")
    void r2_client_withOnlyStaleTargets_searchesRarelyAndFindsARecovery(int duration, int min, int max) {
        connect("1@60, 1@58");

        for (int second = 0; second < duration; second++) {
            nanos.addAndGet(Duration.ofSeconds(1).toNanos());
            assertThat(client.stats().age()).hasSeconds(60);
        }

        assertThat(requests).filteredOn(GetStatsRequest.class::isInstance).hasSize(duration);
        assertThat(requests).filteredOn(GetLeaderRequest.class::isInstance).hasSizeBetween(min, max);
        gateways.get(1).stateAge(Duration.ZERO);
        nanos.addAndGet(Duration.ofSeconds(36).toNanos());
        assertThat(client.leader().age()).isZero();
    }

    @Test
    void r2_watch_notifiesItsListenerOncePerChangeOfStaleness() {
        connect("1@0");
        List<Duration> ages = new CopyOnWriteArrayList<>();
        ClusterWatch watch = watch(new WatchListener() {
            @Override
            public void viewChanged(ClusterView view) {}

            @Override
            public void stalenessChanged(Duration age) {
                ages.add(age);
            }
        });
        await().until(() -> watch.view().isPresent());

        gateways.getFirst().stateAge(Duration.ofSeconds(4));
        gateways.getFirst().stateAge(Duration.ofSeconds(9));
        await().until(() -> requests.stream().anyMatch(GetLeaderRequest.class::isInstance));
        gateways.getFirst().stateAge(Duration.ZERO);

        await().until(() -> ages.size() >= 2);
        assertThat(ages).containsExactly(Duration.ofSeconds(4), Duration.ZERO);
    }
}

package io.rollcall.server.store.etcd;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.StreamObserver;
import io.rollcall.etcd.ClusterGrpc;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KVGrpc;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.MemberListRequest;
import io.rollcall.etcd.MemberListResponse;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.ResponseHeader;
import io.rollcall.etcd.WatchGrpc;
import io.rollcall.etcd.WatchRequest;
import io.rollcall.etcd.WatchResponse;
import io.rollcall.net.HostPort;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how a watch handles an etcd member that lags or is partitioned. The member is a fake gRPC server, so that the
 * tests can control its revision.
 */
class EtcdWatchTest {
    private static final Metadata.Key<String> LEADER = Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final AtomicInteger watches = new AtomicInteger();
    private final AtomicInteger resumptions = new AtomicInteger();
    private final List<Long> startRevisions = new CopyOnWriteArrayList<>();
    private final List<String> headers = new CopyOnWriteArrayList<>();
    private final List<String> callbacks = new CopyOnWriteArrayList<>();
    private final CountDownLatch listenerGate = new CountDownLatch(1);
    private final AtomicInteger connections = new AtomicInteger();
    private volatile boolean failsFirstConnection;
    private volatile long memberRevision = 990;
    private volatile long clusterRevision = 1_000;
    private volatile StreamObserver<WatchResponse> latestStream;
    private volatile long clusterId = 1;
    private Server server;
    private EtcdClient client;

    private ResponseHeader at(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setRevision(revision)
                .build();
    }

    private final class FakeWatchService extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
            latestStream = out;
            watches.incrementAndGet();
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    if (request.hasCreateRequest()) {
                        // The watch asks for one earlier revision, whose event it must drop.
                        long from = request.getCreateRequest().getStartRevision() + 1;
                        startRevisions.add(from);
                        out.onNext(WatchResponse.newBuilder()
                                .setCreated(true)
                                .setHeader(at(memberRevision))
                                .build());
                        if (from <= memberRevision) {
                            out.onNext(WatchResponse.newBuilder()
                                    .setHeader(at(memberRevision))
                                    .addEvents(Event.newBuilder()
                                            .setKv(KeyValue.newBuilder().setModRevision(from - 1)))
                                    .addEvents(Event.newBuilder()
                                            .setKv(KeyValue.newBuilder().setModRevision(from)))
                                    .build());
                        }
                    }
                }

                @Override
                public void onError(Throwable error) {}

                @Override
                public void onCompleted() {
                    out.onCompleted();
                }
            };
        }
    }

    private final class FakeKvService extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
            resumptions.addAndGet(request.getSerializable() ? 1 : 0);
            out.onNext(RangeResponse.newBuilder().setHeader(at(clusterRevision)).build());
            out.onCompleted();
        }
    }

    private final class FakeClusterService extends ClusterGrpc.ClusterImplBase {
        @Override
        public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> out) {
            out.onNext(MemberListResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setClusterId(1))
                    .build());
            out.onCompleted();
        }
    }

    private final class HeaderRecorder implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
            if (call.getMethodDescriptor().getServiceName().endsWith("Watch")) {
                headers.add(String.valueOf(metadata.get(LEADER)));
            }
            return next.startCall(call, metadata);
        }
    }

    private final class RecordingListener implements Etcd.Listener {
        @Override
        public void connected() throws EtcdException {
            if (connections.incrementAndGet() == 1 && failsFirstConnection) {
                throw new EtcdException("no response", false, new IOException("in a test"));
            }
        }

        @Override
        public void changed(List<Event> events) {
            callbacks.add("changed " + events.getFirst().getKv().getModRevision());
            try {
                listenerGate.await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void progressed(long revision) {
            callbacks.add("progressed to " + revision);
        }

        @Override
        public void compacted(long revision) {
            callbacks.add("compacted");
        }

        @Override
        public void rolledBack(long revision) {
            callbacks.add("rolled back to " + revision);
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new FakeWatchService())
                .addService(new FakeKvService())
                .addService(new FakeClusterService())
                .intercept(new HeaderRecorder())
                .build()
                .start();
        client = StoreInternals.clientThatWaits(endpoints());
    }

    private List<HostPort> endpoints() {
        return List.of(new HostPort("127.0.0.1", server.getPort()));
    }

    /** The fake member ignores progress requests, so a watch of this client reconnects after two idle seconds. */
    private void useTheTimeoutsOfAGateway() {
        client.close();
        client = new EtcdClient(
                new EtcdAddress(endpoints(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()));
    }

    @AfterEach
    void stop() {
        listenerGate.countDown();
        client.close();
        server.shutdownNow();
    }

    private void watch(long from) {
        client.watch(ByteString.copyFromUtf8("/rollcall/"), from, new RecordingListener());
    }

    @Test
    void d3_noEventIsDelivered_untilTheListenerHasAcceptedAConnection() {
        failsFirstConnection = true;
        memberRevision = 1_000;

        watch(1_000);

        await().until(() -> callbacks.contains("changed 1000"));
        assertThat(connections).hasValueGreaterThan(1);
    }

    @Test
    void aLaggingMember_causesAFailover_notARollback() {
        listenerGate.countDown();
        watch(1_001);
        await().until(() -> watches.get() > 2);
        assertThat(callbacks).isEmpty();
        memberRevision = 1_001;
        await().until(() -> callbacks.contains("changed 1001"));
        assertThat(headers)
                .as("every watch sets the hasleader header, so that a partitioned member cancels it")
                .containsOnly("true");
    }

    @Test
    void r2_progressThatOvertakesTheBacklog_isIgnored() {
        listenerGate.countDown();
        watch(500);
        await().until(() -> callbacks.contains("changed 500"));
        WatchResponse progress = WatchResponse.newBuilder().setHeader(at(990)).build();
        WatchResponse backlog = progress.toBuilder()
                .addEvents(Event.newBuilder().setKv(KeyValue.newBuilder().setModRevision(990)))
                .build();
        List.of(progress, backlog, progress, progress).forEach(latestStream::onNext);
        await().untilAsserted(
                        () -> assertThat(callbacks).containsExactly("changed 500", "changed 990", "progressed to 990"));
    }

    @ParameterizedTest
    @CsvSource({"1, 501", "2, 991"})
    void aWatch_resumesAfterTheLastTrustedProgressReport(int reports, long next) {
        listenerGate.countDown();
        watch(500);
        await().until(() -> callbacks.contains("changed 500"));

        Collections.nCopies(
                        reports, WatchResponse.newBuilder().setHeader(at(990)).build())
                .forEach(latestStream::onNext);
        latestStream.onCompleted();

        await().untilAsserted(() -> assertThat(startRevisions).containsExactly(500L, next));
    }

    @Test
    void aWatchThatIsFarBehind_endsWithoutAskingForTheBacklog() {
        listenerGate.countDown();
        watch(500);
        await().until(() -> callbacks.contains("changed 500"));

        clusterRevision = 502 + EtcdWatch.MAX_BACKLOG;
        latestStream.onCompleted();

        await().until(() -> callbacks.contains("compacted"));
        assertThat(startRevisions).containsExactly(500L);
    }

    /** A load balancer can send two calls on one connection to different servers. */
    @Test
    void d3_responsesFromAnotherCluster_areDiscarded_evenOnACheckedConnection() {
        listenerGate.countDown();
        clusterId = 2;
        assertThatThrownBy(() -> client.range(RangeRequest.getDefaultInstance()))
                .hasMessageContaining("belongs to another etcd cluster");
        watch(500);
        await().until(() -> watches.get() > 0 && resumptions.get() > 0);
        assertThat(callbacks).isEmpty();
    }

    @Test
    void d3_aRolledBackEtcd_isReported() {
        clusterRevision = 990;
        watch(1_001);
        await().untilAsserted(() -> assertThat(callbacks).containsExactly("rolled back to 990"));
    }

    /**
     * Verifies that the watch does not reconnect while its listener is blocked. Reconnecting would deliver the same
     * events on a second thread.
     */
    @Test
    @Tag("e2e")
    void aBlockedListener_doesNotCauseAFailover() {
        useTheTimeoutsOfAGateway();
        watch(500);
        await().until(() -> !callbacks.isEmpty());
        int attempts = Collections.frequency(startRevisions, 500L);
        // Use a second watch as a timer. The second watch receives no events, so it reconnects when its progress
        // timeout expires. The
        // first watch started earlier, so the first watch's timeout has also expired by then.
        watch(991);
        await().until(() -> Collections.frequency(startRevisions, 991L) > 1);
        assertThat(Collections.frequency(startRevisions, 500L)).isEqualTo(attempts);
        assertThat(callbacks).containsExactly("changed 500");
    }
}

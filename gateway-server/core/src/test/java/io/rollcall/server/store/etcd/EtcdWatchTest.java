package io.rollcall.server.store.etcd;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.StreamObserver;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KVGrpc;
import io.rollcall.etcd.KeyValue;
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
import org.junit.jupiter.api.Test;

/** What a watch makes of a member that lags, or is cut off from the others. That member is an imitation: a real one is well. */
class EtcdWatchTest {
    private static final Metadata.Key<String> LEADER = Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final AtomicInteger watches = new AtomicInteger();
    private final List<Long> startRevisions = new CopyOnWriteArrayList<>();
    private final List<String> headers = new CopyOnWriteArrayList<>();
    private final List<String> told = new CopyOnWriteArrayList<>();
    private final CountDownLatch slow = new CountDownLatch(1);
    private volatile long ofMember = 990;
    private volatile long agreed = 1_000;
    private Server server;
    private EtcdClient client;

    private static ResponseHeader at(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
            watches.incrementAndGet();
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    if (request.hasCreateRequest()) {
                        long from = request.getCreateRequest().getStartRevision();
                        startRevisions.add(from);
                        out.onNext(WatchResponse.newBuilder()
                                .setCreated(true)
                                .setHeader(at(ofMember))
                                .build());
                        if (from <= ofMember) {
                            out.onNext(WatchResponse.newBuilder()
                                    .setHeader(at(ofMember))
                                    .addEvents(Event.newBuilder()
                                            .setKv(KeyValue.newBuilder().setModRevision(from)))
                                    .build());
                        }
                    }
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {
                    out.onCompleted();
                }
            };
        }
    }

    private final class Keys extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
            out.onNext(RangeResponse.newBuilder().setHeader(at(agreed)).build());
            out.onCompleted();
        }
    }

    private final class Headers implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
            if (call.getMethodDescriptor().getServiceName().endsWith("Watch")) {
                headers.add(String.valueOf(metadata.get(LEADER)));
            }
            return next.startCall(call, metadata);
        }
    }

    private final class Told implements Etcd.Listener {
        @Override
        public void changed(List<Event> events) {
            told.add("changed " + events.get(0).getKv().getModRevision());
            try {
                slow.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void compacted(long revision) {
            told.add("compacted");
        }

        @Override
        public void wentBack(long revision) {
            told.add("went back to " + revision);
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new Watches())
                .addService(new Keys())
                .intercept(new Headers())
                .build()
                .start();
        client = new EtcdClient(new EtcdAddress(
                List.of(new HostPort("127.0.0.1", server.getPort())),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
    }

    @AfterEach
    void stop() {
        slow.countDown();
        client.close();
        server.shutdownNow();
    }

    private void watch(long from) {
        var unused = client.watch(ByteString.copyFromUtf8("/rollcall/"), from, new Told());
    }

    @Test
    void aMemberThatLags_isLeft_andIsNoEtcdThatWasPutBack() {
        slow.countDown();
        watch(1_001);
        await().until(() -> watches.get() > 2);
        assertThat(told).isEmpty();
        ofMember = 1_001;
        await().until(() -> told.contains("changed 1001"));
        assertThat(headers)
                .as("a member that is cut off from the others ends the watch")
                .containsOnly("true");
    }

    @Test
    void d3_anEtcdThatWasPutBack_isReported() {
        agreed = 990;
        watch(1_001);
        await().untilAsserted(() -> assertThat(told).containsExactly("went back to 990"));
    }

    /** Otherwise two threads would report the same. */
    @Test
    void aListenerThatWaits_isNoSilentMember() {
        watch(500);
        await().until(() -> !told.isEmpty());
        int attempts = Collections.frequency(startRevisions, 500L);
        // This watch starts later and receives no events, so its reconnects show that the timeout has passed for both.
        watch(991);
        await().until(() -> Collections.frequency(startRevisions, 991L) > 1);
        assertThat(Collections.frequency(startRevisions, 500L)).isEqualTo(attempts);
        assertThat(told).containsExactly("changed 500");
    }
}

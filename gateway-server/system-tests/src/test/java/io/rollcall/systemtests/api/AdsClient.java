package io.rollcall.systemtests.api;

import com.google.rpc.Status;
import io.envoyproxy.envoy.config.core.v3.Node;
import io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.rollcall.devcerts.Member;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A bare client of aggregated xDS, which asks for what it likes and keeps what it is sent. */
final class AdsClient implements StreamObserver<DiscoveryResponse>, AutoCloseable {
    static final String CLUSTERS = "type.googleapis.com/envoy.config.cluster.v3.Cluster";
    static final String ENDPOINTS = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";
    static final String LISTENERS = "type.googleapis.com/envoy.config.listener.v3.Listener";
    static final String ROUTES = "type.googleapis.com/envoy.config.route.v3.RouteConfiguration";
    static final List<String> TYPES = List.of(CLUSTERS, ENDPOINTS, LISTENERS, ROUTES);

    private final MemberChannel channel;
    private final StreamObserver<DiscoveryRequest> requests;
    private final BlockingQueue<DiscoveryResponse> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<String> end = new CompletableFuture<>();

    AdsClient(RunningGateway gateway, Member member) throws Exception {
        this(gateway, member, member.token());
    }

    /** @param token null: none is sent */
    AdsClient(RunningGateway gateway, Member member, @Nullable String token) throws Exception {
        channel = new MemberChannel(gateway, member.credential(), token);
        requests = AggregatedDiscoveryServiceGrpc.newStub(channel.channel()).streamAggregatedResources(this);
    }

    AdsClient ask(String type, String... names) {
        return send(request(type, names));
    }

    /** As a client that has just opened its stream. */
    static DiscoveryRequest.Builder request(String type, String... names) {
        return DiscoveryRequest.newBuilder().setTypeUrl(type).addAllResourceNames(List.of(names));
    }

    AdsClient send(DiscoveryRequest.Builder request) {
        requests.onNext(
                request.hasNode()
                        ? request.build()
                        : request.setNode(Node.newBuilder().setId("test")).build());
        return this;
    }

    /** Accepts a response, as clients do with each. */
    void acknowledge(DiscoveryResponse response, String... names) {
        send(answer(response, names));
    }

    void reject(DiscoveryResponse response, String because, String... names) {
        send(answer(response, names).setErrorDetail(Status.newBuilder().setMessage(because)));
    }

    private static DiscoveryRequest.Builder answer(DiscoveryResponse response, String... names) {
        return request(response.getTypeUrl(), names)
                .setVersionInfo(response.getVersionInfo())
                .setResponseNonce(response.getNonce());
    }

    @Override
    public void onNext(DiscoveryResponse response) {
        responses.add(response);
    }

    @Override
    public void onError(Throwable refused) {
        end.complete(LongLivedClient.reason((StatusRuntimeException) refused));
    }

    @Override
    public void onCompleted() {
        end.complete("completed");
    }

    /** Waits for the next response. */
    DiscoveryResponse next() throws Exception {
        DiscoveryResponse next = responses.poll(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("no response; the stream: " + end.getNow("is open"));
        }
        return next;
    }

    /** Returns the next response if there is one within that time. */
    @Nullable
    DiscoveryResponse next(long millis) throws InterruptedException {
        return responses.poll(millis, TimeUnit.MILLISECONDS);
    }

    /** Waits for the end, and gives code and reason. */
    String end() throws Exception {
        return end.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    boolean isOpen() {
        return !end.isDone();
    }

    @Override
    public void close() throws InterruptedException {
        channel.close();
    }
}

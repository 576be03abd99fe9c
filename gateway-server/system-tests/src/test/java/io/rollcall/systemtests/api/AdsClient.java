package io.rollcall.systemtests.api;

import com.google.rpc.Status;
import io.envoyproxy.envoy.config.core.v3.Node;
import io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.grpc.ConnectivityState;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.rollcall.devcerts.DevCredentials;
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

/**
 * A low-level client for the xDS aggregated discovery service (ADS). It sends arbitrary requests and queues the
 * responses.
 */
public final class AdsClient implements StreamObserver<DiscoveryResponse>, AutoCloseable {
    public static final String CLUSTERS = "type.googleapis.com/envoy.config.cluster.v3.Cluster";
    static final String ENDPOINTS = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";
    public static final String LISTENERS = "type.googleapis.com/envoy.config.listener.v3.Listener";
    static final String ROUTES = "type.googleapis.com/envoy.config.route.v3.RouteConfiguration";
    static final List<String> TYPES = List.of(CLUSTERS, ENDPOINTS, LISTENERS, ROUTES);

    private final MemberChannel channel;
    private final StreamObserver<DiscoveryRequest> requests;
    private final BlockingQueue<DiscoveryResponse> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<String> closeStatus = new CompletableFuture<>();

    public AdsClient(RunningGateway gateway, DevCredentials credentials) throws Exception {
        this(gateway, credentials, credentials.token());
    }

    /** Opens a stream that authenticates with the given token. If the token is null, no token is sent. */
    AdsClient(RunningGateway gateway, DevCredentials credentials, @Nullable String token) throws Exception {
        channel = new MemberChannel(gateway, credentials.credential(), token);
        requests = AggregatedDiscoveryServiceGrpc.newStub(channel.channel()).streamAggregatedResources(this);
    }

    public AdsClient subscribe(String type, String... names) {
        return send(request(type, names));
    }

    /** Returns the initial discovery request for a resource type. An initial request has no version or nonce. */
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

    /** Sends an ACK, as real clients do for each response that they accept. */
    void acknowledge(DiscoveryResponse response, String... names) {
        send(replyTo(response, names));
    }

    public void reject(DiscoveryResponse response, String message, String... names) {
        send(replyTo(response, names).setErrorDetail(Status.newBuilder().setMessage(message)));
    }

    private static DiscoveryRequest.Builder replyTo(DiscoveryResponse response, String... names) {
        return request(response.getTypeUrl(), names)
                .setVersionInfo(response.getVersionInfo())
                .setResponseNonce(response.getNonce());
    }

    @Override
    public void onNext(DiscoveryResponse response) {
        responses.add(response);
    }

    @Override
    public void onError(Throwable error) {
        closeStatus.complete(LongLivedClient.reason((StatusRuntimeException) error));
    }

    @Override
    public void onCompleted() {
        closeStatus.complete("completed");
    }

    /** Waits for the next response. */
    public DiscoveryResponse next() throws Exception {
        DiscoveryResponse next = responses.poll(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("no response arrived; stream status: " + closeStatus.getNow("open"));
        }
        return next;
    }

    /** Returns the next response, or null if none arrives within the given time. */
    @Nullable
    DiscoveryResponse next(long millis) throws InterruptedException {
        return responses.poll(millis, TimeUnit.MILLISECONDS);
    }

    /** Waits until the stream closes, and returns the status code and error reason. */
    public String awaitClose() throws Exception {
        return closeStatus.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    public boolean isConnected() {
        return channel.channel().getState(false) == ConnectivityState.READY;
    }

    public boolean isOpen() {
        return !closeStatus.isDone();
    }

    @Override
    public void close() throws InterruptedException {
        channel.close();
    }
}

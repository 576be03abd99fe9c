package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import io.rollcall.systemtests.api.AdsClient;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.ConsoleProbes;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.TargetsClient;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One user of each API of a gateway: node 1 of the namespace "alpha" with its streams, an xDS client, Prometheus, a
 * console user and an API token.
 */
final class GatewayUsers implements AutoCloseable {
    static final String ACCOUNT = "ana";
    static final String TOKEN = "backup-job";

    private static final String BEHIND = "UNAVAILABLE GATEWAY_BEHIND";
    private static final String API = "/api/v1/namespaces";

    final ConsoleHttp console;

    private final RunningGateway gateway;
    private final LongLivedClient streams;
    private final MemberChannel node;
    private final AdsClient xds;
    private final TargetsClient prometheus;
    private final ConsoleHttp script;
    final String token;
    private volatile long watchAgeMillis = -1;

    /** @param admin an administrator who is signed in at the same gateway */
    GatewayUsers(RunningGateway gateway, ConsoleHttp admin) throws Exception {
        var credentials = gateway.certs().namespace("alpha").node(1);
        this.gateway = gateway;
        token = admin.addToken(TOKEN);
        script = new ConsoleHttp(gateway);
        console = new ConsoleHttp(gateway);
        assertThat(console.signIn(ACCOUNT, admin.addAccount(ACCOUNT, "operator", "alpha")))
                .isEqualTo(303);
        streams = new LongLivedClient(gateway, credentials, 1);
        prometheus = new TargetsClient(gateway, "alpha", token);
        xds = new AdsClient(gateway, credentials).subscribe(AdsClient.CLUSTERS);
        xds.next();
        node = node(gateway, 1);
        GatewayServiceGrpc.newStub(node.channel())
                .watchNodes(WatchNodesRequest.getDefaultInstance(), new StreamObserver<>() {
                    @Override
                    public void onNext(WatchNodesResponse message) {
                        watchAgeMillis = message.getStateAgeMs();
                    }

                    @Override
                    public void onError(Throwable error) {
                        watchAgeMillis = -1;
                    }

                    @Override
                    public void onCompleted() {
                        watchAgeMillis = -1;
                    }
                });
        await().until(() -> watchAgeMillis >= 0);
    }

    /** Returns the state age in the last message of an open watch, or -1 if the watch has closed. */
    long watchAgeMillis() {
        return watchAgeMillis;
    }

    /** Reads through each API, and returns the state ages that the replies report, in whole seconds. */
    Map<String, Long> readAges() throws Exception {
        GetNodesResponse list = stub(node).getNodes(GetNodesRequest.getDefaultInstance());
        GetNodesResponse unchanged = stub(node)
                .getNodes(GetNodesRequest.newBuilder()
                        .setKnownRevision(list.getRevision())
                        .setKnownRegistryId(list.getRegistryId())
                        .build());
        assertThat(unchanged.getUnchanged()).isTrue();
        return Map.of(
                "list", list.getStateAgeMs() / 1_000,
                "unchanged list", unchanged.getStateAgeMs() / 1_000,
                "leader",
                        stub(node)
                                        .getLeader(GetLeaderRequest.getDefaultInstance())
                                        .getStateAgeMs()
                                / 1_000,
                "stats",
                        stub(node)
                                        .getStats(GetStatsRequest.getDefaultInstance())
                                        .getStateAgeMs()
                                / 1_000,
                "http_sd", age(prometheus.get()),
                "console API", age(getWithToken(API)));
    }

    private static long age(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.headers().firstValueAsLong("Age").orElse(0);
    }

    long healthCheckAgeMillis() {
        return stub(node).healthCheck(HealthCheckRequest.getDefaultInstance()).getStateAgeMs();
    }

    long term() {
        return stub(node).getLeader(GetLeaderRequest.getDefaultInstance()).getTerm();
    }

    boolean isXdsStreamOpen() {
        return xds.isOpen();
    }

    /** Returns the HTTP statuses that the console user and the API token receive. */
    List<Integer> consoleStatuses() throws Exception {
        return List.of(
                console.get("/account", BodyHandlers.discarding(), "Accept", "*/*")
                        .statusCode(),
                getWithToken(API).statusCode(),
                getWithToken("/metrics").statusCode());
    }

    private HttpResponse<String> getWithToken(String path) throws Exception {
        return script.get(path, BodyHandlers.ofString(), "Authorization", "Bearer " + token);
    }

    /** Waits until the gateway has closed the watch, the heartbeat stream and the xDS stream because it is behind. */
    void awaitStreamsClosed() throws Exception {
        for (CompletableFuture<LongLivedClient.Closure> closure : streams.tokenStreamClosures()) {
            assertThat(closure.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .reason())
                    .isEqualTo(BEHIND);
        }
        assertThat(xds.awaitClose()).isEqualTo(BEHIND);
    }

    /** Asserts that the gateway refuses everything except the probes and the scrapes with its own metrics token. */
    void assertRefusedAsBehind() throws Exception {
        await("the xDS client to be disconnected").until(() -> !xds.isConnected());
        assertThat(Stream.of(
                        catchThrowable(() -> listed(node)),
                        catchThrowable(this::term),
                        catchThrowable(this::healthCheckAgeMillis),
                        catchThrowable(() -> heartbeat(node, 1, 0)),
                        catchThrowable(() -> register(node, 1, 12))))
                .allSatisfy(error -> assertThat(error)
                        .isNotNull()
                        .extracting(LongLivedClient::reason)
                        .isEqualTo(BEHIND));
        HttpResponse<String> targets = prometheus.get();
        assertThat(targets.statusCode() + " " + targets.body())
                .startsWith("503")
                .contains("etcd");
        assertThat(targets.headers().firstValue("Connection")).hasValue("close");
        assertThat(consoleStatuses()).containsOnly(503);
        assertThat(script.signIn(ACCOUNT, ConsoleHttp.PASSWORD)).isEqualTo(503);

        ConsoleProbes probes = new ConsoleProbes(gateway);
        assertThat(probes.live()).isEqualTo("200 ok");
        assertThat(probes.ready()).isEqualTo("503 not ready");
        assertThat(probes.readyOrStale()).isEqualTo("503 not ready");
        assertThat(ConsoleHttp.scrape(gateway)).contains("GATEWAY_BEHIND");
        awaitGrpcHealth(ServingStatus.NOT_SERVING);
    }

    void awaitGrpcHealth(ServingStatus status) {
        for (String service : List.of("", GatewayServiceGrpc.SERVICE_NAME)) {
            var request = io.grpc.health.v1.HealthCheckRequest.newBuilder()
                    .setService(service)
                    .build();
            await().until(
                            () -> HealthGrpc.newBlockingStub(node.channel())
                                    .check(request)
                                    .getStatus(),
                            status::equals);
        }
    }

    @Override
    public void close() throws InterruptedException {
        node.close();
        xds.close();
        streams.close();
    }
}

package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.rollcall.devcerts.Credential;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.Member;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.systemtests.harness.AnyCall;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.ServedMethods;
import io.rollcall.systemtests.harness.ServedMethods.Served;
import io.rollcall.systemtests.harness.TargetsClient;
import io.rollcall.systemtests.harness.TlsClient;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.GetStatsResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.UpdateLeaderRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * I1: whatever is served, by whichever method, nobody reaches another tenant's data with it, and nobody reaches
 * anything without the right credentials. The methods are the running gateway's own, so a new one is tested as soon as
 * it is served.
 *
 * <p>Planted bugs: a list always of the same namespace; a stream that asks for no token; a CA that vouches for whomever
 * it signs.
 */
abstract class IsolationChecks {
    /** What only alpha's members may ever read. */
    private static final List<String> SECRETS = List.of("10.66.66.66", "alpha-capability", "alpha-metadata");

    /** They need a certificate alone (contract: health). */
    private static final Set<String> WITHOUT_TOKEN = Set.of(
            "rollcall.v1.GatewayService/HealthCheck",
            "GatewayService/HealthCheck",
            "grpc.health.v1.Health/Check",
            "grpc.health.v1.Health/Watch");

    private static final String XDS = "envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources";

    @TempDir
    static Path dir;

    private static RunningGateway gateway;
    private static DevNamespace alpha;
    private static DevNamespace beta;
    private static List<Served> methods;

    /** With which each gateway is started: nobody beats, and a node that is suspected would be a change. */
    static String[] options(String... more) {
        String[] own = {"--node-timeout", "1d", "--suspect-after", "1d", "--sd-port", "0"};
        return Stream.of(own, GatewayBuilder.NO_RATE_LIMITS, more)
                .flatMap(Stream::of)
                .toArray(String[]::new);
    }

    /** Fills the gateway that the tests call. */
    static void fill(RunningGateway called) throws Exception {
        gateway = called;
        alpha = gateway.certs().namespace("alpha");
        beta = gateway.certs().namespace("beta");
        register(1);
        register(2);
        try (MemberChannel node = channel(alpha.node(2));
                MemberChannel operator = channel(alpha.operator())) {
            var led = GatewayServiceGrpc.newBlockingStub(node.channel())
                    .updateLeader(UpdateLeaderRequest.newBuilder()
                            .setLeaderId(2)
                            .setIncarnation(2)
                            .setTerm(66)
                            .build());
            assertThat(led.getStatus()).isEqualTo("updated");
            methods = new ArrayList<>(ServedMethods.of(operator.channel()));
            // Reflection lists the whole xDS service, but the gateway does not serve its delta variant.
            Served delta = methods.stream()
                    .filter(method -> method.fullName().endsWith("/DeltaAggregatedResources"))
                    .findFirst()
                    .orElseThrow();
            assertThat(AnyCall.begin(operator.channel(), delta, delta.emptyRequest())
                            .code())
                    .isEqualTo(Status.Code.UNIMPLEMENTED);
            methods.remove(delta);
        }
        assertThat(methods)
                .extracting(Served::fullName)
                .containsAll(WITHOUT_TOKEN)
                .contains(XDS);
        assertThat(methods).hasSizeGreaterThan(20);
    }

    private static void register(int node) throws Exception {
        try (MemberChannel channel = channel(alpha.node(node))) {
            var registered = GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(node)
                            .setIpAddress(SECRETS.get(0))
                            .setPort(6666)
                            .addCapabilities(SECRETS.get(1))
                            .putMetadata("key", SECRETS.get(2))
                            .setIncarnation(node)
                            .build());
            assertThat(registered.getNodeId()).isEqualTo(node);
        }
    }

    private static MemberChannel channel(Member member) throws Exception {
        return new MemberChannel(gateway, member.credential(), member.token());
    }

    private static GetNodesResponse alphaNodes() throws Exception {
        try (MemberChannel operator = channel(alpha.operator())) {
            return GatewayServiceGrpc.newBlockingStub(operator.channel())
                    .getNodes(GetNodesRequest.getDefaultInstance());
        }
    }

    /** Starts a call, and waits until it has received its first reply or has closed. */
    private static AnyCall answered(MemberChannel channel, Served method, Message request) throws Exception {
        AnyCall call = AnyCall.begin(
                channel.channel(), method, method.fullName().equals(XDS) ? forClusters(request) : request);
        if (method.isStream()) {
            await(method + " to answer " + request).until(() -> !call.received().isEmpty());
        } else {
            var unused = call.code();
        }
        return call;
    }

    /** The names of xDS clusters reveal the capabilities of nodes. */
    private static Message forClusters(Message request) {
        return request.toBuilder()
                .setField(
                        request.getDescriptorForType().findFieldByName("type_url"),
                        "type.googleapis.com/envoy.config.cluster.v3.Cluster")
                .build();
    }

    /** A count or a term contains none of the {@link #SECRETS}, so it needs its own check. */
    @Test
    void i1_statisticsAndTerms_countOnlyTheCallersNamespace() throws Exception {
        try (MemberChannel operator = channel(beta.operator())) {
            var stub = NodeCalls.stub(operator);
            int live = NodeCalls.listed(operator).size();
            GetStatsResponse stats = stub.getStats(GetStatsRequest.getDefaultInstance());

            assertThat(stats.getActiveNodes()).isEqualTo(live);
            assertThat(stats.getTotalNodes()).isEqualTo(live + stats.getFailedNodes());
            assertThat(stub.getLeader(GetLeaderRequest.getDefaultInstance()).getTerm())
                    .isNotEqualTo(66);
        }
    }

    /** Of the same ids, with the right credentials of the wrong tenant. */
    @Test
    void i1_membersOfAnotherNamespace_readAndChangeNothing_byAnyMethod() throws Exception {
        GetNodesResponse before = alphaNodes();
        for (Member foreigner : List.of(beta.node(1), beta.node(2), beta.operator())) {
            try (MemberChannel channel = channel(foreigner)) {
                for (Served method : methods) {
                    for (Message request :
                            List.of(method.emptyRequest(), method.fullRequest(1), method.fullRequest(2))) {
                        String heard = answered(channel, method, request).listen(Duration.ZERO);
                        assertThat(heard).as(method.fullName()).doesNotContain(SECRETS);
                    }
                }
            }
        }
        GetNodesResponse after = alphaNodes();
        assertThat(after.getRevision()).isEqualTo(before.getRevision());
        assertThat(after.getEpoch()).isEqualTo(before.getEpoch());
        assertThat(after.getNodesList())
                .extracting(NodeInfo::getIncarnation)
                .isEqualTo(before.getNodesList().stream()
                        .map(NodeInfo::getIncarnation)
                        .toList());
    }

    /** While the tenant's nodes come and go. */
    @Test
    void i1_streamsOfAnotherNamespace_hearNothing() throws Exception {
        try (MemberChannel node = channel(beta.node(1));
                MemberChannel operator = channel(beta.operator())) {
            List<AnyCall> streams = new ArrayList<>();
            List<AnyCall> watches = new ArrayList<>();
            for (Served method : methods.stream().filter(Served::isStream).toList()) {
                for (MemberChannel caller : List.of(node, operator)) {
                    AnyCall stream = answered(caller, method, method.emptyRequest());
                    streams.add(stream);
                    if (method.fullName().endsWith("/WatchNodes")
                            || method.fullName().equals(XDS)) {
                        watches.add(stream);
                    }
                }
            }
            assertThat(watches).hasSize(4);

            register(3);
            register(4);

            // Streams deliver changes in order, so a leak of alpha's changes would arrive before this one.
            try (MemberChannel newcomer = channel(beta.node(5))) {
                var unused = GatewayServiceGrpc.newBlockingStub(newcomer.channel())
                        .registerNode(RegisterNodeRequest.newBuilder()
                                .setNodeId(5)
                                .setIpAddress("10.0.0.1")
                                .setPort(5000)
                                .addCapabilities("beta-marker")
                                .build());
            }
            await().until(() ->
                    watches.stream().allMatch(watch -> watch.received().contains("beta-marker")));
            for (AnyCall stream : streams) {
                assertThat(stream.listen(Duration.ZERO)).doesNotContain(SECRETS);
            }
        }
    }

    /** A credential that is none, in one way. */
    private record Wrong(
            String how,
            @Nullable Credential certificate,
            @Nullable String token,
            Status.Code code) {}

    private static List<Wrong> wrong() throws Exception {
        Credential certificate = alpha.node(1).credential();
        Instant now = Instant.now();
        Credential twin = alpha.mint(alpha.nodeSpec(1)).credential();
        Credential forged = beta.issuer().certificate(alpha.nodeSpec(1));
        Credential ended =
                alpha.issuer().certificate(alpha.nodeSpec(1).validity(now.minusSeconds(7200), now.minusSeconds(3600)));
        Credential nobody = alpha.issuer().certificate(alpha.nodeSpec(1).withoutNames());
        Credential two =
                alpha.issuer().certificate(alpha.nodeSpec(1).uri(beta.name().node(1)));
        return List.of(
                token("none", null),
                token("no token", "not.a.token"),
                token("another namespace's", beta.node(1).token()),
                token("another node's", alpha.node(2).token()),
                token("an operator's", alpha.operator().token()),
                token("expired", minted(spec -> spec.issuedAt(now.minusSeconds(7200))
                        .expiresAt(now.minusSeconds(3600)))),
                token("not yet issued", minted(spec -> spec.issuedAt(now.plusSeconds(3600))
                        .expiresAt(now.plusSeconds(7200)))),
                token("another audience's", minted(spec -> spec.audience("another-gateway"))),
                token("bound to another certificate", minted(spec -> spec.boundTo(twin.certificate()))),
                token("bound to none", minted(TokenSpec::unbound)),
                token("not signed", minted(TokenSpec::unsigned)),
                token(
                        "signed by another namespace",
                        beta.tokens().token(beta.tokens().specFor(certificate.certificate()))),
                token("without an end", minted(spec -> spec.without("exp"))),
                token("without an id", minted(spec -> spec.without("jti"))),
                new Wrong("no certificate", null, alpha.node(1).token(), Status.Code.UNAVAILABLE),
                certificate("another namespace's CA", forged),
                certificate("ended", ended),
                certificate("no name", nobody),
                certificate("two names", two));
    }

    private static String minted(UnaryOperator<TokenSpec> change) {
        return alpha.tokens()
                .token(change.apply(
                        alpha.tokens().specFor(alpha.node(1).credential().certificate())));
    }

    private static Wrong token(String how, @Nullable String token) {
        return new Wrong("token: " + how, alpha.node(1).credential(), token, Status.Code.UNAUTHENTICATED);
    }

    private static Wrong certificate(String how, Credential certificate) {
        String token = minted(spec -> spec.boundTo(certificate.certificate()));
        return new Wrong("certificate: " + how, certificate, token, Status.Code.UNAVAILABLE);
    }

    @Test
    void i1_withoutTheRightCredentials_noMethodIsReached() throws Exception {
        long before = alphaNodes().getRevision();
        for (Wrong wrong : wrong()) {
            try (MemberChannel channel = new MemberChannel(gateway, wrong.certificate(), wrong.token())) {
                for (Served method : methods) {
                    boolean isTokenAsked = !WITHOUT_TOKEN.contains(method.fullName());
                    if (isTokenAsked || wrong.code() == Status.Code.UNAVAILABLE) {
                        AnyCall call = AnyCall.begin(channel.channel(), method, method.fullRequest(1));
                        assertThat(call.code())
                                .as("%s, %s", method, wrong.how())
                                .isEqualTo(wrong.code());
                        assertThat(call.listen(Duration.ZERO)).doesNotContain(SECRETS);
                    }
                }
            }
        }
        assertThat(alphaNodes().getRevision()).isEqualTo(before);
    }

    /** Planted bug: one kept list for all namespaces. */
    @Test
    void i1_targets_areTheCallersOwn_andNobodyElseGetsAny() throws Exception {
        List<String> secrets = List.of(SECRETS.get(0), "alpha_capability", SECRETS.get(2));
        assertThat(new TargetsClient(gateway, alpha.node(1)).get("").body()).contains(secrets);
        for (Member foreigner : List.of(beta.node(1), beta.operator())) {
            TargetsClient client = new TargetsClient(gateway, foreigner);
            for (String query :
                    List.of("", "?capability=" + SECRETS.get(1), "?port=6666", "?port=key", "?namespace=alpha")) {
                HttpResponse<String> answer = client.get(query);
                assertThat(answer.body()).as(query).doesNotContain(secrets);
                assertThat(answer.statusCode()).isEqualTo(query.contains("namespace") ? 400 : 200);
            }
        }
        for (Wrong wrong : wrong()) {
            TargetsClient client = new TargetsClient(gateway, wrong.certificate(), wrong.token());
            if (wrong.code() == Status.Code.UNAVAILABLE) {
                assertThatThrownBy(() -> client.get("")).as(wrong.how()).isInstanceOf(IOException.class);
            } else {
                assertThat(client.get("").statusCode()).as(wrong.how()).isEqualTo(401);
            }
        }
    }

    /** It would bring no certificate. Planted bug: the session stayed in the JDK's cache. */
    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-tls1_3"})
    void noSession_isResumed_whereTargetsAre(String protocol) throws Exception {
        TlsClient client = new TlsClient(URI.create(gateway.discovery()).getPort(), protocol);
        Path session = dir.resolve("session" + protocol);
        assertThat(client.connect(alpha.nodeDirectory(1), session)).contains("New, TLSv1");
        assertThat(client.resume(session)).doesNotContain("Reused,").contains("alert");
    }

    /** The bare name serves what older nodes know, and nothing newer. */
    @Test
    void underTheBareName_noNewerMethodIsServed() throws Exception {
        try (MemberChannel operator = channel(alpha.operator())) {
            for (Served method : methods) {
                String bare = "GatewayService/" + method.descriptor().getName();
                boolean isServed =
                        methods.stream().anyMatch(served -> served.fullName().equals(bare));
                if (method.fullName().startsWith("rollcall.") && !isServed) {
                    Served asBare = new Served(bare, method.descriptor());
                    assertThat(AnyCall.begin(operator.channel(), asBare, method.emptyRequest())
                                    .code())
                            .as(bare)
                            .isEqualTo(Status.Code.UNIMPLEMENTED);
                }
            }
        }
    }
}

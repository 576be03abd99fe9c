package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.AnyCall;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.ServedMethods;
import io.rollcall.systemtests.harness.ServedMethods.ServedMethod;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.GetStatsResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.UpdateLeaderRequest;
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

/**
 * Tests tenant isolation (I1): no gRPC method gives access to another tenant's data, and no method can be called
 * without valid credentials. The list of methods comes from the running gateway, so new methods are covered
 * automatically.
 */
abstract class IsolationChecks {
    /**
     * Distinctive values that the nodes in namespace "alpha" include in their registrations. Clients of other
     * namespaces must never receive these values.
     */
    private static final List<String> SECRETS = List.of("10.66.66.66", "alpha-capability", "alpha-metadata");

    /** The health check methods, which require a certificate but no token. */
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
    private static List<ServedMethod> methods;

    /**
     * Returns the command-line options for the gateways under test. The test nodes send no heartbeats, so the timeouts
     * are long. With short timeouts, the gateway would mark a node as suspected and increment the namespace's revision,
     * which the tests expect to stay the same.
     */
    static String[] options(String... extraOptions) {
        String[] defaults = {"--node-timeout", "1d", "--suspect-after", "1d"};
        return Stream.of(defaults, GatewayBuilder.NO_RATE_LIMITS, extraOptions)
                .flatMap(Stream::of)
                .toArray(String[]::new);
    }

    /**
     * Sets the gateway under test, registers two nodes and a leader in namespace alpha, and discovers the gateway's
     * gRPC methods.
     */
    static void populate(RunningGateway gatewayUnderTest) throws Exception {
        gateway = gatewayUnderTest;
        alpha = gateway.certs().namespace("alpha");
        beta = gateway.certs().namespace("beta");
        register(1);
        register(2);
        try (MemberChannel node = channel(alpha.node(2));
                MemberChannel operator = channel(alpha.operator())) {
            var leaderReply = GatewayServiceGrpc.newBlockingStub(node.channel())
                    .updateLeader(UpdateLeaderRequest.newBuilder()
                            .setLeaderId(2)
                            .setIncarnation(2)
                            .setTerm(66)
                            .build());
            assertThat(leaderReply.getStatus()).isEqualTo("updated");
            methods = new ArrayList<>(ServedMethods.of(operator.channel()));
            // gRPC reflection lists every method of the xDS service, but the gateway does not implement delta xDS.
            // Exclude that method from the tests.
            ServedMethod delta = methods.stream()
                    .filter(method -> method.fullName().endsWith("/DeltaAggregatedResources"))
                    .findFirst()
                    .orElseThrow();
            assertThat(AnyCall.start(operator.channel(), delta, delta.emptyRequest())
                            .code())
                    .isEqualTo(Status.Code.UNIMPLEMENTED);
            methods.remove(delta);
        }
        assertThat(methods)
                .extracting(ServedMethod::fullName)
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

    private static MemberChannel channel(DevCredentials credentials) throws Exception {
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    private static GetNodesResponse alphaNodes() throws Exception {
        try (MemberChannel operator = channel(alpha.operator())) {
            return GatewayServiceGrpc.newBlockingStub(operator.channel())
                    .getNodes(GetNodesRequest.getDefaultInstance());
        }
    }

    /** Starts a call, and waits until it has received its first reply or has closed. */
    private static AnyCall callAndAwaitReply(MemberChannel channel, ServedMethod method, Message request)
            throws Exception {
        AnyCall call = AnyCall.start(
                channel.channel(), method, method.fullName().equals(XDS) ? asClusterRequest(request) : request);
        if (method.isStream()) {
            await(method + " to respond to " + request)
                    .until(() -> !call.received().isEmpty());
        } else {
            call.code();
        }
        return call;
    }

    /**
     * Turns an xDS request into a request for xDS Cluster resources. These resources are named after the capabilities
     * that nodes advertise, so they could leak the capabilities of another tenant's nodes.
     */
    private static Message asClusterRequest(Message request) {
        return request.toBuilder()
                .setField(
                        request.getDescriptorForType().findFieldByName("type_url"),
                        "type.googleapis.com/envoy.config.cluster.v3.Cluster")
                .build();
    }

    /**
     * Verifies that the node counts and the leader's term do not leak between namespaces. The other tests only search
     * replies for the {@link #SECRETS} strings, so they cannot detect a leaked number.
     */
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

    /** A new method must refuse readers, unless it is added to the list of reads. */
    @Test
    void aReader_mayCallEveryReadMethod_andNoOther() throws Exception {
        Set<String> reads = Set.of(
                "GetNodes",
                "GetLeader",
                "GetStats",
                "WatchNodes",
                "HealthCheck",
                "Check",
                "Watch",
                "List",
                "ServerReflectionInfo",
                "StreamAggregatedResources");
        long revision = alphaNodes().getRevision();

        try (MemberChannel reader = channel(alpha.reader())) {
            for (ServedMethod method : methods) {
                if (reads.contains(method.descriptor().getName())) {
                    assertThat(callAndAwaitReply(reader, method, method.emptyRequest())
                                    .collectFor(Duration.ZERO))
                            .as(method.fullName())
                            .doesNotContain("PERMISSION_DENIED", "UNAUTHENTICATED", "INTERNAL");
                } else {
                    AnyCall write = callAndAwaitReply(reader, method, method.fullRequest(1));
                    assertThat(write.code()).as(method.fullName()).isEqualTo(Status.Code.PERMISSION_DENIED);
                    assertThat(write.received()).contains("not permitted for alpha/reader/monitor");
                }
            }
            assertThat(NodeCalls.listed(reader)).containsExactly(1, 2);
        }

        assertThat(alphaNodes().getRevision()).isEqualTo(revision);
    }

    /**
     * Calls every method with valid credentials for namespace beta, using the same node ids as the nodes in namespace
     * alpha.
     */
    @Test
    void i1_callersFromAnotherNamespace_cannotReadOrChangeData_throughAnyMethod() throws Exception {
        GetNodesResponse before = alphaNodes();
        for (DevCredentials otherTenant : List.of(beta.node(1), beta.node(2), beta.operator(), beta.reader())) {
            try (MemberChannel channel = channel(otherTenant).connected()) {
                for (ServedMethod method : methods) {
                    for (Message request :
                            List.of(method.emptyRequest(), method.fullRequest(1), method.fullRequest(2))) {
                        String received =
                                callAndAwaitReply(channel, method, request).collectFor(Duration.ZERO);
                        assertThat(received).as(method.fullName()).doesNotContain(SECRETS);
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

    /**
     * Verifies that the open streams in namespace "beta" receive nothing about nodes that register in namespace
     * "alpha".
     */
    @Test
    void i1_streamsOfAnotherNamespace_receiveNoChanges() throws Exception {
        try (MemberChannel node = channel(beta.node(1));
                MemberChannel operator = channel(beta.operator())) {
            List<AnyCall> streams = new ArrayList<>();
            List<AnyCall> watches = new ArrayList<>();
            for (ServedMethod method :
                    methods.stream().filter(ServedMethod::isStream).toList()) {
                for (MemberChannel caller : List.of(node, operator)) {
                    AnyCall stream = callAndAwaitReply(caller, method, method.emptyRequest());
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

            // Register a marker node in beta and wait until the watches report it. Streams deliver changes in order, so
            // any leaked change from alpha would have arrived before the marker.
            try (MemberChannel newcomer = channel(beta.node(5))) {
                GatewayServiceGrpc.newBlockingStub(newcomer.channel())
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
                assertThat(stream.collectFor(Duration.ZERO)).doesNotContain(SECRETS);
            }
        }
    }

    /** Credentials that are invalid in exactly one way, and the status code with which they must be refused. */
    private record InvalidCredentials(
            String label,
            @Nullable Credential certificate,
            @Nullable String token,
            Status.Code code) {}

    private static List<InvalidCredentials> invalidCredentials() throws Exception {
        Credential certificate = alpha.node(1).credential();
        Instant now = Instant.now();
        Credential secondCertificate = alpha.mint(alpha.nodeSpec(1)).credential();
        Credential forged = beta.issuer().certificate(alpha.nodeSpec(1));
        Credential expired =
                alpha.issuer().certificate(alpha.nodeSpec(1).validity(now.minusSeconds(7200), now.minusSeconds(3600)));
        Credential withoutSpiffeId =
                alpha.issuer().certificate(alpha.nodeSpec(1).withoutNames());
        Credential withTwoSpiffeIds =
                alpha.issuer().certificate(alpha.nodeSpec(1).uri(beta.name().node(1)));
        return List.of(
                token("missing", null),
                token("malformed", "not.a.token"),
                token("for another namespace", beta.node(1).token()),
                token("for another node", alpha.node(2).token()),
                token("for an operator", alpha.operator().token()),
                token(
                        "expired",
                        mintToken(spec -> spec.issuedAt(now.minusSeconds(7200)).expiresAt(now.minusSeconds(3600)))),
                token(
                        "issued in the future",
                        mintToken(spec -> spec.issuedAt(now.plusSeconds(3600)).expiresAt(now.plusSeconds(7200)))),
                token("for another audience", mintToken(spec -> spec.audience("another-gateway"))),
                token("bound to another certificate", mintToken(spec -> spec.boundTo(secondCertificate.certificate()))),
                token("not bound to a certificate", mintToken(TokenSpec::unbound)),
                token("not signed", mintToken(TokenSpec::unsigned)),
                token(
                        "signed by another namespace",
                        beta.tokens().token(beta.tokens().specFor(certificate.certificate()))),
                token("without an exp claim", mintToken(spec -> spec.without("exp"))),
                token("without a jti claim", mintToken(spec -> spec.without("jti"))),
                new InvalidCredentials("no certificate", null, alpha.node(1).token(), Status.Code.UNAVAILABLE),
                certificate("issued by another namespace's CA", forged),
                certificate("expired", expired),
                certificate("no SPIFFE ID", withoutSpiffeId),
                certificate("two SPIFFE IDs", withTwoSpiffeIds));
    }

    private static String mintToken(UnaryOperator<TokenSpec> change) {
        return alpha.tokens()
                .token(change.apply(
                        alpha.tokens().specFor(alpha.node(1).credential().certificate())));
    }

    private static InvalidCredentials token(String label, @Nullable String token) {
        return new InvalidCredentials(
                "token: " + label, alpha.node(1).credential(), token, Status.Code.UNAUTHENTICATED);
    }

    private static InvalidCredentials certificate(String label, Credential certificate) {
        String token = mintToken(spec -> spec.boundTo(certificate.certificate()));
        return new InvalidCredentials("certificate: " + label, certificate, token, Status.Code.UNAVAILABLE);
    }

    @Test
    void i1_invalidCredentials_areRefusedByEveryMethod() throws Exception {
        long before = alphaNodes().getRevision();
        InvalidCredentials control =
                certificate("without a fault", alpha.issuer().certificate(alpha.nodeSpec(1)));
        try (MemberChannel channel = new MemberChannel(gateway, control.certificate(), control.token())) {
            assertThat(StatsCalls.refusal(channel.channel())).isEmpty();
        }
        for (InvalidCredentials invalid : invalidCredentials()) {
            try (MemberChannel channel = new MemberChannel(gateway, invalid.certificate(), invalid.token())) {
                for (ServedMethod method : methods) {
                    boolean requiresToken = !WITHOUT_TOKEN.contains(method.fullName());
                    if (requiresToken || invalid.code() == Status.Code.UNAVAILABLE) {
                        AnyCall call = AnyCall.start(channel.channel(), method, method.fullRequest(1));
                        assertThat(call.code())
                                .as("%s, %s", method, invalid.label())
                                .isEqualTo(invalid.code());
                        assertThat(call.collectFor(Duration.ZERO)).doesNotContain(SECRETS);
                    }
                }
            }
        }
        assertThat(alphaNodes().getRevision()).isEqualTo(before);
    }

    /**
     * Verifies that the unqualified gRPC service name {@code GatewayService}, which legacy clients use, exposes only
     * the methods of the legacy protocol.
     */
    @Test
    void underTheBareName_noNewerMethodIsServed() throws Exception {
        try (MemberChannel operator = channel(alpha.operator())) {
            for (ServedMethod method : methods) {
                String bare = "GatewayService/" + method.descriptor().getName();
                boolean isServed =
                        methods.stream().anyMatch(served -> served.fullName().equals(bare));
                if (method.fullName().startsWith("rollcall.") && !isServed) {
                    ServedMethod asBare = new ServedMethod(bare, method.descriptor());
                    assertThat(AnyCall.start(operator.channel(), asBare, method.emptyRequest())
                                    .code())
                            .as(bare)
                            .isEqualTo(Status.Code.UNIMPLEMENTED);
                }
            }
        }
    }
}

package io.rollcall.server.transport;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.rollcall.devcerts.CertificateIssuer;
import io.rollcall.devcerts.CertificateSpec;
import io.rollcall.devcerts.Credential;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.net.HostPort;
import io.rollcall.server.config.ConfigReader;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.failure.RefusalInterceptor;
import io.rollcall.server.failure.RefusalListener;
import io.rollcall.server.failure.RefusalThrottle;
import io.rollcall.server.failure.ReplyRoom;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.identity.PeerTrust;
import io.rollcall.server.identity.grpc.PassedCallers;
import io.rollcall.server.identity.grpc.PeerInterceptor;
import io.rollcall.server.testing.EchoService;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may pass calls on, over real TLS. The service believes whom the header names, so nobody else may come so far. */
class PeerEndpointTest {
    private static final String DEV = "spiffe://rollcall.dev/ns/gateway/gateway/dev";
    private static final CallIdentity NODE =
            CallIdentity.passedOn("spiffe://rollcall.dev/ns/alpha/node/1", "10.0.0.1:5000", "1f", "t1");

    @TempDir
    private Path directory;

    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private DevCerts certs;
    private PeerTls tls;
    private PeerEndpoint endpoint;

    @BeforeEach
    void start() throws IOException {
        certs = DevCerts.in(directory);
        certs.issue(NodeRange.of("alpha", 1, 1));
        Files.writeString(directory.resolve("crl.pem"), certs.serverIssuer().revocationList());
        GatewayConfig config = ConfigReader.read(
                certs.configuration(),
                Map.of(
                        "store",
                        "etcd",
                        "etcd-endpoints",
                        "localhost:2379",
                        "peer-port",
                        "0",
                        "peer-crl",
                        directory.resolve("crl.pem").toString()));
        PeerTrust trust = new PeerTrust(config, Clock.systemUTC());
        tls = new PeerTls(config, trust, Clock.systemUTC());
        PeerInterceptor gateways = new PeerInterceptor(trust, running::contains);
        running.add(DEV);
        endpoint = new PeerEndpoint(
                        "localhost",
                        0,
                        tls,
                        gateways,
                        List.of(
                                new RefusalInterceptor(
                                        RandomGenerator.getDefault(),
                                        new RefusalThrottle(connection -> "", System::nanoTime, timer),
                                        RefusalListener.NOBODY,
                                        ReplyRoom.ENOUGH),
                                gateways),
                        List.of(ServerInterceptors.intercept(new EchoService(), new PassedCallers())))
                .start();
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        endpoint.close();
        timer.shutdownNow();
    }

    private ManagedChannel open(ManagedChannel channel) {
        channels.add(channel);
        return channel;
    }

    /** A client that trusts every server. */
    private ManagedChannel by(Credential credential) throws IOException {
        Path certificate = Files.writeString(directory.resolve("client.pem"), credential.certificatePem());
        Path key = Files.writeString(directory.resolve("client.key"), credential.keyPem());
        return open(NettyChannelBuilder.forAddress("localhost", endpoint.port())
                .sslContext(GrpcSslContexts.forClient()
                        .keyManager(certificate.toFile(), key.toFile())
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build())
                .build());
    }

    /** Returns whom the service takes for the caller. */
    private static String callFor(CallIdentity caller, ManagedChannel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(PassedCallers.header(caller)))
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .getLeader(GetLeaderRequest.getDefaultInstance())
                .getMessage();
    }

    private static Status.Code refusal(ManagedChannel channel) {
        try {
            var unused = callFor(NODE, channel);
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    @Test
    void anotherGateway_passesItsCallersOn() {
        ManagedChannel peer = open(tls.connect(new HostPort("localhost", endpoint.port()), DEV));
        assertThat(callFor(NODE, peer)).isEqualTo("alpha/node/1");
    }

    @Test
    void i1_membersAndStrangers_areNoGateways() throws IOException {
        assertThat(refusal(by(certs.namespace("alpha").node(1).credential()))).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(refusal(by(certs.namespace("alpha").operator().credential())))
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(refusal(by(certs.server()))).as("without an identity").isEqualTo(Status.Code.UNAVAILABLE);
        CertificateIssuer stranger =
                CertificateIssuer.selfSigned(CertificateSpec.authority("stranger"), Clock.systemUTC());
        assertThat(refusal(by(stranger.certificate(DevCerts.peer("dev"))))).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(refusal(by(certs.namespace("alpha").issuer().certificate(DevCerts.peer("dev")))))
                .as("a tenant's CA vouches for no gateway")
                .isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void aGatewayThatIsNotOnRecord_isRefused_andServedOnceItIs() throws IOException {
        ManagedChannel other = by(certs.serverIssuer().certificate(DevCerts.peer("other")));
        assertThat(refusal(other)).isEqualTo(Status.Code.PERMISSION_DENIED);
        running.add("spiffe://rollcall.dev/ns/gateway/gateway/other");
        assertThat(callFor(NODE, other)).isEqualTo("alpha/node/1");
    }

    @Test
    void i2_aWithdrawnGateway_isRefused_onItsOpenConnection() throws IOException {
        Credential credential = certs.serverIssuer().certificate(DevCerts.peer("dev"));
        ManagedChannel peer = by(credential);
        assertThat(callFor(NODE, peer)).isEqualTo("alpha/node/1");
        Files.writeString(directory.resolve("crl.pem"), certs.serverIssuer().revocationList(credential.certificate()));
        tls.renew();
        assertThat(refusal(peer)).isEqualTo(Status.Code.UNAUTHENTICATED);
    }

    @Test
    void i2_aWithdrawnGateway_isAskedNoMore_onTheOpenConnectionToIt() throws Exception {
        ManagedChannel peer = open(tls.connect(new HostPort("localhost", endpoint.port()), DEV));
        assertThat(callFor(NODE, peer)).isEqualTo("alpha/node/1");
        tls.sweep();
        assertThat(peer.isShutdown()).isFalse();

        X509Certificate called = ServerCertificate.load(
                        directory.resolve("gateway/peer/cert.pem"),
                        directory.resolve("gateway/peer/key.pem"),
                        Instant.now())
                .chain()
                .get(0);
        Files.writeString(directory.resolve("crl.pem"), certs.serverIssuer().revocationList(called));
        tls.renew();
        tls.sweep();
        assertThat(peer.isShutdown()).isTrue();
    }

    @Test
    void aRenewedCertificate_withAnotherName_isRefused_andOthersStillReachTheGateway() throws IOException {
        Credential renamed = certs.serverIssuer().certificate(DevCerts.peer("other"));
        Files.writeString(directory.resolve("gateway/peer/cert.pem"), renamed.certificatePem());
        Files.writeString(directory.resolve("gateway/peer/key.pem"), renamed.keyPem());
        assertThatThrownBy(tls::renew).hasMessageContaining("gateway/other (expected: " + DEV);
        assertThat(callFor(NODE, open(tls.connect(new HostPort("localhost", endpoint.port()), DEV))))
                .isEqualTo("alpha/node/1");
    }

    /** Heartbeats come on one stream for as long as two gateways run. */
    @Test
    void i2_aGatewayThatIsOnRecordNoMore_isRefused_onItsOpenStream() {
        ManagedChannel peer = open(tls.connect(new HostPort("localhost", endpoint.port()), DEV));
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        StreamObserver<HeartbeatRequest> stream = GatewayServiceGrpc.newStub(peer)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(PassedCallers.header(NODE)))
                .keepAlive(new StreamObserver<>() {
                    @Override
                    public void onNext(HeartbeatResponse answer) {
                        heard.add(answer.getStatus());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        heard.add(Status.fromThrowable(failure).getCode().toString());
                    }

                    @Override
                    public void onCompleted() {}
                });
        stream.onNext(HeartbeatRequest.getDefaultInstance());
        await().until(() -> heard.size() == 1);
        running.clear();
        stream.onNext(HeartbeatRequest.getDefaultInstance());
        await().until(() -> heard.size() == 2);
        assertThat(heard).containsExactly("alpha/node/1", "PERMISSION_DENIED");
    }

    @Test
    void callers_areNotSentToAnotherGateway_thanTheOneMeant() {
        ManagedChannel peer = open(tls.connect(
                new HostPort("localhost", endpoint.port()), "spiffe://rollcall.dev/ns/gateway/gateway/other"));
        assertThatThrownBy(() -> callFor(NODE, peer)).isInstanceOf(StatusRuntimeException.class);
    }
}

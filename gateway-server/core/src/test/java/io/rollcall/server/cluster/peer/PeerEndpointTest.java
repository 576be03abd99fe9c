package io.rollcall.server.cluster.peer;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.Credential;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.cert.ServerCertificate;
import io.rollcall.server.access.transport.SocketTracker;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.RefusalInterceptor;
import io.rollcall.server.base.error.RefusalListener;
import io.rollcall.server.base.error.RefusalThrottle;
import io.rollcall.server.base.error.ReplyBudget;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.cluster.forward.ForwardedCallerInterceptor;
import io.rollcall.server.testing.EchoService;
import io.rollcall.server.testing.RecordingIdentityListener;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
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
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests, over real TLS connections, which clients may forward calls to a gateway's peer port (the port for traffic
 * between gateways). A header on each forwarded call identifies the original caller. The service trusts that header, so
 * the port must refuse every client that is not a gateway.
 */
class PeerEndpointTest {
    private static final String DEV = "spiffe://rollcall.dev/ns/gateway/gateway/dev";
    private static final CallIdentity NODE =
            CallIdentity.forwarded("spiffe://rollcall.dev/ns/alpha/node/1", "10.0.0.1:5000", "1f", "t1");

    @TempDir
    private Path directory;

    private final Set<String> registeredGateways = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final RecordingIdentityListener listener = new RecordingIdentityListener();
    private DevCerts certs;
    private GatewayConfig config;
    private PeerPortTls tls;
    private PeerEndpoint endpoint;

    @BeforeEach
    void start() throws IOException {
        certs = DevCerts.in(directory);
        certs.issue(NodeRange.of("alpha", 1, 1));
        Files.writeString(directory.resolve("crl.pem"), TestCrls.of(certs.serverIssuer()));
        config = ConfigReader.read(
                TestSettings.withoutNamespaces(certs.configuration()),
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
        tls = new PeerPortTls(config, trust, Clock.systemUTC());
        PeerInterceptor gateways = new PeerInterceptor(trust, registeredGateways::contains, listener);
        registeredGateways.add(DEV);
        endpoint = new PeerEndpoint(
                "localhost",
                0,
                tls,
                SocketTracker.forPeers(listener, System::nanoTime),
                gateways,
                List.of(
                        new RefusalInterceptor(
                                RandomGenerator.getDefault(),
                                new RefusalThrottle(_ -> "", System::nanoTime, timer),
                                RefusalListener.NOOP,
                                ReplyBudget.UNLIMITED),
                        gateways,
                        new GatewayIdCheck("b", () -> {})),
                List.of(ServerInterceptors.intercept(
                        new EchoService(), new ForwardedCallerInterceptor((_, _) -> false))));
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        endpoint.close();
        timer.shutdownNow();
    }

    private ManagedChannel track(ManagedChannel channel) {
        channels.add(channel);
        return channel;
    }

    private ClientInterceptor toThisGateway() {
        return new GatewayIdCheck("a", () -> {})
                .callsTo(new PeerAddress(new HostPort("localhost", endpoint.port()), DEV, "b"));
    }

    /** Returns a channel that presents the given credential and trusts every server. */
    private ManagedChannel channelWith(Credential credential) throws IOException {
        Path certificate = Files.writeString(directory.resolve("client.pem"), credential.certificatePem());
        Path key = Files.writeString(directory.resolve("client.key"), credential.keyPem());
        return track(NettyChannelBuilder.forAddress("localhost", endpoint.port())
                .intercept(toThisGateway())
                .sslContext(GrpcSslContexts.forClient()
                        .keyManager(certificate.toFile(), key.toFile())
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build())
                .build());
    }

    /** Forwards a call on behalf of {@code caller} and returns the identity that the service saw. */
    private static String callOnBehalfOf(CallIdentity caller, ManagedChannel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(ForwardedCallerInterceptor.header(caller)))
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .getLeader(GetLeaderRequest.getDefaultInstance())
                .getMessage();
    }

    private static Status.Code callStatus(ManagedChannel channel) {
        try {
            callOnBehalfOf(NODE, channel);
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    @Test
    void aPeerGateway_canForwardCalls() {
        ManagedChannel peer = track(tls.connect(new HostPort("localhost", endpoint.port()), DEV, toThisGateway()));
        assertThat(callOnBehalfOf(NODE, peer)).isEqualTo("alpha/node/1");
    }

    @Test
    void aCallForAnotherGateway_isRefused_althoughTheCertificateMatches() {
        GatewayIdCheck caller = new GatewayIdCheck("a", () -> {});
        HostPort address = new HostPort("localhost", endpoint.port());
        PeerAddress right = new PeerAddress(address, DEV, "b");
        PeerAddress wrong = new PeerAddress(address, DEV, "c");
        assertThat(callStatus(track(tls.connect(address, DEV, caller.callsTo(right)))))
                .isEqualTo(Status.Code.OK);
        assertThat(callStatus(track(tls.connect(address, DEV, caller.callsTo(wrong)))))
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(callStatus(track(tls.connect(address, DEV))))
                .as("a call without a gateway id")
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(caller.reachedInsteadOf(right)).isEmpty();
        assertThat(caller.reachedInsteadOf(wrong)).hasValue("gateway b");
    }

    @Test
    void i1_nonGatewayCertificates_areRefused() throws IOException {
        assertHandshakeFails(certs.namespace("alpha").node(1).credential(), "CERTIFICATE_PROFILE");
        assertHandshakeFails(certs.namespace("alpha").operator().credential(), "CERTIFICATE_PROFILE");
        assertHandshakeFails(certs.server(), "CERTIFICATE_PROFILE");

        CertificateAuthority unrelatedCa =
                CertificateAuthority.selfSigned(DevCerts.authoritySpec("unrelated"), Clock.systemUTC());
        assertHandshakeFails(unrelatedCa.certificate(DevCerts.peer("dev")), "CERTIFICATE_UNTRUSTED");
        // A tenant's CA cannot issue gateway certificates.
        assertHandshakeFails(
                certs.namespace("alpha").issuer().certificate(DevCerts.peer("dev")), "CERTIFICATE_UNTRUSTED");
    }

    private void assertHandshakeFails(Credential credential, String reason) throws IOException {
        int before = listener.events().size();
        ManagedChannel channel = channelWith(credential);
        assertThat(callStatus(channel)).isEqualTo(Status.Code.UNAVAILABLE);
        await().untilAsserted(() -> assertThat(listener.events().stream().skip(before))
                .anyMatch(event -> event.startsWith("handshake " + reason)));
        channel.shutdownNow();
    }

    @Test
    void i4_aChainOfMoreThanNineCertificates_isRefused() throws Exception {
        PeerTrust trust = new PeerTrust(config, Clock.systemUTC());
        X509Certificate[] chain = new X509Certificate[10];
        Arrays.fill(
                chain, certs.serverIssuer().certificate(DevCerts.peer("dev")).certificate());
        assertThat(trust.identify(Arrays.copyOf(chain, 9)).id()).isEqualTo(DEV);
        assertThatThrownBy(() -> trust.identify(chain)).hasMessageContaining("at most 9 certificates, found 10");
    }

    @Test
    void refusedHandshakesAndCalls_areReported() throws IOException {
        callStatus(channelWith(certs.namespace("alpha").node(1).credential()));
        callStatus(channelWith(certs.serverIssuer().certificate(DevCerts.peer("other"))));

        await().untilAsserted(() -> assertThat(listener.events())
                .contains(
                        "handshake CERTIFICATE_PROFILE: peer port: expected spiffe://rollcall.dev/ns/gateway/gateway/<name>",
                        "rollcall.v1.GatewayService/GetLeader NOT_PERMITTED"));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "clients connect from the loopback address 127.0.0.2")
    void i4_idleSockets_areLimited_andDoNotKeepOutAGateway() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i <= SocketTracker.MAX_PEER_CONNECTIONS; i++) {
                sockets.add(new Socket("127.0.0.1", endpoint.port(), InetAddress.getByName("127.0.0.2"), 0));
            }
            await().until(() -> listener.events().contains("connection limit reached"));

            ManagedChannel peer = track(tls.connect(new HostPort("localhost", endpoint.port()), DEV, toThisGateway()));
            assertThat(callOnBehalfOf(NODE, peer)).isEqualTo("alpha/node/1");
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void anUnregisteredGateway_isRefusedUntilItRegisters() throws IOException {
        ManagedChannel other = channelWith(certs.serverIssuer().certificate(DevCerts.peer("other")));
        assertThat(callStatus(other)).isEqualTo(Status.Code.PERMISSION_DENIED);
        registeredGateways.add("spiffe://rollcall.dev/ns/gateway/gateway/other");
        assertThat(callOnBehalfOf(NODE, other)).isEqualTo("alpha/node/1");
    }

    @Test
    void i2_aRevokedGateway_isRefusedOnItsOpenConnection() throws IOException {
        Credential credential = certs.serverIssuer().certificate(DevCerts.peer("dev"));
        ManagedChannel peer = channelWith(credential);
        assertThat(callOnBehalfOf(NODE, peer)).isEqualTo("alpha/node/1");
        Files.writeString(directory.resolve("crl.pem"), TestCrls.of(certs.serverIssuer(), credential.certificate()));
        tls.reload();
        assertThat(callStatus(peer)).isEqualTo(Status.Code.UNAUTHENTICATED);
    }

    @Test
    void i3_anOlderPeerCrl_isRefusedOnReload() throws IOException {
        Files.writeString(directory.resolve("crl.pem"), TestCrls.numbered(certs.serverIssuer(), 2));
        PeerTrust running = new PeerTrust(config, Clock.systemUTC());
        Files.writeString(directory.resolve("crl.pem"), TestCrls.numbered(certs.serverIssuer(), 1));
        assertThatThrownBy(() -> running.reload(config)).hasMessageContainingAll("is older", "restart the gateway");
    }

    @Test
    void i2_theChannelToARevokedGateway_isClosed() throws Exception {
        ManagedChannel peer = track(tls.connect(new HostPort("localhost", endpoint.port()), DEV, toThisGateway()));
        assertThat(callOnBehalfOf(NODE, peer)).isEqualTo("alpha/node/1");
        tls.sweep();
        assertThat(peer.isShutdown()).isFalse();

        X509Certificate serverCertificate = ServerCertificate.load(
                        directory.resolve("gateway/peer/cert.pem"),
                        directory.resolve("gateway/peer/key.pem"),
                        Instant.now())
                .chain()
                .getFirst();
        Files.writeString(directory.resolve("crl.pem"), TestCrls.of(certs.serverIssuer(), serverCertificate));
        tls.reload();
        tls.sweep();
        assertThat(peer.isShutdown()).isTrue();
    }

    @Test
    void i3_aRetiredPeerCasCrl_doesNotPreventARestart_butRaisesAnAlarm() throws IOException {
        Files.copy(
                directory.resolve("alpha/ca.pem"),
                directory.resolve("gateway/ca.pem"),
                StandardCopyOption.REPLACE_EXISTING);
        tls.reload();

        PeerTrust restarted = new PeerTrust(config, Clock.systemUTC());
        Alarms alarms = new Alarms(Clock.systemUTC(), _ -> {});
        restarted.updateAlarms(alarms);
        assertThat(alarms.all())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.problem()).endsWith("is not signed by a CA in peer-ca"));
        X509Certificate[] retired = {
            certs.serverIssuer().certificate(DevCerts.peer("dev")).certificate()
        };
        assertThatThrownBy(() -> restarted.identify(retired)).hasMessageContaining("not issued by a CA");
    }

    @Test
    void aRenewedCertificateWithADifferentId_isRefused_andTheOldOneStaysActive() throws IOException {
        Credential renamed = certs.serverIssuer().certificate(DevCerts.peer("other"));
        Files.writeString(directory.resolve("gateway/peer/cert.pem"), renamed.certificatePem());
        Files.writeString(directory.resolve("gateway/peer/key.pem"), renamed.keyPem());
        assertThatThrownBy(tls::reload)
                .hasMessageContaining("gateway/other, but the other gateways know this gateway as " + DEV);
        assertThat(callOnBehalfOf(
                        NODE, track(tls.connect(new HostPort("localhost", endpoint.port()), DEV, toThisGateway()))))
                .isEqualTo("alpha/node/1");
    }

    /**
     * One gateway forwards heartbeats to another on a single long-lived stream, so the receiving gateway must check on
     * every message that the sender is still a registered gateway.
     */
    @Test
    void i2_aDeregisteredGateway_isRefusedOnItsOpenStream() {
        ManagedChannel peer = track(tls.connect(new HostPort("localhost", endpoint.port()), DEV, toThisGateway()));
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        StreamObserver<HeartbeatRequest> stream = GatewayServiceGrpc.newStub(peer)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(ForwardedCallerInterceptor.header(NODE)))
                .keepAlive(new StreamObserver<>() {
                    @Override
                    public void onNext(HeartbeatResponse response) {
                        received.add(response.getStatus());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        received.add(Status.fromThrowable(failure).getCode().toString());
                    }

                    @Override
                    public void onCompleted() {}
                });
        stream.onNext(HeartbeatRequest.getDefaultInstance());
        await().until(() -> received.size() == 1);
        registeredGateways.clear();
        stream.onNext(HeartbeatRequest.getDefaultInstance());
        await().until(() -> received.size() == 2);
        assertThat(received).containsExactly("alpha/node/1", "PERMISSION_DENIED");
    }

    @Test
    void calls_areNotForwardedToAGatewayWithAnUnexpectedId() {
        ManagedChannel peer = track(tls.connect(
                new HostPort("localhost", endpoint.port()),
                "spiffe://rollcall.dev/ns/gateway/gateway/other",
                toThisGateway()));
        assertThatThrownBy(() -> callOnBehalfOf(NODE, peer))
                .isInstanceOf(StatusRuntimeException.class)
                .hasStackTraceContaining("expected to reach gateway");
    }
}

package io.rollcall.systemtests.frameworks;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.PeerTls;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests {@link PeerTls} with the JDK's sockets. {@link AdapterTlsIT} tests it with the frameworks. */
class PeerTlsIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway admin = new EnrollingGateway(gateway);
    private final DevNamespace alpha = gateway.certs().namespace("alpha");
    private final PeerCredentials peers = new PeerCredentials(gateway.certs());
    private final PeerTls node = read(alpha.nodeDirectory(1));
    private Consumer<SSLSocket> serverOptions = socket -> socket.setNeedClientAuth(true);

    @TempDir
    private Path dir;

    /**
     * All connections of a test use one port, because a client offers its previous session only at the same address.
     */
    private ServerSocket listener;

    @BeforeEach
    void listen() throws IOException {
        listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void stopListening() throws IOException {
        listener.close();
    }

    private PeerTls read(Path directory) {
        try (GatewayClient client = GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(
                        directory, gateway.certs().dir().resolve("gateway/ca.pem")))
                .build()) {
            return client.peerTls();
        }
    }

    /** Returns the server's session. Throws the server's failure, with the client's as a suppressed exception. */
    private SSLSession connect(SSLContext client, SSLContext server) throws Exception {
        try (Socket outgoing = new Socket(listener.getInetAddress(), listener.getLocalPort());
                Socket incoming = listener.accept()) {
            Socket dialed = client.getSocketFactory().createSocket(outgoing, "peer", 1, false);
            FutureTask<Integer> received =
                    new FutureTask<>(() -> dialed.getInputStream().read());
            new Thread(received).start();
            SSLSocket accepted = (SSLSocket) server.getSocketFactory().createSocket(incoming, null, true);
            serverOptions.accept(accepted);
            try {
                accepted.getOutputStream().write(42);
            } catch (IOException e) {
                e.addSuppressed(assertThatThrownBy(received::get)
                        .isInstanceOf(ExecutionException.class)
                        .actual());
                throw e;
            }
            assertThat(received.get()).isEqualTo(42);
            return accepted.getSession();
        }
    }

    @Test
    void p1_aServerAndAClient_acceptOnlyNodesOfTheirNamespace() throws Exception {
        SSLContext context = node.sslContext();
        assertThat(node.nodeId(connect(peers.valid(), context))).hasValue(9);
        assertThat(node.nodeId(connect(context, peers.valid()))).hasValue(1);

        peers.invalid().forEach((description, peer) -> {
            assertThatThrownBy(() -> connect(peer, context), description).isInstanceOf(SSLHandshakeException.class);
            assertThatThrownBy(() -> connect(context, peer), description).isInstanceOf(SSLHandshakeException.class);
        });
    }

    @Test
    void p1_aClientThatNamesANode_refusesAnother() throws Exception {
        connect(node.onlyNode(9).sslContext(), peers.valid());

        assertThatThrownBy(() -> connect(node.onlyNode(8).sslContext(), peers.valid()))
                .hasStackTraceContaining("alpha/node/9 is not allowed");
        SSLContext foreign = peers.issue(gateway.certs().namespace("beta").nodeSpec(9));
        assertThatThrownBy(() -> connect(node.onlyNode(9).sslContext(), foreign))
                .hasStackTraceContaining("beta/node/9 is not allowed");
    }

    @Test
    void otherIdentities_areAcceptedOnlyByName() throws Exception {
        SSLContext server = node.allowing("reader/monitor").sslContext();

        assertThat(node.nodeId(connect(read(alpha.readerDirectory()).sslContext(), server)))
                .isEmpty();
        connect(peers.valid(), server);
        assertThatThrownBy(() -> connect(peers.issue(alpha.operatorSpec("monitor")), server))
                .hasMessageContaining("operator/monitor is not allowed");
        assertThatThrownBy(() -> node.allowing("monitor")).hasMessageContaining("invalid identity 'monitor'");
    }

    @Test
    void aServletsCertificates_giveTheNodeId_onlyOfAnAllowedIdentity() throws Exception {
        X509Certificate[] peer = {alpha.node(2).credential().certificate()};
        X509Certificate[] reader = read(alpha.readerDirectory()).keyManager().getCertificateChain("");
        X509Certificate[] foreign = {
            gateway.certs().namespace("beta").node(1).credential().certificate()
        };

        assertThat(node.nodeId(peer)).hasValue(2);
        assertThat(node.allowing("reader/monitor").nodeId(reader)).isEmpty();
        for (X509Certificate[] chain : new X509Certificate[][] {null, {}, reader, foreign}) {
            assertThatThrownBy(() -> node.nodeId(chain)).isInstanceOf(SSLPeerUnverifiedException.class);
        }
    }

    @Test
    void theKeyManager_logsItsRefusalOnce() throws Exception {
        SSLContext server = read(alpha.nodeDirectory(1)).sslContext();
        serverOptions = socket -> socket.setWantClientAuth(true);
        Logger logger = (Logger) LoggerFactory.getLogger(node.keyManager().getClass());
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> connect(peers.valid(), server)).isInstanceOf(SSLException.class);
            }
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list).singleElement().asString().contains("ERROR", "setNeedClientAuth(true)");
    }

    @Test
    void aServerThatWouldAdmitAnonymousClients_orUseTls12_failsItsHandshakes() {
        serverOptions = socket -> socket.setWantClientAuth(true);
        assertThatThrownBy(() -> connect(peers.valid(), node.sslContext()))
                .isInstanceOf(SSLException.class)
                .hasStackTraceContaining("call setNeedClientAuth(true)");

        serverOptions = socket -> {
            socket.setNeedClientAuth(true);
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
        };
        assertThatThrownBy(() -> connect(peers.valid(), node.sslContext())).hasMessageContaining("expected: TLSv1.3");
    }

    @Test
    @Tag("e2e")
    void p1_eachConnection_isCheckedAgainstTheLatestUsableFiles() throws Exception {
        write(alpha.node(1));
        copyBundleOf("alpha");
        SSLContext context = read(dir).sslContext();
        SSLContext peer = peers.valid();

        Files.writeString(dir.resolve("bundle.pem"), "damaged");
        write(alpha.node(2));
        connect(peer, context);
        assertThat(node.nodeId(connect(context, peer))).hasValue(1);

        DevCredentials newKey = alpha.mint(alpha.nodeSpec(1));
        write(newKey);
        // The peer lets the client resume its session, for a second.
        await().untilAsserted(() -> assertThat(connect(context, peer).getPeerCertificates())
                .containsExactly(newKey.credential().certificate()));

        copyBundleOf("beta");
        assertThatThrownBy(() -> connect(peer, context)).isInstanceOf(SSLHandshakeException.class);
        await().untilAsserted(() ->
                assertThatThrownBy(() -> connect(context, peer)).isInstanceOf(SSLHandshakeException.class));
    }

    /** Uses the copy of Netty in Ratis. Only one side has Rollcall's trust manager. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void p1_withNettysNativeEngine_eachConnectionIsChecked(boolean isServer) throws Exception {
        write(alpha.node(1));
        copyBundleOf("alpha");
        TrustManager own = read(dir).trustManager();
        TrustManager other = ServerTrust.trustManager(List.of(alpha.issuer().authority()));
        SslContext server = SslContextBuilder.forServer(node.keyManager())
                .trustManager(isServer ? own : other)
                .clientAuth(ClientAuth.REQUIRE)
                .build();
        // Tickets are the default, but the gateway has disabled them for this JVM.
        ((OpenSslContext) server).sessionContext().setTicketKeys();
        SslContext client = SslContextBuilder.forClient()
                .keyManager(node.keyManager())
                .trustManager(isServer ? other : own)
                .build();
        exchange(client, server);
        exchange(client, server);

        copyBundleOf("beta");

        assertThatThrownBy(() -> exchange(client, server)).hasStackTraceContaining("PKIX path");
    }

    /** Sends one byte from the server to the client. */
    private static void exchange(SslContext client, SslContext server) {
        var buffers = ByteBufAllocator.DEFAULT;
        var dialed = new EmbeddedChannel(client.newHandler(buffers, "node-1.alpha.rollcall.internal", 1));
        var accepted = new EmbeddedChannel(server.newHandler(buffers));
        accepted.writeOutbound(buffers.buffer().writeByte(42));
        while (!dialed.outboundMessages().isEmpty()) {
            accepted.writeInbound(dialed.outboundMessages().remove());
            while (!accepted.outboundMessages().isEmpty()) {
                dialed.writeInbound(accepted.outboundMessages().remove());
            }
        }
        assertThat(dialed.inboundMessages()).hasSize(1);
        dialed.finishAndReleaseAll();
        accepted.finishAndReleaseAll();
    }

    @Test
    void unsuitableFiles_areExplained() throws Exception {
        write(alpha.node(1));
        assertThatThrownBy(() -> read(dir))
                .isInstanceOf(CredentialsException.class)
                .hasMessageContainingAll("the namespace's CA certificates", "bundle.pem");

        write(alpha.mint(alpha.nodeSpec(1).purposes(KeyPurposeId.id_kp_clientAuth)));
        assertThatThrownBy(() -> read(dir)).hasMessageContaining("lacks the extended key usage serverAuth");
    }

    private void write(DevCredentials credentials) throws IOException {
        Files.writeString(dir.resolve("key.pem"), credentials.credential().keyPem());
        Files.writeString(dir.resolve("cert.pem"), credentials.credential().certificatePem());
        Files.writeString(dir.resolve("token.jwt"), credentials.token());
    }

    private void copyBundleOf(String namespace) throws IOException {
        Files.copy(gateway.certs().dir().resolve(namespace + "/ca.pem"), dir.resolve("bundle.pem"), REPLACE_EXISTING);
    }

    @Test
    void p2_enrolledNodes_connectAtEveryStepOfARotation() throws Exception {
        String namespace = admin.newNamespace();
        List<Enrollment> nodes = List.of(
                Enrollment.in(dir.resolve("1"), JvmSetup.TIMEOUT), Enrollment.in(dir.resolve("2"), JvmSetup.TIMEOUT));
        for (Enrollment enrollment : nodes) {
            enrollment.enroll(admin.token(namespace, 1).format());
        }
        SSLContext first = read(dir.resolve("1")).sslContext();
        SSLContext second = read(dir.resolve("2")).sslContext();
        String oldCa = Files.readString(dir.resolve("1/bundle.pem"));

        new NamespaceFacade(admin.admin()).rotateCa(EnrollingGateway.ADMIN, namespace, false);
        for (int renewal = 0; renewal < 6; renewal++) {
            nodes.get(renewal % 2).renewAt(List.of());
            gateway.maintainEnrollment();
            connect(first, second);
            connect(second, first);
        }

        assertThat(dir.resolve("1/bundle.pem")).content().doesNotContain(oldCa);
    }

    @ParameterizedTest
    @Tag("e2e")
    @ValueSource(strings = {"revoked", "revoked and removed", "replaced"})
    void p3_aKeyThatHasLostItsAccess_isRefusedInBothDirections_alsoAfterARestart(String loss) throws Exception {
        String namespace = admin.newNamespace();
        PeerTls member = enroll(namespace, "node/1", "member");
        PeerTls thief = enroll(namespace, "node/2", "thief");
        connect(thief.sslContext(), member.sslContext());

        if (loss.startsWith("revoked")) {
            admin.revoke(namespace, IdentityName.node(2));
        }
        if (loss.endsWith("removed")) {
            admin.forget(namespace, IdentityName.node(2));
        }
        PeerTls newcomer = enroll(namespace, loss.equals("revoked") ? "node/3" : "node/2", "newcomer");
        PeerTls restarted = read(dir.resolve("member"));

        for (PeerTls peer : List.of(member, restarted, newcomer)) {
            assertThatThrownBy(() -> connect(thief.sslContext(), peer.sslContext()))
                    .hasMessageContaining("node/2 has presented a key that was revoked or replaced");
            assertThatThrownBy(() -> connect(peer.sslContext(), thief.sslContext()))
                    .hasStackTraceContaining("revoked or replaced");
            assertThatThrownBy(() -> peer.nodeId(thief.keyManager().getCertificateChain("")))
                    .isInstanceOf(SSLPeerUnverifiedException.class);
        }
        connect(newcomer.sslContext(), member.sslContext());
        connect(member.sslContext(), newcomer.sslContext());
    }

    private PeerTls enroll(String namespace, String identity, String directory) throws Exception {
        Enrollment.in(dir.resolve(directory), JvmSetup.TIMEOUT)
                .enroll(admin.token(namespace, identity).format());
        return read(dir.resolve(directory));
    }

    @Test
    void e1_onlyANode_getsADnsName_whichItCannotChoose() throws Exception {
        String namespace = admin.newNamespace();

        assertThat(dnsNames(namespace, "node/3")).containsExactly("node-3." + namespace + ".rollcall.internal");
        assertThat(dnsNames(namespace, "reader/3")).isEmpty();
    }

    private List<String> dnsNames(String namespace, String identity) throws Exception {
        EnrollmentClient.Reply reply = new EnrollmentClient(namespace)
                .named("bank.example.org")
                .enroll(gateway, admin.token(namespace, identity));
        return reply.certificate().getSubjectAlternativeNames().stream()
                .map(name -> name.get(1).toString())
                .filter(name -> !name.startsWith("spiffe://"))
                .toList();
    }
}

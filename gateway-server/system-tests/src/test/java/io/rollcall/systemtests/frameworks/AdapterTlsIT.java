package io.rollcall.systemtests.frameworks;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.hazelcast.config.SSLConfig;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.PeerTls;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.issuer.PemText;
import io.rollcall.ratis.RatisMember;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.JvmSetup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.jgroups.Version;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.DefaultSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the setting {@code peer-tls} of each adapter. */
@Timeout(600)
@Tag("e2e")
class AdapterTlsIT {
    private final List<Framework.Member> members = new ArrayList<>();
    private EnrollingGateway admin;
    private int connections;

    @TempDir
    private Path dir;

    enum Adapter {
        RATIS,
        JGROUPS,
        PEKKO;

        Framework framework() {
            return switch (this) {
                case RATIS -> new RatisFramework();
                case JGROUPS -> new JGroups();
                case PEKKO -> new PekkoFramework();
            };
        }

        /** Returns the first bytes of the framework's protocol, after which a member keeps the connection open. */
        byte[] greeting(int sender) throws IOException {
            return switch (this) {
                case RATIS -> "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(US_ASCII);
                case PEKKO -> "AKKA\2".getBytes(US_ASCII);
                case JGROUPS -> {
                    IpAddress address = new IpAddress(InetAddress.getLoopbackAddress(), sender);
                    ByteArrayDataOutputStream out = new ByteArrayDataOutputStream();
                    out.writeBytes("bela");
                    out.writeShort(Version.version);
                    out.writeShort(address.serializedSize());
                    address.writeTo(out);
                    yield Arrays.copyOf(out.buffer(), out.position());
                }
            };
        }
    }

    @BeforeEach
    void startGateway() throws IOException {
        admin = EnrollingGateway.start(GatewayBuilder.in(dir));
    }

    /** Stops all members at once, because Pekko 1.7.0 can wait for its peers to close a TLS connection. */
    @AfterEach
    void stop() throws Exception {
        List<FutureTask<Void>> stops = new ArrayList<>();
        for (Framework.Member member : members) {
            FutureTask<Void> stop = new FutureTask<>(() -> {
                member.close();
                return null;
            });
            new Thread(stop).start();
            stops.add(stop);
        }
        try {
            for (FutureTask<Void> stop : stops) {
                stop.get();
            }
        } finally {
            admin.close();
        }
    }

    private Map<String, String> settings(int id, String peerTls) {
        Path credentials = admin.gateway().certs().namespace("alpha").nodeDirectory(id);
        return Map.of(
                "credentials",
                credentials.toString(),
                "targets",
                admin.gateway().target(),
                "peer-tls",
                peerTls);
    }

    private Framework.Member start(Adapter adapter, Map<String, String> settings) throws Exception {
        int id = members.size() + 1;
        members.add(adapter.framework().start(id, settings, dir.resolve("storage-" + id)));
        await().until(() -> members.stream().allMatch(member -> member.memberCount() == id));
        return members.get(id - 1);
    }

    private static List<Integer> ports(Map<String, String> settings) {
        try (GatewayClient client =
                GatewayClient.builder().settings(settings::get).build()) {
            return client.nodes().nodes().stream().map(Node::port).toList();
        }
    }

    /** Returns whether a member keeps a new connection open for the given time. */
    private boolean staysOpen(Adapter adapter, int port, SocketFactory sockets, Duration time) throws IOException {
        Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
        try (socket) {
            if (socket instanceof SSLSocket tls) {
                SSLParameters parameters = tls.getSSLParameters();
                parameters.setApplicationProtocols(new String[] {"h2"});
                tls.setSSLParameters(parameters);
            }
            socket.getOutputStream().write(adapter.greeting(++connections));
            socket.setSoTimeout(Math.toIntExact(time.toMillis()));
            socket.getInputStream().readAllBytes();
            return false;
        } catch (SSLException | SocketException refused) {
            return false;
        } catch (SocketTimeoutException open) {
            return true;
        }
    }

    /** Retries, because JGroups closes a connection whose handshake pauses for a second. */
    private void assertAccepts(Adapter adapter, int port, SocketFactory sockets) {
        await().until(() -> staysOpen(adapter, port, sockets, Duration.ofMillis(500)));
    }

    @ParameterizedTest
    @EnumSource
    void p1_aMember_acceptsOnlyNodesOfItsNamespace(Adapter adapter) throws Exception {
        start(adapter, settings(1, "true"));
        int port = ports(settings(1, "true")).getFirst();
        PeerCredentials peers = new PeerCredentials(admin.gateway().certs());
        Map<String, SocketFactory> refused = new HashMap<>(Map.of("plain text", SocketFactory.getDefault()));
        peers.invalid().forEach((description, context) -> refused.put(description, context.getSocketFactory()));

        assertAccepts(adapter, port, peers.valid().getSocketFactory());
        for (Map.Entry<String, SocketFactory> peer : refused.entrySet()) {
            assertThat(staysOpen(adapter, port, peer.getValue(), Duration.ofSeconds(30)))
                    .as(peer.getKey())
                    .isFalse();
        }

        start(adapter, settings(2, "true")).serve();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void p1_aPeerThatHasConnectedBefore_isRefusedOnceItsCertificateExpires(Adapter adapter) throws Exception {
        // The member needs its own process, because the gateway disables session tickets in this JVM.
        try (MemberProcess member =
                new MemberProcess(adapter.framework(), 1, settings(1, "true"), dir.resolve("storage"), false)) {
            await().until(() -> member.status().isPresent());
            int port = ports(settings(1, "true")).getFirst();
            var certs = admin.gateway().certs();
            Instant expiry = Instant.now().plusSeconds(20);
            SSLContext peer = new PeerCredentials(certs)
                    .issue(certs.namespace("alpha").nodeSpec(9).validity(Instant.now(), expiry));
            assertAccepts(adapter, port, peer.getSocketFactory());

            await().until(() -> Instant.now().isAfter(expiry));

            assertThat(staysOpen(adapter, port, peer.getSocketFactory(), Duration.ofSeconds(30)))
                    .isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void withoutPeerTls_thePayloadIsReadable_andAnyClientIsAccepted(Adapter adapter) throws Throwable {
        start(adapter, settings(1, "false"));
        Framework.Member second = start(adapter, settings(2, "false"));
        List<Integer> ports = ports(settings(1, "false"));

        assertThat(new LoopbackTraffic(ports).contains(Framework.PAYLOAD, second::serve))
                .isTrue();
        assertAccepts(adapter, ports.getFirst(), SocketFactory.getDefault());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void p2_aMemberJoinsAfterRenewalsAndARotation_andAllReconnectWithoutTheGateway(Adapter adapter) throws Throwable {
        String namespace = admin.newNamespace(
                NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofMinutes(1)));
        Framework.Member first = start(adapter, enrolling(namespace, 1));
        start(adapter, enrolling(namespace, 2));
        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Integer> traffic = new FutureTask<>(() -> {
            int requests = 0;
            for (; !isDone.get(); requests++) {
                first.serve();
                Thread.sleep(200);
            }
            return requests;
        });
        new Thread(traffic).start();

        rotateAndAwaitThreeRenewals(namespace);
        Framework.Member third = start(adapter, enrolling(namespace, 3));
        isDone.set(true);
        assertThat(traffic.get()).isPositive();
        LoopbackTraffic wire = new LoopbackTraffic(ports(enrolling(namespace, 3)));
        assertThat(wire.contains(Framework.PAYLOAD, third::serve)).isFalse();

        assertRefusesOtherEnrolledIdentities(adapter, namespace);

        // The certificates must outlast the frameworks' delays before they reconnect.
        for (int id = 1; id <= 3; id++) {
            Enrollment.in(dir.resolve("node-" + id), JvmSetup.TIMEOUT).renewAt(List.of());
        }
        admin.close();
        wire.resetConnections();
        for (Framework.Member member : members) {
            await().ignoreExceptions().untilAsserted(() -> {
                assertThat(member.memberCount()).isEqualTo(3);
                member.serve();
            });
        }
    }

    private void assertRefusesOtherEnrolledIdentities(Adapter adapter, String namespace) throws Exception {
        int port = ports(enrolling(namespace, 1)).getFirst();
        for (String identity : List.of("node/9", "reader/9", "operator/9")) {
            try (GatewayClient peer = GatewayClient.builder()
                    .enroll(admin.token(namespace, identity).format(), dir.resolve(identity))
                    .build()) {
                SocketFactory sockets = peer.peerTls().sslContext().getSocketFactory();
                if (peer.nodeId().isPresent()) {
                    assertAccepts(adapter, port, sockets);
                } else {
                    assertThat(staysOpen(adapter, port, sockets, Duration.ofSeconds(30)))
                            .as(identity)
                            .isFalse();
                }
            }
        }
    }

    @Test
    void ratis_servesAnExternalClient_thatFollowsTheGuide() throws Exception {
        var member = (RatisFramework.Running) start(Adapter.RATIS, settings(1, "true"));
        try (GatewayClient gateway = GatewayClient.builder()
                        .settings(settings(2, "true")::get)
                        .build();
                RaftClient client = raftClient(
                                gateway.peerTls(),
                                RatisMember.findGroup(gateway).orElseThrow())
                        .build()) {
            client.io().send(Message.valueOf("external"));
        }

        assertThat(member.values()).containsExactly("external");
    }

    private static RaftClient.Builder raftClient(PeerTls tls, RaftGroup group) {
        Parameters parameters = new Parameters();
        GrpcConfigKeys.TLS.setConf(parameters, new GrpcTlsConfig(tls.keyManager(), tls.trustManager(), true));
        return RaftClient.newBuilder()
                .setProperties(new RaftProperties())
                .setParameters(parameters)
                .setRaftGroup(group);
    }

    @Test
    @Tag("long")
    void p3_aStolenRatisMember_losesItsAccessToTheGroup_whichKeepsWorking() throws Exception {
        String namespace = admin.newNamespace();
        var first = (RatisFramework.Running) start(Adapter.RATIS, enrolling(namespace, 1));
        start(Adapter.RATIS, enrolling(namespace, 2));
        Framework.Member stolen = start(Adapter.RATIS, enrolling(namespace, 3));
        PeerTls thief = peerTlsOf(3);
        RaftGroup group = first.ratis().division().getGroup();
        assertThat(answering(thief, group)).hasSize(3);

        admin.revoke(namespace, IdentityName.node(3));
        stolen.close();
        await().atMost(Duration.ofMinutes(2))
                .until(() -> answering(thief, group).isEmpty());
        first.write("after the revocation");

        members.get(1).close();
        members.set(1, Adapter.RATIS.framework().start(2, enrolling(namespace, 2), dir.resolve("storage-2")));
        admin.close();
        assertThat(answering(peerTlsOf(1), group)).hasSize(2);
        assertThat(answering(thief, group)).isEmpty();
        first.write("without a gateway");
    }

    /** Returns the members that describe their log to a new connection. */
    private static List<RaftPeer> answering(PeerTls tls, RaftGroup group) throws IOException {
        try (RaftClient client =
                raftClient(tls, group).setRetryPolicy(RetryPolicies.noRetry()).build()) {
            return group.getPeers().stream()
                    .filter(peer -> catchThrowable(() ->
                                    client.getGroupManagementApi(peer.getId()).info(group.getGroupId()))
                            == null)
                    .toList();
        }
    }

    private PeerTls peerTlsOf(int id) {
        try (GatewayClient client = GatewayClient.builder()
                .credentials(NodeCredentials.fromDirectory(dir.resolve("node-" + id)))
                .build()) {
            return client.peerTls();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JGROUPS", "PEKKO"})
    @Tag("long")
    void p3_aMember_refusesARevokedNode_withinTwoMinutes(Adapter adapter) throws Exception {
        String namespace = admin.newNamespace();
        start(adapter, enrolling(namespace, 1));
        int port = ports(enrolling(namespace, 1)).getFirst();
        for (int id : List.of(2, 3)) {
            Enrollment.in(dir.resolve("node-" + id), JvmSetup.TIMEOUT)
                    .enroll(admin.token(namespace, 1).format());
        }
        SocketFactory thief = peerTlsOf(2).sslContext().getSocketFactory();
        assertAccepts(adapter, port, thief);

        admin.revoke(namespace, IdentityName.node(2));
        await().atMost(Duration.ofMinutes(2)).until(() -> Files.exists(dir.resolve("node-1/revoked.txt")));

        assertThat(staysOpen(adapter, port, thief, Duration.ofSeconds(30))).isFalse();
        assertAccepts(adapter, port, peerTlsOf(3).sslContext().getSocketFactory());
    }

    private Map<String, String> enrolling(String namespace, int id) throws Exception {
        String token = admin.token(namespace, 1).format();
        return Map.of("credentials", dir.resolve("node-" + id).toString(), "join-token", token, "peer-tls", "true");
    }

    private void rotateAndAwaitThreeRenewals(String namespace) throws Exception {
        String oldCa = Files.readString(dir.resolve("node-1/bundle.pem"));
        Instant firstExpiry = PemText.certificate(Files.readString(dir.resolve("node-2/cert.pem")))
                .getNotAfter()
                .toInstant();
        Set<String> certificates = new HashSet<>();
        new NamespaceFacade(admin.admin()).rotateCa(EnrollingGateway.ADMIN, namespace, false);
        await().atMost(Duration.ofMinutes(5)).untilAsserted(() -> {
            certificates.add(Files.readString(dir.resolve("node-1/cert.pem")));
            assertThat(certificates).hasSizeGreaterThan(3);
            assertThat(dir.resolve("node-1/bundle.pem")).content().doesNotContain(oldCa);
            assertThat(firstExpiry).isInThePast();
        });
    }

    @Test
    void whatAnAdapterCannotSecure_failsTheStart() throws Exception {
        for (Adapter adapter : Adapter.values()) {
            assertThatThrownBy(() -> start(adapter, settings(1, "ture"))).hasMessageContaining("peer-tls");
        }
        Map<String, String> settings = settings(1, "true");

        RaftProperties ratis = RatisFramework.properties(settings, dir.resolve("ratis"));
        Parameters ownTls = new Parameters();
        GrpcConfigKeys.Server.setTlsConf(ownTls, new GrpcTlsConfig(dir.toFile(), dir.toFile(), dir.toFile(), false));
        assertThatThrownBy(() -> RatisMember.start(ratis, ownTls, _ -> new BaseStateMachine()))
                .hasMessageContaining("cannot be combined with the parameter");
        ratis.set("raft.datastream.type", "NETTY");
        assertThatThrownBy(() -> RatisMember.start(ratis, _ -> new BaseStateMachine()))
                .hasMessageContaining("cannot secure data streams");

        JGroups.ChannelMember jgroups = new JGroups.ChannelMember(JGroups.rollcallPing(settings, ""));
        jgroups.channel.getProtocolStack().getTransport().setSocketFactory(new DefaultSocketFactory());
        assertThatThrownBy(jgroups::connect).hasMessageContaining("its own socket factory");

        assertThatThrownBy(() -> PekkoFramework.create(settings, "pekko.remote.artery.transport = tcp"))
                .hasMessageContaining("transport = tls-tcp");
        assertThat(ports(settings)).as("the registered nodes").isEmpty();
    }

    @Test
    void hazelcast_refusesTheSetting_andItsOpenSourceEditionHasNoTls() {
        assertThatThrownBy(() -> new HazelcastFramework()
                        .start(1, settings(1, "true"), dir.resolve("hazelcast"))
                        .close())
                .hasStackTraceContaining("peer-tls");

        var config = HazelcastFramework.configWithoutDiscovery();
        config.getNetworkConfig().setSSLConfig(new SSLConfig().setEnabled(true));
        assertThatThrownBy(() -> new HazelcastFramework.Instance(config).close())
                .hasMessageContaining("Enterprise");
    }

    @Test
    @Tag("long")
    void jgroups_connectsAgain_afterItsCertificateHasExpired_butNotAsAnotherNode() throws Exception {
        String namespace = admin.newNamespace(
                NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofSeconds(30)));
        var channel = ((JGroups.ChannelMember) start(Adapter.JGROUPS, enrolling(namespace, 1))).channel;
        Framework.Member second = start(Adapter.JGROUPS, enrolling(namespace, 2));
        channel.disconnect();
        var certificate = PemText.certificate(Files.readString(dir.resolve("node-1/cert.pem")));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> Instant.now().isAfter(certificate.getNotAfter().toInstant()));

        channel.connect("scenarios");

        assertThat(channel.getView().size()).isEqualTo(2);
        second.serve();

        channel.disconnect();
        Files.move(dir.resolve("node-1"), dir.resolve("old"));
        Enrollment.in(dir.resolve("node-1"), JvmSetup.TIMEOUT)
                .enroll(admin.token(namespace, 1).format());
        assertThatThrownBy(() -> channel.connect("scenarios")).hasMessageContaining("create a new channel");
    }

    @Test
    @Tag("long")
    void jgroups_abandonsAHandshakeThatGetsNoResponse() throws Exception {
        start(Adapter.JGROUPS, settings(1, "true"));
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                GatewayClient client = GatewayClient.builder()
                        .settings(settings(2, "true")::get)
                        .build()) {
            client.register(
                    NodeDescription.of("127.0.0.1", silent.getLocalPort()).capabilities("jgroups"));
            int timeout = Math.toIntExact(JvmSetup.TIMEOUT.toMillis());
            silent.setSoTimeout(timeout);
            try (Socket discovery = silent.accept()) {
                discovery.setSoTimeout(timeout);
                Throwable failure =
                        catchThrowable(() -> discovery.getInputStream().readAllBytes());
                assertThat(failure instanceof SocketTimeoutException)
                        .as("the connection is still open")
                        .isFalse();
            }
        }
    }
}

package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.Credential;
import io.rollcall.net.HostPort;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.ClusterConfig;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.TestNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the addresses at which gateways on a real etcd reach each other. A {@link Relay} acts as the NAT. */
class AdvertisedAddressIT {
    private static final Pattern LISTENING = Pattern.compile("listening on peer port (\\d+)");

    @TempDir
    private Path dir;

    static String behind(Relay nat) {
        return "--advertise-ports=peer=" + HostPort.parse(nat.target(), 1).port();
    }

    static int peerPort(RunningGateway gateway) {
        return Integer.parseInt(LISTENING
                .matcher(String.join("\n", gateway.log()))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    /** Both gateways present the same peer certificate, so only the gateway id distinguishes them. */
    @Test
    @Tag("long")
    void anAddressThatLeadsToTheWrongGateway_raisesAnAlarm_untilTheNatIsCorrected() throws Exception {
        try (Relay nat = new Relay(1);
                InProcessGateway owner =
                        first(dir, "--advertise-host=127.0.0.1", behind(nat)).start();
                InProcessGateway other = second(owner, dir).start();
                MemberChannel node = node(other, 1)) {
            nat.redirect(peerPort(other));
            other.awaitLogged(nat.target().replace("localhost", "advertises 127.0.0.1")
                    + ", but that address leads to this gateway itself");

            nat.redirect(peerPort(owner));
            other.awaitLogged("alarm cleared (was: gateway ");
            assertThat(register(node, 1, 11).getIsBootstrap()).isTrue();
            assertThat(owner.ownedSlots()).isEqualTo(RunningGateway.SLOTS);
        }
    }

    @Tag("long")
    @Test
    void anAddressThatLeadsToAnotherPeerCertificate_raisesAnAlarm() throws Exception {
        try (InProcessGateway first = first(dir).start();
                Relay nat = new Relay(peerPort(first))) {
            Credential own = first.certs().serverIssuer().certificate(DevCerts.peer("other"));
            String certificate =
                    "--peer-certificate=" + Files.writeString(dir.resolve("cert.pem"), own.certificatePem());
            String key = "--peer-key-file=" + Files.writeString(dir.resolve("key.pem"), own.keyPem());
            try (InProcessGateway other =
                    second(first, dir, behind(nat), certificate, key).start()) {
                first.awaitLogged("but that address leads to spiffe://rollcall.dev/ns/gateway/gateway/dev");
                nat.redirect(peerPort(other));
                first.awaitLogged("alarm cleared (was: gateway ");
            }
        }
    }

    @Tag("long")
    @Test
    void i3_theAddressOfARunningGateway_isRefusedByAReloadAndByAStart() throws Exception {
        try (InProcessGateway first = first(dir).start()) {
            String taken = "peer=" + peerPort(first);
            Path own = Files.copy(
                    ClusterConfig.withoutNamespaces(first.certs().configuration()),
                    first.certs().dir().resolve("other.yaml"));
            GatewayBuilder builder = second(first, dir, "--config=" + own);
            try (InProcessGateway other = builder.start()) {
                Files.writeString(own, "advertise-ports: " + taken + "\n", StandardOpenOption.APPEND);
                other.awaitLogged("already advertises localhost:" + peerPort(first));
            }
            assertThatThrownBy(builder::start).hasMessageContaining("already advertises localhost:" + peerPort(first));
        }
    }

    /**
     * With a frozen clock, the first gateway keeps its lease but never republishes its record, like a gateway that has
     * just crashed. The replacement waits for ten seconds, which is longer than its own lease TTL.
     */
    @Tag("long")
    @Test
    void aReplacementForACrashedGateway_keepsItsLeaseWhileItWaits_andStarts() throws Exception {
        try (InProcessGateway crashed = first(dir).start()) {
            ConsoleHttp console = new ConsoleHttp(crashed);
            console.signIn("admin", crashed.consolePassword());
            await("the record to be published")
                    .until(() -> console.page("/gateways").contains(crashed.target()));
            crashed.clock().freeze();
            String address = "--advertise-ports=peer=" + peerPort(crashed);
            try (InProcessGateway replacement =
                    second(crashed, dir, address, "--cluster-lease-ttl=8s").start()) {
                replacement.awaitReadiness(200);
                assertThat(replacement.log()).noneMatch(line -> line.contains("lease expired"));
            }
        }
    }

    /** The gateway that looks up the names needs its own process, in which a hosts file replaces DNS. */
    @Tag("long")
    @Test
    void namesThatCannotBeResolved_areLoggedOnce_withoutAStackTrace() throws Exception {
        Path hosts = Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost\n");
        GatewayJvm jvm =
                new GatewayJvm().options(List.of("-Djdk.net.hosts.file=" + hosts, "-Dsun.net.inetaddr.negative.ttl=0"));
        try (EtcdProcess etcd = EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), 1);
                InProcessGateway first = first(dir, "--host=0.0.0.0", "--advertise-host=gateway.test")
                        .options("--store", "etcd", "--etcd-endpoints", etcd.endpoints())
                        .start();
                GatewayProcess other = second(first, dir, "--cluster-lease-ttl=3s")
                        .options("--store", "etcd", "--etcd-endpoints", "etcd.test," + etcd.endpoints())
                        .startProcess(jvm)) {
            other.awaitLogged("these gateways are unreachable");
            Files.writeString(hosts, "127.0.0.1 gateway.test\n", StandardOpenOption.APPEND);
            other.awaitLogged("the host name gateway.test can be resolved again");
            assertThat(other.log())
                    .noneMatch(line -> line.contains("\tat ") || line.contains("Failed to resolve name"));
            for (String name : List.of("gateway.test", "etcd.test")) {
                assertThat(other.log())
                        .filteredOn(line -> line.contains("WARN  HostLookups cannot resolve the host name " + name))
                        .hasSize(1);
            }
        }
    }

    /** As in containers, the gateways listen on all interfaces, and neither can resolve the other's host name. */
    @Tag("long")
    @Test
    void gatewaysOnAllInterfaces_reachEachOtherWithoutFurtherSettings() throws Exception {
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.parse("alpha:1-1"));
        DevCredentials credentials = certs.namespace("alpha").node(1);
        try (TestNetwork network = new TestNetwork();
                EtcdProcess etcd = EtcdProcess.startAt(network.etcdAddress(), dir, 1)) {
            List<String> options = List.of("--store=etcd", "--etcd-endpoints=" + etcd.endpoints(), "--host=0.0.0.0");
            try (GatewayHost owner = new GatewayHost(network.add(), certs, dir.resolve("wildcard-1"), options);
                    GatewayHost other = new GatewayHost(network.add(), certs, dir.resolve("wildcard-2"), options);
                    MemberChannel node = new MemberChannel(
                            other.host().address() + ":8090",
                            other.gateway(),
                            credentials.credential(),
                            credentials.token(),
                            Map.of())) {
                assertThat(owner.hasLogged("advertised as " + owner.host().address() + ":8092"))
                        .isTrue();
                assertThat(register(node, 1, 11).getIsBootstrap()).isTrue();
            }
        }
    }
}

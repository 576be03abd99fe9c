package io.rollcall.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.net.HostPort;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.etcd.ChecksummedValue;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.ReliableEtcd;
import io.rollcall.server.store.etcd.Requests;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which address a gateway advertises, which addresses it refuses, and how it probes an advertised address. */
class AdvertisedHostTest {
    private static Path file;

    private final FakeNetwork network = new FakeNetwork().withName("etcd", "10.2.0.1");
    private final ReliableEtcd etcd = new ReliableEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final Membership membership = new Membership(keys, "a", () -> etcd.now);

    private record PublishedAddress(String id, HostPort peers, String peerId, Instant since, Instant at) {}

    @BeforeAll
    static void writeConfiguration(@TempDir Path dir) throws IOException {
        file = Files.writeString(dir.resolve("gateway.yaml"), """
                {dev: true, tls-certificate: a, tls-key-file: a, trust-domain: example.org, namespaces: {}, host: 0.0.0.0,
                 store: etcd, etcd-endpoints: etcd, peer-certificate: a, peer-key-file: a, peer-ca: a}
                """);
    }

    /** @param options entries of the form {@code name=value}, separated by spaces */
    private static GatewayConfig config(String options) {
        Map<String, String> parsed = new HashMap<>();
        for (String option : options.split(" ", -1)) {
            parsed.put(option.split("=", 2)[0], option.split("=", 2)[1]);
        }
        return ConfigReader.read(file, parsed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3f2a9c      | 10.9.0.7  | advertise-host=gw-0.rollcall.svc    | gw-0.rollcall.svc:8092
            3f2a9c      | 10.9.0.7  | advertise-host=FD00:0::9            | [fd00::9]:8092
            3f2a9c      | 10.9.0.7  | advertise-host=[fd00::9]            | [fd00::9]:8092
            3f2a9c      | 10.9.0.7  | host=10.3.0.7                       | 10.3.0.7:8092
            3f2a9c      | 10.9.0.7  | host=0.0.0.0                        | 10.1.0.7:8092
            3f2a9c      | 10.9.0.7  | host=:: etcd-endpoints=[fd00::1]    | [fd00::7]:8092
            3f2a9c      | 10.9.0.7  | etcd-endpoints=gone,localhost,etcd  | 10.1.0.7:8092
            3f2a9c      | 10.9.0.7  | etcd-endpoints=localhost            | 10.9.0.7:8092
            gw1         | 127.0.1.1 | etcd-endpoints=localhost            | gw1:8092
            gw1.example | 127.0.1.1 | host=0.0.0.0                        | gw1.example:8092
            localhost.localdomain | 127.0.0.1 | host=0.0.0.0              | 10.1.0.7:8092
            """)
    void thePeerAddress_isChosen(String hostName, String address, String options, String expected) throws IOException {
        AdvertisedHost host = AdvertisedHost.of(config(options), network.withHostName(hostName, address));
        assertThat(host.peerAddress(8092)).hasToString(expected);
    }

    @Test
    void translatedPorts_areAdvertised() {
        AdvertisedHost host = AdvertisedHost.of(
                config("host=localhost advertise-host=nat.example advertise-ports=peer=2,node=1"), network);
        assertThat(host.nodeAddress(8090)).isEqualTo("nat.example:1");
        assertThat(host.peerAddress(8092)).hasToString("nat.example:2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            advertise-host=0.0.0.0                 | not a wildcard
            advertise-host=::                      | not a wildcard
            advertise-host=224.0.0.1               | multicast
            advertise-host=fe80::1%eth0            | not a link-local address
            advertise-host=169.254.0.1             | not a link-local address
            advertise-host=10.0.0.256              | four numbers
            advertise-host=gw:8092                 | an IP address or a host name
            advertise-host=gw host=localhost       | listens only on localhost
            advertise-ports=8092                   | expected node=PORT
            advertise-ports=peer=65536             | expected node=PORT
            advertise-ports=peer=1,peer=2          | expected node=PORT
            advertise-ports=peer=1,node=1          | expected node=PORT
            advertise-ports=peer=1 store=sqlite    | has a peer port (allowed only if store is etcd
            peer-port=8092 store=sqlite            | peer-port: 8092 (allowed only if store is etcd
            port=8092                              | peer-port: 8092 is also the value of port
            """)
    void aSettingThatCannotWork_isRefused(String options, String message) {
        assertThatThrownBy(() -> config(options))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"etcd-endpoints=localhost", "host=fe80::1%eth0"})
    void withoutAUsableAddress_onlyAGatewayOnEtcdIsRefused(String options) {
        assertThatThrownBy(() -> AdvertisedHost.of(config(options), network))
                .hasMessageContaining("set advertise-host");
        assertThatCode(() -> AdvertisedHost.chooseName(config(options + " store=sqlite"), network))
                .doesNotThrowAnyException();
    }

    /** Publishes the record of gateway b, with only the fields that these tests need. */
    private void publish(String address, Duration ttl) {
        publish("b", address, Instant.EPOCH, ttl);
    }

    private void publish(String id, String address, Instant since, Duration ttl) {
        PublishedAddress member =
                new PublishedAddress(id, HostPort.parse(address, 8092), id, since, Instant.EPOCH.plusNanos(etcd.now));
        try {
            var value = ChecksummedValue.write(new Row<>("gateway", PublishedAddress.class), "", 0, member);
            etcd.txn(TxnRequest.newBuilder()
                    .addSuccess(Requests.put(keys.gateway(id), value, etcd.grant(ttl.toSeconds())))
                    .build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        refresh();
    }

    private void refresh() {
        membership.reset(etcd.etcd.range(Requests.all(keys.gateways()).build()).getKvsList(), etcd.etcd.revision());
    }

    /** Runs the startup check with a clock that advances by three seconds, and runs the action, on each reading. */
    private void start(String options, Runnable meanwhile) {
        Ticker ticker = () -> {
            etcd.advance(Duration.ofSeconds(3));
            meanwhile.run();
            return etcd.now;
        };
        GatewayConfig config = config(options);
        new AddressConflicts(membership, network, ticker).checkStart(config, AdvertisedHost.of(config, network));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gw.example     | advertise-host=GW.example                     | already advertises gw.example:8092
            gw.example:1   | advertise-host=gw.example advertise-ports=peer=1 | already advertises gw.example:1
            localhost      | host=localhost                                | already advertises localhost:8092
            10.1.0.8       | host=localhost                                | runs on another machine
            10.1.0.8       | advertise-host=::1                            | runs on another machine
            gw.example:1   | advertise-host=gw.example                     |
            localhost:1    | host=localhost                                |
            10.1.0.7:1     | host=localhost                                |
            unresolvable   | host=localhost                                |
            """)
    void i3_aReloadAndARestart_refuseTheSameConflicts(String other, String options, String message) {
        Runnable republish = () -> publish(other, Duration.ofMinutes(1));
        republish.run();
        for (Runnable check : List.<Runnable>of(
                () -> new AddressConflicts(membership, network, () -> 0).checkReload(config(options)),
                () -> start(options, republish))) {
            if (message == null) {
                assertThatCode(check::run).doesNotThrowAnyException();
            } else {
                assertThatThrownBy(check::run).hasMessageContaining(message);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"5", "60"})
    void aGatewayMayReplaceACrashedGateway_atTheSameAddress(int ttlSeconds) {
        publish("gw.example", Duration.ofSeconds(ttlSeconds));
        assertThatCode(() -> start("advertise-host=gw.example", this::refresh)).doesNotThrowAnyException();
    }

    /** Calls to the crashed gateway would reach its replacement, and raise alarms until the old lease expires. */
    @Test
    void aReplacedGateway_isNeitherCalledNorAConflict_unlessItIsStillRunning() {
        Duration ttl = Duration.ofMinutes(1);
        AddressConflicts conflicts = new AddressConflicts(membership, network, () -> 0);
        GatewayConfig config = config("advertise-host=gw.example");
        publish("gw.example", ttl);
        etcd.advance(Duration.ofSeconds(1));
        publish("a", "gw.example", Instant.EPOCH.plusNanos(etcd.now), ttl);
        assertThat(membership.findPeer("b")).isEmpty();
        assertThatCode(() -> conflicts.checkReload(config)).doesNotThrowAnyException();

        etcd.advance(Duration.ofSeconds(1));
        publish("gw.example", ttl);
        assertThat(membership.findPeer("b")).isPresent();
        assertThatThrownBy(() -> conflicts.checkReload(config)).hasMessageContaining("already advertises");
    }

    /** A hung gateway's backlog is full, so connections to the address on which the gateway listens time out. */
    @Test
    @Tag("long")
    void aLeaseIsNotRevoked_ifOneAddressRefusesConnectionsAndAnotherTimesOut() throws IOException {
        network.withName("two-addresses", "127.0.0.2", "127.0.0.1");
        try (ServerSocket peerPort = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                Socket _ = new Socket(peerPort.getInetAddress(), peerPort.getLocalPort());
                Socket _ = new Socket(peerPort.getInetAddress(), peerPort.getLocalPort())) {
            HostPort address = new HostPort("two-addresses", peerPort.getLocalPort());
            publish(address.toString(), Duration.ofMinutes(1));
            new PeerFailureDetector(etcd, membership, () -> Set.of("b"), network, Runnable::run)
                    .revokeIfDead("b", address);
        }
        refresh();
        assertThat(membership.all()).hasSize(1);
    }

    @Test
    void aLeaseIsRevoked_onlyIfNoAddressOfTheGatewayAcceptsConnections() throws IOException {
        network.withName("dual-stack", "::1", "127.0.0.1");
        PeerFailureDetector detector =
                new PeerFailureDetector(etcd, membership, () -> Set.of("b"), network, Runnable::run);
        HostPort address;
        try (ServerSocket peerPort = new ServerSocket(TestPorts.reserve(), 5, InetAddress.getByName("127.0.0.1"))) {
            address = new HostPort("dual-stack", peerPort.getLocalPort());
            publish(address.toString(), Duration.ofMinutes(1));
            detector.revokeIfDead("b", address);
            refresh();
            assertThat(membership.all()).hasSize(1);
        }
        detector.revokeIfDead("b", address);
        refresh();
        assertThat(membership.all()).isEmpty();
    }
}

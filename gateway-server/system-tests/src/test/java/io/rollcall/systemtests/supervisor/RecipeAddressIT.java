package io.rollcall.systemtests.supervisor;

import static io.rollcall.systemtests.supervisor.ServerCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Forms real clusters at each form of {@code --address}, and records where the servers listen. Besides the address from
 * which it reaches the gateway, machine N has 10.1.0.N, 10.2.0.N and fd00::N. No machine has 10.0.0.N.
 */
@Tag("long")
@Timeout(900)
class RecipeAddressIT {
    private static final String HOSTS = """
            10.1.0.# one-# several-#
            10.0.0.# several-#
            10.2.0.# several-#
            fd00::# six-# several-#
            127.0.1.1 debian-#
            """;

    private static final String LISTENERS = "ss -Hltn | awk '{ print $4 }'";

    /** Galera closes port 4568 as soon as the donor connects, so a rule delays that until the port has been seen. */
    private static final String SAMPLER = """
            rule() { for version in -4 -6; do ip $version rule $1 sport 4568 blackhole; done; }
            rule add
            while sleep 0.2; do
              for listener in $(%s); do
                [[ $seen != *" $listener "* ]] || continue
                seen+=" $listener " && echo "$listener"
                [[ $listener != *:4568 ]] || rule del
              done
            done
            """.formatted(LISTENERS);

    @TempDir
    Path dir;

    private StockServer server;
    private ServerCluster cluster;
    private final List<Machine> members = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** Each member is given as its {@code --address}, followed by the addresses at which it must listen. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ETCD    | several-1:2379 10.1.0.1 10.2.0.1 [fd00::1]  | One-2:65534 10.1.0.2 | 10.1.0.3:1024 10.1.0.3
            ETCD    | six-1:2379 [fd00::1]      | [FD00:0::2]:2379 [fd00::2]  | :2379 ROUTE
            GALERA  | :3306 ROUTE               | 10.1.0.2:1024 10.1.0.2      |
            GALERA  | several-1:3306 10.1.0.1 10.2.0.1 [fd00::1]  | One-2:65535 10.1.0.2 |
            GALERA  | six-1:3306 [fd00::1]      | [FD00:0::2]:3306 [fd00::2]  |
            MONGODB | several-1:27017 10.1.0.1 10.2.0.1 [fd00::1] | One-2:65535 10.1.0.2 | 10.1.0.3:1024 10.1.0.3
            MONGODB | six-1:27017 [fd00::1]     | [FD00:0::2]:27017 [fd00::2] | :27017 ROUTE
            """)
    void eachForm_formsACluster_thatListensOnlyThere(StockServer kind, String first, String second, String third)
            throws Exception {
        create(kind);
        for (String member : third == null ? List.of(first, second) : List.of(first, second, third)) {
            Machine machine = cluster.machine(members.size() + 1);
            List<String> words =
                    List.of(member.replace("ROUTE", machine.address()).split(" "));

            Set<String> listeners = join(machine, words.getFirst());

            assertThat(listeners).isEqualTo(expectedListeners(machine, words.subList(1, words.size())));
        }
        assertReplication();
    }

    @ParameterizedTest
    @CsvSource({
        "ETCD, localhost:2379, [::1]:2381",
        "GALERA, localhost:3306, 127.0.1.1:3306",
        "MONGODB, localhost:27017, 127.0.1.1:27017"
    })
    void loopbackAddresses_formAClusterOnOneMachine(StockServer kind, String first, String second) throws Exception {
        create(kind);
        cluster.machine(2).moveTo(cluster.machine(1).host());

        join(cluster.machine(1), first);

        assertThat(join(cluster.machine(2), second)).isNotEmpty().allMatch(it -> it.matches("(127\\.|\\[::1]).*"));
        assertReplication();
    }

    /**
     * Uses only etcd, because all recipes share these checks. See also {@link RecipeFunctionsIT} and
     * {@link RecipeSettingsIT}.
     */
    @Test
    void anUnreachableAddress_stopsTheService_untilItIsCorrected() throws Exception {
        create(StockServer.ETCD);
        Machine machine = cluster.machine(1);

        assertRefused(machine, "[fe80::1%eth0]:5000", 2, "not a link-local address");
        assertRefused(machine, "debian-1:5000", 1, "/etc/hosts maps debian-1 to 127.0.1.1");

        join(machine, "one-1:5000");
    }

    @Test
    void aNameAndAnAddressThatAppearLate_areAwaited_withoutBlockingOtherNodes() throws Exception {
        create(StockServer.ETCD);
        Machine late = cluster.machine(1);

        start(late, "late:5000");
        awaitOutcome(late, "cannot resolve late");
        for (Machine machine : cluster.machines) {
            append(machine, "hosts", "10.1.0.99 late");
        }
        awaitOutcome(late, "does not have the address 10.1.0.99");
        join(cluster.machine(2), "one-2:5000");
        shell(late, "ip address add 10.1.0.99/24 dev eth0");

        awaitOutcome(late, "the check passed");
        members.add(late);
        assertReplication();
    }

    @ParameterizedTest
    @CsvSource({"10.1.0.1, 10.1.0.2", "[fd00::1], [fd00::2]"})
    void galera_keepsTheUsersProviderOptions_andBindsMariabackup(String first, String second) throws Exception {
        Tool.MARIADB_BACKUP.path();
        Tool.SOCAT.path();
        create(StockServer.GALERA);
        issueCertificate();
        String tls = "socket.ssl_cert=%1$s/cert;socket.ssl_key=%1$s/key;socket.ssl_ca=%1$s/cert".formatted(dir);
        for (Machine machine : cluster.machines) {
            append(machine, "my.cnf", """
                    [galera]
                    wsrep_sst_method=mariabackup
                    wsrep_sst_auth=nobody:
                    wsrep_provider_options="gcache.size=11M; %s"
                    """.formatted(tls));
        }
        Machine joiner = cluster.machine(2);
        joiner.environment.put("SERVER_OPTIONS", "--wsrep_provider_options gcache.size=12M;" + tls);

        join(cluster.machine(1), first + ":3306");

        assertThat(join(joiner, second + ":3306")).isEqualTo(expectedListeners(joiner, List.of(second)));
        for (Machine member : members) {
            assertThat(member.call("sql", "-e", "SELECT @@wsrep_provider_options"))
                    .anyMatch(line -> line.contains("gcache.size = 1" + member.id + "M"));
            assertThat(member.log()).containsPattern("connection established to .* ssl://");
        }
        assertReplication();
    }

    /** The machine lacks the advertised address, as it would behind NAT. */
    @Test
    void galera_listensWhereTheUserSays() throws Exception {
        create(StockServer.GALERA);
        Machine machine = cluster.machine(1);
        append(machine, "my.cnf", "wsrep_provider_options='gmcast.listen_addr=tcp://0.0.0.0:4567'");
        append(machine, "my.cnf", "socket=" + machine.home + "/other\n[client]\nhost=elsewhere");
        machine.environment.put("SERVER_OPTIONS", "--bind-address=10.2.0.1");

        assertThat(join(machine, "10.0.0.1:3306")).containsOnly("0.0.0.0:4567", "10.2.0.1:3306");
    }

    @Test
    void mongodb_listensWhereTheUserSays() throws Exception {
        create(StockServer.MONGODB);
        Machine machine = cluster.machine(1);
        machine.environment.merge("SERVER_OPTIONS", " --bind_ip 0.0.0.0", String::concat);

        assertThat(join(machine, "one-1:27017")).containsOnly("0.0.0.0:27017");
    }

    @Test
    void etcd_acceptsKubespraysVariables() throws Exception {
        create(StockServer.ETCD);
        issueCertificate();
        for (Machine machine : cluster.machines.subList(0, 2)) {
            String ip = "10.1.0." + machine.id;
            String variables = """
                    ETCD_NAME=etcd1 ETCD_DATA_DIR=%2$s/etcd ETCD_PROXY=off ETCD_INITIAL_CLUSTER_STATE=new
                    ETCD_INITIAL_CLUSTER=etcd1=https://%1$s:2380 ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd
                    ETCD_ADVERTISE_CLIENT_URLS=https://%1$s:2379 ETCD_INITIAL_ADVERTISE_PEER_URLS=https://%1$s:2380
                    ETCD_LISTEN_CLIENT_URLS=https://%1$s:2379,https://127.0.0.1:2379 ETCD_LISTEN_PEER_URLS=https://%1$s:2380
                    ETCD_CERT_FILE=%2$s/cert ETCD_KEY_FILE=%2$s/key ETCD_TRUSTED_CA_FILE=%2$s/cert
                    ETCD_PEER_CERT_FILE=%2$s/cert ETCD_PEER_KEY_FILE=%2$s/key ETCD_PEER_TRUSTED_CA_FILE=%2$s/cert
                    ETCD_CLIENT_CERT_AUTH=true ETCD_PEER_CLIENT_CERT_AUTH=True ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
                    ETCDCTL_CACERT=%2$s/cert ETCDCTL_CERT=%2$s/cert ETCDCTL_KEY=%2$s/key ETCDCTL_WRITE_OUT=json
                    """.formatted(ip, dir);
            Stream.of(variables.split("\\s"))
                    .map(variable -> variable.split("=", 2))
                    .forEach(variable -> machine.environment.put(variable[0], variable[1]));

            assertThat(join(machine, ip + ":2379")).containsOnly(ip + ":2379", ip + ":2380", "127.0.0.1:2379");
        }
        assertThat(shell(cluster.machine(2), "etcdctl member list"))
                .contains("https://10.1.0.1:2380", "https://10.1.0.2:2380")
                .doesNotContain("http://");
    }

    @Test
    void etcd_usesAutomaticTls_ifTheUserAlsoTurnsOffClientCertificates() throws Exception {
        create(StockServer.ETCD);
        for (Machine machine : cluster.machines.subList(0, 2)) {
            for (String prefix : List.of("ETCD", "ETCD_PEER")) {
                machine.environment.put(prefix + "_AUTO_TLS", "true");
                machine.environment.put(prefix + "_CLIENT_CERT_AUTH", "false");
            }
            join(machine, ":2379");
        }
        String etcdctl = "etcdctl --insecure-transport=false --insecure-skip-tls-verify";
        assertThat(shell(cluster.machine(2), etcdctl + " --endpoints=https://$HOST:2379 member list"))
                .contains("node-1", "node-2")
                .doesNotContain("http://");
    }

    private void create(StockServer kind) throws Exception {
        server = kind;
        cluster = ServerCluster.inNetwork(kind, dir);
        for (Machine machine : cluster.machines) {
            append(machine, "hosts", "127.0.0.1 localhost\n::1 localhost");
            for (Machine other : cluster.machines) {
                append(machine, "hosts", HOSTS.replace("#", Integer.toString(other.id)));
            }
            shell(machine, "for it in 10.{1,2}.0.$ID/24 \"fd00::$ID/64 nodad\"; do ip address add $it dev eth0; done");
        }
    }

    private void issueCertificate() throws InterruptedException {
        shell(cluster.machine(1), """
                '%s' req -x509 -newkey rsa:2048 -nodes -subj /CN=member -keyout '%2$s/key' -out '%2$s/cert' \
                -addext subjectAltName=IP:10.1.0.1,IP:10.1.0.2,IP:127.0.0.1
                """.formatted(Tool.OPENSSL.path(), dir));
    }

    private static void start(Machine machine, String address) throws IOException {
        int colon = address.lastIndexOf(':');
        machine.environment.put("ADVERTISED", address);
        machine.environment.put("HOST", colon == 0 ? machine.address() : address.substring(0, colon));
        machine.environment.put("PORT", address.substring(colon + 1));
        machine.start("--check-timeout", "2m"); // On a busy machine, mongosh needs longer than the default.
    }

    /** Starts a member, and returns all listeners until it is ready, including those of a state transfer. */
    private Set<String> join(Machine machine, String address) throws Exception {
        try (ChildProcess sampler = machine.runOnHost(List.of("bash", "-c", SAMPLER))) {
            start(machine, address);
            awaitOutcome(machine, "the check passed");
            members.add(machine);
            Set<String> listeners = new TreeSet<>(sampler.lines());
            shell(machine, LISTENERS).lines().forEach(listeners::add);
            return listeners;
        }
    }

    private Set<String> expectedListeners(Machine machine, List<String> ips) {
        int port = machine.port();
        Set<String> expected = new TreeSet<>();
        ips.forEach(ip -> expected.add(ip + ":" + port));
        List<Integer> galeraPorts = machine.id == 1 ? List.of(4567) : List.of(4444, 4567, 4568);
        switch (server) {
            case ETCD -> ips.forEach(ip -> expected.add(ip + ":" + (port + 1)));
            case GALERA -> galeraPorts.forEach(other -> expected.add(ips.getFirst() + ":" + other));
            case MONGODB -> expected.add("127.0.0.1:" + port);
        }
        return expected;
    }

    private static void assertRefused(Machine machine, String address, int exitCode, String message) throws Exception {
        start(machine, address);
        awaitOutcome(machine, message);
        assertThat(machine.awaitExit()).isEqualTo(exitCode);
        machine.kill();
    }

    /** Waits for a message, and fails at once if the member becomes ready instead. */
    private static void awaitOutcome(Machine machine, String message) {
        eventually(message, () -> assertThat(machine.log()).containsAnyOf(message, "the check passed"));
        assertThat(machine.log())
                .withFailMessage("node %d is ready, and has not logged: %s", machine.id, message)
                .contains(message);
    }

    private void assertReplication() {
        eventually("a write", () -> {
            String key = UUID.randomUUID().toString();
            members.getFirst().callOnHost("write", key);
            for (Machine member : members.subList(1, members.size())) {
                assertThat(member.callOnHost("keys")).contains(key);
            }
        });
    }

    private static void append(Machine machine, String file, String text) throws IOException {
        Files.writeString(
                machine.home.resolve(file), text + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static String shell(Machine machine, String script) throws InterruptedException {
        try (ChildProcess process = machine.runOnHost(List.of("bash", "-ec", script))) {
            assertThat(process.exitCode()).as("%s: %s", script, process.lines()).isZero();
            return String.join("\n", process.lines());
        }
    }
}

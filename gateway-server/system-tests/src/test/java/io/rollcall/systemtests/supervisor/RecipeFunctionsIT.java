package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Calls the recipes' functions on recorded replies, without a server. The last column of each table is a regular
 * expression for the whole output, whose lines are joined with spaces. After a failure, it ends with the exit status.
 */
@Tag("e2e")
class RecipeFunctionsIT {
    private static final Path RECIPES = Checkout.path("gateway-client/cli/recipes");
    private static final Path REPLIES = Checkout.path("gateway-server/system-tests/src/test/resources/servers/replies");

    /** The machine has 10.0.0.1 and fd00::1. The name "db" also has other addresses, and /etc/hosts has "debian". */
    private static final String NETWORK = """
            getent() {
              case $* in
                'ahosts db') printf '%s STREAM db\\n' fd00::1 10.0.0.1 10.0.0.1 10.0.0.9 127.0.1.1 fe80::1 ;;
                *'ahosts debian') echo 127.0.1.1 STREAM debian ;;
                *) return 2 ;;
              esac
            }
            ip() { if [[ $3 == 10.0.0.1 || $3 == fd00::1 ]]; then echo "local $3 dev lo"; else echo "$3 dev eth0"; fi; }
            listen_at() { ROLLCALL_HOST=$1 listen_ips; }
            join() { ROLLCALL_ROLE=join ROLLCALL_HOST=$1 ROLLCALL_PEERS=$2 require_same_network; }
            peers() { node_ip=$1 ROLLCALL_PEERS=$2 peer_ips; }
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bracketed fd00::1; bracketed db                | \\[fd00::1] db
            ROLLCALL_PEERS=db:1,[fd00::2]:2 peer_hosts     | db fd00::2
            resolve db                                     | 10.0.0.1 10.0.0.9 fd00::1
            resolve DB.localhost.                          | 127.0.0.1
            resolve 127.example                            | ''
            listen_at db                                   | 10.0.0.1 fd00::1
            listen_at 10.0.0.9                             | .*does not have the address 10.0.0.9.* exit 75
            listen_at unknown                              | cannot resolve unknown.* exit 75
            listen_at debian                               | /etc/hosts maps debian to 127.0.1.1.* exit 78
            join 10.0.0.1 localhost:1,db:1                 | ''
            join ::1 127.0.0.2:1                           | ''
            join ::1 db:1                                  | .*cannot reach the loopback address.* exit 78
            join db [::1]:1                                | .*has a loopback address.* exit 75
            peers 10.0.0.1 db:1,[fd00::2]:1,10.0.0.3:1     | 10.0.0.9,10.0.0.3
            peers [fd00::1] [fd00::2]:1                    | \\[fd00::2]
            peers [fd00::1] 10.0.0.2:1                     | .*of one IP version.* exit 75
            """)
    void addresses(String call, String expected) throws Exception {
        assertThat(call("galera", ".", NETWORK + call)).matches(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            id_field ClusterID <status                                  | 7953e40dc976563a
            id_field Leader <<<'"Leader" : 18446744073709551615'        | f{16}
            field RaftTerm <status                                      | 2
            field Revision <snapshot-status                             | 3
            describe_alarm <status                                      | ''
            describe_alarm <status-full                                 | etcd is full.*NOSPACE.*
            describe_alarm < <(sed s/NOSPACE/CORRUPT/ status-full)      | etcd has raised an alarm.*CORRUPT.*
            describe_health <health-unreachable                         | https.* is unhealthy: .*deadline exceeded
            initial_cluster <member-add                                 | node-.=https:\\S+:2380,node-.=https:\\S+:2380
            name_at https://10.0.0.1:2380 <members                      | node-1
            name_at https://[::1]:2380 <members                         | ''
            client_url_of 63044e73c12f33cd <members                     | https://127.0.0.1:23790
            client_url_of 0 <members                                    | ''
            ids_by_name_or_url node-1 https://moved:2380 <members       | 63044e73c12f33cd
            ids_by_name_or_url node-2 https://[::1]:2380 <members       | (?!63044)\\w{16}
            ids_by_name_or_url node-11 https://10.0.0.11:2380 <members  | ''
            ROLLCALL_NODES=2=[::1]:2379 lost_learners <members          | ''
            ROLLCALL_NODES=3=[::11]:2379 lost_learners <members         | (?!63044)\\w{16}
            skip_san_variable <version                                  | ETCD_EXPERIMENTAL_PEER_SKIP.*
            """)
    void etcdReplies(String call, String expected) throws Exception {
        assertThat(call("etcd", "etcd-3.4", call)).matches(expected);
        assertThat(call("etcd", "etcd-3.5", call)).matches(expected);
    }

    /** No package provides 3.6 or 3.7, so this test shows only what the recipe chooses for them. */
    @ParameterizedTest
    @CsvSource({"3.5.30, ETCD_EXPERIMENTAL_PEER", "3.6.0, ETCD_PEER", "3.7.1, ETCD_PEER", "3.10.0, ETCD_PEER"})
    void etcd_getsOnlyTheTlsVariableThatItsVersionReads(String version, String prefix) throws Exception {
        String script = """
                etcd() { echo 'etcd Version: %s'; }
                export ETCD_{EXPERIMENTAL_,}PEER_SKIP_CLIENT_SAN_VERIFICATION=left-over
                configure_member
                accept_peers_from_any_address
                env | grep _SAN_
                """.formatted(version);

        assertThat(call("etcd", ".", script)).isEqualTo(prefix + "_SKIP_CLIENT_SAN_VERIFICATION=true");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            configure_compaction                                       | 1h
            configure_compaction --auto-compaction-mode=periodic       | 1h
            ETCD_AUTO_COMPACTION_RETENTION=0; configure_compaction     | 0
            configure_compaction --auto-compaction-retention 8         | ''
            configure_compaction --auto-compaction-mode revision       | ''
            ETCD_AUTO_COMPACTION_MODE=revision; configure_compaction   | ''
            CLUSTER_CA=; configure_compaction                          | ''
            """)
    void etcd_compacts_unlessTheUserHasChosenOrAdopted(String call, String expected) throws Exception {
        assertThat(call("etcd", ".", call + "; echo ${ETCD_AUTO_COMPACTION_RETENTION:-}"))
                .matches(expected);
    }

    /**
     * The output shows whether the client port and the peer port require a certificate, and the client port's
     * certificate.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                     | true true tls/server.pem
            ETCD_CLIENT_CERT_AUTH=false ETCD_PEER_CLIENT_CERT_AUTH=0 | true true tls/server.pem
            ETCD_LISTEN_CLIENT_URLS=https://a:1,https://b:1        | true true tls/server.pem
            ETCD_CERT_FILE=own ETCD_TRUSTED_CA_FILE=ca             | true true own
            ETCD_CERT_FILE=own ETCD_CLIENT_CERT_AUTH=false         | false true own
            ETCD_CERT_FILE=own CLUSTER_CA=                         | unset unset own
            ETCD_CERT_FILE=own                                     | .*also set ETCD_TRUSTED_CA_FILE.* exit 78
            ETCD_CERT_FILE=own ETCD_CLIENT_CERT_AUTH=true          | .*also set ETCD_TRUSTED_CA_FILE.* exit 78
            ETCD_PEER_CERT_FILE=own ETCD_CLIENT_CERT_AUTH=false    | .*also set ETCD_PEER_TRUSTED_CA_FILE.* exit 78
            ETCD_AUTO_TLS=true                                     | ETCD_AUTO_TLS authenticates nobody.* exit 78
            ETCD_PEER_AUTO_TLS=true                                | ETCD_PEER_AUTO_TLS authenticates nobody.* exit 78
            ETCD_LISTEN_CLIENT_URLS=https://a:1,http://127.0.0.1:1 | .*listener without TLS.* exit 78
            ETCD_LISTEN_CLIENT_HTTP_URLS=unix://a:1                | .*listener without TLS.* exit 78
            ETCD_LISTEN_PEER_URLS=http://a:1,https://a:2           | .*listener without TLS.* exit 78
            """)
    void s5_noSingleSetting_opensAPortOfEtcd(String settings, String expected) throws Exception {
        String report = "echo ${ETCD_CLIENT_CERT_AUTH:-unset} ${ETCD_PEER_CLIENT_CERT_AUTH:-unset} $ETCD_CERT_FILE";

        assertThat(call("etcd", ".", settings + "\nconfigure_member; " + report))
                .matches(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            recovered_position <recover-log                                    | [0-9a-f-]{36}:2
            recovered_position < <(head -n 3 recover-log)                      | ''
            describe_state <state-synced                                       | cluster-id [0-9a-f-]{36}
            describe_state < <(sed 's/\t4$/\t2/' state-synced)                 | cluster-id [0-9a-f-]{36}
            describe_state < <(sed 's/\t4$/\t3/' state-synced)                 | .* are Primary 3 exit 1
            describe_state < <(sed s/Primary/non-Primary/ state-synced)        | quorum lost exit 1
            last_value ssl-ca <<<$'--ssl-ca=a\\n--loose_ssl_ca=b\\n--ssl-capath=c' | b
            last_value ssl-ca <<<$'--ssl-ca=a\\n--ssl-ca\\nb'                    | b
            provider_option socket.ssl <<<'socket.ssl=a; socket.ssl = b ;socket.ssl_ca=c' | b
            """)
    void galeraReplies(String call, String expected) throws Exception {
        assertThat(call("galera", "mariadb-10.11", call)).matches(expected);
        assertThat(call("galera", "mariadb-11.8", call)).matches(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gcache.size=1G;                                        | gcache.size=1G;socket.ssl_cert=tls/member.pem;.*ssl=yes
            socket.ssl=ON; socket.dynamic=no                       | .*socket.ssl_ca=tls/ca.pem;socket.ssl=yes
            socket.ssl_cert=c;socket.ssl_key=k;socket.ssl_ca=a     | .*ssl_key=k;socket.ssl_ca=a;socket.ssl=yes
            socket.ssl_cert=c;socket.ssl_key=k                     | .*also needs socket.ssl_ca exit 78
            socket.ssl_ca=a                                        | .*also needs socket.ssl_cert exit 78
            socket.ssl_cert=c;socket.ssl=no                        | remove socket.ssl .* exit 78
            socket.ssl_cert=c;socket.dynamic=true                  | remove socket.dynamic .* exit 78
            gmcast.mcast_addr=239.192.0.11                         | remove gmcast.mcast_addr .* exit 78
            ist.recv_addr=tcp://db:4568                            | remove tcp:// from ist.recv_addr .* exit 78
            """)
    void s5_noProviderOption_opensGalerasReplication(String options, String expected) throws Exception {
        String script = "provider_options='" + options + "'; secure_replication; echo \"$provider_options\"";

        assertThat(call("galera", ".", script)).matches(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            primary         | ''                                     | cluster-id \\w+ leader 1
            secondary       | ROLLCALL_NODE_ID=2 ROLLCALL_PORT=27102 | cluster-id \\w+
            without-primary | ROLLCALL_NODE_ID=2 ROLLCALL_PORT=27102 | .* not a secondary with a primary exit 1
            empty           | ''                                     | not listed
            primary         | ROLLCALL_NODE_ID=11                    | not listed
            primary         | ROLLCALL_PORT=27102                    | not listed
            primary         | ROLLCALL_SERVER_CLUSTER=other          | not listed
            primary         | ROLLCALL_SERVER_CLUSTER=               | not listed
            """)
    void mongodbReplies(String reply, String settings, String expected) throws Exception {
        String script = """
                ROLLCALL_SERVER_CLUSTER=6b389c3221596cb07cc5f136 %s
                reply=$(<hello-%s)
                if is_listed "$reply"; then describe_state "$reply"; else echo not listed; fi
                """.formatted(settings, reply);

        assertThat(call("mongodb", "mongodb-8.0", script)).matches(expected);
    }

    /** Node 1 is at db1:1, and its server calls itself {@code me}. Each member is written as ID/HOST/NODE. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            join    | ''    | 4/db2:1/2           | 4/db2:1/2 5/db1:1/1
            join    | db1:1 | 4/db2:1/2 5/db1:1/1 | unchanged
            restart | ''    | 4/db2:1/2 5/old:1/1 | 4/db2:1/2 5/db1:1/1
            restart | old:1 | 4/db2:1/ 5/old:1/   | 4/db2:1/ 5/db1:1/1
            join    | db1:1 | 4/db1:1/            | another member already has the address db1:1.* exit 78
            restart | db1:1 | 4/db1:1/2 5/old:1/1 | another member already has the address db1:1.* exit 78
            restart | ''    | 4/db2:1/2           | this member was removed.* exit 78
            """)
    void mongodbMembership(String role, String me, String members, String expected) throws Exception {
        String test = """
                const print = console.log, quit = process.exit;
                Object.assign(env, {ROLLCALL_NODE_ID: "1", ROLLCALL_HOST: "db1", ROLLCALL_PORT: "1", ROLLCALL_ROLE: "%s"});
                const members = "%s".split(" ").map(it => it.split("/"))
                  .map(([id, host, node]) => ({_id: Number(id), host, tags: node ? {rollcall: node} : {}}));
                const planned = planMembers(members, {me: "%s" || undefined}, {});
                print(planned?.map(it => [it._id, it.host, it.tags.rollcall].join("/")).join(" ") ?? "unchanged");
                """.formatted(role, members, me);

        assertThat(run(".", Tool.NODE.path(), "-e", Files.readString(RECIPES.resolve("mongodb.js")) + test))
                .matches(expected);
    }

    @ParameterizedTest
    @CsvSource({"etcd, at_self", "mongodb, call check"})
    void theSupervisorsProxy_isHiddenFromAServersClient(String recipe, String call) throws Exception {
        String script = """
                export https_proxy=proxy HTTP_PROXY=proxy
                etcdctl() { echo "${https_proxy:-direct} ${HTTP_PROXY:-direct}"; }
                mongosh() { etcdctl; }
                configure_member
                """;

        assertThat(call(recipe, ".", script + call)).isEqualTo("direct direct");
    }

    /** The volume is link/volume, where link leads to the directory parent. One entry is given to another user. */
    @ParameterizedTest
    @CsvSource({
        "unrelated,               .*/parent/volume/data",
        "link,                    .*run: runuser -u nobody -- .* position link/volume exit 78",
        "parent,                  .*run: runuser -u nobody .* exit 78",
        "parent/volume,           .*run: runuser -u nobody .* exit 78",
        "parent/volume/data,      .*run: runuser -u nobody .* exit 78",
        "parent/volume/data/file, .*run: runuser -u nobody .* exit 78"
    })
    void root_readsNoPositionFromAnotherUsersVolume(String entry, String expected, @TempDir Path dir) throws Exception {
        Tool.requireRoot("giving a file to another user");
        String script = """
                cd '%s'
                mkdir -p unrelated parent/volume/data
                touch parent/volume/data/file
                ln -s parent link
                chown -h nobody %s
                use_stopped_volume link/volume
                echo "$data"
                """.formatted(dir, entry);

        assertThat(call("common.sh", ".", script)).matches(expected);
    }

    private static String call(String recipe, String replies, String script) throws Exception {
        String prelude = """
                ROLLCALL_DATA=data ROLLCALL_TLS=tls ROLLCALL_NODE_ID=1 ROLLCALL_HOST=127.0.0.1 ROLLCALL_PORT=27101
                source "$1"
                """;
        return run(
                replies,
                "bash",
                "-c",
                prelude + script,
                "test",
                RECIPES.resolve(recipe).toString());
    }

    private static String run(String replies, String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .directory(REPLIES.resolve(replies).toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = process.waitFor();
        return (output.replace('\n', ' ') + (status == 0 ? "" : "exit " + status)).strip();
    }
}

package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.TestNetwork;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the recipes with settings that cannot work. The exit code 78 stops the service, and 75 restarts it. */
@Tag("long")
class RecipeSettingsIT {
    private static final String PRELUDE = """
            cd "$MYSQL_HOME" && mkdir "$VOLUME/data"
            export ROLLCALL_DATA=$VOLUME/data ROLLCALL_NODE_ID=1 ROLLCALL_HOST=$HOST ROLLCALL_PORT=5000
            export ROLLCALL_ROLE=bootstrap ROLLCALL_CLUSTER=test ROLLCALL_{PEERS,NODES,SERVER_CLUSTER}=
            server() { timeout --signal=KILL 50 "$RECIPE" server "$@"; }
            join() { ROLLCALL_ROLE=join ROLLCALL_PEERS=$1 server; }
            unmounted() (touch "$ROLLCALL_DATA/.keep" && trap 'rm "$ROLLCALL_DATA/.keep"' EXIT && ROLLCALL_ROLE=restart "$@")
            in_file() { printf '%s\\n' "$@" >>my.cnf && server; }
            in_yaml() { echo "$1" >config && server --config config; }
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ETCD    | ROLLCALL_HOST=localhost join 10.0.0.2:5000   | 78 | cannot reach the loopback address
            GALERA  | ROLLCALL_HOST=127.0.0.1 join db:5000         | 78 | cannot reach the loopback address
            MONGODB | ROLLCALL_HOST=::1 join [fd00::2]:5000        | 78 | cannot reach the loopback address
            ETCD    | join [::1]:5000                              | 75 | has a loopback address
            GALERA  | join localhost:5000                          | 75 | has a loopback address
            MONGODB | join 127.0.0.1:5000                          | 75 | has a loopback address
            ETCD    | ROLLCALL_HOST=10.0.0.1 join 10.0.0.2:5000    | 75 | does not have the address 10.0.0.1
            GALERA  | ROLLCALL_HOST=fd00::1 server                 | 75 | does not have the address fd00::1
            MONGODB | ROLLCALL_HOST=10.0.0.1 server                | 75 | does not have the address 10.0.0.1
            ETCD    | ROLLCALL_HOST=db.invalid server              | 75 | cannot resolve db.invalid
            GALERA  | ROLLCALL_HOST=db.invalid server              | 75 | cannot resolve db.invalid
            MONGODB | ROLLCALL_HOST=db.invalid server              | 75 | cannot resolve db.invalid
            GALERA  | join [fd00::2]:5000                          | 75 | of one IP version
            GALERA  | join $HOST:5001                              | 75 | need different addresses
            GALERA  | join db.invalid:5000                         | 75 | check DNS
            ETCD    | unmounted server                             | 78 | data is missing
            GALERA  | unmounted server                             | 78 | data is missing
            GALERA  | unmounted "$RECIPE" position                 | 78 | data is missing
            MONGODB | unmounted server                             | 78 | data is missing
            ETCD    | ROLLCALL_PORT=65535 server                   | 78 | below 65535
            GALERA  | ROLLCALL_PORT=4567 server                    | 78 | needs port 4567
            GALERA  | ROLLCALL_PORT=4444 server                    | 78 | needs port 4444
            ETCD    | server --cert-file=c --key-file=k            | 78 | ETCD_CERT_FILE
            ETCD    | server -peer-cert-file c                     | 78 | option -peer-cert-file
            ETCD    | server --auto-tls                            | 78 | option --auto-tls
            ETCD    | server --peer-cert-allowed-cn=member         | 78 | option --peer-cert-allowed-cn
            ETCD    | server --config-file=etcd.yml                | 78 | option --config-file
            ETCD    | server --force-new-cluster                   | 78 | option --force-new-cluster
            ETCD    | ETCD_FORCE_NEW_CLUSTER=true server           | 78 | variable ETCD_FORCE_NEW_CLUSTER
            ETCD    | ETCD_CONFIG_FILE=etcd.yml server             | 78 | variable ETCD_CONFIG_FILE
            ETCD    | ETCD_WAL_DIR=wal server                      | 78 | variable ETCD_WAL_DIR
            ETCD    | ETCD_CLIENT_CERT_AUTH=true server            | 78 | also set ETCD_CERT_FILE
            ETCD    | ETCD_PEER_TRUSTED_CA_FILE=ca server          | 78 | also set ETCD_PEER_CERT_FILE
            ETCD    | mkdir member; ETCD_DATA_DIR=. server         | 78 | data outside the volume
            ETCD    | ETCD_PEER_AUTO_TLS=1 ETCD_LISTEN_PEER_URLS=http://$HOST:5001 server | 78 | no listener for https
            GALERA  | server --wsrep-new-cluster                   | 78 | option --wsrep-new-cluster
            GALERA  | in_file wsrep_new_cluster                    | 78 | option --wsrep_new_cluster
            GALERA  | server --datadir=other                       | 78 | option --datadir
            GALERA  | server -P 3307                               | 78 | option -P
            GALERA  | server --skip-wsrep-on                       | 78 | option --skip-wsrep-on
            GALERA  | server --defaults-file=my.cnf                | 78 | standard option files
            GALERA  | server --wsrep_provider=none                 | 78 | GALERA_PROVIDER
            GALERA  | in_file skip-networking                      | 78 | remove skip-networking
            GALERA  | in_file basedir=/missing                     | 75 | FATAL ERROR: Could not find
            GALERA  | server --wsrep-cluster-name=orders           | 78 | option --wsrep-cluster-name
            GALERA  | ROLLCALL_TLS=. in_file wsrep_sst_method=mysqldump | 78 | cannot encrypt state transfers
            GALERA  | ROLLCALL_TLS=. in_file wsrep_provider_options=socket.ssl=no | 78 | remove socket.ssl
            GALERA  | ROLLCALL_TLS=. in_file skip_grant_tables     | 78 | without a password
            GALERA  | ROLLCALL_TLS=. in_file SKIP_GRANT_TABLES     | 78 | without a password
            GALERA  | in_file WSREP_NEW_CLUSTER                    | 78 | option --wsrep_new_cluster
            GALERA  | ROLLCALL_TLS=. in_file SECURE_FILE_PRIV=$VOLUME/credentials | 78 | read the cluster's keys
            GALERA  | ROLLCALL_TLS=. server --skip-grant-tables    | 78 | without a password
            GALERA  | ROLLCALL_TLS=. in_file secure_file_priv=/    | 78 | read the cluster's keys
            GALERA  | ROLLCALL_TLS=. server --secure-file-priv $VOLUME | 78 | read the cluster's keys
            GALERA  | ROLLCALL_TLS=. in_file wsrep_provider_socket_ssl=OFF | 78 | only in wsrep_provider_options
            GALERA  | ROLLCALL_TLS=. in_file loose-ssl-mode=DISABLED | 78 | must verify their peer
            GALERA  | ROLLCALL_TLS=. in_file [sst] sockopt=,verify=0 | 78 | must verify their peer
            GALERA  | ROLLCALL_TLS=. in_file [sst] tcert=c tkey=k  | 78 | also needs tca
            GALERA  | ROLLCALL_TLS=. in_file [sst] ssl_cert=c      | 78 | also needs ssl-ca
            ETCD    | ROLLCALL_TLS=. ETCD_TRUSTED_CA_FILE=ca server | 78 | also set ETCD_CERT_FILE
            ETCD    | ROLLCALL_TLS=. ETCD_PEER_CERT_ALLOWED_CN=a server | 78 | also set ETCD_PEER_CERT_FILE
            ETCD    | server --listen-client-http-urls=http://$HOST:1 | 78 | only as a variable
            MONGODB | ROLLCALL_TLS=. MONGODB_URI_OPTIONS=tls=true server | 78 | turns off the cluster's CA
            MONGODB | ROLLCALL_TLS=. server --noauth               | 78 | without an account
            MONGODB | ROLLCALL_TLS=. server --transitionToAuth     | 78 | without an account
            MONGODB | ROLLCALL_TLS=. in_yaml "security: {authorization: disabled}" | 78 | without an account
            MONGODB | ROLLCALL_TLS=. server --setParameter enableLocalhostAuthBypass=1 | 78 | remove the setting enableL
            MONGODB | ROLLCALL_TLS=. server --tlsMode preferTLS    | 78 | remove the setting tls
            MONGODB | ROLLCALL_TLS=. server --keyFile key          | 78 | remove the setting keyFile
            MONGODB | server --port 5001                           | 78 | option --port
            MONGODB | server --replSet=other                       | 78 | MONGODB_REPLICA_SET
            MONGODB | in_yaml "replication: {replSetName: other}"  | 78 | MONGODB_REPLICA_SET=other
            MONGODB | in_yaml "processManagement: {fork: true}"    | 78 | foreground
            MONGODB | server --tlsMode requireTLS                  | 78 | MONGODB_URI_OPTIONS
            MONGODB | server --bind_ip $HOST                       | 78 | add localhost
            MONGODB | server --config missing                      | 75 | No such file
            """)
    void aSettingThatCannotWork_isExplained_beforeAnyDataIsWritten(
            StockServer server, String script, int exitCode, String message, @TempDir Path dir) throws Exception {
        Machine machine = new Machine(1, server, dir);
        try (TestNetwork network = new TestNetwork()) {
            machine.moveTo(network.add());
            try (ChildProcess recipe = machine.runOnHost(List.of("bash", "-c", PRELUDE + script))) {
                assertThat(recipe.exitCode()).as("%s", recipe.lines()).isEqualTo(exitCode);
                assertThat(recipe.lines()).anyMatch(line -> line.contains(message));
                assertThat(machine.volume.resolve("data")).isEmptyDirectory();
            }
        }
    }

    /** The recipes leave this to the server, whose executable may have the capability that a recipe lacks. */
    @ParameterizedTest
    @EnumSource
    void aPrivilegedPort_isReportedByTheServer(StockServer server, @TempDir Path dir) throws Exception {
        Machine machine = new Machine(1, server, dir);
        List<String> command = List.of(
                Tool.UNSHARE.path(),
                "--map-user=nobody",
                "--map-group=nogroup",
                "bash",
                "-c",
                PRELUDE + "ROLLCALL_PORT=80 server");
        try (TestNetwork network = new TestNetwork()) {
            machine.moveTo(network.add());
            try (ChildProcess recipe = machine.runOnHost(command)) {
                assertThat(recipe.exitCode()).isNotZero();
                assertThat(recipe.lines()).anyMatch(line -> line.matches("(?i).*bind.*permission denied.*"));
            }
        }
    }
}

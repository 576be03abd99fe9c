package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the recipes' units under real systemd, with their default addresses and intervals. */
@Tag("long")
class SystemdServiceIT {
    /** Prints the time of each acknowledged write in milliseconds, and its key. */
    private static final String WRITER = """
            while [ ! -e /run/stop-writing ]; do
              key=$HOST-$((++count))
              if timeout 10 mariadb -e "INSERT INTO test.written VALUES ('$key')" 2>/dev/null; then date "+%s%3N $key"; fi
              sleep 0.2
            done
            """;

    private static final String STATE = "mariadb -BNe \"SHOW STATUS LIKE 'wsrep_ready'\" 2>&1 | cut -f 2";

    @TempDir
    private Path dir;

    @Test
    void aSerialRestart_waitsForEachMember_butABootAndASerialStartDoNot() throws Exception {
        try (ServerCluster cluster = ServerCluster.inNetwork(StockServer.GALERA, dir);
                SystemdHost first = new SystemdHost(cluster.machine(1), StockServer.GALERA);
                SystemdHost second = new SystemdHost(cluster.machine(2), StockServer.GALERA);
                SystemdHost third = new SystemdHost(cluster.machine(3), StockServer.GALERA)) {
            List<SystemdHost> hosts = List.of(first, second, third);
            for (SystemdHost host : hosts) {
                host.installArchive();
                host.configure("--members 1,2,3");
                host.sh("systemctl start $UNIT");
            }
            awaitReady(cluster, 3);
            first.sh("mariadb -e 'CREATE DATABASE test; CREATE TABLE test.written (id VARCHAR(64) PRIMARY KEY)'");

            List<String> keys = restartUnderWriters(cluster, hosts);
            restartAndBootWhileCutOff(cluster.machine(3), third);

            for (SystemdHost host : hosts) {
                host.sh("systemctl stop $UNIT");
                assertThat(host.property("Result")).isEqualTo("success");
            }
            for (SystemdHost host : hosts) {
                host.sh("systemctl start $UNIT");
            }
            awaitReady(cluster, 3);
            for (SystemdHost host : hosts) {
                assertThat(host.sh("mariadb -BNe 'SELECT id FROM test.written'").lines())
                        .containsAll(keys);
            }
        }
    }

    /** Returns the acknowledged keys. */
    private static List<String> restartUnderWriters(ServerCluster cluster, List<SystemdHost> hosts) throws Exception {
        List<ChildProcess> writers = new ArrayList<>();
        for (SystemdHost host : hosts) {
            writers.add(host.begin(WRITER));
        }
        writers.forEach(writer -> writer.awaitLine(""));
        List<String> states = new ArrayList<>();
        for (SystemdHost host : hosts) {
            states.add(host.sh("systemctl restart $UNIT; " + STATE));
        }
        assertThat(states).as("wsrep_ready after each restart").containsOnly("ON");
        awaitReady(cluster, 3);
        for (SystemdHost host : hosts) {
            host.sh("touch /run/stop-writing");
        }

        List<String[]> writes = writers.stream()
                .flatMap(writer -> writer.lines().stream())
                .sorted()
                .map(line -> line.split(" "))
                .toList();
        long pause = 0;
        for (int i = 1; i < writes.size(); i++) {
            pause = Math.max(pause, Long.parseLong(writes.get(i)[0]) - Long.parseLong(writes.get(i - 1)[0]));
        }
        System.out.println("The longest pause between " + writes.size() + " writes was " + pause + " ms");
        assertThat(Duration.ofMillis(pause)).isLessThan(Duration.ofSeconds(20));
        return writes.stream().map(write -> write[1]).toList();
    }

    private static void restartAndBootWhileCutOff(Machine machine, SystemdHost host) throws Exception {
        host.sh("systemctl stop $UNIT");
        machine.host().cutOffFromOtherHosts(true);
        // The command either still waits, or has failed because the server gave up.
        assertThat(host.sh("timeout 25 systemctl restart $UNIT || echo held")).endsWith("held");

        host.powerCycle();
        host.sh("until systemctl -q is-active multi-user.target; do sleep 0.2; done");
        assertThat(host.sh("systemctl show -p SubState -p NRestarts $UNIT").lines())
                .containsExactlyInAnyOrder("SubState=start", "NRestarts=0");
        machine.host().cutOffFromOtherHosts(false);
        host.sh("until systemctl -q is-active $UNIT; do sleep 1; done");
        assertThat(host.sh(STATE)).isEqualTo("ON");
    }

    @ParameterizedTest
    @EnumSource
    void theDebianPackagesUnit_runsAsInstalled_survivesAnUpgrade_andStopsOnRemoval(StockServer server)
            throws Exception {
        String install = "dpkg -i '" + Distribution.released("rollcall_VERSION_all.deb") + "'";
        try (ServerCluster cluster = ServerCluster.inNetwork(server, dir);
                SystemdHost host = new SystemdHost(cluster.machine(1), server)) {
            // Only the gateway uses the class-data archive, which takes long to create.
            host.sh("echo path-exclude=/usr/share/rollcall/lib/create-class-archive >/etc/dpkg/dpkg.cfg.d/test");
            host.sh(Distribution.installJava() + install + "; systemctl preset $UNIT");
            assertThat(host.property("UnitFileState")).isEqualTo("disabled");
            host.configure(server == StockServer.GALERA ? "--members 1 --stop-timeout 10m" : "--members 1");
            host.sh("systemctl start $UNIT");
            awaitReady(cluster, 1);
            assertThat(host.property("TimeoutStartUSec")).isEqualTo("infinity");
            assertThat(host.property("TimeoutStopUSec")).isEqualTo(server == StockServer.GALERA ? "16min" : "3min");
            String supervisor = host.property("MainPID");

            host.sh(install);
            assertThat(host.property("MainPID")).isEqualTo(supervisor);

            host.sh("dpkg --purge rollcall");
            assertThat(host.property("ActiveState")).isEqualTo("inactive");
            assertThat(host.sh("find /etc/systemd -name 'rollcall*'")).isEmpty();
            assertThat(host.sh("ls /var/lib/$UNIT/data")).isNotEmpty();
        }
    }

    private static void awaitReady(ServerCluster cluster, int members) {
        ServerCluster.eventually(
                "ready members", () -> assertThat(cluster.countReadyNodes()).isEqualTo(members));
    }
}

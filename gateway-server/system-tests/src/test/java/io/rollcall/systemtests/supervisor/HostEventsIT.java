package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.EnumSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Disturbs the host of a real etcd member, which exits on both SIGHUP and SIGPIPE. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HostEventsIT {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster();

    enum Event {
        SIGHUP("kill -HUP $main"),
        SIGUSR1("kill -USR1 $main"),
        OTHER_SIGNALS(
                "for name in USR2 QUIT ALRM PIPE WINCH CHLD URG TSTP CONT; do kill -$name $main; sleep 0.1; done"),
        // The helper of another Java version exits in the same way.
        JAVA_UPDATE("ln -sf /bin/false \"$(dirname \"$(readlink /proc/$main/exe)\")/../lib/jspawnhelper\""),
        ROLLCALL_UPDATE("cd /opt/rollcall/current; for file in lib/*.* bin/*; do rm $file; echo other >$file; done"),
        MISSING_RECIPE("cd /opt/rollcall; mv current away; sleep 8", "mv /opt/rollcall/away /opt/rollcall/current"),
        PROCESS_LIMIT(
                "runuser -u etcd -- prlimit --pid $main --nproc=1:; sleep 8",
                "runuser -u etcd -- prlimit --pid $main --nproc=4096:"),
        SYSTEMD_UPDATE("systemctl daemon-reexec; systemctl restart systemd-journald"),
        // Stopping journald, unlike restarting it, closes the services' output. This event comes last, because later
        // log lines are lost.
        CLOSED_LOG("systemctl stop 'systemd-journald*'; systemctl start systemd-journald");

        final String begin;
        final String end;

        Event(String script) {
            this(script, "");
        }

        Event(String begin, String end) {
            this.begin = begin;
            this.end = end;
        }
    }

    private final EnumSet<Event> survived = EnumSet.noneOf(Event.class);
    private ServerCluster cluster;
    private SystemdHost host;
    private String server;
    private boolean isReusable;

    @BeforeEach
    void startMemberIfNeeded() throws Exception {
        isReusable = false;
        if (host == null) {
            survived.clear();
            cluster = SHARED.unstarted(StockServer.ETCD);
            SHARED.keep();
            host = new SystemdHost(cluster.machine(1), StockServer.ETCD);
            host.installArchive();
            host.configure("--members 1 --check-interval 1s");
            host.sh("systemctl start $UNIT");
            await().until(() -> cluster.countReadyNodes() == 1);
            server = host.sh("pgrep -ox etcd");
        }
    }

    @AfterEach
    void closeHostUnlessReusable() throws Exception {
        if (!isReusable) {
            closeHost();
        }
    }

    @AfterAll
    void closeHost() throws Exception {
        SystemdHost closing = host;
        host = null;
        if (closing != null) {
            closing.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Order(1)
    void aRoutineEvent_neitherStopsNorUnlistsTheServer(Event event) throws Exception {
        assertSurvives(event);
        isReusable = true;
    }

    /** Runs last, so that the supervisor first needs this code after its files have been replaced. */
    @Test
    @Order(2)
    void afterAllEvents_theSupervisorStillReconnects_unlistsAHungServer_andStops() throws Exception {
        for (Event event : EnumSet.complementOf(survived)) {
            assertSurvives(event);
        }

        cluster.stopGateway();
        cluster.startGateway();
        await().ignoreExceptions().until(() -> cluster.countReadyNodes() == 1);
        host.sh("kill -STOP " + server);
        await().ignoreExceptions().until(() -> cluster.countReadyNodes() == 0);
        host.sh("kill -CONT " + server + "; systemctl stop $UNIT");
        assertThat(host.property("Result")).isEqualTo("success");
    }

    private void assertSurvives(Event event) throws Exception {
        String main = "main=" + host.property("MainPID") + "; ";

        host.sh(main + event.begin);
        assertThat(cluster.countReadyNodes()).as("ready nodes during the event").isOne();
        host.sh(main + event.end);
        // A defragmentation makes etcd write to its log.
        host.sh(
                "cd /var/lib/rollcall-etcd/rollcall-tls; export ETCDCTL_CACERT=ca.pem ETCDCTL_CERT=member.pem ETCDCTL_KEY=member.pem;"
                        + " for round in 1 2 3 4 5 6; do etcdctl --endpoints=$HOST:2379 defrag; sleep 1; done");
        assertThat(host.sh("pgrep -ox etcd")).as("the server's process").isEqualTo(server);
        assertThat(cluster.countReadyNodes()).as("ready nodes after the event").isOne();
        assertThat(host.sh("journalctl -u $UNIT")).doesNotContain("the server is not ready");
        // The node would also stay ready if the supervisor had stopped running checks.
        host.sh(main + "until pgrep -P $main -f ' check$'; do sleep 0.02; done");
        survived.add(event);
    }
}

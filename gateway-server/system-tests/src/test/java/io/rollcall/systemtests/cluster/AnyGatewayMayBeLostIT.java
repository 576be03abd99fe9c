package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.store.etcd.StoredFormat;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.HaProxy;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three gateways on hosts of their own, an etcd of three members, HAProxy, and {@link BusyNamespace busy namespaces}. Gateways are
 * killed, stopped, split off, drained and upgraded, and members of etcd are killed. Each fault lasts until every node has been
 * acknowledged again, so the others must do the work.
 *
 * <p>It has 60 nodes and injects each fault once. With {@code -Drollcall.large=true}, it has 2,000 nodes and injects each
 * fault on each host.
 *
 * <p>Planted bug: a gateway writes its own newest format.
 */
@Tag("long")
@Tag("alone")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class AnyGatewayMayBeLostIT {
    private static final boolean IS_WHOLE = Boolean.getBoolean("rollcall.large");
    private static final int HOSTS = 3;
    private static final int NAMESPACES = IS_WHOLE ? 10 : 6;
    private static final int NODES_EACH = IS_WHOLE ? 200 : 10;

    /** One more node of each namespace registers during each fault. */
    private static final int MOST_FAULTS = 30;

    /** The whole form has the defaults' order: a call is held for less than its deadline, and that is below the interval. */
    private static final Duration INTERVAL = Duration.ofSeconds(IS_WHOLE ? 15 : 2);

    private static final Duration LEASE = Duration.ofSeconds(IS_WHOLE ? 5 : 2);
    private static final Duration NODE_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration PATIENCE = NODE_TIMEOUT.multipliedBy(2);

    @TempDir
    private Path dir;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<GatewayHost> hosts = new ArrayList<>();
    private final List<BusyNamespace> namespaces = new ArrayList<>();
    private EtcdProcess etcd;
    private int turn;

    private <R extends AutoCloseable> R open(R resource) {
        opened.push(resource);
        return resource;
    }

    @BeforeEach
    void start() throws Exception {
        TestNetwork network = open(new TestNetwork());
        List<String> names = IntStream.rangeClosed(1, NAMESPACES)
                .mapToObj(number -> "tenant-" + number)
                .toList();
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(names.stream()
                .map(name -> NodeRange.of(name, 1, NODES_EACH + MOST_FAULTS))
                .toList());
        etcd = open(EtcdProcess.startAt(network.etcdAddress(), dir, HOSTS));
        List<String> options = List.of(
                "--store=etcd",
                "--etcd-endpoints=" + etcd.endpoints(),
                "--cluster-lease=" + LEASE.toSeconds() + "s",
                "--heartbeat-interval=" + INTERVAL.toSeconds() + "s",
                "--node-timeout=" + NODE_TIMEOUT.toSeconds() + "s",
                "--quota-member-changes=10",
                "--proxy-protocol-from=" + network.balancerAddress());
        for (int host = 1; host <= HOSTS; host++) {
            hosts.add(open(new GatewayHost(network.add(), certs, dir.resolve("gateway-" + host), options)));
        }
        List<RunningGateway> gateways =
                hosts.stream().<RunningGateway>map(GatewayHost::gateway).toList();
        HaProxy balancer = open(new HaProxy(dir, gateways, network.balancerAddress()));
        for (String name : names) {
            BusyNamespace namespace = open(new BusyNamespace(certs.namespace(name), gateways, balancer, INTERVAL));
            namespaces.add(namespace);
            for (int node = 0; node < NODES_EACH; node++) {
                namespace.join();
            }
        }
    }

    @AfterEach
    void stop() {
        assertAll(opened.stream().map(resource -> resource::close));
    }

    @Test
    void noNodeAndNoChangeIsLost() throws Throwable {
        allGoOn("no fault");
        inTurn(this::kill);
        inTurn(this::pause);
        inTurn(this::splitOff);
        inTurn(this::cutOffFromEtcd);
        inTurn(this::cutOffFromPeers);
        for (int member = 0; member < (IS_WHOLE ? HOSTS : 1); member++) {
            etcd.members().get(member).kill();
            allGoOn("etcd " + (member + 1) + " killed");
            etcd.members().get(member).start();
        }
        drainAndUpgrade();

        namespaces.forEach(BusyNamespace::awaitWatchers);
        namespaces.forEach(BusyNamespace::assertNothingWasLost);
        System.out.printf(
                "AnyGatewayMayBeLostIT: %d nodes, none expired or registered again; %d acknowledged changes, all at each watcher%n",
                nodes().count(),
                namespaces.stream().mapToInt(BusyNamespace::acknowledgedChanges).sum());
    }

    private void inTurn(ThrowingConsumer<GatewayHost> fault) throws Throwable {
        for (int i = 0; i < (IS_WHOLE ? HOSTS : 1); i++) {
            GatewayHost host = hosts.get(turn++ % HOSTS);
            await(host + " to decide")
                    .atMost(PATIENCE)
                    .until(() -> host.gateway().ownedSlots() > 0);
            fault.accept(host);
            host.gateway().awaitReadiness(200);
        }
    }

    private void kill(GatewayHost host) throws Exception {
        host.gateway().close();
        allGoOn(host + " killed");
        host.start(GatewayJvm.CLASS_PATH);
    }

    private void pause(GatewayHost host) throws Exception {
        host.gateway().process().stop();
        allGoOn(host + " stopped");
        host.gateway().process().resume();
    }

    private void splitOff(GatewayHost host) throws Exception {
        host.host().cutOff(true);
        allGoOn(host + " split off");
        host.host().cutOff(false);
    }

    /** Nodes and the balancer still reach it, so it must send them away itself. */
    private void cutOffFromEtcd(GatewayHost host) throws Exception {
        host.host().cutOffFromEtcd(true);
        host.gateway().awaitReadiness(503);
        allGoOn(host + " without etcd");
        await("the alarm that the others refuse it")
                .atMost(PATIENCE)
                .until(() -> host.hasLogged("do not answer this one"));
        host.host().cutOffFromEtcd(false);
    }

    /** It keeps its lease in etcd, so nobody takes over unless it steps down. */
    private void cutOffFromPeers(GatewayHost host) throws Exception {
        host.host().cutOffFromOtherHosts(true);
        allGoOn(host + " without peers");
        host.gateway().awaitReadiness(503);
        host.host().cutOffFromOtherHosts(false);
    }

    private void drainAndUpgrade() throws Exception {
        String nextBuild = GatewayHost.nextBuild(dir.resolve("next"));
        String nextFormat = "\"format\":" + (StoredFormat.newest() + 1);
        for (GatewayHost host : hosts) {
            assertThat(lastCommits()).as("while %s does not read it", host).doesNotContain(nextFormat);
            assertThat(host.gateway().process().terminate()).isZero();
            allGoOn(host + " drained");
            host.start(nextBuild);
            host.gateway().awaitReadiness(200);
        }
        await("commits in the next format")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> lastCommits().contains(nextFormat));
        allGoOn("all upgraded");
    }

    private String lastCommits() throws Exception {
        return etcd.ctl("get", "--prefix", "/rollcall/w/ns/", "--command-timeout=30s");
    }

    /** Waits until each node has had a heartbeat acknowledged, and each namespace a change and a new node. */
    private void allGoOn(String fault) throws IOException {
        long since = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(500); // answers may be on their way
        await("all heartbeats, with " + fault)
                .atMost(PATIENCE)
                .until(() -> nodes().filter(node -> !node.hasOneAfter(since)).count(), missing -> missing == 0);
        Map<BusyNamespace, Integer> before = namespaces.stream()
                .collect(Collectors.toMap(namespace -> namespace, BusyNamespace::acknowledgedChanges));
        await("changes, with " + fault).atMost(PATIENCE).until(() -> namespaces.stream()
                .allMatch(namespace -> namespace.acknowledgedChanges() > before.get(namespace)));
        List<Duration> gaps =
                nodes().map(Acknowledgements::takeLongestGap).sorted().toList();
        System.out.printf(
                "AnyGatewayMayBeLostIT: %-24s a node's longest time without acknowledgement: median %5d ms, most %5d ms (interval %d ms)%n",
                fault,
                gaps.get(gaps.size() / 2).toMillis(),
                gaps.get(gaps.size() - 1).toMillis(),
                INTERVAL.toMillis());
        for (BusyNamespace namespace : namespaces) {
            namespace.join();
            namespace.assertNothingWasLost();
        }
    }

    private Stream<Acknowledgements> nodes() {
        return namespaces.stream().flatMap(namespace -> namespace.nodes().stream());
    }
}

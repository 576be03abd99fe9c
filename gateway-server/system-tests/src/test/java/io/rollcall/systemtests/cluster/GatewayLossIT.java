package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.HaProxy;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.TestNetwork;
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
 * Tests that a gateway cluster survives the loss of any one gateway. The setup has three gateways on separate hosts, a
 * three-member etcd, HAProxy, and {@link BusyNamespace namespaces under load}. Gateways are killed, paused,
 * partitioned, drained and restarted, and etcd members are killed. Each fault lasts until every node has received
 * another heartbeat acknowledgment. That can happen only if the remaining gateways take over.
 *
 * <p>By default, the test has 60 nodes and injects each fault once. With {@code -Drollcall.large=true}, it has 2,000
 * nodes and injects each fault on each host.
 */
@Tag("long")
@Tag("alone")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class GatewayLossIT {
    private static final boolean IS_LARGE = Boolean.getBoolean("rollcall.large");
    private static final int HOSTS = 3;
    private static final int NAMESPACES = IS_LARGE ? 10 : 6;
    private static final int NODES_PER_NAMESPACE = IS_LARGE ? 200 : 10;

    /**
     * The maximum number of faults that a test can inject. During each fault, one new node registers in each namespace,
     * so each namespace is issued this many spare node credentials.
     */
    private static final int MAX_FAULTS = 30;

    /**
     * The heartbeat interval. The value for the run with 2,000 nodes keeps three durations in the same order as the
     * default settings do. From longest to shortest, they are the heartbeat interval, a call's deadline, and the time
     * that a gateway holds a call while the namespace has no owner.
     */
    private static final Duration INTERVAL = Duration.ofSeconds(IS_LARGE ? 15 : 2);

    private static final Duration LEASE = Duration.ofSeconds(IS_LARGE ? 5 : 2);
    private static final Duration NODE_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = NODE_TIMEOUT.multipliedBy(2);

    @TempDir
    private Path dir;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<GatewayHost> hosts = new ArrayList<>();
    private final List<BusyNamespace> namespaces = new ArrayList<>();
    private EtcdProcess etcd;
    private int nextHost;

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
                .map(name -> NodeRange.of(name, 1, NODES_PER_NAMESPACE + MAX_FAULTS))
                .toList());
        etcd = open(EtcdProcess.startAt(network.etcdAddress(), dir, HOSTS));
        List<String> options = List.of(
                "--store=etcd",
                "--etcd-endpoints=" + etcd.endpoints(),
                "--cluster-lease-ttl=" + LEASE.toSeconds() + "s",
                "--heartbeat-interval=" + INTERVAL.toSeconds() + "s",
                "--node-timeout=" + NODE_TIMEOUT.toSeconds() + "s",
                "--quota-node-write-rate=10",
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
            for (int node = 0; node < NODES_PER_NAMESPACE; node++) {
                namespace.join();
            }
        }
    }

    @AfterEach
    void stop() {
        assertAll(opened.stream().map(resource -> resource::close));
    }

    @Test
    void gatewayAndEtcdFaults_loseNoNodesOrChanges() throws Throwable {
        awaitProgress("no fault");
        injectOnNextHosts(this::kill);
        injectOnNextHosts(this::pause);
        injectOnNextHosts(this::partition);
        injectOnNextHosts(this::cutOffFromEtcd);
        injectOnNextHosts(this::cutOffFromPeers);
        for (int member = 0; member < (IS_LARGE ? HOSTS : 1); member++) {
            etcd.members().get(member).kill();
            awaitProgress("etcd " + (member + 1) + " killed");
            etcd.members().get(member).start();
        }
        drainAndRestart();

        namespaces.forEach(BusyNamespace::awaitWatchers);
        namespaces.forEach(BusyNamespace::assertNothingWasLost);
        System.out.printf(
                "GatewayLossIT: %d nodes, none expired or re-registered; "
                        + "%d acknowledged changes, all delivered to every watcher%n",
                nodes().count(),
                namespaces.stream().mapToInt(BusyNamespace::acknowledgedChanges).sum());
    }

    private void injectOnNextHosts(ThrowingConsumer<GatewayHost> fault) throws Throwable {
        for (int i = 0; i < (IS_LARGE ? HOSTS : 1); i++) {
            GatewayHost host = hosts.get(nextHost++ % HOSTS);
            await(host + " to own slots")
                    .atMost(TIMEOUT)
                    .until(() -> host.gateway().ownedSlots() > 0);
            fault.accept(host);
            host.gateway().awaitReadiness(200);
        }
    }

    private void kill(GatewayHost host) throws Exception {
        host.gateway().close();
        awaitProgress(host + " killed");
        host.start();
    }

    private void pause(GatewayHost host) throws Exception {
        host.gateway().process().pause();
        awaitProgress(host + " paused");
        host.gateway().process().resume();
    }

    private void partition(GatewayHost host) throws Exception {
        host.host().cutOff(true);
        awaitProgress(host + " partitioned");
        host.host().cutOff(false);
    }

    /**
     * Blocks the traffic between the gateway and etcd. Nodes and the load balancer can still reach the gateway, so they
     * switch to another gateway only if this one reports itself as unavailable.
     */
    private void cutOffFromEtcd(GatewayHost host) throws Exception {
        host.host().cutOffFromEtcd(true);
        host.gateway().awaitReadiness(503);
        awaitProgress(host + " without etcd");
        await("an alarm that the gateway's peers are unreachable or refuse it")
                .atMost(TIMEOUT)
                .until(() -> host.hasLogged("are unreachable or refuse this gateway's connections"));
        host.host().cutOffFromEtcd(false);
    }

    /**
     * Blocks the traffic between the gateway and the other gateways. The isolated gateway can still renew its etcd
     * lease, so the other gateways take over only if it gives up its namespaces voluntarily.
     */
    private void cutOffFromPeers(GatewayHost host) throws Exception {
        host.host().cutOffFromOtherHosts(true);
        awaitProgress(host + " without peers");
        host.gateway().awaitReadiness(503);
        host.host().cutOffFromOtherHosts(false);
    }

    /** Follows the steps of a rolling upgrade. */
    private void drainAndRestart() throws Exception {
        for (GatewayHost host : hosts) {
            assertThat(host.gateway().process().terminate()).isZero();
            awaitProgress(host + " drained");
            host.start();
            host.gateway().awaitReadiness(200);
        }
        awaitProgress("all restarted");
    }

    /**
     * Waits until the gateway cluster is working despite the fault. The cluster must acknowledge a heartbeat from every
     * node, and must accept a change and a new node in every namespace.
     */
    private void awaitProgress(String fault) throws IOException {
        long since = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(500); // ignore replies sent before the fault
        await("a heartbeat from every node during this fault: " + fault)
                .atMost(TIMEOUT)
                .until(() -> nodes().filter(node -> !node.hasAckAfter(since)).count(), missing -> missing == 0);
        Map<BusyNamespace, Integer> before = namespaces.stream()
                .collect(Collectors.toMap(namespace -> namespace, BusyNamespace::acknowledgedChanges));
        await("a change in every namespace, fault: " + fault)
                .atMost(TIMEOUT)
                .until(() -> namespaces.stream()
                        .allMatch(namespace -> namespace.acknowledgedChanges() > before.get(namespace)));
        List<Duration> gaps =
                nodes().map(ReplyRecorder::getAndResetMaxGap).sorted().toList();
        System.out.printf(
                "GatewayLossIT: %-24s longest gap between acknowledgments per node: "
                        + "median %5d ms, max %5d ms (interval %d ms)%n",
                fault, gaps.get(gaps.size() / 2).toMillis(), gaps.getLast().toMillis(), INTERVAL.toMillis());
        for (BusyNamespace namespace : namespaces) {
            namespace.join();
            namespace.assertNothingWasLost();
        }
    }

    private Stream<ReplyRecorder> nodes() {
        return namespaces.stream().flatMap(namespace -> namespace.nodes().stream());
    }
}

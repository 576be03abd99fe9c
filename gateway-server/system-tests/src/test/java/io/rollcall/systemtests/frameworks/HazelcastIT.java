package io.rollcall.systemtests.frameworks;

import static io.rollcall.systemtests.frameworks.HazelcastFramework.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.YamlClientConfigBuilder;
import com.hazelcast.config.Config;
import com.hazelcast.config.DiscoveryConfig;
import com.hazelcast.config.InvalidConfigurationException;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.OutOfMemoryHandlerHelper;
import com.hazelcast.spi.discovery.impl.DefaultDiscoveryService;
import com.hazelcast.spi.discovery.impl.PredefinedDiscoveryService;
import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.systemtests.frameworks.HazelcastFramework.Instance;
import io.rollcall.systemtests.harness.DiscoveryNode;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.Relay;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the Hazelcast discovery strategy with real members and clients. */
class HazelcastIT extends InMemoryScenarios {

    private final List<String> log = new CopyOnWriteArrayList<>();

    HazelcastIT() {
        super(new HazelcastFramework());
    }

    @BeforeEach
    void captureLog() {
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord record) {
                log.add(record.getLevel() + " " + record.getMessage());
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        HazelcastFramework.LOG.addHandler(handler);
        closedAfterTest(() -> HazelcastFramework.LOG.removeHandler(handler));
    }

    @Test
    void aConfigurationThatWouldBypassRollcall_failsTheStart() {
        Config disabled = config(settings(1)).setProperty("hazelcast.discovery.enabled", "false");
        Config requiredMember = config(settings(1));
        requiredMember.getNetworkConfig().getJoin().getTcpIpConfig().setRequiredMember("127.0.0.1:" + CLOSED_PORT);
        requiredMember.setProperty("hazelcast.max.join.seconds", "1");
        Config customService = config(settings(1));
        discoveryOf(customService)
                .setDiscoveryServiceProvider(
                        settings -> new PredefinedDiscoveryService(new DefaultDiscoveryService(settings)
                                .getDiscoveryStrategies()
                                .iterator()
                                .next()));

        Map.of("hazelcast.discovery.enabled", disabled, "required-member", requiredMember, "META-INF", customService)
                .forEach((hint, config) -> assertThatThrownBy(() -> start(config))
                        .isInstanceOf(InvalidConfigurationException.class)
                        .hasMessageContaining(hint));
    }

    @Test
    @Tag("long")
    void unusableCredentials_failTheStartWithTheirCause() {
        assertThatThrownBy(() -> start(config(Map.of()))).hasMessageContaining("credentials: missing");
        assertThatThrownBy(() -> start(config(Map.of("credentials", reader().toString(), "targets", gateway.target()))))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("requires a node certificate");

        Map<String, String> wrongName = Map.of(
                "credentials", settings(1).get("credentials"),
                "targets", gateway.target(),
                "server-name", "other.example.org");
        assertThatThrownBy(() -> start(config(wrongName)))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("presented a certificate for a different name");
        assertThatThrownBy(() -> startClient("server-name: other.example.org"))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("presented a certificate for a different name");
    }

    /** After a full restart, the gateway lists the killed members as ready and active until they miss heartbeats. */
    @Test
    @Tag("long")
    void b4_whileADeadMemberIsListedAsReady_noMemberCreatesACluster() throws Exception {
        ClusterMember dead =
                registerReady(NodeDescription.of("127.0.0.1", CLOSED_PORT).capabilities("hazelcast"));
        List<Future<Instance>> starts = startAsync(List.of(config(settings(2)), config(settings(3))));

        await().until(() ->
                logged("still waiting").size() >= 2 || starts.stream().anyMatch(Future::isDone));
        assertThat(starts).noneMatch(Future::isDone);

        dead.close();
        assertOneCluster(awaitStarted(starts));
        assertThat(epoch()).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void aMemberThatIsNotAdmitted_failsInsteadOfCreatingACluster() {
        start(config(settings(1)));
        Config otherName = config(settings(2)).setClusterName("other").setProperty("hazelcast.max.join.seconds", "2");

        assertThatThrownBy(() -> start(otherName)).hasMessage("Node failed to start!");

        assertThat(logged("Cannot start this member"))
                .singleElement()
                .asString()
                .contains("same cluster-name");
        assertThat(nodeIds()).containsExactly(1);
    }

    @Test
    @Tag("long")
    void h2_aMemberThatTheClusterRefuses_reportsAFailure() {
        start(config(settings(1)));

        assertThatThrownBy(() -> start(config(settings(2)).setProperty("hazelcast.partition.count", "7")))
                .hasMessage("Node failed to start!");

        assertReportsFailure(2, HazelcastException.class, "degraded");
    }

    @ParameterizedTest
    @ValueSource(strings = {"out of memory", "I/O error", "failed merge"})
    @Tag("long")
    void h2_aMemberThatHazelcastStops_reportsAFailure(String cause) {
        Instance member = start(config(settings(1)));
        HazelcastInstanceImpl instance = ((HazelcastInstanceProxy) member.hazelcast()).getOriginal();

        switch (cause) {
            case "out of memory" -> OutOfMemoryHandlerHelper.tryShutdown(instance);
            case "I/O error" -> instance.node.getServer().getContext().onFatalError(new IOException("a test"));
            default -> {
                // A merge resets the member, and Node.join terminates it if it then fails to join.
                instance.node.reset();
                instance.getLifecycleService().terminate();
            }
        }

        assertReportsFailure(1, HazelcastException.class, "down");
        assertThat(member.isRunning()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"shutdown", "terminate", "cluster shutdown"})
    @Tag("long")
    void h2_aRequestedStop_isQuiet(String request) {
        start(config(settings(1)));
        HazelcastInstance second = start(config(settings(2))).hazelcast();

        switch (request) {
            case "shutdown" -> second.shutdown();
            case "terminate" -> second.getLifecycleService().terminate();
            default -> {
                second.getCluster().shutdown();
                assertStopsQuietly(1);
            }
        }

        assertStopsQuietly(2);
    }

    @Test
    @Tag("long")
    void aMember_neverJoinsThroughAnotherKindOfNode() throws Exception {
        Instance unrelated = start(configWithoutRollcall());
        registerReady(NodeDescription.of("127.0.0.1", unrelated.port()).capabilities("http"));

        assertThatThrownBy(() -> start(config(settings(2)).setProperty("hazelcast.max.join.seconds", "2")))
                .hasMessage("Node failed to start!");

        assertThat(logged("Cannot start this member"))
                .singleElement()
                .asString()
                .contains("not leader-eligible");
    }

    /** The listed address is an alias, so it leads to a cluster whose members have other addresses. */
    @Test
    @Tag("long")
    void aMemberThatJoinsAnUnlistedCluster_leavesItAndFails() throws Exception {
        Instance unrelated = start(configWithoutRollcall());
        registerReady(NodeDescription.of("localhost", unrelated.port()).capabilities("hazelcast"));

        assertThatThrownBy(() -> start(config(settings(2)))).hasMessage("Node failed to start!");

        assertThat(logged("Cannot start this member"))
                .singleElement()
                .asString()
                .contains("it has joined a cluster");
        await().until(() -> unrelated.memberCount() == 1);
    }

    /** With the synchronous join strategy, the master responds immediately, but admits a member after five seconds. */
    @Test
    @Tag("long")
    void aSlowMaster_doesNotExhaustTheJoinTimeoutEarly() {
        Instance master = start(config(settings(1)).setProperty("hazelcast.async.join.strategy.enabled", "false"));
        Instance joiner = start(config(settings(2)).setProperty("hazelcast.max.join.seconds", "20"));

        assertOneCluster(List.of(master, joiner));
    }

    /** Hazelcast announces the start only when enough members have joined, so the ready report must come earlier. */
    @Test
    @Tag("long")
    void aMinimumClusterSize_doesNotBlockTheOtherMembers() throws Exception {
        List<Config> configs = IntStream.of(1, 2)
                .mapToObj(id -> config(settings(id)).setProperty("hazelcast.initial.min.cluster.size", "2"))
                .toList();

        assertOneCluster(awaitStarted(startAsync(configs)));
    }

    @Test
    @Tag("long")
    void b7_aMemberOfAnOldEpoch_isRefusedAndShutsDown() throws Exception {
        Relay relay = closedAfterTest(new Relay(gateway.port()));
        Instance old = start(config(Map.of("credentials", settings(1).get("credentials"), "targets", relay.target())));
        relay.redirect(CLOSED_PORT);
        relay.closeConnections();
        operator.resetBootstrap("a test", true, operator.stats().revision().epoch());
        Instance current = start(config(settings(2)));
        old.serve();

        relay.redirect(gateway.port());

        await().until(() -> !old.isRunning());
        assertThat(logged("SEVERE")).singleElement().asString().contains("epoch has ended");
        assertThat(nodeIds()).containsExactly(2);
        await().untilAsserted(() -> assertThat(leaderId()).contains(2));
        assertThat(current.memberCount()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void aRemovedOrReplacedMember_shutsDownWithoutLosingData() {
        Config withoutBackups = config(settings(1));
        withoutBackups.getMapConfig("data").setBackupCount(0);
        Instance removed = start(withoutBackups);
        IntStream.range(0, 100)
                .forEach(key -> removed.hazelcast().getMap("data").set(key, "value"));
        Config second = config(settings(2)).addMapConfig(withoutBackups.getMapConfig("data"));
        Instance replaced = start(second);
        assertOneCluster(List.of(removed, replaced));

        operator.evict(1);

        await().until(() -> !removed.isRunning() && replaced.memberCount() == 1);
        assertThat(replaced.hazelcast().getMap("data").size()).isEqualTo(100);

        new DiscoveryNode(connect(2)).joinCluster(NodeDescription.of("127.0.0.1", CLOSED_PORT));

        await().until(() -> !replaced.isRunning());
        assertThat(logged("Rollcall is shutting down"))
                .satisfiesExactly(
                        first -> assertThat(first).contains("evicted"),
                        next -> assertThat(next).contains("another process has registered as this node"));
    }

    @Test
    @Tag("long")
    void l5_aSplitAppearsAsAConflict_whichClearsWhenHazelcastMerges() {
        AtomicBoolean canDiscover = new AtomicBoolean(false);
        List<Instance> members = new ArrayList<>();
        for (int id = 1; id <= 2; id++) {
            Config config = config(settings(id))
                    .setProperty("hazelcast.merge.first.run.delay.seconds", "1")
                    .setProperty("hazelcast.merge.next.run.delay.seconds", "2")
                    .setProperty("hazelcast.wait.seconds.before.join", "0");
            discoveryOf(config).setNodeFilter(_ -> canDiscover.get());
            members.add(start(config));
        }
        assertOneCluster(List.copyOf(members));

        for (Instance member : members) {
            member.cluster().getMembers().stream()
                    .filter(other -> !other.localMember())
                    .forEach(other -> member.cluster().suspectMember(other, "a forced split", true));
        }
        await().until(() -> operator.leader().conflict().isPresent());
        gateway.clock().freeze(); // Only a withdrawal can end the conflict now.
        assertThat(members).allMatch(Instance::isLeader);

        canDiscover.set(true);
        await().until(() -> members.stream().allMatch(member -> member.memberCount() == 2));
        await().untilAsserted(() -> {
            assertThat(operator.leader().conflict()).isEmpty();
            assertThat(leaderId()).contains(members.getFirst().isLeader() ? 1 : 2);
        });
    }

    @Test
    @Tag("long")
    void aClientWithReaderCredentials_findsTheCluster_andTheNewOneAfterAFullRestart() throws Exception {
        List<MemberProcess> members = startProcesses(1, 2);
        awaitOneCluster(members);
        HazelcastInstance client = startClient("");
        client.getMap("data").set("key", "old");
        assertThat(nodeIds()).containsExactly(1, 2);

        members.forEach(MemberProcess::close);
        Instance restarted = start(config(settings(3)));
        restarted.hazelcast().getMap("data").set("key", "new");

        await().ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(client.getMap("data").get("key")).isEqualTo("new"));
        assertThat(epoch()).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void aClient_connectsToTheClientEndpointOfAnAdvancedNetwork() {
        Config config = config(settings(1));
        config.getAdvancedNetworkConfig()
                .setEnabled(true)
                .setJoin(config.getNetworkConfig().getJoin())
                .setMemberEndpointConfig(new ServerSocketEndpointConfig().setPort(0))
                .setClientEndpointConfig(new ServerSocketEndpointConfig().setPort(0));
        start(config).hazelcast().getMap("data").set("key", "value");

        assertThat(startClient("").getMap("data").get("key")).isEqualTo("value");
    }

    private static Config configWithoutRollcall() {
        Config config = HazelcastFramework.configWithoutDiscovery();
        config.getNetworkConfig().setPort(0).getJoin().getTcpIpConfig().setEnabled(true);
        return config;
    }

    @Override
    String startFailure(String cause) {
        assertThat(logged("Cannot start this member"))
                .singleElement()
                .asString()
                .contains(cause);
        return "Node failed to start!";
    }

    private Instance start(Config config) {
        return closedAfterTest(new Instance(config));
    }

    private List<Future<Instance>> startAsync(List<Config> configs) {
        return configs.stream().map(config -> inBackground(() -> start(config))).toList();
    }

    private static List<Framework.Member> awaitStarted(List<Future<Instance>> starts) throws Exception {
        List<Framework.Member> members = new ArrayList<>();
        for (Future<Instance> start : starts) {
            members.add(result(start));
        }
        return members;
    }

    private HazelcastInstance startClient(String extraProperty) {
        String yaml = """
                hazelcast-client:
                  properties:
                    hazelcast.discovery.enabled: true
                  connection-strategy:
                    connection-retry:
                      cluster-connect-timeout-millis: %d
                  network:
                    discovery-strategies:
                      discovery-strategies:
                        - class: %s
                          enabled: true
                          properties:
                            credentials: %s
                            targets: %s
                            %s
                """.formatted(
                JvmSetup.TIMEOUT.toMillis(), HazelcastFramework.STRATEGY, reader(), gateway.target(), extraProperty);
        HazelcastInstance client = HazelcastClient.newHazelcastClient(
                new YamlClientConfigBuilder(new ByteArrayInputStream(yaml.getBytes(StandardCharsets.UTF_8))).build());
        closedAfterTest(client::shutdown);
        return client;
    }

    /** Registers node 1 as the ready bootstrap node, without starting a Hazelcast member. */
    private ClusterMember registerReady(NodeDescription description) throws InterruptedException {
        ClusterMember member = connect(1).join(description, new SessionListener() {});
        member.reportReady(member.awaitStart());
        return member;
    }

    private GatewayClient connect(int id) {
        return closedAfterTest(
                GatewayClient.builder().settings(settings(id)::get).build());
    }

    private Path reader() {
        return gateway.certs().namespace("alpha").readerDirectory();
    }

    private static DiscoveryConfig discoveryOf(Config config) {
        return config.getNetworkConfig().getJoin().getDiscoveryConfig();
    }

    private List<Integer> nodeIds() {
        return operator.nodes().nodes().stream().map(Node::id).toList();
    }

    private List<String> logged(String text) {
        return log.stream().filter(line -> line.contains(text)).toList();
    }
}

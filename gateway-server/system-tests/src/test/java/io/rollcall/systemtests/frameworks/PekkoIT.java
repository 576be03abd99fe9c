package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.pekko.Rollcall;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.Relay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.event.Logging;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class PekkoIT extends InMemoryScenarios {
    /** With this setting, the extension starts only at the first call of {@link Rollcall#ready}. */
    private static final String START_LATER = "pekko.extensions = []";

    private static final String LASTING_SPLITS =
            "pekko.remote.artery.advanced.test-mode = on, pekko.cluster.downing-provider-class = \"\"";

    PekkoIT() {
        super(new PekkoFramework());
    }

    @Test
    @Tag("e2e")
    void invalidSettings_failTheCreationOfTheActorSystem() {
        assertThatThrownBy(() -> create(1, "pekko.cluster.seed-nodes = [\"pekko://test@127.0.0.1:1\"]"))
                .hasMessageContaining("seed-nodes must be empty");
        // The local provider does not load Aeron, which is not on the class path.
        assertThatThrownBy(() -> create(1, "pekko.remote.artery.transport = aeron-udp, pekko.actor.provider = local"))
                .hasMessageContaining("must be tcp or tls-tcp");
        assertThatThrownBy(() -> create(Map.of(), "")).hasMessageContaining("credentials: missing");
        assertThat(operator.nodes().nodes()).isEmpty();
    }

    @Test
    @Tag("long")
    void aNodeWhoseLeaderReporterCannotStart_shutsDown_andDeregisters() {
        ActorSystem system = create(1, START_LATER);
        ((ExtendedActorSystem) system).systemActorOf(Props.empty(), "rollcallLeaderReporter");

        assertThatThrownBy(() -> result(ready(system))).hasMessageContaining("is not unique");

        assertThat(system.getWhenTerminated()).succeedsWithin(JvmSetup.TIMEOUT);
        await().untilAsserted(() -> assertThat(operator.nodes().nodes()).isEmpty());
    }

    @Test
    @Tag("long")
    void aClusterWithAMinimumSize_forms_andNoNodeIsReadyBeforeItIsUp() {
        String settings = "pekko.cluster.min-nr-of-members = 2, rollcall.targets = [\"127.0.0.1:1\", \"%s\"]"
                .formatted(gateway.target());
        CompletableFuture<Integer> nodesWhenFirstIsReady = ready(create(1, settings))
                .thenApply(_ -> operator.nodes().nodes().size());
        await().until(() -> leaderId().isPresent());

        assertThat(ready(create(2, settings))).succeedsWithin(JvmSetup.TIMEOUT);
        assertThat(nodesWhenFirstIsReady).succeedsWithin(JvmSetup.TIMEOUT).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void b4_aMemberDeregisters_onlyAfterItHasLeftTheCluster() throws Exception {
        ActorSystem system = create(1, "");
        PekkoFramework.awaitReady(system);
        CompletableFuture<List<Node>> whileLeaving = new CompletableFuture<>();
        CoordinatedShutdown.get(system)
                .addTask(
                        CoordinatedShutdown.PhaseClusterExiting(),
                        "list",
                        () -> whileLeaving
                                .completeAsync(() -> operator.nodes().nodes())
                                .thenApply(_ -> Done.done()));

        PekkoFramework.terminate(system);

        assertThat(whileLeaving.get()).hasSize(1);
        assertThat(operator.nodes().nodes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "off"})
    @Tag("long")
    void h2_aMemberThatIsDowned_reportsAFailure_withOrWithoutCoordinatedShutdown(String setting) throws Exception {
        ActorSystem system = create(1, "pekko.cluster.run-coordinated-shutdown-when-down = " + setting);
        PekkoFramework.awaitReady(system);

        Cluster.get(system).down(addressOf(system));

        assertReportsFailure(1, IllegalStateException.class, "down");
        assertThat(Cluster.get(system).isTerminated()).isTrue();
    }

    /** A node is refused if its downing provider differs, and gives up if its only seed node does not respond. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void h2_aNodeThatIsRefusedOrGivesUp_reportsAFailure(boolean isRefused) throws Exception {
        ActorSystem joiner;
        if (isRefused) {
            PekkoFramework.awaitReady(create(1, ""));
            joiner = create(2, "pekko.cluster.downing-provider-class = \"\"");
        } else {
            lostMember(1, new Address("pekko", "test", "127.0.0.1", CLOSED_PORT));
            joiner = create(2, "pekko.cluster.shutdown-after-unsuccessful-join-seed-nodes = 1s");
        }

        assertThat(joiner.getWhenTerminated()).succeedsWithin(JvmSetup.TIMEOUT);
        assertReportsFailure(2, IllegalStateException.class, "degraded");
    }

    @Test
    @Tag("long")
    void h2_aFailureOfTheClassicGuardian_isReported() throws Exception {
        ActorSystem system = create(1, "");
        PekkoFramework.awaitReady(system);

        system.actorOf(Props.create(EscalatingActor.class, EscalatingActor::new))
                .tell("fail", ActorRef.noSender());

        assertReportsFailure(1, IllegalStateException.class, "down");
    }

    @ParameterizedTest
    @ValueSource(strings = {"leave", "terminate", "terminate directly", "coordinated shutdown"})
    @Tag("long")
    void h2_aRequestedStop_isQuiet(String request) throws Exception {
        PekkoFramework.awaitReady(create(1, ""));
        ActorSystem system = create(
                2,
                "pekko.coordinated-shutdown.run-by-actor-system-terminate = " + !request.equals("terminate directly"));
        PekkoFramework.awaitReady(system);

        switch (request) {
            case "leave" -> Cluster.get(system).leave(addressOf(system));
            case "coordinated shutdown" -> CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());
            default -> system.terminate();
        }

        assertStopsQuietly(2);
    }

    @Test
    @Tag("long")
    void aMemberThatIsReplacedOrRemoved_shutsDown() throws Exception {
        ActorSystem first = create(1, "");
        List<String> firstLog = logOf(first);
        PekkoFramework.awaitReady(first);

        ActorSystem second = create(1, "");
        List<String> secondLog = logOf(second);
        assertShutsDown(first, firstLog, "another process has registered");

        PekkoFramework.awaitReady(second);
        operator.evict(1);
        assertShutsDown(second, secondLog, "has been evicted");
    }

    @Test
    @Tag("long")
    void b3_aBootstrapNodeWhoseEpochEndsBeforeItIsReady_startsOverInTheSameActorSystem() throws Exception {
        beforeTheFirstReadyReport(() -> operator.resetBootstrap(
                "end the epoch", true, operator.stats().revision().epoch()));

        assertOneCluster(startConcurrently(2));

        assertThat(epoch()).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void b7_aMemberOfAnOldEpoch_isRefusedWhenItReturns_andShutsDown() throws Exception {
        Relay relay = closedAfterTest(new Relay(gateway.port()));
        ActorSystem old = create(1, "rollcall.targets = \"" + relay.target() + "\"");
        List<String> log = logOf(old);
        Framework.Member oldMember = PekkoFramework.awaitReady(old);
        relay.redirect(1);
        await().until(() -> operator.nodes().nodes().stream().noneMatch(Node::isLive));
        operator.resetBootstrap(
                "the old member still answers probes",
                true,
                operator.stats().revision().epoch());

        Framework.Member current = PekkoFramework.awaitReady(create(2, ""));
        assertThat(epoch()).isEqualTo(2);
        oldMember.serve();
        relay.redirect(gateway.port());

        assertShutsDown(old, log, "epoch has ended");
        assertOneCluster(List.of(current));
        assertThat(operator.nodes().nodes()).extracting(Node::id).containsExactly(2);
    }

    @Test
    @Tag("long")
    void l5_aSplit_appearsAsAConflict_andClearsWhenItHeals() throws Exception {
        ActorSystem one = create(1, LASTING_SPLITS);
        Framework.Member first = PekkoFramework.awaitReady(one);
        ActorSystem other = create(2, LASTING_SPLITS);
        List<Framework.Member> members = List.of(first, PekkoFramework.awaitReady(other));
        assertOneCluster(members);

        setPartitioned(one, other, true);
        await().until(() -> operator.leader().conflict().isPresent());
        gateway.clock().freeze(); // Only a withdrawal can end the conflict now.

        setPartitioned(one, other, false);
        assertOneCluster(members);
        await().until(() -> operator.leader().conflict().isEmpty());
    }

    @Test
    @Tag("long")
    void anIsolatedFollower_isNeverShownAsTheLeader() throws Exception {
        List<ActorSystem> systems = threeMembersByAddress();
        ActorSystem isolated = systems.get(1);
        Cluster cluster = Cluster.get(isolated);
        int leader = leaderId().orElseThrow();
        ThrowingRunnable isUnchanged = () -> {
            assertThat(leaderId()).contains(leader);
            assertThat(operator.leader().conflict()).isEmpty();
        };

        setPartitioned(isolated, systems.get(0), true);
        setPartitioned(isolated, systems.get(2), true);

        // The node misses the leader first, and still counts the third member as reachable.
        await().during(Duration.ofSeconds(3)).failFast(isUnchanged).until(() -> {
            cluster.failureDetector().heartbeat(addressOf(systems.get(2)));
            return cluster.selfAddress().equals(cluster.state().getLeader());
        });
        await().during(Duration.ofSeconds(3))
                .failFast(isUnchanged)
                .until(() -> cluster.state().getUnreachable().size() == 2);
    }

    @Test
    @Tag("long")
    void l3_anIsolatedLeader_withdraws_andLeadsAgainWhenTheSplitHeals() throws Exception {
        List<ActorSystem> systems = threeMembersByAddress();

        setPartitioned(systems.get(0), systems.get(1), true);
        setPartitioned(systems.get(0), systems.get(2), true);
        awaitSoleLeader(systems.get(1));

        setPartitioned(systems.get(1), systems.get(2), true);
        await().untilAsserted(() -> assertThat(leaderId()).isEmpty());

        setPartitioned(systems.get(0), systems.get(1), false);
        setPartitioned(systems.get(0), systems.get(2), false);
        setPartitioned(systems.get(1), systems.get(2), false);
        awaitSoleLeader(systems.get(0));
    }

    /** Pekko's leader is the first reachable member in this order. */
    private List<ActorSystem> threeMembersByAddress() throws Exception {
        List<ActorSystem> systems = new ArrayList<>();
        List<Framework.Member> members = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            ActorSystem system = create(id, LASTING_SPLITS);
            systems.add(system);
            members.add(PekkoFramework.awaitReady(system));
        }
        assertOneCluster(members);
        systems.sort(Comparator.comparing(PekkoIT::addressOf, Address.addressOrdering()));
        awaitSoleLeader(systems.getFirst());
        return systems;
    }

    private void awaitSoleLeader(ActorSystem system) {
        await().during(Duration.ofSeconds(2)).untilAsserted(() -> {
            assertThat(operator.leader().leader().map(Node::port))
                    .isEqualTo(addressOf(system).getPort());
            assertThat(operator.leader().conflict()).isEmpty();
        });
    }

    @Test
    @Tag("long")
    void b1_aNodeWithTheAddressOfALostMember_doesNotCreateAClusterWithoutTheGrant() throws Exception {
        ActorSystem system = create(3, START_LATER);
        List<String> log = logOf(system);
        Address unreachable = new Address("pekko", "test", "127.0.0.1", 1);
        List<ClusterMember> lost = List.of(lostMember(1, addressOf(system)), lostMember(2, unreachable));

        CompletableFuture<Done> ready = ready(system);
        await().until(() -> log.stream().anyMatch(line -> line.startsWith("Joining")));
        assertThat(log).containsExactly("Joining the cluster of epoch 1 through [" + unreachable + "]");

        lost.forEach(ClusterMember::close);
        assertThat(ready).succeedsWithin(JvmSetup.TIMEOUT);
        assertThat(epoch()).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void aNodeThatJoinsAnotherClusterAtTheAddressOfALostMember_shutsDown() throws Exception {
        ActorSystem unrelated = create(Map.of(), START_LATER);
        Cluster.get(unrelated).join(addressOf(unrelated));
        lostMember(1, addressOf(unrelated));

        assertThat(ready(create(2, "")))
                .failsWithin(JvmSetup.TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("not the namespace's current cluster");
        await().untilAsserted(() ->
                assertThat(operator.nodes().nodes()).extracting(Node::id).containsExactly(1));
    }

    private ActorSystem create(int id, String overrides) {
        return create(settings(id), overrides);
    }

    private ActorSystem create(Map<String, String> settings, String overrides) {
        ActorSystem system = PekkoFramework.create(settings, overrides);
        closedAfterTest(() -> PekkoFramework.terminate(system));
        return system;
    }

    private static CompletableFuture<Done> ready(ActorSystem system) {
        return Rollcall.ready(system).toCompletableFuture();
    }

    private static Address addressOf(ActorSystem system) {
        return Cluster.get(system).selfAddress();
    }

    /** Registers a ready node whose actor system no longer exists. */
    private ClusterMember lostMember(int id, Address address) throws InterruptedException {
        GatewayClient client = closedAfterTest(
                GatewayClient.builder().settings(settings(id)::get).build());
        ClusterMember member = client.join(
                NodeDescription.of("127.0.0.1", address.getPort().orElseThrow())
                        .capabilities("pekko")
                        .metadata(Map.of("pekko.address", address.toString(), "pekko.uid", "42")),
                new SessionListener() {});
        member.reportReady(member.awaitStart());
        return member;
    }

    private void beforeTheFirstReadyReport(Runnable action) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getMessage().contains("is reporting ready") && isFirst.getAndSet(false)) {
                    action.run();
                }
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.rollcall.client.internal.session.MemberReports");
        logger.setLevel(Level.DEBUG);
        logger.addAppender(appender);
        closedAfterTest(() -> {
            logger.detachAppender(appender);
            logger.setLevel(null);
        });
    }

    @SuppressWarnings("deprecation") // Artery's test mode uses the commands of classic remoting.
    private static void setPartitioned(ActorSystem one, ActorSystem other, boolean isPartitioned) {
        var command = new ThrottlerTransportAdapter.SetThrottle(
                addressOf(other),
                ThrottlerTransportAdapter.bothDirection(),
                isPartitioned
                        ? ThrottlerTransportAdapter.blackholeThrottleMode()
                        : ThrottlerTransportAdapter.unthrottledThrottleMode());
        ((RemoteActorRefProvider) ((ExtendedActorSystem) one).provider())
                .transport()
                .managementCommand(command);
    }

    private static void assertShutsDown(ActorSystem system, List<String> log, String reason) {
        assertThat(system.getWhenTerminated()).succeedsWithin(JvmSetup.TIMEOUT);
        assertThat(log)
                .filteredOn(line -> line.startsWith("Shutting down"))
                .singleElement()
                .asString()
                .contains(reason);
    }

    /** Returns a list that receives the messages that the extension logs from now on. */
    private static List<String> logOf(ActorSystem system) {
        List<String> lines = new CopyOnWriteArrayList<>();
        ActorRef collector = system.actorOf(Props.create(LogCollector.class, () -> new LogCollector(lines)));
        system.getEventStream().subscribe(collector, Logging.LogEvent.class);
        return lines;
    }

    /** Throws an error that the default supervisor strategy escalates. */
    private static final class EscalatingActor extends AbstractActor {
        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .matchAny(_ -> {
                        throw new AssertionError("a test");
                    })
                    .build();
        }
    }

    private static final class LogCollector extends AbstractActor {
        private final List<String> lines;

        LogCollector(List<String> lines) {
            this.lines = lines;
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(Logging.LogEvent.class, event -> {
                        if (event.logClass() == Rollcall.class) {
                            lines.add(event.message().toString());
                        }
                    })
                    .build();
        }
    }
}

package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.internal.session.HealthCalls;
import io.rollcall.systemtests.frameworks.MemberProcess.Status;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The scenarios that every adapter must pass against a real gateway. A subclass adds those of its framework. */
abstract class FrameworkScenarios {
    private static final int MAX_MEMBERS = 5;

    @TempDir
    Path dir;

    InProcessGateway gateway;
    GatewayClient operator;

    final Framework framework;
    private final String policy;
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
    final ExecutorService threads = Executors.newCachedThreadPool();
    GatewayBuilder builder;

    FrameworkScenarios(Framework framework, String policy) {
        this.framework = framework;
        this.policy = policy;
    }

    @BeforeEach
    void startGateway() throws IOException {
        builder = GatewayBuilder.in(dir)
                .options("--heartbeat-interval=1s", "--node-timeout=10s", "--bootstrap-policy=" + policy)
                .options(GatewayBuilder.NO_RATE_LIMITS);
        gateway = builder.start();
        builder.port(gateway.port());
        operator = GatewayClient.builder()
                .settings(settings(gateway.certs().namespace("alpha").operatorDirectory())::get)
                .build();
    }

    @AfterEach
    void stop() throws Exception {
        threads.shutdownNow();
        closeMembers();
        operator.close();
        gateway.close();
    }

    @Test
    void threeMembers_formOneCluster_andTheGatewayShowsItsLeader() throws Exception {
        List<Framework.Member> members = startConcurrently(3);

        assertOneCluster(members);
        members.getFirst().serve();
        await().untilAsserted(() -> assertThat(leaderId())
                .hasValueSatisfying(
                        id -> assertThat(members.get(id - 1).isLeader()).isTrue()));
        // The first report of a term wins, so a follower that also reports itself appears only as a conflict.
        await().untilAsserted(() -> assertThat(operator.leader().conflict()).isEmpty());
    }

    @Test
    @Tag("long")
    void b1_fiveMembersInOneJvm_alwaysFormOneCluster() throws Exception {
        for (int round = 0; round < Integer.getInteger("rollcall.rounds", 20); round++) {
            assertOneCluster(startConcurrently(MAX_MEMBERS));
            startOver();
        }
    }

    @RepeatedTest(3)
    @Tag("long")
    void b1_fiveProcesses_formOneCluster() {
        awaitOneCluster(startProcesses(1, 2, 3, 4, 5));
    }

    @Test
    @Tag("long")
    void b3_whenTheBootstrapNodeDiesBeforeItIsReady_anotherTakesOver() throws Exception {
        try (MemberProcess doomed = new MemberProcess(framework, 1, settings(1), storage(1), true)) {
            doomed.awaitHalt();
        }
        List<MemberProcess> members = startProcesses(2, 3);
        awaitOneCluster(members);
        assertThat(epoch()).isEqualTo(2);

        members.addAll(startProcesses(1));
        awaitOneCluster(members);
    }

    @Test
    @Tag("long")
    void whenTheLeaderIsKilled_theGatewayShowsTheNewOne_andTheMemberCanReturn() {
        List<MemberProcess> members = startProcesses(1, 2, 3);
        awaitOneCluster(members);
        MemberProcess leader = awaitLeader(members);

        leader.close();
        members.remove(leader);
        awaitLeader(members);

        members.addAll(startProcesses(leader.id()));
        awaitOneCluster(members);
        assertThat(epoch()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void b4_whenAllAreKilledAndOneNeverReturns_theOthersServeAgainWithoutAnOperator() {
        List<MemberProcess> members = startProcesses(1, 2, 3);
        awaitOneCluster(members);
        members.forEach(MemberProcess::close);

        List<MemberProcess> restarted = startProcesses(2, 3);

        awaitServing(restarted);
        awaitLeader(restarted);
        assertThat(restarted.stream()
                        .map(member -> member.status().orElseThrow().clusterId())
                        .distinct())
                .hasSize(1);
        assertThat(epoch()).isEqualTo(policy.equals("once") ? 1 : 2);
    }

    @Test
    @Tag("long")
    void membersWaitForAGatewayThatIsDown_andKeepServingWhenItFails() throws Exception {
        gateway.close();
        List<MemberProcess> members = startProcesses(1, 2, 3);
        await().until(() -> members.stream().allMatch(FrameworkScenarios::hasFailedToReachTheGateway));
        assertThat(members).allMatch(member -> member.status().isEmpty());

        try (GatewayProcess process = builder.startProcess()) {
            awaitOneCluster(members);
            process.process().kill();
        }
        awaitServing(members);

        gateway = builder.start();
        awaitLeader(members);
        awaitOneCluster(members);
        assertThat(epoch()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void anErrorDuringTheStart_deregistersTheBootstrapNode_whichCanStartAgain() throws Exception {
        // The first message keeps the ready report from being sent. The thread that waits for it logs the second.
        AppenderBase<ILoggingEvent> failing = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getMessage().matches(".* is (reporting ready|waiting for) .*")) {
                    throw new ServiceConfigurationError("a broken logging library");
                }
            }
        };
        failing.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.rollcall.client");
        Level level = logger.getLevel();
        logger.setLevel(Level.DEBUG);
        logger.addAppender(failing);
        try {
            Future<Framework.Member> start = inBackground(this::startWithoutCleanup);
            await().until(() -> operator.nodes().nodes().size() == 1);

            assertThatThrownBy(() -> result(start)).hasStackTraceContaining(startFailure("a broken logging library"));

            await().untilAsserted(() -> assertThat(operator.nodes().nodes()).isEmpty());
        } finally {
            logger.detachAppender(failing);
            logger.setLevel(level);
        }
        assertOneCluster(startConcurrently(1));
    }

    /** Starts member 1 like an application that closes nothing if the start fails. */
    Framework.Member startWithoutCleanup() throws Exception {
        return closedAfterTest(framework.start(1, settings(1), storage(1)));
    }

    /** Returns the message that the application receives if the start fails with the given cause. */
    String startFailure(String cause) {
        return cause;
    }

    private static boolean hasFailedToReachTheGateway(MemberProcess member) {
        return member.process().lines().stream().anyMatch(line -> line.contains("to the gateway failed"));
    }

    /** Starts the members 1 to {@code count} in this JVM, and waits until all are ready. */
    List<Framework.Member> startConcurrently(int count) throws Exception {
        List<Future<Framework.Member>> starts = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            int id = i;
            starts.add(inBackground(() -> closedAfterTest(framework.start(id, settings(id), storage(id)))));
        }
        List<Framework.Member> members = new ArrayList<>();
        for (Future<Framework.Member> start : starts) {
            members.add(result(start));
        }
        return members;
    }

    /** Runs a task on a thread that is interrupted when the test ends. */
    <T> Future<T> inBackground(Callable<T> task) {
        return threads.submit(task);
    }

    static <T> T result(Future<T> task) throws Exception {
        return task.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Starts processes without waiting for them, and returns a mutable list. */
    List<MemberProcess> startProcesses(int... ids) {
        List<MemberProcess> members = new ArrayList<>();
        for (int id : ids) {
            members.add(closedAfterTest(new MemberProcess(framework, id, settings(id), storage(id), false)));
        }
        return members;
    }

    <T extends AutoCloseable> T closedAfterTest(T resource) {
        resources.push(resource);
        return resource;
    }

    private void closeMembers() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    private void startOver() throws Exception {
        closeMembers();
        for (int id = 1; id <= MAX_MEMBERS; id++) {
            deleteStorage(id);
        }
        operator.resetBootstrap(
                "the next round", true, operator.stats().revision().epoch());
    }

    void deleteStorage(int id) throws IOException {
        if (Files.exists(storage(id))) {
            MoreFiles.deleteRecursively(storage(id), RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    static void assertOneCluster(List<Framework.Member> members) {
        assertThat(members.stream().map(Framework.Member::clusterId).distinct()).hasSize(1);
        await().untilAsserted(() -> {
            assertThat(members)
                    .allSatisfy(member -> assertThat(member.memberCount()).isEqualTo(members.size()));
            assertThat(members).filteredOn(Framework.Member::isLeader).hasSize(1);
        });
    }

    static void awaitOneCluster(List<MemberProcess> members) {
        await().failFast(() ->
                        assertThat(members).allMatch(member -> member.process().isAlive(), "is running"))
                .untilAsserted(() -> assertThat(members)
                        .allSatisfy(member -> assertThat(member.status().map(Status::memberCount))
                                .contains(members.size())));
        assertThat(members.stream()
                        .map(member -> member.status().orElseThrow().clusterId())
                        .distinct())
                .hasSize(1);
    }

    /** Waits until every member has completed work that it began after this call. */
    static void awaitServing(List<MemberProcess> members) {
        for (MemberProcess member : members) {
            long before = served(member);
            await().until(() -> served(member) >= before + 3);
        }
    }

    private static long served(MemberProcess member) {
        return member.status().map(Status::served).orElse(0L);
    }

    /** Waits until the gateway shows the member that the framework regards as its leader, and returns that member. */
    MemberProcess awaitLeader(List<MemberProcess> members) {
        return await().ignoreExceptionsInstanceOf(GatewayException.class)
                .until(
                        () -> leaderId()
                                .flatMap(id -> members.stream()
                                        .filter(member -> member.id() == id
                                                && member.status()
                                                        .filter(Status::isLeader)
                                                        .isPresent())
                                        .findFirst()),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Waits until the node has deregistered, and checks that it has reported an exception of the given type. */
    void assertReportsFailure(int id, Class<? extends Throwable> type, String health) {
        JsonNode cluster = summaryAfterTheEndOf(id);
        assertThat(cluster.get("health").asString()).as("%s", cluster).isEqualTo(health);
        assertThat(cluster.get("not_ready")).singleElement().satisfies(node -> {
            assertThat(node.path("reason").asString()).isEqualTo("reported_failure");
            assertThat(node.path("message").asString()).isEqualTo(type.getName());
        });
    }

    /** Waits until the node has deregistered, and checks that the gateway has recorded an orderly stop. */
    void assertStopsQuietly(int id) {
        assertThat(summaryAfterTheEndOf(id).path("not_ready")).isEmpty();
    }

    private JsonNode summaryAfterTheEndOf(int id) {
        await().until(() -> operator.nodes().nodes().stream().noneMatch(node -> node.id() == id));
        return new ObjectMapper().valueToTree(HealthCalls.summary(operator));
    }

    Optional<Integer> leaderId() {
        return operator.leader().leader().map(Node::id);
    }

    long epoch() {
        return operator.stats().revision().epoch();
    }

    Map<String, String> settings(int id) {
        return settings(gateway.certs().namespace("alpha").nodeDirectory(id));
    }

    Map<String, String> settings(Path credentials) {
        return Map.of("credentials", credentials.toString(), "targets", gateway.target());
    }

    Path storage(int id) {
        return dir.resolve("storage-" + id);
    }
}

package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.rollcall.client.EpochEndedException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.LeaderConflict;
import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.client.internal.session.HealthCalls;
import io.rollcall.issuer.Credential;
import io.rollcall.ratis.RatisMember;
import io.rollcall.systemtests.frameworks.RatisFramework.Running;
import io.rollcall.systemtests.frameworks.RatisFramework.SnapshotValues;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.JvmSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Adds the scenarios of a cluster with disks and terms. */
class RatisIT extends FrameworkScenarios {
    /** The members that run in this JVM, by node id. */
    private final Map<Integer, Running> running = new TreeMap<>();

    /** The values whose writes were acknowledged, in order. */
    private final List<String> written = new ArrayList<>();

    RatisIT() {
        super(new RatisFramework(), "once");
    }

    @Test
    @Tag("long")
    void l1_aLeaderThatRestartsWithItsDisk_isTheSamePeer_andTheGatewayShowsEachTerm() throws Exception {
        formGroup(3);
        Leadership first = awaitReportedLeader();
        int leader = first.leader().orElseThrow().id();
        List<RaftPeerId> peers = peerIds(leader);

        stop(leader);
        assertThat(awaitReportedLeader().term()).isGreaterThan(first.term());
        start(leader);

        assertAllReplicate();
        assertThat(peerIds(leader)).containsExactlyInAnyOrderElementsOf(peers);
    }

    @ParameterizedTest(name = "leader: {0}, new address: {1}")
    @CsvSource({"true, false", "false, false", "false, true"})
    @Tag("long")
    void aMemberThatLostItsDisk_replacesItsOldPeer(boolean isLeader, boolean moves) throws Exception {
        formGroup(3);
        int leader = awaitReportedLeader().leader().orElseThrow().id();
        int id = isLeader ? leader : leader % 3 + 1;
        RaftPeerId oldPeer = running.get(id).ratis().division().getId();

        stop(id);
        deleteStorage(id);
        if (moves) {
            RatisFramework.move(storage(id));
        }
        start(id);

        assertAllReplicate();
        assertThat(peerIds(id)).hasSize(3).doesNotContain(oldPeer);
        assertThat(gateway.log()).noneMatch(line -> line.contains("is being added while"));
    }

    @ParameterizedTest(name = "new addresses: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void b4_whenAllAreKilledAndOneNeverReturns_theDataIsKept(boolean moves) throws Exception {
        List<MemberProcess> processes = startProcesses(1, 2, 3);
        awaitOneCluster(processes);
        int leader = awaitLeader(processes).id();
        try (RaftClient client = RaftClient.newBuilder()
                .setProperties(new RaftProperties())
                .setRaftGroup(RatisMember.findGroup(operator).orElseThrow())
                .build()) {
            assertThat(client.io().send(Message.valueOf("before the crash")).isSuccess())
                    .isTrue();
        }
        written.add("before the crash");
        processes.forEach(MemberProcess::close);

        for (int id : List.of(leader % 3 + 1, (leader + 1) % 3 + 1)) {
            if (moves) {
                RatisFramework.move(storage(id));
            }
            start(id);
        }

        assertAllReplicate();
        assertThat(running.values()).allMatch(member -> member.memberCount() == 3);
        assertThat(epoch()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void aGroupThatRestartsOnNewAddresses_remembersThemForARestartWithoutTheGateway() throws Exception {
        formGroup(3);
        stop(1, 2, 3);
        for (int id = 1; id <= 3; id++) {
            RatisFramework.move(storage(id));
        }

        start(1, 2, 3);
        assertAllReplicate();

        stop(1, 2, 3);
        gateway.close();
        start(1, 2, 3);
        assertAllReplicate();

        gateway = builder.start();
        awaitReportedLeader();
    }

    @Test
    @Tag("long")
    void aSingleMemberThatMoves_catchesUp_andIsReachedByAMemberThatJoinsLater() throws Exception {
        formGroup(2);
        stop(2);
        RatisFramework.move(storage(2));

        start(2);
        assertAllReplicate();

        // The log that node 3 receives begins with the old address of node 2.
        start(3);
        stop(1, 2);
        start(2);
        await().ignoreExceptionsInstanceOf(IOException.class).until(() -> {
            running.get(3).ratis().client().admin().transferLeadership(peerId(3), JvmSetup.TIMEOUT.toMillis());
            return running.get(3).isLeader();
        });
        assertAllReplicate();
        assertThat(running.get(3).ratis().group().getPeer(peerId(2)).getAddress())
                .isEqualTo("127.0.0.1:" + RatisFramework.port(storage(2)));
    }

    @Test
    @Tag("long")
    void aRemovedMember_stops_andReturnsOnlyWithAnEmptyDisk() throws Exception {
        formGroup(3);
        int leader = awaitReportedLeader().leader().orElseThrow().id();
        int other = leader % 3 + 1;

        running.get(other).ratis().removeMember(leader);

        assertStops(leader, "removed from the group");
        assertAllReplicate();
        assertThat(peerIds(other)).hasSize(2);
        assertThatThrownBy(() -> start(leader)).hasMessageContaining("use an empty storage directory");

        deleteStorage(leader);
        start(leader);
        assertAllReplicate();
        assertThat(peerIds(leader)).hasSize(3);
    }

    @Test
    @Tag("long")
    void aNodeThatIsRemovedFromTheGateway_stops_andStaysAPeerUntilItIsRemovedFromTheGroup() throws Exception {
        formGroup(3);

        operator.evict(3);
        assertStops(3, "node 3 was evicted or revoked");
        assertAllReplicate();
        assertThat(peerIds(1)).hasSize(3);

        running.get(1).ratis().removeMember(3);
        start(3); // Its log does not contain the removal.

        assertStops(3, "removed from the group");
        assertThat(peerIds(1)).containsExactlyInAnyOrder(peerId(1), peerId(2));
    }

    @Test
    @Tag("long")
    void twoReplacementsUnderNewIds_keepTheMajority_ifTheOldPeersAreRemoved() throws Exception {
        formGroup(3);

        for (int old = 1; old <= 2; old++) {
            stop(old);
            running.get(3).ratis().removeMember(old);
            start(old + 3);
            assertAllReplicate();
        }

        assertThat(peerIds(3)).containsExactlyInAnyOrder(peerId(3), peerId(4), peerId(5));
        assertThat(gateway.log()).noneMatch(line -> line.contains("is being added while"));
        stop(3);
        assertAllReplicate();
    }

    @ParameterizedTest(name = "leader: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aGroupScalesDownToOneMember_ifEachIsRemovedBeforeItStops(boolean removesLeader) throws Exception {
        formGroup(3);

        while (running.size() > 1) {
            int leader = awaitReportedLeader().leader().orElseThrow().id();
            int follower = running.keySet().stream()
                    .filter(id -> id != leader)
                    .findFirst()
                    .orElseThrow();
            int removed = removesLeader ? leader : follower;
            int kept = removesLeader ? follower : leader;
            running.get(kept).ratis().removeMember(removed);
            stop(removed);

            assertAllReplicate();
            assertThat(peerIds(kept)).hasSize(running.size());
            await().untilAsserted(
                            () -> assertThat(HealthCalls.summary(operator)).containsEntry("health", "healthy"));
        }
        stop(running.keySet().iterator().next());
        assertThat(HealthCalls.summary(operator))
                .containsEntry("health", "down")
                .containsEntry("expected", 1);
    }

    @Test
    @Tag("long")
    void i2_aLeaderWhoseCertificateIsBlocked_stops_andItsReplacementIsAdmitted() throws Exception {
        formGroup(3);
        int leader = awaitReportedLeader().leader().orElseThrow().id();

        ConsoleHttp admin = new ConsoleHttp(gateway);
        admin.signIn("admin", gateway.consolePassword());
        String serial = gateway.certs()
                .namespace("alpha")
                .node(leader)
                .credential()
                .certificate()
                .getSerialNumber()
                .toString(16);
        Map<String, String> form = Map.of("member", "alpha/node/" + leader, "serial", serial, "reason", "stolen");
        assertThat(admin.submit("/certificates/block", form).statusCode()).isEqualTo(303);

        assertStops(leader, "was evicted or revoked");
        running.get(leader % 3 + 1).ratis().removeMember(leader);
        start(4);
        assertAllReplicate();
    }

    @Test
    @Tag("long")
    void b7_aMemberOfAnEndedEpoch_isRefused_andItsStorageIsUntouched() throws Exception {
        formGroup(1);
        operator.resetBootstrap("test", true, operator.stats().revision().epoch());
        assertStops(1, "epoch 1 has ended");
        Map<Path, HashCode> before = checksums(storage(1));
        start(2);

        assertThatThrownBy(() -> start(1)).hasCauseInstanceOf(EpochEndedException.class);

        assertThat(checksums(storage(1))).hasSizeGreaterThan(3).isEqualTo(before);
        assertThat(operator.nodes().nodes()).extracting(Node::id).containsExactly(2);
        assertThat(running.get(2).values()).isEmpty();
    }

    @Test
    @Tag("long")
    void b5_aNodeThatCannotBeAdded_doesNotServe_andStartsOverAfterAReset() throws Exception {
        formGroup(2);
        stop(2);
        Future<Running> joining = startInBackground(3);
        await().until(() -> operator.nodes().nodes().stream()
                .anyMatch(node -> node.id() == 3 && node.metadata().containsKey("ratis.admit")));
        await().until(() -> !running.get(1).isLeader());
        assertThat(joining).isNotDone();
        assertThat(RatisMember.findGroup(operator).orElseThrow().getPeers())
                .extracting(RaftPeer::getId)
                .containsExactly(peerId(1));

        operator.resetBootstrap("test", true, operator.stats().revision().epoch());

        Running member = joining.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        member.write("new");
        assertThat(member.values()).containsExactly("new");
        assertThat(member.ratis().division().getRaftServer().getGroupIds()).hasSize(1);
    }

    @Test
    @Tag("long")
    void aNewPeerAtTheAddressOfAnOldPeer_doesNotCountAsBoth() throws Exception {
        formGroup(3);
        int leader = awaitReportedLeader().leader().orElseThrow().id();
        int lost = leader % 3 + 1;
        RaftPeerId lostPeer = peerId(lost);
        stop(lost);
        // With another node id, the new peer does not replace the old one, so the leader keeps sending for both.
        Files.writeString(dir.resolve("storage-4.port"), Integer.toString(RatisFramework.port(storage(lost))));

        start(4);

        gateway.awaitLogged("Node 4 is being added while the voters [" + lostPeer + "] are unregistered");
        gateway.awaitLogged("this address now belongs to " + peerId(4));
        stop(lost % 3 + 1);
        await().until(() -> !running.get(leader).isLeader()); // Two of four peers are not a majority.
        await().until(() -> leaderId().isEmpty()); // L3
    }

    /** Raft cannot elect two leaders in one term, so the split needs two groups, and a gateway that lost its data. */
    @Test
    @Tag("long")
    void l2_twoGroupsThatClaimTheSameTerm_areAConflict_andAreNotMerged() throws Exception {
        formGroup(1);
        stop(1);
        loseRegistry();
        start(2);
        stop(2);
        start(2);
        long term = awaitReportedLeader().term();

        start(1);

        await().untilAsserted(
                        () -> assertThat(operator.leader().conflict()).contains(new LeaderConflict(term, 2, 1, 1)));
        start(3);
        assertThat(peerIds(3)).containsExactlyInAnyOrder(peerId(2), peerId(3));
        assertThat(peerIds(1)).containsExactly(peerId(1));
        assertThat(running.get(1).values()).isEqualTo(written);

        stop(1, 2);
        start(2);
        assertThat(awaitReportedLeader().conflict()).isEmpty();
    }

    @Test
    @Tag("long")
    void b7_aBootstrapNodeWhoseGrantIsVoid_discardsItsLogBeforeItIsAdded() throws Exception {
        start(1);
        RaftPeerId voided = peerId(1);
        stop(1);
        Files.writeString(storage(1).resolve("rollcall-epoch"), "epoch=1 state=bootstrapping");
        loseRegistry();
        start(2);
        assertAllReplicate();
        awaitReportedLeader();

        start(1);

        assertAllReplicate();
        assertThat(gateway.log())
                .filteredOn(line -> line.contains("Adding node 1"))
                .isNotEmpty()
                .noneMatch(line -> line.contains(voided.toString()));
    }

    @Test
    @Tag("long")
    void anUnreachableNode_doesNotKeepOthersFromJoining() throws Exception {
        formGroup(1);
        GatewayClient client = closedAfterTest(
                GatewayClient.builder().settings(settings(2)::get).build());
        client.join(
                NodeDescription.of("127.0.0.1", RatisFramework.port(storage(2)))
                        .capabilities("ratis")
                        .metadata(Map.of("ratis.peer", "n2-00000000", "ratis.admit", "true")),
                new SessionListener() {});
        gateway.awaitLogged("Adding node 2");

        start(3);

        assertThat(peerIds(1)).containsExactlyInAnyOrder(peerId(1), peerId(3));
    }

    @Test
    @Tag("long")
    void aNodeThatIsTooSlowForItsFirstAdmission_joinsAnIdleGroup() throws Exception {
        formGroup(1);
        StateMachine slow = new BaseStateMachine() {
            @Override
            public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
                gateway.awaitLogged("was not added; retrying");
            }
        };

        Future<RatisMember> joining = threads.submit(() ->
                closedAfterTest(RatisMember.start(RatisFramework.properties(settings(2), storage(2)), _ -> slow)));

        assertThat(joining).succeedsWithin(JvmSetup.TIMEOUT);
        assertThat(peerIds(1)).hasSize(2);
    }

    @Test
    @Tag("long")
    void afterTheLogWasPurged_aNodeJoinsFromASnapshot_andTheGroupRestartsOnNewAddresses() throws Exception {
        startWithSnapshots(1);
        while (running.get(1).ratis().division().getRaftLog().getStartIndex() <= 0) {
            assertAllReplicate();
        }

        startWithSnapshots(2);
        assertAllReplicate();

        stop(1, 2);
        RatisFramework.move(storage(1));
        RatisFramework.move(storage(2));
        startWithSnapshots(2);
        startWithSnapshots(1);
        assertAllReplicate();
        assertThat(peerIds(2)).containsExactlyInAnyOrder(peerId(1), peerId(2));
    }

    private void startWithSnapshots(int id) throws Exception {
        RaftProperties properties = RatisFramework.properties(settings(id), storage(id));
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, 4);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(256));
        start(id, properties, new Parameters());
    }

    @Test
    @Tag("long")
    void withTls_theGroupReplicates_andRefusesAPlaintextClient() throws Exception {
        Credential credential = gateway.certs().server();
        Parameters parameters = new Parameters();
        GrpcConfigKeys.TLS.setConf(
                parameters,
                new GrpcTlsConfig(
                        credential.key(),
                        credential.certificate(),
                        gateway.certs().serverIssuer().authority(),
                        false));
        for (int id = 1; id <= 2; id++) {
            start(id, RatisFramework.properties(settings(id), storage(id)), parameters);
        }

        assertAllReplicate();
        try (RaftClient plaintext = RaftClient.newBuilder()
                .setProperties(new RaftProperties())
                .setRaftGroup(running.get(1).ratis().group())
                .setRetryPolicy(RetryPolicies.noRetry())
                .build()) {
            assertThatThrownBy(() -> plaintext.io().send(Message.valueOf("plaintext")))
                    .hasStackTraceContaining("UNAVAILABLE");
        }
    }

    @Test
    @Tag("long")
    void aReplacedMember_stops_andItsSuccessorReplacesItsPeer() throws Exception {
        formGroup(3);
        RaftPeerId oldPeer = peerId(3);

        Running successor =
                result(inBackground(() -> closedAfterTest(new RatisFramework().start(3, settings(3), storage(4)))));

        assertStops(3, "another process has registered as this node");
        running.put(3, successor);
        assertAllReplicate();
        assertThat(peerIds(3)).hasSize(3).doesNotContain(oldPeer);
    }

    @Test
    @Tag("long")
    void aSecondProcessWithTheSameStorage_fails_withoutReplacingTheRunningMember() throws Exception {
        formGroup(1);
        long incarnation = operator.nodes().nodes().getFirst().incarnation();

        ChildProcess second = startProcesses(1).getFirst().process();

        assertThat(second.exitCode()).isEqualTo(1);
        assertThat(operator.nodes().nodes()).extracting(Node::incarnation).containsExactly(incarnation);
        assertThat(second.lines()).anyMatch(line -> line.contains("is in use by another process"));
        assertAllReplicate();
    }

    @Test
    @Tag("long")
    void b4_inAWhenEmptyNamespace_noGroupIsCreated() throws Exception {
        gateway.close();
        gateway = builder.options("--bootstrap-policy=when-empty").start();

        assertThatThrownBy(() -> start(1)).hasMessageContaining("has bootstrap-policy when-empty");

        gateway.close();
        gateway = builder.options("--bootstrap-policy=once").start();
        formGroup(1);
    }

    @Test
    @Tag("long")
    void anErrorFromRatis_deregistersTheNode_andReleasesItsStorage() throws Exception {
        Parameters failing = new Parameters() {
            @Override
            public <T> T get(String key, Class<T> type) {
                throw new NoSuchMethodError("another version of Ratis");
            }
        };

        assertThatThrownBy(() -> start(1, RatisFramework.properties(settings(1), storage(1)), failing))
                .hasRootCauseMessage("another version of Ratis");

        assertThat(operator.nodes().nodes()).isEmpty();
        formGroup(1);
    }

    /** Closes the members concurrently, because closing a Ratis server takes a second. */
    @Override
    List<Framework.Member> startConcurrently(int count) throws Exception {
        List<Framework.Member> members = super.startConcurrently(count);
        closedAfterTest(() -> CompletableFuture.allOf(members.stream()
                        .map(member ->
                                CompletableFuture.runAsync(((Running) member)::close, task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join());
        return members;
    }

    /** Ratis closes the division after an error in its state machine or its log, and after a long pause of the JVM. */
    @Test
    @Tag("long")
    void h2_aPeerThatRatisCloses_reportsAFailure() throws Exception {
        formGroup(1);

        running.get(1).ratis().division().close();

        assertStops(1, "Ratis has closed the peer");
        assertReportsFailure(1, IOException.class, "down");
    }

    private void loseRegistry() throws IOException {
        gateway.close();
        MoreFiles.deleteRecursively(gateway.dataDir(), RecursiveDeleteOption.ALLOW_INSECURE);
        gateway = builder.start();
    }

    private void formGroup(int size) throws Exception {
        for (Framework.Member member : startConcurrently(size)) {
            running.put(running.size() + 1, (Running) member);
        }
        assertAllReplicate();
    }

    private void start(int... ids) throws Exception {
        for (int id : ids) {
            running.put(id, startInBackground(id).get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    private void start(int id, RaftProperties properties, Parameters parameters) throws Exception {
        Future<RatisMember> member =
                inBackground(() -> RatisMember.start(properties, parameters, _ -> new SnapshotValues()));
        running.put(id, closedAfterTest(new Running(result(member))));
    }

    private Future<Running> startInBackground(int id) {
        return threads.submit(() -> closedAfterTest(new RatisFramework().start(id, settings(id), storage(id))));
    }

    private void stop(int... ids) {
        for (int id : ids) {
            running.remove(id).close();
        }
    }

    private void assertStops(int id, String reason) {
        assertThat(running.remove(id).ratis().stopped())
                .failsWithin(JvmSetup.TIMEOUT)
                .withThrowableThat()
                .withMessageContaining(reason);
    }

    /** Writes through each member, and waits until each has applied all acknowledged writes. */
    private void assertAllReplicate() {
        for (Running member : running.values()) {
            String value = "value " + written.size();
            // A write fails, and may still be applied, if the member's server restarts because a peer has moved.
            await().ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> member.write(value));
            written.add(value);
        }
        await().untilAsserted(() -> assertThat(running.values())
                .allSatisfy(member -> assertThat(member.values()).containsSubsequence(written)));
    }

    /** Waits until the gateway shows the same leader and term as Ratis. */
    private Leadership awaitReportedLeader() {
        return await().ignoreExceptionsInstanceOf(GatewayException.class)
                .until(
                        operator::leader,
                        leadership -> leadership
                                .leader()
                                .map(node -> running.get(node.id()))
                                .filter(Running::isLeader)
                                .filter(leader ->
                                        leader.ratis().division().getInfo().getCurrentTerm() == leadership.term())
                                .isPresent());
    }

    private RaftPeerId peerId(int id) {
        return running.get(id).ratis().division().getId();
    }

    private List<RaftPeerId> peerIds(int id) {
        return running.get(id).ratis().group().getPeers().stream()
                .map(RaftPeer::getId)
                .toList();
    }

    private static Map<Path, HashCode> checksums(Path directory) throws IOException {
        Map<Path, HashCode> checksums = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                checksums.put(file, MoreFiles.asByteSource(file).hash(Hashing.sha256()));
            }
        }
        return checksums;
    }
}

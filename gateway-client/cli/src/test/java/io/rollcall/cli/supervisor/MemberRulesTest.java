package io.rollcall.cli.supervisor;

import static io.rollcall.cli.supervisor.Observation.Session.CONNECTING;
import static io.rollcall.cli.supervisor.Observation.Session.CONTESTED;
import static io.rollcall.cli.supervisor.Observation.Session.DUPLICATE;
import static io.rollcall.cli.supervisor.Observation.Session.EPOCH_ENDED;
import static io.rollcall.cli.supervisor.Observation.Session.EVICTED;
import static io.rollcall.cli.supervisor.Observation.Session.NONE;
import static io.rollcall.cli.supervisor.Observation.Session.UNAVAILABLE;
import static io.rollcall.cli.supervisor.OtherNode.offering;
import static io.rollcall.cli.supervisor.OtherNode.ready;
import static io.rollcall.cli.supervisor.OtherNode.starting;
import static io.rollcall.cli.supervisor.OtherNode.stopped;
import static io.rollcall.cli.supervisor.Role.BOOTSTRAP;
import static io.rollcall.cli.supervisor.Role.FORCE;
import static io.rollcall.cli.supervisor.Role.JOIN;
import static io.rollcall.cli.supervisor.Role.RECOVER;
import static io.rollcall.cli.supervisor.Role.RESTART;
import static io.rollcall.cli.supervisor.RuleRow.row;
import static io.rollcall.cli.supervisor.RuleRow.table;
import static io.rollcall.cli.supervisor.Situation.Check.FAILING;
import static io.rollcall.cli.supervisor.Situation.Check.NOT_YET_PASSED;
import static io.rollcall.cli.supervisor.Situation.Check.NO_QUORUM_YET;
import static io.rollcall.cli.supervisor.Situation.Check.PASSING;
import static io.rollcall.cli.supervisor.Situation.Check.QUORUM_LOST;
import static io.rollcall.cli.supervisor.Situation.emptyNode;
import static io.rollcall.cli.supervisor.Situation.member;
import static io.rollcall.cli.supervisor.Situation.volume;
import static io.rollcall.cli.supervisor.VolumeState.Mark.EMPTIED;
import static io.rollcall.cli.supervisor.VolumeState.Mark.NEEDS_GATEWAY;
import static io.rollcall.cli.supervisor.VolumeState.Mark.OFFERED;
import static io.rollcall.cli.supervisor.VolumeState.Mark.WITHOUT_CA;
import static io.rollcall.cli.supervisor.VolumeState.Phase.ADOPTING;
import static io.rollcall.cli.supervisor.VolumeState.Phase.BOOTSTRAPPING;
import static io.rollcall.cli.supervisor.VolumeState.Phase.COPY;
import static io.rollcall.cli.supervisor.VolumeState.Phase.ENDED;
import static io.rollcall.cli.supervisor.VolumeState.Phase.FORCING;
import static io.rollcall.cli.supervisor.VolumeState.Phase.JOINING;
import static io.rollcall.cli.supervisor.VolumeState.Phase.LOCKED_OUT;
import static io.rollcall.cli.supervisor.VolumeState.Phase.MEMBER;
import static io.rollcall.protocol.SupervisorStatus.NO_CA;

import io.rollcall.cli.supervisor.Decision.Action;
import io.rollcall.cli.supervisor.Observation.Session;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import io.rollcall.protocol.SupervisorStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Tests each branch of {@link MemberRules}, {@link VolumeRules} and {@link CaRules} with a row of a table. A row gives
 * a {@link Situation}, and the decision that it must lead to (see {@link RuleRow}). Node 9 is an outsider, which is not
 * in {@code --members}.
 *
 * <p>Run {@code scripts/mutate supervisor} to find conditions that no row tests.
 */
class MemberRulesTest {
    private static final String OTHER_CLUSTER = "an operator, because node 2 belongs to another cluster";

    @TestFactory
    Stream<DynamicTest> s1_s3_aWrongVolume_isRefused() {
        return table(
                row("another node's volume")
                        .given(member().lastUsedBy("node/2", "db1"))
                        .isRefused("belongs to node/2"),
                row("data of unknown origin").given(emptyNode().withData()).isRefused("data of unknown origin"),
                row("--adopt without data").given(emptyNode().withAdopt()).isRefused("data is empty"),
                row("a member without data").given(member().withoutData()).isRefused("data is missing"),
                row("an adoption without data")
                        .given(volume(ADOPTING).withoutData())
                        .isRefused("data is missing"),
                row("a forced start without data")
                        .given(volume(FORCING).withoutData())
                        .isRefused("data is missing"),
                row("a known copy").given(volume(COPY)).isRefused("is a copy"),
                row("a volume that was locked out").given(volume(LOCKED_OUT)).isRefused("replaced or revoked"),
                row("a volume of an ended epoch").given(volume(ENDED)).isRefused("has ended this node's cluster"),
                row("the node's own volume")
                        .given(member())
                        .starts(RESTART)
                        .has(Decision::message, "starting node 1 in the role restart"));
    }

    @TestFactory
    Stream<DynamicTest> s5_onlyAnAdoptedMember_runsWithoutAList() {
        return table(
                row("an empty node").given(emptyNode().withoutList()).isRefused("--members is required"),
                row("a member with a CA").given(member().withoutList()).isRefused("--members is required"),
                row("a member with a CA and --adopt")
                        .given(member().withoutList().withAdopt())
                        .isRefused("--members is required"),
                row("a member that has lost its CA")
                        .given(member().withoutList().ca(""))
                        .isRefused("--members is required"),
                row("a joiner of an adopted cluster")
                        .given(volume(JOINING).withoutList().marked(WITHOUT_CA))
                        .isRefused("--members is required"),
                row("an adopted member")
                        .given(member().withoutList().marked(WITHOUT_CA).sees(ready(9)))
                        .starts(RESTART)
                        .has(Decision::seeds, Map.of(9, "db9:1")),
                row("an adoption")
                        .given(emptyNode().withoutList().withData().withAdopt().findsPolicy("once"))
                        .does(Action.REGISTER, "adopting")
                        .enters(ADOPTING)
                        .sets(WITHOUT_CA)
                        .stores(VolumeState::cluster, new Cluster(1, "adopted", "")));
    }

    @TestFactory
    Stream<DynamicTest> beforeTheRegistration() {
        return table(
                row("the policy is not known yet")
                        .given(emptyNode().session(NONE))
                        .waitsSilently(),
                row("the policy allows a second cluster")
                        .given(emptyNode().findsPolicy("when-empty"))
                        .isRefused("policy once, not when-empty"),
                row("an empty node")
                        .given(emptyNode().findsPolicy("once"))
                        .registers()
                        .stores(VolumeState::owner, "node/1"),
                row("a member").given(member().session(NONE)).registers().publishes(SupervisorStatus::members, "1,2,3"),
                row("a moved or copied member")
                        .given(member().session(NONE).lastUsedBy("node/1", "old"))
                        .registers()
                        .sets(NEEDS_GATEWAY)
                        .stores(VolumeState::host, "db1"),
                row("a peer was taken off the list")
                        .given(member().session(NONE).remembers(Map.of(2, "db2:1", 4, "db4:1")))
                        .registers()
                        .stores(VolumeState::peers, Map.of(2, "db2:1")));
    }

    @TestFactory
    Stream<DynamicTest> s1_withoutTheGateway() {
        return table(
                row("the gateway has just failed")
                        .given(member().session(UNAVAILABLE).afterSeconds(9))
                        .waitsSilently(),
                row("the gateway stays down")
                        .given(member().session(UNAVAILABLE).afterSeconds(10))
                        .does(Action.START, "in the role restart, without the gateway"),
                row("the gateway is slow")
                        .given(member().session(CONNECTING).afterSeconds(59))
                        .waitsSilently(),
                row("the gateway never responds")
                        .given(member().session(CONNECTING).afterSeconds(60))
                        .starts(RESTART),
                row("an adopted volume")
                        .given(volume(ADOPTING).session(UNAVAILABLE))
                        .starts(RESTART),
                row("an empty node").given(emptyNode().session(UNAVAILABLE)).waitsFor("the gateway"),
                row("a node that was never ready")
                        .given(volume(JOINING).session(UNAVAILABLE))
                        .waitsFor("the gateway"),
                row("a member that has made an offer")
                        .given(member().marked(OFFERED).session(UNAVAILABLE))
                        .waitsFor("the gateway"),
                row("a member that was blocked")
                        .given(member().marked(NEEDS_GATEWAY).session(UNAVAILABLE))
                        .waitsFor("the gateway"),
                row("a running member")
                        .given(member().runs(RESTART, PASSING).session(UNAVAILABLE))
                        .serves());
    }

    @TestFactory
    Stream<DynamicTest> s3_whenTheGatewayRefusesTheSession() {
        return table(
                row("another session is active")
                        .given(member().session(CONTESTED))
                        .waitsFor("this node's other session")
                        .sets(NEEDS_GATEWAY),
                row("that session keeps running")
                        .given(member().session(DUPLICATE))
                        .isRefused("is a copy")
                        .enters(COPY)
                        .sets(NEEDS_GATEWAY),
                row("a running member is displaced")
                        .given(member().runs(RESTART, PASSING).session(DUPLICATE))
                        .serves()
                        .sets(NEEDS_GATEWAY),
                row("an eviction").given(member().session(EVICTED)).isRefused("was evicted"),
                row("a revoked enrollment")
                        .given(member().session(Session.LOCKED_OUT))
                        .isRefused("replaced or revoked")
                        .enters(LOCKED_OUT)
                        .sets(NEEDS_GATEWAY),
                row("a revoked external certificate")
                        .given(member().externalCredentials().session(Session.LOCKED_OUT))
                        .isRefused("certificate was revoked")
                        .sets(NEEDS_GATEWAY),
                row("a member's epoch ends")
                        .given(member().session(EPOCH_ENDED))
                        .isRefused("its data is kept")
                        .enters(ENDED),
                row("a joiner's epoch ends")
                        .given(volume(JOINING).marked(EMPTIED).hasOffered(5).session(EPOCH_ENDED))
                        .startsOver()
                        .clears(OFFERED)
                        .has(Decision::recovery, Optional.empty()));
    }

    @TestFactory
    Stream<DynamicTest> s1_onlyTheHolderOfTheGrant_bootstraps() {
        return table(
                row("an empty node has the grant")
                        .given(emptyNode().grantHeldBy(1))
                        .starts(BOOTSTRAP)
                        .enters(BOOTSTRAPPING),
                row("another node has the grant")
                        .given(emptyNode().grantHeldBy(2))
                        .waitsFor("a ready member"),
                row("a member has the grant").given(member().grantHeldBy(1)).waitsFor("a ready member"),
                row("the first node has lost its disk")
                        .given(emptyNode().bootstrappedBy(1))
                        .waitsFor("a ready member; "),
                row("the check passes before the confirmation")
                        .given(runningBootstrap().grantHeldBy(1))
                        .serves(),
                row("the gateway confirms")
                        .given(runningBootstrap().bootstrappedBy(1))
                        .serves()
                        .enters(MEMBER),
                row("the gateway is lost")
                        .given(runningBootstrap().session(UNAVAILABLE))
                        .does(Action.ABORT, "lost the gateway"),
                row("the grant has moved")
                        .given(runningBootstrap().grantHeldBy(2))
                        .does(Action.ABORT, "lost the bootstrap grant"),
                row("another node was confirmed")
                        .given(runningBootstrap().bootstrappedBy(2))
                        .does(Action.ABORT, "lost the bootstrap grant"),
                row("the grant is for a later epoch")
                        .given(runningBootstrap().grantHeldBy(1).inEpoch(2))
                        .does(Action.ABORT, "lost the bootstrap grant"),
                row("a crash before the confirmation")
                        .given(volume(BOOTSTRAPPING).grantHeldBy(1))
                        .startsOver(),
                row("a crash after the confirmation")
                        .given(volume(BOOTSTRAPPING).bootstrappedBy(1))
                        .starts(RESTART)
                        .enters(MEMBER),
                row("the confirmed data is missing")
                        .given(volume(BOOTSTRAPPING).bootstrappedBy(1).withoutData())
                        .isRefused("data is missing")
                        .enters(MEMBER));
    }

    @TestFactory
    Stream<DynamicTest> theRoleOfAStoppedServer() {
        return table(
                row("an empty node sees a ready member")
                        .given(emptyNode().ca("ca").sees(ready(2), stopped(3)))
                        .starts(JOIN)
                        .enters(JOINING)
                        .stores(VolumeState::peers, Map.of(2, "db2:1", 3, "db3:1"))
                        .has(Decision::seeds, Map.of(2, "db2:1")),
                row("an empty node sees no ready member")
                        .given(emptyNode().sees(starting(2)))
                        .waitsFor("a ready member; ")
                        .stores(VolumeState::peers, Map.of()),
                row("a joiner may already be a voter").given(volume(JOINING)).starts(JOIN),
                row("two of three members restart")
                        .given(member().sees(stopped(2)))
                        .starts(RESTART),
                row("a ready member makes a recovery unnecessary")
                        .given(member().withRecovery().sees(ready(2)))
                        .starts(RESTART),
                row("another member has recovered")
                        .given(member().hasOffered(5).sees(ready(2)))
                        .starts(JOIN)
                        .publishes(SupervisorStatus::offer, "")
                        .has(Decision::donorSeenAt, Duration.ofMinutes(10)),
                row("unsupervised members may be running")
                        .given(volume(ADOPTING).withRecovery())
                        .starts(RESTART),
                row("an operator has chosen this volume").given(volume(FORCING)).starts(FORCE),
                row("a snapshot of that volume returns")
                        .given(volume(FORCING).sees(stopped(2)))
                        .isRefused("is a copy")
                        .enters(COPY));
    }

    @TestFactory
    Stream<DynamicTest> whatAVolumeRemembersOfItsPeers() {
        return table(
                row("all peers have left")
                        .given(member().remembers(Map.of(2, "old:1")))
                        .starts(RESTART)
                        .has(Decision::seeds, Map.of(2, "old:1")),
                row("one peer has left")
                        .given(member().remembers(Map.of(3, "db3:1")).sees(ready(2)))
                        .starts(RESTART)
                        .stores(VolumeState::peers, Map.of(2, "db2:1")),
                row("a recovery would need the absent peer")
                        .given(member().withRecovery()
                                .remembers(Map.of(2, "old:1", 3, "db3:1"))
                                .sees(ready(2)))
                        .starts(RESTART)
                        .stores(VolumeState::peers, Map.of(2, "db2:1", 3, "db3:1")),
                row("a peer knows the server's cluster ID")
                        .given(member().sees(ready(2).serverCluster("x")))
                        .starts(RESTART)
                        .publishes(SupervisorStatus::serverCluster, "x"));
    }

    @TestFactory
    Stream<DynamicTest> s3_whenAnotherNodeHasThisAddress() {
        return table(
                row("a new node and an active member")
                        .given(emptyNode().sees(stopped(2).at("db1")))
                        .isRefused("node 2 already has the address db1:1"),
                row("a new node and a silent member")
                        .given(emptyNode().sees(ready(2).at("db1").suspected()))
                        .isBlockedFor("node 2 to give up the address"),
                row("a member and a ready member")
                        .given(member().sees(ready(2).at("db1")))
                        .isBlockedFor("node 2 to give up the address"),
                row("a member and a stopped member")
                        .given(member().sees(stopped(2).at("db1")))
                        .starts(RESTART),
                row("a member and an outsider")
                        .given(member().sees(ready(9).at("db1")))
                        .starts(RESTART));
    }

    @TestFactory
    Stream<DynamicTest> s3_whenAnotherClusterIsListed() {
        return table(
                row("a member").given(member().sees(ready(2).cluster("b"))).isBlockedFor(OTHER_CLUSTER),
                row("only the servers' IDs differ")
                        .given(member().serverCluster("x").sees(ready(2).serverCluster("y")))
                        .isBlockedFor(OTHER_CLUSTER),
                row("a member sees both clusters")
                        .given(member().sees(ready(3).cluster("b"), ready(2)))
                        .isBlockedFor("an operator, because node 3"),
                row("the other node is stopped")
                        .given(member().sees(stopped(2).cluster("b")))
                        .starts(RESTART),
                row("the other node is an outsider")
                        .given(member().sees(ready(9).cluster("b")))
                        .starts(RESTART),
                row("an empty node sees both clusters")
                        .given(emptyNode().sees(ready(2), ready(3).cluster("b")))
                        .isBlockedFor("the members to agree"),
                row("a joiner sees both clusters")
                        .given(volume(JOINING).sees(ready(2).cluster("b"), ready(3)))
                        .isBlockedFor(OTHER_CLUSTER),
                row("a joiner sees only the other cluster")
                        .given(volume(JOINING).sees(ready(2).cluster("b")))
                        .startsOver(),
                row("that cluster is not ready")
                        .given(volume(JOINING).sees(starting(2).cluster("b")))
                        .isBlockedFor(OTHER_CLUSTER),
                row("the joiner has no data to lose")
                        .given(volume(JOINING).withoutData().sees(starting(2).cluster("b")))
                        .startsOver());
    }

    @TestFactory
    Stream<DynamicTest> s3_whenTheListsDiffer() {
        return table(
                row("one member omits an empty node")
                        .given(emptyNode().sees(ready(2), ready(3).lists("2,3,11")))
                        .isBlockedFor("node 3 to include node 1 in its --members"),
                row("a member is omitted")
                        .given(member().sees(starting(2).lists("2,3")))
                        .starts(RESTART),
                row("a possible voter is omitted")
                        .given(volume(JOINING).sees(starting(2).lists("2,3")))
                        .starts(JOIN),
                row("another member lists a further node")
                        .given(member().sees(starting(2).lists("1,2,3,4")))
                        .starts(RESTART),
                row("a recovery would omit a member")
                        .given(member().withRecovery().sees(ready(2).lists("2,3")))
                        .isBlockedFor("node 2 to include node 1 in its --members"),
                row("an outsider omits an empty node")
                        .given(emptyNode().ca("ca").sees(ready(2), ready(9).lists("9")))
                        .starts(JOIN)
                        .enters(JOINING)
                        .has(Decision::seeds, Map.of(2, "db2:1")));
    }

    @TestFactory
    Stream<DynamicTest> s5_noServerStartsWithoutTheClustersCa() {
        return table(
                row("an empty node")
                        .given(emptyNode().sees(ready(2)))
                        .requestsCa("ca")
                        .enters(JOINING)
                        .publishes(SupervisorStatus::waitingFor, "the cluster's CA"),
                row("an empty node has an earlier CA")
                        .given(emptyNode().ca("old").sees(ready(2)))
                        .requestsCa("ca")
                        .enters(JOINING),
                row("an empty node does not publish its CA")
                        .given(emptyNode().ca("old"))
                        .waitsFor("a ready member")
                        .publishes(SupervisorStatus::ca, ""),
                row("a joiner has missed a replacement")
                        .given(volume(JOINING).sees(ready(2).ca("new")))
                        .requestsCa("new")
                        .publishes(SupervisorStatus::ca, ""),
                row("a joiner had believed that there is no CA")
                        .given(volume(JOINING).marked(WITHOUT_CA).sees(ready(2)))
                        .starts(JOIN)
                        .clears(WITHOUT_CA)
                        .publishes(SupervisorStatus::ca, "ca"),
                row("a member restarts during a replacement")
                        .given(member().sees(ready(2).ca("new")))
                        .starts(RESTART),
                row("a member has lost its CA")
                        .given(member().ca("").sees(stopped(2)))
                        .requestsCa("ca"),
                row("the CA is lost, and its holder omits this node")
                        .given(member().ca("").sees(ready(2).lists("2,3")))
                        .requestsCa("ca")
                        .waitsFor("the cluster's CA, and for node 2 to include node 1"),
                row("the CA is lost, and the gateway is down")
                        .given(member().ca("").session(UNAVAILABLE))
                        .waitsFor("the gateway, because rollcall-ca.pem is missing")
                        .publishesReason(),
                row("the CA is lost, and only an outsider has one")
                        .given(member().ca("").sees(ready(9)))
                        .waitsFor("a member that has the cluster's CA")
                        .publishesReason(),
                row("the CA is lost, and a peer claims to use none")
                        .given(member().ca("").sees(ready(2).ca(NO_CA)))
                        .waitsFor("a member that has the cluster's CA")
                        .publishesReason(),
                row("the CA is lost, and the peers differ")
                        .given(member().ca("").lists(1, 2, 3, 4).sees(ready(2), ready(3).ca("old"), ready(4)))
                        .does(Action.WAIT, "between the nodes [2, 4] and [3]; finish its replacement")
                        .publishesReason(),
                row("a forced start may create a CA")
                        .given(volume(FORCING).ca(""))
                        .starts(FORCE),
                row("an empty node joins adopted members")
                        .given(emptyNode().sees(ready(2).ca(NO_CA).lists("")))
                        .starts(JOIN)
                        .enters(JOINING)
                        .sets(WITHOUT_CA),
                row("a node with a CA sees adopted members")
                        .given(emptyNode().ca("ca").sees(ready(2).ca(NO_CA)))
                        .waitsFor("an operator, because the members use no CA")
                        .publishesReason()
                        .enters(JOINING),
                row("an adopted member")
                        .given(member().ca("").marked(WITHOUT_CA))
                        .starts(RESTART)
                        .publishes(SupervisorStatus::ca, NO_CA));
    }

    @TestFactory
    Stream<DynamicTest> s2_afterAFullStop() {
        return table(
                row("the position is not known yet")
                        .given(member().withRecovery())
                        .does(Action.READ_POSITION, "its position command")
                        .publishesReason()
                        .sets(OFFERED),
                row("a member is missing")
                        .given(member().readsPosition(5).sees(offering(2, 4)))
                        .isBlockedFor("node 3 to return")
                        .publishes(SupervisorStatus::offer, "position 5, ticket 1, round 0"),
                row("another member is ahead")
                        .given(member().readsPosition(5).sees(offering(2, 4), offering(3, 6)))
                        .isBlockedFor("node 3 to recover")
                        .publishes(SupervisorStatus::offer, "position 5, ticket 1, round 3"),
                row("this member is ahead")
                        .given(member().hasOffered(5).sees(offering(2, 4), offering(3, 4)))
                        .starts(RECOVER),
                row("a new disk holds the credentials")
                        .given(emptyNode().withRecovery())
                        .isBlockedFor("node 2 to return")
                        .sets(OFFERED)
                        .publishes(SupervisorStatus::offer, "position -1, ticket 1, round 0"),
                row("the volume may be unmounted")
                        .given(emptyNode().withRecovery().credentialsElsewhere())
                        .isBlockedFor("its volume to be mounted")
                        .sets(OFFERED)
                        .publishes(SupervisorStatus::offer, ""),
                row("a partial copy may hide the volume")
                        .given(volume(JOINING).readsPosition(-1).credentialsElsewhere())
                        .isBlockedFor("its volume to be mounted")
                        .publishes(SupervisorStatus::offer, ""),
                row("an operator has emptied the volume")
                        .given(emptyNode().withRecovery().credentialsElsewhere().marked(EMPTIED))
                        .isBlockedFor("node 2 to return")
                        .sets(OFFERED),
                row("a member has a partial copy")
                        .given(member().readsPosition(-1).credentialsElsewhere())
                        .isBlockedFor("node 2 to return"),
                row("a joiner has a complete copy")
                        .given(volume(JOINING).readsPosition(5).credentialsElsewhere())
                        .isBlockedFor("node 2 to return"));
    }

    @TestFactory
    Stream<DynamicTest> s3_theChecksOfARunningServer() {
        return table(
                row("no check has passed")
                        .given(volume(JOINING).marked(OFFERED).runs(JOIN, NOT_YET_PASSED))
                        .serves(),
                row("the first check passes")
                        .given(volume(JOINING).marked(OFFERED).marked(EMPTIED).runs(JOIN, PASSING))
                        .serves()
                        .enters(MEMBER)
                        .clears(OFFERED)
                        .clears(EMPTIED),
                row("a forced start succeeds")
                        .given(volume(FORCING).runs(FORCE, PASSING))
                        .serves()
                        .enters(MEMBER),
                row("an adoption succeeds")
                        .given(volume(ADOPTING).runs(RESTART, PASSING))
                        .serves()
                        .enters(MEMBER),
                row("a blocked member runs again")
                        .given(member().marked(NEEDS_GATEWAY).runs(RESTART, PASSING))
                        .serves()
                        .clears(NEEDS_GATEWAY),
                row("the check names the cluster")
                        .given(member().runs(RESTART, PASSING).reportsCluster("x"))
                        .serves()
                        .stores(VolumeState::cluster, new Cluster(1, "a", "x")),
                row("the check names another cluster")
                        .given(member().serverCluster("x")
                                .runs(RESTART, PASSING)
                                .reportsCluster("y"))
                        .isRefused("belongs to the cluster y, but this member to x"),
                row("the check fails")
                        .given(member().serverCluster("x").runs(RESTART, FAILING))
                        .serves()
                        .publishes(SupervisorStatus::check, "disk full"));
    }

    @TestFactory
    Stream<DynamicTest> s2_aServerStops_onlyIfARecoveryIsNeededAndCanFinish() {
        return table(
                row("the quorum is lost")
                        .given(lastRunning(MEMBER, RESTART, QUORUM_LOST))
                        .stopsForRecovery(),
                row("the check fails for another reason")
                        .given(lastRunning(MEMBER, RESTART, FAILING))
                        .serves(),
                row("the server recovers by itself")
                        .given(member().runs(RESTART, QUORUM_LOST).sees(starting(2), starting(3)))
                        .serves(),
                row("a member is ready")
                        .given(lastRunning(MEMBER, RESTART, QUORUM_LOST).sees(ready(2), stopped(3)))
                        .serves(),
                row("a member is missing")
                        .given(lastRunning(MEMBER, RESTART, QUORUM_LOST).sees(offering(2, 5)))
                        .serves()
                        .has(Decision::donorSeenAt, Duration.ofMinutes(10)),
                row("the only member has no gateway")
                        .given(lastRunning(MEMBER, RESTART, QUORUM_LOST)
                                .lists(1)
                                .session(UNAVAILABLE))
                        .serves(),
                row("a bootstrap has no quorum yet")
                        .given(lastRunning(BOOTSTRAPPING, BOOTSTRAP, NO_QUORUM_YET)
                                .grantHeldBy(1))
                        .serves(),
                row("a forced start has no quorum yet")
                        .given(lastRunning(FORCING, FORCE, NO_QUORUM_YET))
                        .serves(),
                row("an adopted member finds no quorum")
                        .given(lastRunning(ADOPTING, RESTART, NO_QUORUM_YET))
                        .stopsForRecovery()
                        .enters(MEMBER),
                row("a joiner has just lost its donor")
                        .given(lastRunning(JOINING, JOIN, NOT_YET_PASSED).afterSeconds(59))
                        .serves(),
                row("a joiner finds no donor")
                        .given(lastRunning(JOINING, JOIN, NOT_YET_PASSED).afterSeconds(60))
                        .stopsForRecovery(),
                row("a restart finds no donor")
                        .given(lastRunning(MEMBER, RESTART, NOT_YET_PASSED))
                        .stopsForRecovery(),
                row("a donor may be running")
                        .given(lastRunning(JOINING, JOIN, NOT_YET_PASSED).sees(starting(2), offering(3, 5)))
                        .serves(),
                row("the recovering member needs no donor")
                        .given(lastRunning(MEMBER, RECOVER, NOT_YET_PASSED))
                        .serves());
    }

    @TestFactory
    Stream<DynamicTest> whenARollingRestartMayContinue() {
        return table(
                row("the server is about to start")
                        .given(member())
                        .starts(RESTART)
                        .has(Decision::isStartComplete, false),
                row("the server is catching up")
                        .given(member().runs(RESTART, NOT_YET_PASSED).sees(ready(2)))
                        .serves()
                        .has(Decision::isStartComplete, false),
                row("the server is ready")
                        .given(member().runs(RESTART, PASSING).sees(ready(2)))
                        .serves()
                        .has(Decision::isStartComplete, true),
                row("no other member is ready")
                        .given(member().runs(RESTART, NOT_YET_PASSED).afterSeconds(1))
                        .serves()
                        .has(Decision::isStartComplete, true),
                row("an empty node has no gateway")
                        .given(emptyNode().session(NONE).afterSeconds(1))
                        .waitsSilently()
                        .has(Decision::isStartComplete, true),
                row("the others cannot be seen")
                        .given(member().session(CONTESTED).afterSeconds(119))
                        .waitsFor("this node's other session")
                        .sets(NEEDS_GATEWAY)
                        .has(Decision::isStartComplete, false),
                row("the others stay unseen")
                        .given(member().session(CONTESTED).afterSeconds(120))
                        .waitsFor("this node's other session")
                        .sets(NEEDS_GATEWAY)
                        .has(Decision::isStartComplete, true));
    }

    private static Situation runningBootstrap() {
        return volume(BOOTSTRAPPING).runs(BOOTSTRAP, PASSING);
    }

    /** Returns the situation of the last running server: both other members have stopped, and offer their positions. */
    private static Situation lastRunning(Phase phase, Role role, Situation.Check check) {
        return volume(phase).withRecovery().runs(role, check).sees(offering(2, 5), offering(3, 5));
    }
}

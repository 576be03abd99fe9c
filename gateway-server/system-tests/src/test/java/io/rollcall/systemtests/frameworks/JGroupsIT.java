package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.Node;
import io.rollcall.jgroups.ROLLCALL_PING;
import io.rollcall.systemtests.frameworks.JGroups.ChannelMember;
import io.rollcall.systemtests.harness.Relay;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.Version;
import org.jgroups.protocols.DISCARD;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JGroupsIT extends InMemoryScenarios {

    JGroupsIT() {
        super(new JGroups());
    }

    @Test
    @Tag("long")
    void aChannel_deregistersWhenItDisconnects_andCanConnectAgain() throws Exception {
        ChannelMember first = member(settings(1), "").connect();
        ChannelMember second = member(settings(2), "").connect();

        first.channel.disconnect();
        assertThat(operator.nodes().nodes()).extracting(Node::id).containsExactly(2);
        await().until(() -> leaderId().equals(Optional.of(2)));
        assertOneCluster(List.of(first.connect(), second));
        assertThat(epoch()).isEqualTo(1);

        first.channel.disconnect();
        second.channel.disconnect();
        assertOneCluster(List.of(first.connect(), second.connect()));
        assertThat(epoch()).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void b1_aNodeThatCannotJoin_neverCreatesACluster_despiteItsStackSettings() throws Exception {
        ChannelMember coordinator = member(settings(1), "").connect();
        ChannelMember joiner = member(settings(2), "async_discovery=\"true\" num_discovery_runs=\"3\"");
        ProtocolStack stack = joiner.channel.getProtocolStack();
        stack.<GMS>findProtocol(GMS.class).setMaxJoinAttempts(2).setJoinTimeout(100);
        Filter requests = new Filter(_ -> true);
        Filter joins = new Filter(_ -> true);
        stack.insertProtocol(requests, ProtocolStack.Position.BELOW, ROLLCALL_PING.class);
        stack.insertProtocol(joins, ProtocolStack.Position.BELOW, GMS.class);

        Future<ChannelMember> connecting = inBackground(joiner::connect);
        for (Filter filter : List.of(requests, joins)) {
            await().until(() -> connecting.isDone() || filter.dropped.get() >= 5);
            assertThat(connecting).isNotDone();
            filter.isDropping = false;
        }

        assertOneCluster(List.of(coordinator, result(connecting)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "return_entire_cache=\"true\""})
    @Tag("long")
    void aNodeJoins_althoughTheGatewayNoLongerListsTheCoordinator(String attributes) throws Exception {
        Relay relay = closedAfterTest(new Relay(gateway.port()));
        ChannelMember coordinator = member(through(relay, 1), attributes).connect();
        ChannelMember second = member(settings(2), attributes).connect();
        relay.redirect(CLOSED_PORT);
        await().until(() -> operator.nodes().nodes().size() == 1);

        Object address =
                coordinator.channel.down(new Event(Event.GET_PHYSICAL_ADDRESS, coordinator.channel.getAddress()));
        Filter requests = new Filter(message -> address.equals(message.getDest()));
        ChannelMember third = member(settings(3), "");
        third.channel.getProtocolStack().insertProtocol(requests, ProtocolStack.Position.BELOW, ROLLCALL_PING.class);
        Filter replies = new Filter(
                message -> message.getDest() != null && message.getDest().equals(third.channel.getAddress()));
        coordinator.channel.getProtocolStack().insertProtocol(replies, ProtocolStack.Position.BELOW, GMS.class);
        Future<ChannelMember> connecting = inBackground(third::connect);

        await().until(() -> requests.dropped.get() >= 3 || coordinator.memberCount() > 2);
        assertThat(coordinator.memberCount())
                .as("the members while the coordinator lacks the node's address")
                .isEqualTo(2);
        requests.isDropping = false;

        // The reply to the join request is lost, so the node must find the coordinator again while it is in the view.
        await().until(() -> replies.dropped.get() > 0 && second.memberCount() == 3);
        replies.isDropping = false;

        assertOneCluster(List.of(coordinator, second, result(connecting)));
        coordinator.serve();
    }

    @Test
    @Tag("long")
    void l5_aPartition_appearsAsAConflict_whichClearsWhenTheClustersMerge() throws Exception {
        ChannelMember first = member(settings(1), "").connect();
        ChannelMember second = member(settings(2), "").connect();

        partition(first, second);
        await().until(() -> operator.leader().conflict().isPresent());
        gateway.clock().freeze(); // Only a withdrawal can end the conflict now.

        discard(second).discardAll(false);
        assertOneCluster(List.of(first, second));
        await().until(() -> operator.leader().conflict().isEmpty());
        await().until(() -> leaderId().equals(Optional.of(first.isLeader() ? 1 : 2)));
    }

    @Test
    @Tag("long")
    void aPartitionedCluster_mergesWhileTheGatewayIsDown() throws Exception {
        ChannelMember first = member(settings(1), "").connect();
        ChannelMember second = member(settings(2), "").connect();
        gateway.close();

        partition(first, second);
        discard(second).discardAll(false);

        assertOneCluster(List.of(first, second));
    }

    @Test
    @Tag("long")
    void b7_aMemberOfAnOldEpoch_isDisconnectedWhenItReturns_andCanJoinTheNewCluster() throws Exception {
        Relay relay = closedAfterTest(new Relay(gateway.port()));
        ChannelMember old = member(through(relay, 1), "").connect();
        relay.redirect(CLOSED_PORT);
        ChannelMember successor = member(settings(2), "");
        await().until(() -> operator.nodes().nodes().isEmpty());
        operator.resetBootstrap(
                "the old member still answers probes",
                true,
                operator.stats().revision().epoch());
        successor.connect();
        assertThat(epoch()).isEqualTo(2);
        assertThat(old.channel.isConnected()).isTrue();

        relay.redirect(gateway.port());

        await().until(() -> !old.channel.isConnected());
        assertThat(operator.nodes().nodes()).extracting(Node::id).containsExactly(2);
        assertOneCluster(List.of(old.connect(), successor));
    }

    @Test
    @Tag("long")
    void aMemberThatIsRemovedOrReplaced_isDisconnected() throws Exception {
        ChannelMember coordinator = member(settings(1), "").connect();
        ChannelMember removed = member(settings(2), "").connect();
        ChannelMember replaced = member(settings(3), "").connect();

        operator.evict(2);
        ChannelMember replacement = member(settings(3), "").connect();

        await().until(() -> !removed.channel.isConnected() && !replaced.channel.isConnected());
        assertOneCluster(List.of(coordinator, replacement));
    }

    @Test
    @Tag("long")
    void anInterrupt_endsAWaitingConnect_andDeregistersTheNode() throws Exception {
        discard(member(settings(1), "").connect()).discardAll(true);
        ChannelMember joiner = member(settings(2), "");
        Future<ChannelMember> connecting = inBackground(joiner::connect);
        await().until(() -> operator.nodes().nodes().size() == 2);

        connecting.cancel(true);

        await().until(joiner.channel::isClosed);
        assertThat(operator.nodes().nodes()).extracting(Node::id).containsExactly(1);
        assertStopsQuietly(2);
    }

    @Test
    @Tag("long")
    void h2_aNodeThatTheCoordinatorRefuses_reportsAFailure() throws Exception {
        String refuseAll = """
                <AUTH auth_class="org.jgroups.auth.FixedMembershipToken" auth_coord="false"
                      auth_token.fixed_members_value="192.0.2.1"/>
                """;
        closedAfterTest(new ChannelMember(JGroups.rollcallPing(settings(1), "") + refuseAll))
                .connect();
        ChannelMember refused = closedAfterTest(new ChannelMember(JGroups.rollcallPing(settings(2), "") + refuseAll));

        assertThatThrownBy(refused::connect).isInstanceOf(SecurityException.class);

        assertReportsFailure(2, IllegalStateException.class, "degraded");
    }

    /** A member with another minor version of JGroups ignores the node, as this coordinator does. */
    @Test
    @Tag("long")
    void theWarningOfAWaitingNode_namesItsVersion() throws Exception {
        discard(member(settings(1), "").connect()).discardAll(true);

        startProcesses(2).getFirst().process().awaitText("and JGroups " + Version.major + "." + Version.minor + ",");
    }

    @Override
    Framework.Member startWithoutCleanup() throws Exception {
        ChannelMember member = member(settings(1), "");
        member.channel.connect("scenarios");
        return member;
    }

    /** Drops all traffic between the members, and reports the failure to both instead of waiting for a timeout. */
    private static void partition(ChannelMember first, ChannelMember second) {
        discard(second).discardAll(true);
        suspect(first, second);
        suspect(second, first);
        await().until(() -> first.memberCount() == 1 && second.memberCount() == 1);
    }

    private static void suspect(ChannelMember observer, ChannelMember suspect) {
        GMS gms = observer.channel.getProtocolStack().findProtocol(GMS.class);
        gms.up(new Event(Event.SUSPECT, List.of(suspect.channel.getAddress())));
    }

    private static DISCARD discard(ChannelMember member) {
        return member.channel.getProtocolStack().findProtocol(DISCARD.class);
    }

    private ChannelMember member(Map<String, String> settings, String attributes) throws Exception {
        return closedAfterTest(new ChannelMember(JGroups.rollcallPing(settings, attributes)));
    }

    private Map<String, String> through(Relay relay, int id) {
        Map<String, String> settings = new HashMap<>(settings(id));
        settings.put("targets", relay.target());
        return settings;
    }

    /** Drops the outgoing messages that match. */
    private static final class Filter extends Protocol {
        final AtomicInteger dropped = new AtomicInteger();
        volatile boolean isDropping = true;
        private final Predicate<Message> matches;

        Filter(Predicate<Message> matches) {
            this.matches = matches;
        }

        @Override
        public Object down(Message message) {
            return isDropping && matches.test(message) ? dropped.incrementAndGet() : down_prot.down(message);
        }
    }
}

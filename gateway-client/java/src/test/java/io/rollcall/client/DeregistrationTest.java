package io.rollcall.client;

import static io.rollcall.client.Eventually.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.client.internal.connection.CallLimits;
import io.rollcall.client.internal.connection.ChannelPool;
import io.rollcall.client.internal.connection.CredentialSource;
import io.rollcall.client.internal.connection.Dialer;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.connection.PlaintextDialer;
import io.rollcall.client.internal.connection.Target;
import io.rollcall.client.internal.credentials.SpiffeId;
import io.rollcall.client.internal.session.SessionLoop;
import io.rollcall.client.internal.session.SessionOptions;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.v1.RemoveNodeRequest;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that closing a member reaches the gateway (B4). {@code ClosedMembersIT} uses real processes. */
class DeregistrationTest {
    private static final int ID = 7164;
    private static final NodeDescription NODE = NodeDescription.of("10.0.0.7", 5000);

    private final FakeGateway gateway = FakeGateway.start();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<RemoveNodeRequest> answered = new CopyOnWriteArrayList<>();
    private final AtomicBoolean hasCredentials = new AtomicBoolean(true);
    private final AtomicBoolean isRenewing = new AtomicBoolean(true);
    private final GatewayClient client = newClient();
    private final GatewayClient other = gateway.client(8);

    DeregistrationTest() {
        gateway.heartbeatInterval(Duration.ofHours(1));
        gateway.bootstrapWhenEmpty();
    }

    @AfterEach
    void close() {
        gateway.recover();
        client.close();
        other.close();
        awaitEnd();
        gateway.close();
    }

    enum History {
        EXPIRED,
        REGISTERING_AGAIN,
        EXPIRED_AFTER_A_LOST_REPLY,
        EXPIRED_WHILE_JOINING,
        REPLACED
    }

    @ParameterizedTest
    @EnumSource
    void b4_aClose_namesEveryIncarnationThatMayBeRecorded(History history) {
        SessionLoop loop = live(history);
        assertThat(answered).as("the program may still be serving").isEmpty();

        loop.closeAndLeave();
        client.close();

        awaitEnd();
        assertThat(named()).containsAll(gateway.incarnations(ID));
    }

    @ParameterizedTest
    @EnumSource
    void b4_aCloseDuringAnOutage_isRepeatedAfterTheClientWasClosed(History history) {
        SessionLoop loop = live(history);
        gateway.fail();

        loop.closeAndLeave();
        client.close();
        assertThat(threads()).singleElement().matches(Thread::isDaemon);
        assertThat(isRenewing).isTrue();
        gateway.recover();

        awaitEnd();
        assertThat(named()).containsAll(gateway.incarnations(ID));
    }

    private SessionLoop live(History history) {
        new DiscoveryNode(other).joinCluster(NODE);
        SessionLoop loop = newLoop(NODE, SessionOptions.IN_MEMORY);
        if (history == History.EXPIRED_WHILE_JOINING) {
            loop.startJoining(() -> {});
            scheduler.runNext();
        } else {
            loop.join(TIMEOUT);
        }
        switch (history) {
            case EXPIRED -> gateway.expire(ID);
            case REGISTERING_AGAIN -> expireAndLoseTheNextReply();
            case EXPIRED_AFTER_A_LOST_REPLY -> {
                expireAndLoseTheNextReply();
                expireAndLoseTheNextReply();
                assertThat(gateway.incarnations(ID).stream().distinct()).hasSize(3);
            }
            // The first session may have become a member through a ready report whose reply was lost.
            case EXPIRED_WHILE_JOINING -> {
                gateway.expire(ID);
                scheduler.runNext();
                assertThat(gateway.incarnations(ID)).hasSize(2);
            }
            case REPLACED -> {
                gateway.replace(ID);
                scheduler.runNext();
                assertThat(loop.state()).isEqualTo(SessionState.REPLACED);
                assertThat(threads()).isEmpty();
            }
        }
        return loop;
    }

    private void expireAndLoseTheNextReply() {
        gateway.expire(ID);
        gateway.loseRegistrationReplies(1);
        scheduler.runNext();
    }

    @Test
    void b4_aFailure_isRepeatedUntilTheGatewayResponds() throws InterruptedException {
        ClusterMember member = client.join(NODE);
        member.start(_ -> {});
        gateway.loseReplies(2);

        member.fail(new ArithmeticException());

        until(() -> !answered.isEmpty());
        assertThat(answered.getFirst().getFailure()).isEqualTo(ArithmeticException.class.getName());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void b4_aReplacedLegacyNode_reportsItsEndOnlyWhenItLeaves(boolean joinsAgain) {
        DiscoveryNode node = new DiscoveryNode(client);
        NodeSession first = node.joinCluster(NODE);
        gateway.replace(ID);
        until(() -> first.state() == SessionState.REPLACED);
        if (joinsAgain) {
            node.joinCluster(NODE);
        }
        assertThat(threads()).isEmpty();
        assertThat(answered).isEmpty();

        node.leaveCluster();

        until(() -> named().contains(first.registration().incarnation()));
    }

    enum Ending {
        REFUSAL,
        DELETED_CREDENTIALS
    }

    @ParameterizedTest
    @EnumSource
    void theRepetitions_endWithoutAResponse(Ending ending) {
        SessionLoop loop = live(History.EXPIRED);
        gateway.fail();
        loop.closeAndLeave();
        client.close();
        assertThat(threads()).hasSize(1);

        switch (ending) {
            case REFUSAL -> gateway.refuse(Status.Code.PERMISSION_DENIED, "certificate_revoked");
            case DELETED_CREDENTIALS -> hasCredentials.set(false);
        }

        awaitEnd();
        assertThat(answered).isEmpty();
    }

    enum Harmless {
        INELIGIBLE,
        WITH_A_DISK,
        NEVER_REGISTERED,
        REFUSED,
        MEMBER_AGAIN
    }

    @ParameterizedTest
    @EnumSource
    void aCloseThatNobodyWaitsFor_leavesNothingRunning(Harmless session) {
        SessionLoop loop = newLoop(
                session == Harmless.INELIGIBLE ? NODE.notLeaderEligible() : NODE,
                session == Harmless.WITH_A_DISK ? SessionOptions.WITH_DISK : SessionOptions.IN_MEMORY);
        if (session != Harmless.NEVER_REGISTERED) {
            loop.join(TIMEOUT);
        }
        switch (session) {
            case INELIGIBLE, WITH_A_DISK, NEVER_REGISTERED -> gateway.fail();
            case REFUSED -> gateway.refuse(Status.Code.PERMISSION_DENIED, "certificate_revoked");
            case MEMBER_AGAIN -> {
                gateway.expire(ID);
                scheduler.runNext();
            }
        }

        loop.closeAndLeave();
        client.close();

        assertThat(threads()).isEmpty();
        assertThat(isRenewing).isFalse();
    }

    private SessionLoop newLoop(NodeDescription node, SessionOptions options) {
        return new SessionLoop(
                GatewayChannel.contextOf(client.channel()),
                node,
                options,
                new SessionListener() {},
                scheduler,
                new Random(1));
    }

    private List<Long> named() {
        return answered.stream().map(RemoveNodeRequest::getIncarnation).toList();
    }

    private void awaitEnd() {
        until(() -> !isRenewing.get() && threads().isEmpty());
    }

    private static List<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("rollcall-deregister-" + ID))
                .toList();
    }

    private static void until(Callable<Boolean> condition) {
        Eventually.await().pollInterval(Duration.ofMillis(5)).until(condition);
    }

    /** Unlike the builder's plaintext client, this one has credentials that outlast it. */
    private GatewayClient newClient() {
        Dialer dialer = new PlaintextDialer(CallLimits.DEFAULT, List.of(new RemovalRecorder()));
        return new GatewayClient(
                new SpiffeId("spiffe://test/ns/test/node/" + ID, "test", OptionalInt.of(ID), false),
                new ChannelPool(List.of(Target.parse(gateway.target())), () -> dialer, List::of, new Random(1)),
                CallLimits.DEFAULT,
                new CredentialSource(hasCredentials::get, () -> isRenewing.set(false)),
                _ -> {
                    throw new AssertionError("no test needs peer TLS");
                });
    }

    /** Records the removals to which the gateway has responded. */
    private final class RemovalRecorder implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            AtomicReference<Q> sent = new AtomicReference<>();
            ReplyTap tap = _ -> {
                if (sent.get() instanceof RemoveNodeRequest removal) {
                    answered.add(removal);
                }
            };
            return new SimpleForwardingClientCall<>(
                    ClientInterceptors.intercept(next, tap).newCall(method, options)) {
                @Override
                public void sendMessage(Q request) {
                    sent.set(request);
                    super.sendMessage(request);
                }
            };
        }
    }
}

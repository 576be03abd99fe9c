package io.rollcall.client;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.rollcall.client.internal.session.RegisteredSession;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.RegisterNodeResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a session sends its description in the background, with a manually advanced clock. */
class UpdatesTest {
    private static final NodeDescription NODE = NodeDescription.of("10.0.0.7", 5000);

    private final FakeGateway gateway = FakeGateway.start();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final RecordingSessionListener listener = new RecordingSessionListener();
    private final AtomicReference<Runnable> afterHeartbeat = new AtomicReference<>(() -> {});
    private final AtomicReference<Runnable> afterRegistration = new AtomicReference<>(() -> {});
    private final ReplyTap tap = reply -> {
        if (reply instanceof HeartbeatResponse) {
            afterHeartbeat.getAndSet(() -> {}).run();
        } else if (reply instanceof RegisterNodeResponse) {
            afterRegistration.getAndSet(() -> {}).run();
        }
    };
    private final GatewayClient client = GatewayClient.builder()
            .target(gateway.target())
            .plaintextForTests(7)
            .intercept(tap)
            .build();
    private NodeSession session;

    @BeforeEach
    void register() {
        gateway.heartbeatInterval(Duration.ofSeconds(10));
        session = client.register(
                step(0), listener, Eventually.TIMEOUT, scheduler, new Random(1), RegisteredSession::new);
        scheduler.runNext();
    }

    @AfterEach
    void close() {
        gateway.recover();
        client.close();
        gateway.close();
    }

    private static NodeDescription step(int number) {
        return NODE.metadata(Map.of("step", Integer.toString(number)));
    }

    private int listedStep() {
        return Integer.parseInt(client.nodes().find(7).orElseThrow().metadata().get("step"));
    }

    /** Sends an update, with a fault that begins after the preceding heartbeat. */
    private void updateWith(Runnable fault) {
        afterHeartbeat.set(fault);
        session.update(step(1));
        scheduler.runNext();
        gateway.recover();
    }

    private void runFor(Duration time) {
        long end = scheduler.nanoTime() + time.toNanos();
        for (int steps = 0; scheduler.nanoTime() + scheduler.delay().toNanos() <= end; steps++) {
            assertThat(steps).as("the steps of the session").isLessThan(20);
            scheduler.runNext();
        }
    }

    @Test
    void onlyTheLatestDescriptionIsSent_andOnlyOnce() {
        IntStream.rangeClosed(1, 100).forEach(number -> session.update(step(number)));
        runFor(Duration.ZERO);
        assertThat(listedStep()).isEqualTo(100);

        session.update(step(100));
        runFor(Duration.ofMinutes(1));

        assertThat(gateway.incarnations(7)).hasSize(2);
    }

    @Test
    void aDescriptionThatIsSetWhileAnUpdateIsInFlight_isSentAfterward() {
        afterRegistration.set(() -> session.update(step(2)));

        session.update(step(1));
        runFor(Duration.ZERO);

        assertThat(listedStep()).isEqualTo(2);
    }

    @Test
    void anUpdateDuringAnOutage_keepsTheBackoff_andIsSentAfterward() {
        gateway.fail();
        runFor(Duration.ofMinutes(1));
        Duration backoff = scheduler.delay();

        session.update(step(1));

        assertThat(scheduler.delay()).isEqualTo(backoff);
        gateway.recover();
        scheduler.runNext();
        assertThat(listedStep()).isEqualTo(1);
    }

    @Test
    void anUpdateAtTheRateLimit_waitsAsRequested_whileHeartbeatsContinue() {
        updateWith(() -> gateway.refuse(Status.Code.RESOURCE_EXHAUSTED, "RATE_EXCEEDED", Duration.ofSeconds(60)));
        session.update(step(2));

        runFor(Duration.ofSeconds(59));
        assertThat(listedStep()).isZero();
        assertThat(gateway.heartbeatCount(7)).isBetween(8, 9);

        runFor(Duration.ofSeconds(12));
        assertThat(listedStep()).isEqualTo(2);
        assertThat(listener.callbacks).containsExactly("registered");
    }

    @Test
    void updatesThatHaveReachedTheRateLimit_leaveRoomForReports_untilTheyPause() {
        updateWith(() -> gateway.refuse(Status.Code.RESOURCE_EXHAUSTED, "RATE_EXCEEDED"));
        runFor(Duration.ofSeconds(1));

        session.update(step(2));
        runFor(Duration.ofMillis(1999));
        assertThat(listedStep()).isEqualTo(1);

        runFor(Duration.ofMinutes(1));
        for (int number = 3; number <= 4; number++) {
            session.update(step(number));
            runFor(Duration.ZERO);
            assertThat(listedStep()).isEqualTo(number);
        }
    }

    @Test
    void afterARestore_onlyANodeThatHasBeenUpdated_sendsItsDescriptionAgain() {
        gateway.saveSnapshot();
        gateway.restoreSnapshot();
        runFor(Duration.ofMinutes(1));
        assertThat(gateway.incarnations(7)).hasSize(1);
        updateWith(() -> {});

        gateway.restoreSnapshot();
        runFor(Duration.ofMinutes(1));

        assertThat(listedStep()).isEqualTo(1);
        assertThat(gateway.incarnations(7)).hasSize(3);
    }

    @Test
    void anUpdateBeyondTheQuota_isReported_andNotPublishedByALaterExpiry() {
        updateWith(() -> gateway.refuse(Status.Code.RESOURCE_EXHAUSTED, "TOO_MUCH_METADATA"));
        gateway.expire(7);

        runFor(Duration.ofMinutes(1));

        assertThat(listedStep()).isZero();
        assertThat(listener.callbacks).containsExactly("registered", "update refused", "lease lost", "registered");
    }

    @Test
    void thePreviousDescription_isSentAgain_afterAnUpdateWhoseReplyWasLost() {
        updateWith(() -> gateway.loseRegistrationReplies(1));
        assertThat(listedStep()).isEqualTo(1);

        session.update(step(0));
        runFor(Duration.ofSeconds(1));

        assertThat(listedStep()).isZero();
    }

    /** If the session changed its incarnation, no node would ever be told to bootstrap the new epoch. */
    @Test
    void b5_anUpdateThatReceivesTheGrantOfANewEpoch_keepsTheGrant() {
        updateWith(gateway::incrementEpoch);
        runFor(Duration.ZERO);

        assertThat(listener.bootstrapEpochs).containsExactly(1L, 2L);
        assertThat(gateway.incarnations(7)).containsOnly(session.registration().incarnation());
    }

    @Test
    void aMember_updatesBeforeItHasRegistered_andRepeatsAnUpdateThatARestoreHasUndone() throws Exception {
        session.close();
        gateway.fail();
        ClusterMember member = client.join(step(0));
        member.update(step(1));
        gateway.recover();
        member.awaitView(view -> view.find(7).isPresent(), Eventually.TIMEOUT);
        await().until(() -> listedStep() == 1);
        gateway.saveSnapshot();
        member.update(step(2));
        await().until(() -> listedStep() == 2);
        await().until(() ->
                member.view().orElseThrow().nodes().get(7).metadata().containsValue("2"));

        gateway.restoreSnapshot();

        await().until(() -> listedStep() == 2);
    }
}

package io.rollcall.client.internal.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.ManualScheduler;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.internal.connection.DueCheck;
import io.rollcall.client.internal.connection.DueCheck.Answer;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.protocol.RevocationList;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UpdateCheckTest {
    private static final Duration ONE_DAY = Duration.ofDays(1);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<String> reports = new ArrayList<>();
    private final List<List<String>> renewals = new ArrayList<>();
    private String installed = "1";
    private String current = "1";
    private Status failure = Status.UNAVAILABLE;
    private boolean isNodePortUp = true;
    private boolean isEnrollPortUp = true;
    private boolean isWritable = true;
    private boolean isReadable = true;
    private String revocations = "";
    private UpdateCheck check;

    @TempDir
    private Path dir;

    @BeforeEach
    void start() {
        check = new UpdateCheck(
                this::state,
                new RevocationFile(dir),
                () -> isWritable,
                this::report,
                this::renew,
                scheduler,
                new Random(1));
        check.start();
    }

    private EnrollmentState state() {
        if (!isReadable) {
            throw new CredentialsException("enrollment.json is lost");
        }
        return new EnrollmentState(
                "alpha",
                "node/1",
                List.of(),
                List.of(),
                installed,
                Instant.EPOCH,
                Instant.EPOCH,
                Instant.EPOCH,
                Optional.empty(),
                Optional.empty(),
                NodeCredentials.fromDirectory(Path.of("node")),
                Optional.empty());
    }

    private Answer report(EnrollmentState state, ByteString revocationsSha256) {
        if (!isNodePortUp) {
            throw Failures.from(failure);
        }
        reports.add(state.version());
        return answerTo(state.version(), revocationsSha256);
    }

    private Answer answerTo(String version, ByteString revocationsSha256) {
        return new Answer(
                version.equals(current) ? List.of() : List.of("new:8091"),
                Optional.of(revocations)
                        .filter(text -> !ByteString.copyFrom(
                                        RevocationList.parse(text).sha256())
                                .equals(revocationsSha256)));
    }

    private void renew(List<String> addresses) {
        renewals.add(addresses);
        if (!isEnrollPortUp) {
            throw new EnrollmentException("unreachable", true, "down", null);
        }
        installed = current;
    }

    private void run(int checks) {
        for (int i = 0; i < checks; i++) {
            assertThat(scheduler.delay()).isBetween(Duration.ofSeconds(30), Duration.ofSeconds(45));
            scheduler.runNext();
        }
    }

    @Test
    void aChange_causesOneRenewalAtTheNewAddress_whichIsReportedSoon() {
        run(2);
        current = "2";
        run(1);
        assertThat(scheduler.delay()).isEqualTo(Duration.ofSeconds(15));
        scheduler.runNext();
        run(1);

        assertThat(reports).containsExactly("1", "1", "1", "2", "2");
        assertThat(renewals).containsExactly(List.of("new:8091"));
    }

    @Test
    void aRevocation_isStoredWithoutARenewal_andALostOrDamagedListIsFetchedAgain() throws IOException {
        Path file = dir.resolve("revoked.txt");
        run(1);
        assertThat(dir).isEmptyDirectory();

        revocations = "key stolen\n";
        run(1);
        assertThat(file).hasContent(revocations);
        for (byte[] damage : List.of(new byte[0], new byte[] {-1}, new byte[2 << 20])) {
            Files.write(file, damage);
            run(1);
            assertThat(file).hasContent(revocations);
        }

        isNodePortUp = false;
        run(1);
        assertThat(file).hasContent(revocations);
        assertThat(renewals).isEmpty();
    }

    /** Answers a check that a heartbeat carries, as the gateway would. */
    private void answer(DueCheck due) {
        due.onAnswer().accept(answerTo(due.version(), due.revocationsSha256()));
        assertThat(check.within(ONE_DAY)).as("a second heartbeat").isEmpty();
        assertThat(scheduler.delay()).isZero();
        scheduler.runNext();
    }

    /** Lets the time pass until a heartbeat can carry the next check, and returns that check. */
    private DueCheck awaitDueCheck() {
        scheduler.sleep(scheduler.delay().minusSeconds(5));
        return check.within(Duration.ofSeconds(5)).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"6, 5, false", "5, 5, true", "0, 5, true", "20, 33, true", "21, 3600, false"})
    void aHeartbeat_carriesTheCheck_onlyIfTheNextOneCouldBeTooLate(int dueIn, int nextHeartbeat, boolean carries) {
        scheduler.sleep(scheduler.delay().minusSeconds(dueIn));

        assertThat(check.within(Duration.ofSeconds(nextHeartbeat)).isPresent()).isEqualTo(carries);
    }

    @Test
    void aCheckInAHeartbeat_replacesTheCall_butNotTheReportOfARenewal() {
        answer(awaitDueCheck());
        current = "2";
        answer(awaitDueCheck());
        assertThat(renewals).containsExactly(List.of("new:8091"));
        assertThat(reports).isEmpty();

        assertThat(check.within(ONE_DAY))
                .as("other processes need time to reload the files")
                .isEmpty();
        assertThat(scheduler.delay()).isEqualTo(Duration.ofSeconds(15));
        scheduler.runNext();
        assertThat(reports).containsExactly("2");
        assertThat(awaitDueCheck().version()).isEqualTo("2");
    }

    @Test
    void aCheckInAnUnansweredHeartbeat_remainsDue_andFindsAMovedPortAtTheSecondFailure() {
        isNodePortUp = false;
        for (int expected : List.of(0, 1)) {
            awaitDueCheck();
            run(1);
            assertThat(renewals).hasSize(expected);
        }
    }

    @Test
    void aLateAnswerInAHeartbeat_causesNoSecondRenewal() {
        current = "2";
        DueCheck late = awaitDueCheck();
        run(1);
        answer(late);

        assertThat(renewals).hasSize(1);
        assertThat(scheduler.delay()).isEqualTo(Duration.ofSeconds(15));
    }

    @Test
    void anAnswerInAHeartbeat_endsASeriesOfFailures() {
        isNodePortUp = false;
        run(1);
        answer(awaitDueCheck());
        run(1);

        assertThat(renewals).isEmpty();
    }

    @Test
    void aHeartbeat_carriesNoCheck_ifTheDirectoryIsReadOnlyOrUnreadable() {
        isWritable = false;
        current = "2";
        answer(awaitDueCheck());
        assertThat(renewals).isEmpty();
        scheduler.sleep(scheduler.delay());
        assertThat(check.within(ONE_DAY)).isEmpty();

        isWritable = true;
        current = "1";
        run(1);
        awaitDueCheck();
        isReadable = false;
        assertThat(check.within(ONE_DAY)).isEmpty();
    }

    @Test
    void aFailedRenewal_waitsForTheNextCheck() {
        current = "2";
        isEnrollPortUp = false;
        run(20);

        assertThat(renewals).hasSize(20);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 20})
    void aSlowGateway_causesNoRenewalForTenChecks_evenAfterAnOutage(int checksDuringOutage) {
        isNodePortUp = false;
        isEnrollPortUp = false;
        run(checksDuringOutage);
        renewals.clear();

        isEnrollPortUp = true;
        failure = Status.DEADLINE_EXCEEDED;
        run(10);
        assertThat(renewals).isEmpty();
        isEnrollPortUp = false;
        run(11);
        assertThat(renewals).as("another server may have taken the port").hasSize(1);
    }

    /** The interceptor produces the timeout that a firewall would cause at a closed port. */
    @ParameterizedTest
    @CsvSource({"true, DEADLINE_EXCEEDED", "false, UNAVAILABLE"})
    void aTimeout_isReportedOnlyIfAPortIsOpen(boolean isOpen, String code) throws IOException {
        ClientInterceptor timeout = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return next.newCall(method, options.withDeadlineAfter(0, TimeUnit.SECONDS));
            }
        };
        try (ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                GatewayClient client = GatewayClient.builder()
                        .target("127.0.0.1:" + (isOpen ? listener.getLocalPort() : TestPorts.reserve()))
                        .plaintextForTests(1)
                        .intercept(timeout)
                        .build()) {
            assertThatThrownBy(() -> UpdateCheck.report(client, state(), ByteString.EMPTY))
                    .isInstanceOfSatisfying(
                            GatewayException.class, e -> assertThat(e.code()).isEqualTo(code));
        }
    }

    @Test
    void anUnavailableNodePort_causesARenewalAtTheSecondCheck_andThenAtEveryEighth() {
        for (int outage = 0; outage < 2; outage++) {
            isNodePortUp = false;
            run(1);
            assertThat(renewals).isEmpty();
            run(8);
            assertThat(renewals).hasSize(1);
            run(1);
            assertThat(renewals).hasSize(2);
            renewals.clear();
            isNodePortUp = true;
            run(1);
        }
    }
}

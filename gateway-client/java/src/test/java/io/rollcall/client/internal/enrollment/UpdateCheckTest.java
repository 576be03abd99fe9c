package io.rollcall.client.internal.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.ManualScheduler;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UpdateCheckTest {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<String> reports = new ArrayList<>();
    private final List<List<String>> renewals = new ArrayList<>();
    private String installed = "1";
    private String current = "1";
    private Status failure = Status.UNAVAILABLE;
    private boolean isNodePortUp = true;
    private boolean isEnrollPortUp = true;

    @BeforeEach
    void start() {
        new UpdateCheck(this::state, () -> true, this::report, this::renew, scheduler, new Random(1)).schedule();
    }

    private EnrollmentState state() {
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

    private List<String> report(EnrollmentState state) {
        if (!isNodePortUp) {
            throw Failures.from(failure);
        }
        reports.add(state.version());
        return state.version().equals(current) ? List.of() : List.of("new:8091");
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
            assertThatThrownBy(() -> UpdateCheck.report(client, state()))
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

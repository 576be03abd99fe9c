package io.rollcall.client.internal.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.CredentialsException;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.ManualScheduler;
import io.rollcall.client.NodeCredentials;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when credentials with a lifetime of one hour are renewed. All times are in seconds since the start. */
class RenewerTest {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<Double> attempts = new ArrayList<>();
    private final List<EnrollmentState> notified = new ArrayList<>();
    private long wallClockStep;
    private boolean isWritable = true;
    private RuntimeException failure;
    private String damage;
    private EnrollmentState stored = issue();

    private Instant now() {
        return Instant.EPOCH.plusSeconds(1_800_000_000 + wallClockStep).plusNanos(scheduler.nanoTime());
    }

    private double elapsed() {
        return scheduler.nanoTime() / 1e9;
    }

    private EnrollmentState issue() {
        return new EnrollmentState(
                "alpha",
                "node/1",
                List.of("gateway:8090"),
                List.of("gateway:8091"),
                "1",
                now().plusSeconds(1800),
                now().minusSeconds(60),
                now().plusSeconds(3600),
                Optional.empty(),
                Optional.empty(),
                NodeCredentials.fromDirectory(Path.of("issued-" + attempts.size())),
                Optional.ofNullable(damage));
    }

    private Renewer create() {
        Consumer<List<String>> renewal = _ -> {
            attempts.add(elapsed());
            if (failure != null) {
                throw failure;
            }
            stored = issue();
        };
        InstantSource clock = this::now;
        return new Renewer(
                () -> stored, () -> isWritable, renewal, clock.withZone(ZoneOffset.UTC), scheduler, new Random(1));
    }

    private Renewer start() {
        Renewer renewer = create();
        renewer.renewIfInvalid();
        renewer.start(
                new RenewalListener() {
                    @Override
                    public void renewed(EnrollmentState state) {
                        notified.add(state);
                    }
                },
                false);
        return renewer;
    }

    private void runUntil(double seconds) {
        while (elapsed() < seconds) {
            scheduler.runNext();
        }
    }

    @Test
    void aSuspendedMachine_renewsWhenItResumes() {
        start();
        wallClockStep = 2000;
        runUntil(10);
        assertThat(attempts).hasSize(1);
    }

    @Test
    void aClockThatIsSetBack_doesNotDelayTheRenewal() {
        start();
        runUntil(1700);
        assertThat(attempts).isEmpty();
        wallClockStep = -1500;
        runUntil(1810);
        assertThat(attempts).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failures_areRetriedEachMinute_andSoonerNearTheExpiry(boolean isTransient) {
        failure = new EnrollmentException("test", isTransient, "failed", null);
        start();
        runUntil(5000);
        List<Double> gaps = new ArrayList<>();
        for (int i = 1; i < attempts.size(); i++) {
            gaps.add(attempts.get(i) - attempts.get(i - 1));
        }
        assertThat(gaps).allMatch(gap -> gap > 0.1 && gap <= 60).hasSizeLessThan(400);
        assertThat(gaps.stream().filter(gap -> gap > 30).map(Math::round).distinct())
                .as("jitter")
                .hasSizeGreaterThan(5);
        assertThat(attempts).filteredOn(time -> time > 3580 && time < 3600).hasSizeGreaterThan(5);

        failure = null;
        runUntil(isTransient ? 5020 : 5070);
        assertThat(notified).hasSize(1);
    }

    @Test
    void anUnexpectedException_doesNotStopTheRenewals() {
        failure = new IllegalStateException("bug");
        start();
        runUntil(1900);
        assertThat(attempts).hasSizeGreaterThan(1);
    }

    @Test
    void aRenewalByAnotherProcess_isAdopted() {
        start();
        runUntil(1000);
        stored = issue();
        runUntil(2700);
        assertThat(notified).containsExactly(stored);
        assertThat(attempts).isEmpty();
    }

    @Test
    void aReadOnlyDirectory_isOnlyRead() {
        isWritable = false;
        wallClockStep = 5000;
        Renewer renewer = start();
        assertThat(renewer.onRefused(stored)).isFalse();
        runUntil(100);
        stored = issue();
        runUntil(120);
        assertThat(attempts).isEmpty();
        assertThat(notified).containsExactly(stored);
    }

    @Test
    void refusals_causeOneImmediateRenewalPerMinute() {
        Renewer renewer = start();
        assertThat(renewer.onRefused(stored)).isTrue();
        assertThat(renewer.requestedRenewal()).isNotDone();
        scheduler.runNext();
        assertThat(renewer.requestedRenewal()).isDone();
        assertThat(attempts).containsExactly(0.0);

        assertThat(renewer.onRefused(stored)).isFalse();
        runUntil(60);
        assertThat(renewer.onRefused(stored)).isTrue();
    }

    @Test
    void aRefusalAfterARenewal_isAttributedToALaggingGateway_onlyBriefly() {
        Renewer renewer = start();
        assertThat(renewer.isGatewayLagPlausible()).isFalse();
        renewer.onRefused(stored);
        runUntil(1);
        assertThat(renewer.isGatewayLagPlausible()).isTrue();

        runUntil(20);
        assertThat(renewer.onRefused(stored)).isFalse();
        assertThat(renewer.isGatewayLagPlausible()).isFalse();
    }

    @Test
    void atTheStart_onlyInvalidCredentialsAreRenewed_andOnlyARefusalIsThrown() {
        wallClockStep = 2000;
        start().close();
        assertThat(attempts).isEmpty();
        assertThat(scheduler.delay()).isGreaterThanOrEqualTo(Duration.ofSeconds(5));
        assertThat(scheduler.isIdle()).isTrue();

        wallClockStep = 4000;
        failure = new EnrollmentException("unreachable", true, "down", null);
        assertThat(start().lastFailure()).isPresent();
        failure = EnrollmentFailures.permanent("identity_revoked", "revoked");
        assertThatThrownBy(this::start).isSameAs(failure);
    }

    @Test
    void damage_causesARenewal_whoseRetryDelaySurvivesFurtherChanges() {
        start();
        damage = "a link is missing";
        failure = new CredentialsException("cannot replace the link");
        while (elapsed() < 25) {
            stored = issue();
            scheduler.runNext();
        }
        assertThat(attempts).hasSize(1);
        assertThat(notified).isEmpty();

        damage = null;
        failure = null;
        runUntil(200);
        assertThat(attempts).hasSize(2);
        assertThat(notified).containsExactly(stored);
    }

    @Test
    void credentialsThatWereReadDuringARepair_areRenewedAfterARefusal() {
        Renewer renewer = start();
        damage = "a link is missing";
        EnrollmentState refused = issue();
        damage = null;

        assertThat(renewer.onRefused(refused)).isTrue();
        scheduler.runNext();

        assertThat(attempts).hasSize(1);
    }
}

package io.rollcall.server.admin.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.view.CertificateValidity;
import io.rollcall.server.admin.viewer.RoleBindings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpiringCertificatesTest {
    @ParameterizedTest
    @CsvSource({"365, 31, 0", "365, 29, 1", "45, 16, 0", "45, 14, 1", "10, 8, 0", "10, 6, 1", "365, -1, 1"})
    void aCertificate_isListedFromTheStartOfItsWarningPeriod(int lifetimeDays, int daysLeft, int listed) {
        Instant end = Instant.EPOCH.plus(Duration.ofDays(daysLeft));
        CertificateValidity certificate =
                new CertificateValidity("alpha", "CN=alpha", "1f", end.minus(Duration.ofDays(lifetimeDays)), end);
        SecurityModel model = new SecurityModel(
                List.of(certificate),
                List.of(),
                RoleBindings.NONE,
                Set.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                Instant.EPOCH);

        assertThat(model.expiring()).hasSize(listed);
    }
}

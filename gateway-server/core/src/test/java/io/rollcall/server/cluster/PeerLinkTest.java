package io.rollcall.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusalStatus;
import io.rollcall.server.failure.RefusedException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node once got PERMISSION_DENIED because its gateway was off the record for a moment. */
class PeerLinkTest {
    @ParameterizedTest
    @CsvSource({
        "NOT_PERMITTED, STANDBY",
        "CERTIFICATE_REQUIRED, STANDBY",
        "CREDENTIAL_WITHDRAWN, STANDBY",
        "TOO_MANY_NODES, TOO_MANY_NODES",
        "SESSION_ENDED, SESSION_ENDED"
    })
    void aRefusalOfThisGateway_isNotBlamedOnItsCaller(Refusal sent, Refusal passed) {
        StatusRuntimeException refused = RefusalStatus.of(sent.because("in a test"));
        assertThat(PeerLink.refusal(refused.getStatus(), refused.getTrailers()))
                .map(RefusedException::refusal)
                .hasValue(passed);
    }
}

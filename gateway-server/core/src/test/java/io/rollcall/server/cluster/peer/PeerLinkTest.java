package io.rollcall.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.base.error.RefusedException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A gateway forwards a node's call to the namespace's owner, and the owner refuses the forwarding gateway's
 * credentials. Verifies that the node then gets a retryable error instead of PERMISSION_DENIED, because the forwarding
 * gateway's membership record may be missing from etcd only briefly.
 */
class PeerLinkTest {
    @ParameterizedTest
    @CsvSource({
        "NOT_PERMITTED, NOT_OWNER",
        "CERTIFICATE_REQUIRED, NOT_OWNER",
        "CREDENTIAL_REVOKED, NOT_OWNER",
        "TOO_MANY_NODES, TOO_MANY_NODES",
        "SESSION_ENDED, SESSION_ENDED"
    })
    void aRefusalOfTheGatewaysOwnCredentials_isRelayedAsNotOwner(Refusal sent, Refusal relayed) {
        StatusRuntimeException refused = RefusalStatus.of(sent.because("in a test"));
        assertThat(PeerLink.refusal(refused.getStatus(), refused.getTrailers()))
                .map(RefusedException::refusal)
                .hasValue(relayed);
    }
}

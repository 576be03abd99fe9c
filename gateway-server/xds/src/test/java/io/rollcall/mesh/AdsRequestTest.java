package io.rollcall.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.rpc.Status;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusedException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a client may ask for, and what is kept of it. */
class AdsRequestTest {
    private static DiscoveryRequest.Builder endpoints(List<String> names) {
        return DiscoveryRequest.newBuilder()
                .setTypeUrl(ResourceType.ENDPOINTS.url())
                .addAllResourceNames(names);
    }

    @Test
    void tooManyNames_orTooLongOnes_areRefused() {
        List<String> most = Collections.nCopies(AdsRequest.MOST_NAMES, "x".repeat(139));
        AdsRequest request = AdsRequest.of(endpoints(most).build());
        assertThat(request.names()).isEqualTo(most);
        assertThat(request.heldBytes()).isGreaterThan(100L * 139);
        assertRefused(endpoints(most).addResourceNames("x"), "resource_names: 101 names (expected: at most 100)");
        assertRefused(endpoints(List.of("x".repeat(140))), "resource_names: one of 140 characters (expected: 1..139)");
        assertRefused(endpoints(List.of("")), "resource_names: one of 0 characters (expected: 1..139)");
    }

    @Test
    void otherTypes_areRefused() {
        assertThatThrownBy(() -> AdsRequest.of(DiscoveryRequest.newBuilder()
                        .setTypeUrl("type.googleapis.com/envoy.service.runtime.v3.Runtime")
                        .build()))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("type_url");
    }

    private static void assertRefused(DiscoveryRequest.Builder request, String message) {
        assertThatThrownBy(() -> AdsRequest.of(request.build()))
                .isInstanceOfSatisfying(RefusedException.class, refused -> assertThat(refused.refusal())
                        .isEqualTo(Refusal.BAD_FIELD))
                .hasMessage(message);
    }

    @Test
    void aNonceMakesItAnAnswer_andAnErrorARejection_whoseReasonIsCut() {
        DiscoveryRequest.Builder request = endpoints(List.of("raft"));
        assertThat(AdsRequest.of(request.build()).isAnswer()).isFalse();
        AdsRequest accepted = AdsRequest.of(request.setResponseNonce("7").build());
        assertThat(accepted.isAnswer()).isTrue();
        assertThat(accepted.rejection()).isEmpty();
        request.setErrorDetail(Status.newBuilder().setMessage("a\n" + "b".repeat(1_000)));
        assertThat(AdsRequest.of(request.build()).rejection()).hasValue("a?" + "b".repeat(298) + "…");
    }
}

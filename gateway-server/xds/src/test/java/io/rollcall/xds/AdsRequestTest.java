package io.rollcall.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.rpc.Status;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how {@link AdsRequest} validates an xDS discovery request, and which of the request's fields it keeps. */
class AdsRequestTest {
    private static DiscoveryRequest.Builder endpoints(List<String> names) {
        return DiscoveryRequest.newBuilder()
                .setTypeUrl(ResourceType.ENDPOINTS.url())
                .addAllResourceNames(names);
    }

    @Test
    void tooManyOrTooLongNames_areRefused() {
        List<String> maxNames = Collections.nCopies(AdsRequest.MAX_NAMES, "x".repeat(139));
        AdsRequest request = AdsRequest.of(endpoints(maxNames).build());
        assertThat(request.names()).isEqualTo(maxNames);
        assertThat(request.retainedBytes()).isGreaterThan(100L * 139);
        assertRefused(endpoints(maxNames).addResourceNames("x"), "resource_names: 101 names (expected: at most 100)");
        assertRefused(
                endpoints(List.of("x".repeat(140))),
                "resource_names: a name has 140 characters (expected: from 1 to 139)");
        assertRefused(endpoints(List.of("")), "resource_names: a name has 0 characters (expected: from 1 to 139)");
    }

    @Test
    void aRequestForAnUnknownType_retainsNothing() {
        AdsRequest request = AdsRequest.of(endpoints(List.of("x".repeat(1000)))
                .setTypeUrl("type.googleapis.com/envoy.service.runtime.v3.Runtime")
                .build());
        assertThat(request.type()).isEmpty();
        assertThat(request.retainedBytes()).isZero();
    }

    @Test
    void aRequestWithoutAType_isRefused() {
        assertRefused(DiscoveryRequest.newBuilder(), "type_url: missing (required in every request on an ADS stream)");
    }

    private static void assertRefused(DiscoveryRequest.Builder request, String message) {
        assertThatThrownBy(() -> AdsRequest.of(request.build()))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.BAD_FIELD))
                .hasMessage(message);
    }

    @Test
    void aNonceMarksAnAck_andAnErrorDetailIsSanitizedAndTruncated() {
        DiscoveryRequest.Builder request = endpoints(List.of("raft"));
        assertThat(AdsRequest.of(request.build()).hasNonce()).isFalse();
        AdsRequest accepted = AdsRequest.of(request.setResponseNonce("7").build());
        assertThat(accepted.hasNonce()).isTrue();
        assertThat(accepted.errorDetail()).isEmpty();
        request.setErrorDetail(Status.newBuilder().setMessage("a\n" + "b".repeat(1_000)));
        assertThat(AdsRequest.of(request.build()).errorDetail()).hasValue("a?" + "b".repeat(298) + "…");
    }
}

package io.rollcall.server.tenant.enroll;

import static io.rollcall.server.tenant.enroll.SignedRequests.HEADER;
import static io.rollcall.server.tenant.enroll.SignedRequests.KEY;
import static io.rollcall.server.tenant.enroll.SignedRequests.NOW;
import static io.rollcall.server.tenant.enroll.SignedRequests.PAYLOAD;
import static io.rollcall.server.tenant.enroll.SignedRequests.jwk;
import static io.rollcall.server.tenant.enroll.SignedRequests.sign;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.util.Base64URL;
import io.rollcall.issuer.Keys;
import io.rollcall.server.access.token.TokenVerifier;
import io.rollcall.server.base.identity.IdentityName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EnrollmentRequestTest {
    @Test
    void aValidRequest_yieldsItsKeyAndProof() throws Exception {
        assertThat(EnrollmentRequest.parse(sign(HEADER, PAYLOAD) + "\n", NOW))
                .isEqualTo(new EnrollmentRequest(
                        KEY.getPublic(),
                        "alpha",
                        new EnrollmentRequest.RenewalProof(IdentityName.node(3)),
                        0,
                        null,
                        null));
    }

    @Test
    void e1_aRequestForAnotherHoldersKey_isRefused() throws Exception {
        assertMalformed(sign(HEADER.replace(jwk(KEY), jwk(Keys.generate())), PAYLOAD), "the signature does not match");
    }

    @ParameterizedTest
    @CsvSource({"ES256,ES384", "rollcall-enroll+jwt,JWT", "jwk,key"})
    void anotherHeader_isRefused(String valid, String invalid) throws Exception {
        assertMalformed(sign(HEADER.replace(valid, invalid), PAYLOAD), "the header must have");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rollcall-enrollment | rollcall-gateway             | claim aud
            alpha               | al/pha                       | claim namespace
            iat                 | exp                          | claim iat
            identity            | subject                      | exactly one of
            "identity"          | "join_token":{},"identity"   | exactly one of
            "identity"          | "aud":"other","identity"     | duplicate claims
            "identity"          | "name":"web 1","identity"    | claim name
            "identity"          | "name":"","identity"         | claim name
            "identity"          | "name":7,"identity"          | claim name
            identity            | join_token                   | the proof has the wrong form
            node/3              | node/03                      | invalid node id
            node/3              | node/2147483648              | invalid node id
            node/3              | operator/a/b                 | invalid operator name
            """)
    void anInvalidClaim_isNamed(String valid, String invalid, String problem) throws Exception {
        assertMalformed(sign(HEADER, PAYLOAD.replace(valid, invalid)), problem);
    }

    @Test
    void i4_aName_hasAtMost253Characters() throws Exception {
        String named = PAYLOAD.replace("{", "{\"name\":\"%s\",");

        assertThat(EnrollmentRequest.parse(sign(HEADER, named.formatted("n".repeat(253))), NOW)
                        .machineName())
                .hasSize(253);
        assertMalformed(sign(HEADER, named.formatted("n".repeat(254))), "claim name");
    }

    @Test
    void i4_aLongHeader_isRefused_althoughItIsValid() throws Exception {
        String withKid = HEADER.replaceFirst("\\{", "{\"kid\":\"%s\",");
        assertThat(EnrollmentRequest.parse(sign(withKid.formatted("k".repeat(400)), PAYLOAD), NOW)
                        .namespace())
                .isEqualTo("alpha");
        assertMalformed(sign(withKid.formatted("k".repeat(800)), PAYLOAD), "the encoded header is longer than 1024");
    }

    /** The key is incomplete, so an attempt to parse it would cause another error. */
    @Test
    void i4_aKeyInTheHeaderOfAPodsToken_isRefusedWithoutBeingParsed() {
        String token = Base64URL.encode("{\"alg\":\"ES256\",\"jwk\":{}}") + ".e30.AA";
        assertThatThrownBy(() -> TokenVerifier.signedClaims(token, () -> null))
                .hasMessageContaining("jwk are not supported");
    }

    private static void assertMalformed(String request, String problem) {
        assertThatThrownBy(() -> EnrollmentRequest.parse(request, NOW))
                .hasMessageContaining(problem)
                .hasFieldOrPropertyWithValue("reason", EnrollmentRefusedException.Reason.MALFORMED_REQUEST);
    }
}

package io.rollcall.server.tenant.enroll;

import static io.rollcall.server.tenant.enroll.SignedRequests.HEADER;
import static io.rollcall.server.tenant.enroll.SignedRequests.KEY;
import static io.rollcall.server.tenant.enroll.SignedRequests.NOW;
import static io.rollcall.server.tenant.enroll.SignedRequests.PAYLOAD;
import static io.rollcall.server.tenant.enroll.SignedRequests.sign;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import com.nimbusds.jose.JOSEException;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

/**
 * Fuzzes the parsers of enrollment requests and join tokens. Any input must either parse or get one of Rollcall's own
 * errors. A normal run replays the stored inputs. Set {@code JAZZER_FUZZ=1} to generate new ones.
 */
@Tag("fuzz")
class EnrollmentFuzzTest {
    private static final String TOKEN = new JoinToken(
                    List.of(new HostPort("gateway.example.org", 8091)),
                    "alpha",
                    "p".repeat(43),
                    Optional.of(new JoinToken.Secret("i".repeat(12), "s".repeat(43))))
            .format();

    @FuzzTest(maxDuration = "1m")
    void bodies(FuzzedDataProvider data) {
        assertThatThrownBy(() -> EnrollmentRequest.parse(data.consumeRemainingAsString(), NOW))
                .isInstanceOf(EnrollmentRefusedException.class);
    }

    /** Anyone can sign a request, so the header and the claims are as untrusted as the body. */
    @FuzzTest(maxDuration = "1m")
    void signedRequests(FuzzedDataProvider data) throws JOSEException {
        String request = data.consumeBoolean() ? sign(edit(HEADER, data), PAYLOAD) : sign(HEADER, edit(PAYLOAD, data));
        try {
            EnrollmentRequest parsed = EnrollmentRequest.parse(request, NOW);
            assertThat(parsed.key()).isEqualTo(KEY.getPublic());
            assertThat(NamespaceName.parse(parsed.namespace())).isPresent();
        } catch (EnrollmentRefusedException e) {
            assertThat(e.getMessage()).matches("[ -~]{20,250}");
        }
    }

    @FuzzTest(maxDuration = "1m")
    void joinTokens(FuzzedDataProvider data) {
        JoinToken parsed;
        try {
            parsed = JoinToken.parse(edit(TOKEN, data));
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageContaining("join token").hasMessageNotContaining("ssss");
            return;
        }
        assertThat(JoinToken.parse(parsed.format())).isEqualTo(parsed);
    }

    /** Replaces any part of a valid text, so that the fuzzer gets past the first checks. */
    private static String edit(String valid, FuzzedDataProvider data) {
        int start = data.consumeInt(0, valid.length());
        int end = data.consumeInt(start, valid.length());
        return valid.substring(0, start) + data.consumeRemainingAsString() + valid.substring(end);
    }
}

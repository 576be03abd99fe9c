package io.rollcall.server.tenant.jointoken;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinTokenOptionsTest {
    @ParameterizedTest
    @CsvSource({
        ",             ,    1,    1,  false, ''",
        ",             ,    1000, 24, true,  ' --uses 1000 --lifetime 1d --ephemeral'",
        ",             0-7, 8,    1,  false, ' --node-ids 0-7 --uses 8'",
        "node/3,       ,    1,    2,  false, ' --node-id 3 --lifetime 2h'",
        "operator/ana, ,    1,    1,  false, ' --operator ana'",
        "reader/ci,    ,    1,    1,  false, ' --reader ci'"
    })
    void theArguments_repeatEveryOptionButTheDescription(
            String identity, String range, int uses, int hours, boolean isEphemeral, String expected) {
        NodeIdRange ids = range == null ? NodeIdRange.DEFAULT : NodeIdRange.parse(range);
        JoinTokenOptions options = new JoinTokenOptions(
                identity == null ? null : IdentityName.parse(identity),
                identity == null ? ids : null,
                uses,
                Duration.ofHours(hours),
                isEphemeral,
                "private");

        assertThat(options.asArguments()).isEqualTo(expected);
    }
}

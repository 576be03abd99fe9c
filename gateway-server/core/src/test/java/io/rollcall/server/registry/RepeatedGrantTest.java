package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when node 1, which has the grant, gets it again with a repeated registration (B1). */
class RepeatedGrantTest {

    @ParameterizedTest(name = "incarnation {0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            0  | nothing                               | true
            0  | heartbeat                             | true
            0  | second node                           | true
            0  | second node, retry, retry             | true
            0  | heartbeat, second node                | false
            0  | second node, heartbeat                | false
            0  | heartbeat, 1 leads                    | false
            0  | second node, 2 leads                  | false
            0  | heartbeat, second node, reset, retry, second node | true
            11 | heartbeat, second node, 2 leads       | true
            """)
    void b1_aConfirmedGrant_isRepeatedOnlyIfItsReplyMayHaveBeenLost(
            long incarnation, String history, boolean expected) {
        for (BootstrapPolicy policy : BootstrapPolicy.values()) {
            SynchronousNamespace alpha = new SynchronousNamespace();
            alpha.policy = policy;
            alpha.register(1, incarnation);
            for (String step : history.split(", ", -1)) {
                play(alpha, step, incarnation);
            }

            assertThat(alpha.register(1, incarnation).isBootstrapNode())
                    .as("%s", policy)
                    .isEqualTo(expected);
        }
    }

    private static void play(SynchronousNamespace alpha, String step, long incarnation) {
        switch (step) {
            case "nothing" -> {}
            case "retry" -> alpha.register(1, incarnation);
            case "second node" -> alpha.register(2, 0);
            case "1 leads" -> alpha.report(1, incarnation, 1, 0);
            case "2 leads" -> alpha.report(2, 0, 2, 0);
            case "reset" -> alpha.reset(true, 0);
            case "heartbeat" -> {
                Session session = alpha.state().live(NodeId.of(1)).orElseThrow().session();
                alpha.decide(new RecordGrantReceipt(session, alpha.now));
            }
            default -> throw new AssertionError(step);
        }
    }
}

package io.rollcall.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Revision;
import io.rollcall.client.Stats;
import io.rollcall.client.testing.FakeGateway;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class FormatsTest {
    @Test
    void suspectedNodes_areNotCountedAsActive() {
        Stats stats = new Stats(
                9,
                5,
                2,
                4,
                OptionalInt.empty(),
                0,
                true,
                "once",
                Duration.ZERO,
                new Revision("registry", 0, 1, 1),
                Duration.ZERO);

        assertThat(Formats.activeCount(stats)).isEqualTo(3);
    }

    @Test
    void refusedCredentials_areNotReportedAsAnUnavailableGateway() {
        try (FakeGateway gateway = FakeGateway.start();
                GatewayClient client = gateway.client(1)) {
            gateway.fail();
            assertThat(Formats.outage(assertThrows(GatewayException.class, client::nodes)))
                    .startsWith("gateway unavailable");
            gateway.recover();
            gateway.refuse(Status.Code.UNAUTHENTICATED, "CREDENTIAL_REVOKED");
            assertThat(Formats.outage(assertThrows(GatewayException.class, client::nodes)))
                    .startsWith("action needed");
        }
    }

    @Test
    void json_isPrintableAscii() {
        assertThat(Json.line(Map.of("zone", "ü\177"))).isEqualTo("{\"zone\":\"\\u00FC\\u007F\"}");
    }
}

package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.GatewayClient;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that already have an ID, and enroll with a join token for a range. */
@Tag("e2e")
class RequestedIdIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    @TempDir
    private Path dir;

    private String token;

    @BeforeEach
    void createToken() throws Exception {
        EnrollingGateway gateway = new EnrollingGateway(EXTENSION.gateway());
        token = gateway.token(gateway.newNamespace(), 2).format();
    }

    @Test
    void e1_aClient_getsItsNodeIdOrAdvice() {
        assertThat(enroll("seven", 7)).isEqualTo(7);

        assertThatThrownBy(() -> enroll("seven", 8)).hasMessageContaining("its own directory");
        assertThatThrownBy(() -> enroll("other", 0)).hasMessageContainingAll("does not permit", "--node-id 0");
        assertThatThrownBy(() -> enroll("other", 7)).hasMessageContainingAll("another key", "--node-id 7");
        assertThat(enroll("other", 5)).isEqualTo(5);
    }

    private int enroll(String directory, int nodeId) {
        try (GatewayClient client = GatewayClient.builder()
                .enroll(token, dir.resolve(directory))
                .nodeId(nodeId)
                .build()) {
            return client.nodeId().orElseThrow();
        }
    }
}

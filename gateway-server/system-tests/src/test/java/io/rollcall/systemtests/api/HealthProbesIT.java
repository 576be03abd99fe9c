package io.rollcall.systemtests.api;

import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.ConsoleProbes;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the liveness and readiness probes while the gateway is healthy, while its store is failing, and during a
 * graceful shutdown.
 */
@Tag("e2e")
class HealthProbesIT {
    @TempDir
    private Path dir;

    @Test
    void d3_whileTheStoreFails_theGatewayIsLive_butNotReady() throws Exception {
        StoreFaults faults = new StoreFaults();
        try (InProcessGateway gateway =
                        GatewayBuilder.in(dir).wrapStore(faults::wrap).start();
                MemberChannel channel = node(gateway, 1)) {
            ConsoleProbes probes = new ConsoleProbes(gateway);
            assertThat(probes.live()).isEqualTo("200 ok");
            assertThat(probes.ready()).isEqualTo("200 ok");

            faults.setFailing(true);
            assertThatThrownBy(() -> register(channel, 1, 1))
                    .extracting(LongLivedClient::reason)
                    .isEqualTo("UNAVAILABLE STORE_UNAVAILABLE");
            assertThat(probes.ready()).isEqualTo("503 not ready");
            assertThat(probes.live()).isEqualTo("200 ok");

            faults.setFailing(false);
            await("the gateway to recover").until(() -> probes.ready().equals("200 ok"));
            assertThat(register(channel, 1, 1).getStatus()).isEqualTo("registered");
        }
    }

    @Test
    void whileDraining_theGatewayIsLive_butNotReady() {
        // A gateway that is shutting down waits at most five seconds for open calls to complete. If the test machine
        // stalls for longer than that, the gateway stops before the probe connects, so retry the whole scenario.
        String live = await("a probe while the gateway drains")
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(this::probeLivenessWhileDraining, Objects::nonNull);

        assertThat(live).isEqualTo("200 ok");
    }

    private String probeLivenessWhileDraining() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir);
                MemberChannel channel = node(gateway, 1)) {
            ConsoleProbes probes = new ConsoleProbes(gateway);
            assertThat(probes.ready()).isEqualTo("200 ok");
            register(channel, 1, 1);
            HeartbeatStream open = new HeartbeatStream(channel, 1, 1);
            assertThat(open.reply().get().getStatus()).isEqualTo("acknowledged");

            CompletableFuture<Void> shutdown = CompletableFuture.runAsync(gateway::close);
            try {
                await("the gateway to drain").until(() -> probes.ready().equals("503 not ready"));
                return probes.live();
            } finally {
                open.complete();
                shutdown.join();
            }
        }
    }
}

package io.rollcall.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.client.testing.FakeGateway;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("e2e")
class SlowListenerTest {
    @Test
    void aListenerThatBlocks_isLogged_whileItBlocks() {
        CountDownLatch release = new CountDownLatch(1);
        try (ClientLog log = new ClientLog();
                FakeGateway gateway = FakeGateway.start();
                GatewayClient client = gateway.client(7)) {
            try {
                client.watch(_ -> Uninterruptibles.awaitUninterruptibly(release));

                Eventually.await()
                        .untilAsserted(() -> assertThat(log.messages)
                                .anyMatch(line -> line.startsWith("A watch listener has blocked for 3 s")));
            } finally {
                release.countDown();
            }
        }
    }
}

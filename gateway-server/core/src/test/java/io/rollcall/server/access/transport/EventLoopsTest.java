package io.rollcall.server.access.transport;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.net.Network;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class EventLoopsTest {
    private static final Network CLIENT = Network.ofClient(InetAddress.getLoopbackAddress());

    @Test
    void t4_oneCongestedLoop_isABacklog_untilItsHandshakesCanStart() {
        try (EventLoops loops = new EventLoops("test", 2)) {
            EventLoops.Worker worker = loops.nextWorker();
            assertThat(loops.hasHandshakeBacklog()).isFalse();

            worker.loop().execute(() -> {
                for (int i = 0; i <= HandshakeQueue.MAX_OPEN + HandshakeQueue.MAX_UNCONGESTED; i++) {
                    worker.handshakes().start(new FakeSocket(CLIENT, () -> {}));
                }
            });
            loops.whenCaughtUp().join();
            assertThat(loops.hasHandshakeBacklog()).isTrue();

            worker.loop().execute(() -> worker.handshakes().release(CLIENT));
            await().until(() -> !loops.hasHandshakeBacklog());
        }
    }
}

package io.rollcall.server.store.audit;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests streaming to standard output, with a collector that blocks or fails. */
class AuditStreamTest extends AuditTrailFixture {
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    private AuditStream start(OutputStream out, Duration closeTimeout) throws IOException {
        AuditStream stream = new AuditStream(
                log.audit.reader(), new PrintStream(out, false, StandardCharsets.UTF_8), temp, closeTimeout);
        stream.start();
        return stream;
    }

    private List<String> receivedLines() {
        return received.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void newRecords_areStreamedOnceAndInOrder_acrossARestart() throws Exception {
        log.write("alpha", "before streaming was enabled");
        try (AuditStream _ = start(received, Duration.ofMinutes(1))) {
            log.write("alpha", "a");
            await().until(() -> receivedLines().size() == 1);
            log.write("beta", "b");
        }
        log.write("alpha", "not yet streamed when the gateway was killed");
        start(received, Duration.ofMinutes(1)).close();
        assertThat(receivedLines()).isEqualTo(log.texts().subList(1, 4));
    }

    /** If a later release could not read the stored position, it would skip the records that are not streamed yet. */
    @Test
    void theStoredPosition_isRead_andWrittenInTheSameFormat() throws Exception {
        log.write("alpha", "a", "b");
        Path file = Files.writeString(temp.resolve("audit-stdout.position"), "000000000000000001\n");

        start(received, Duration.ofMinutes(1)).close();

        assertThat(receivedLines()).containsExactly(log.texts().get(1));
        assertThat(Files.readString(file)).isEqualTo("000000000000000002\n");
    }

    @Test
    void aBlockedPipe_blocksNeitherWritesNorShutdown_andNothingIsLostOrRepeated() throws Exception {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> broken = new CompletableFuture<>();
        OutputStream pipe = new OutputStream() {
            @Override
            public void write(int character) throws IOException {
                if (!received.toString(StandardCharsets.UTF_8).endsWith("\n")) { // the pipe holds one line
                    received.write(character);
                    return;
                }
                blocked.complete(null);
                broken.join();
                throw new IOException("broken pipe");
            }
        };
        AuditStream stream = start(pipe, Duration.ofMillis(1));
        log.write("alpha", "fits", "a");
        blocked.join();
        log.write("alpha", "b");
        stream.close();
        broken.complete(null);
        start(received, Duration.ofMinutes(1)).close();
        assertThat(receivedLines()).hasSize(3).isEqualTo(log.texts());
    }
}

package io.rollcall.server.base.logging;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogQueueTest {
    private static final int CAPACITY = 4;

    private final Semaphore reader = new Semaphore(0);
    private final List<Character> written = new CopyOnWriteArrayList<>();
    private final LogQueue queue = new LogQueue(new PrintStream(OutputStream.nullOutputStream()) {
        @Override
        public void writeBytes(byte[] entry) {
            reader.acquireUninterruptibly();
            written.add((char) entry[0]);
        }
    });

    /** Writes one large entry for each letter. */
    private void log(String letters) {
        letters.chars().forEach(letter -> {
            byte[] entry = new byte[LogQueue.MAX_BYTES / CAPACITY];
            entry[0] = (byte) letter;
            queue.write(entry, 0, entry.length);
        });
    }

    @BeforeEach
    void overflow() {
        queue.start();
        log("abcdef");
        await().until(reader::hasQueuedThreads);
    }

    @Test
    void entriesThatDoNotFit_areDroppedAndCounted_untilTheReaderReturns() {
        assertThat(queue.droppedEntries()).isEqualTo(2);

        reader.release(100);
        await().until(queue::drain);
        log("g");

        await().until(queue::drain);
        assertThat(written).containsExactly('a', 'b', 'c', 'd', 'g');
    }

    @Test
    void aFatalMessage_isTheNextThatASlowReaderReceives() {
        queue.clearForFatalMessage();
        log("!");
        reader.release(100);

        await().until(queue::drain);
        assertThat(written).containsExactly('a', '!');
        assertThat(queue.droppedEntries()).isEqualTo(5);
    }
}

package io.rollcall.server.tenant.history;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.identity.NamespaceName;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the writes of one kind of {@link HistoryLog}. Each log is stored at most every ten seconds, and the logs that
 * have waited longest come first. Not thread-safe.
 */
public final class WriteQueue {
    /** The time between two calls of {@link #writeDue}. */
    public static final Duration TICK = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(WriteQueue.class);
    private static final Duration WRITE_INTERVAL = Duration.ofSeconds(10);

    /**
     * A network fault can change the logs of all namespaces at once. Those writes must not delay the registry, which uses
     * the same store.
     */
    private static final int MAX_WRITES_PER_TICK = 20;

    private final String subject;
    private final Ticker ticker;
    private final Write write;
    private final Set<NamespaceName> waiting = new LinkedHashSet<>();
    private final Map<NamespaceName, Long> writtenAt = new HashMap<>();

    /** Stores a namespace's log, unless the store is up to date. */
    @FunctionalInterface
    public interface Write {
        void store(NamespaceName namespace) throws IOException;
    }

    /** @param subject what the logs hold, such as "incidents", for messages */
    public WriteQueue(String subject, Ticker ticker, Write write) {
        this.subject = subject;
        this.ticker = ticker;
        this.write = write;
    }

    /** Schedules a write, unless one is scheduled already. Must be called again if that write fails. */
    public void add(NamespaceName namespace) {
        waiting.add(namespace);
    }

    /** Performs the writes that the limits allow now. Blocks while it writes to the store. */
    public void writeDue() {
        writtenAt.values().removeIf(time -> ticker.read() - time >= WRITE_INTERVAL.toNanos());
        writeAll(waiting.stream().filter(name -> !writtenAt.containsKey(name)).limit(MAX_WRITES_PER_TICK));
    }

    /** Performs all scheduled writes regardless of the limits, for a gateway that is stopping. */
    public void flush() {
        writeAll(waiting.stream());
    }

    private void writeAll(Stream<NamespaceName> namespaces) {
        for (NamespaceName namespace : namespaces.toList()) {
            waiting.remove(namespace);
            writtenAt.put(namespace, ticker.read());
            try {
                write.store(namespace);
            } catch (IOException e) {
                log.atInfo()
                        .addKeyValue("namespace", namespace.value())
                        .log("cannot store the {} of {}; will retry: {}", subject, namespace, e.getMessage());
                return; // The other writes would probably wait for the same store.
            }
        }
    }
}

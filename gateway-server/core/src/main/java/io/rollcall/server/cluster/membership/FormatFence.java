package io.rollcall.server.cluster.membership;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.etcd.KeyValue;
import io.rollcall.process.Build;
import io.rollcall.server.store.StorageFormat;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.FormatKey;
import io.rollcall.server.store.etcd.FormatKey.NotRaisedException;
import io.rollcall.server.store.etcd.Requests;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the registry's {@link StorageFormat} once the gateways of an older version have stopped, so that gateways with
 * different formats never run together. With a delay of 30 s:
 *
 * <pre>
 *   time   registered        the new gateway
 *    0 s   old-1, old-2      waits, and names them
 *   10 s   none              begins the delay
 *   15 s   old-2             waits again, because old-2 had only lost its lease
 *   20 s   none              begins the delay
 *   50 s   none              raises the format, and starts
 * </pre>
 *
 * <p>A gateway registers only while the registry has its own format, so every registered gateway is an older one. Not
 * thread-safe.
 */
public final class FormatFence {
    private static final Logger log = LoggerFactory.getLogger(FormatFence.class);

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final int own;
    private final Duration delay;
    private final Ticker ticker;
    private @Nullable Vacancy vacancy;

    /**
     * A period in which every check has found no gateway.
     *
     * @param formatRevision the mod revision of the format key, which changes if another new gateway raises it
     * @param since the monotonic time of the first check
     */
    private record Vacancy(long formatRevision, long since) {}

    /**
     * @param own the format that this gateway writes
     * @param delay how long no gateway must be registered, because a running gateway's record can be briefly missing
     */
    public FormatFence(Etcd etcd, EtcdKeys keys, int own, Duration delay, Ticker ticker) {
        this.etcd = etcd;
        this.keys = keys;
        this.own = own;
        this.delay = delay;
        this.ticker = ticker;
    }

    /**
     * Returns if the registry has this version's format, or has just been given it. Call this method about once per
     * second until it returns. Blocks while it calls etcd.
     *
     * @throws NotRaisedException if the gateway must keep waiting; the message explains why
     */
    public void pass() throws IOException {
        // A failed check ends the vacancy, because a running gateway cannot register again while etcd is unavailable.
        Vacancy earlier = vacancy;
        vacancy = null;

        long formatRevision = etcd.get(keys.format()).getModRevision();
        int format = FormatKey.read(etcd, keys);
        if (format == own) {
            return;
        }
        List<String> older = registeredGateways();
        if (!older.isEmpty()) {
            throw new NotRaisedException(format, own, "stop these older gateways: " + String.join(", ", older));
        }
        long now = ticker.read();
        vacancy = earlier != null && earlier.formatRevision() == formatRevision
                ? earlier
                : new Vacancy(formatRevision, now);
        if (now - vacancy.since() < delay.toNanos()
                || !etcd.writeIf(keys.format(), formatRevision, FormatKey.put(keys, own))) {
            throw new NotRaisedException(
                    format,
                    own,
                    "no older gateway is registered. If none returns within " + delay.toSeconds()
                            + " s, this gateway raises the format and starts");
        }
        log.info("raised the format of the registry in etcd from {} to {}", format, own);
    }

    private List<String> registeredGateways() throws IOException {
        List<String> gateways = new ArrayList<>();
        for (KeyValue value : etcd.range(Requests.all(keys.gateways()).build()).getKvsList()) {
            Member member = Member.read(value.getValue());
            gateways.add(member.nodes() + " (version "
                    + Build.parse(member.version()).version() + ", format " + member.format() + ")");
        }
        return gateways;
    }
}

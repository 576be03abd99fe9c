package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the history of etcd every five minutes, up to where it was ten minutes ago. All gateways try; the one that is
 * first at the key does it, as the API servers of Kubernetes do.
 *
 * <p>Threads: one at a time.
 */
public final class EtcdHistory {
    private static final Logger log = LoggerFactory.getLogger(EtcdHistory.class);

    /** How often to call {@link #compact}. */
    public static final Duration EVERY = Duration.ofMinutes(5);

    /** The first key, and also "all that follow" as the end of a range. */
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final String whether;
    /** At which revision the key was last written, as this gateway knows; 0: it is not there. */
    private long writtenAt;
    /** Where etcd was at this gateway's last call, and at the one before; 0: there was none. */
    private long last;

    private long beforeLast;

    /** @param whether {@code on}, {@code off}, or {@code auto}: if etcd has no other keys */
    public EtcdHistory(Etcd etcd, String prefix, String whether) {
        this.etcd = etcd;
        this.keys = new EtcdKeys(prefix);
        this.whether = whether;
    }

    /**
     * Returns up to which revision gateways have deleted the history; 0: they have not.
     *
     * @param watched the keys that gateways watch
     */
    static long deletedTo(EtcdKeys keys, List<KeyValue> watched) {
        return watched.stream()
                .filter(value -> value.getKey().equals(keys.compacted()))
                .mapToLong(value -> Long.parseLong(value.getValue().toStringUtf8()))
                .findFirst()
                .orElse(0);
    }

    /** Deletes what is old enough. Returns false if it may not, since etcd has other keys, too. */
    public boolean compact() throws EtcdException {
        if (whether.equals("off")) {
            return true;
        }
        if (whether.equals("auto") && hasOthers()) {
            return false;
        }
        ByteString key = keys.compacted();
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addCompare(Requests.isAt(key, writtenAt))
                .addSuccess(Requests.put(key, ByteString.copyFromUtf8(Long.toString(beforeLast)), 0))
                .addFailure(Requests.read(key))
                .build());
        long now = response.getHeader().getRevision();
        if (response.getSucceeded()) {
            writtenAt = now;
            if (beforeLast > 0) {
                etcd.compact(beforeLast);
                log.debug("the history of etcd is deleted up to revision {}", beforeLast);
            }
        } else { // another gateway was first
            writtenAt = response.getResponses(0).getResponseRange().getKvsList().stream()
                    .mapToLong(KeyValue::getModRevision)
                    .findFirst()
                    .orElse(0);
        }
        beforeLast = last;
        last = now;
        return true;
    }

    private boolean hasOthers() throws EtcdException {
        try {
            RangeRequest all = RangeRequest.newBuilder()
                    .setKey(ALL)
                    .setRangeEnd(ALL)
                    .setCountOnly(true)
                    .build();
            RangeResponse found = etcd.range(all);
            RangeRequest own = Requests.all(keys.all())
                    .setCountOnly(true)
                    .setRevision(found.getHeader().getRevision())
                    .build();
            return found.getCount() > etcd.range(own).getCount();
        } catch (EtcdException e) {
            if (e.isCertain()) {
                return true; // it may not look: this etcd is divided among several users
            }
            throw e;
        }
    }
}

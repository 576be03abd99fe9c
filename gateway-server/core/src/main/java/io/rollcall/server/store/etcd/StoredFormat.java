package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The format in which gateways write the registry: the newest one that all of them read. So they can be upgraded one by one.
 *
 * <pre>
 *   gateways read up to   1 1 1    2 1 1    2 2 1    2 2 2    2 2 2, for a while
 *   all of them write       1        1        1        1        2      it never goes back: a gateway of 1 is refused now
 * </pre>
 *
 * A version that changes what is stored raises {@link #newest}, and writes the new form only where {@link #written} allows it.
 *
 * <p>Threads: {@link #raise} on one, the rest on any.
 */
public final class StoredFormat {
    private static final Logger log = LoggerFactory.getLogger(StoredFormat.class);

    /** That of a registry, a commit or a gateway that names none. */
    static final int FIRST = 1;

    private static final int NEWEST = 1;

    private final Etcd etcd;
    private final ByteString key;
    private final Duration steady;
    private final LongSupplier nanos;
    private volatile Written written = new Written(FIRST, 0);

    /** The newest format that all gateways read at the last look, and since when. */
    private int agreed;

    private long agreedSince;

    /** @param at the revision of etcd; 0: the key is not there */
    private record Written(int format, long at) {}

    /** The registry has a format that this version does not read. */
    static final class TooNewException extends IOException {
        private static final long serialVersionUID = 1;

        TooNewException(int format) {
            super("the registry in etcd has format " + format + ", and this gateway reads up to " + NEWEST
                    + "; start the version that the other gateways have");
        }
    }

    /**
     * @param steady for how long all must have read a format: an earlier version may be off the record for a moment
     * @param nanos the monotonic clock
     */
    StoredFormat(Etcd etcd, EtcdKeys keys, Duration steady, LongSupplier nanos) {
        this.etcd = etcd;
        this.key = keys.format();
        this.steady = steady;
        this.nanos = nanos;
    }

    /** Returns the newest format that this version reads. It reads all earlier ones. */
    public static int newest() {
        return NEWEST;
    }

    /** Refuses a format that is too new for this version. */
    static void requireKnown(int format) throws TooNewException {
        if (format > NEWEST) {
            throw new TooNewException(format);
        }
    }

    /** Refuses a registry that is too new for this version, by the keys that gateways watch. */
    static void requireKnown(EtcdKeys keys, List<KeyValue> watched) throws IOException {
        for (KeyValue value : watched) {
            if (value.getKey().equals(keys.format())) {
                requireKnown(number(value));
            }
        }
    }

    private static int number(KeyValue value) {
        return value.getValue().isEmpty()
                ? FIRST
                : Integer.parseInt(value.getValue().toStringUtf8());
    }

    /** Returns the format to write now. */
    int written() {
        return written.format();
    }

    /** Takes a watched key, as etcd reports it; others than its own are ignored. */
    void take(KeyValue value) {
        if (value.getKey().equals(key) && number(value) > written()) {
            written = new Written(number(value), value.getModRevision());
            log.info("the registry is written in format {}", written());
        }
    }

    /**
     * Moves all gateways to a newer format, if it is time. Call it several times a second; waits for etcd.
     *
     * @param readByAll the newest format that all gateways on record read
     */
    void raise(int readByAll) throws EtcdException {
        long now = nanos.getAsLong();
        if (readByAll != agreed) {
            agreed = readByAll;
            agreedSince = now;
        }
        Written known = written;
        if (agreed > known.format() && now - agreedSince >= steady.toNanos()) {
            etcd.txn(TxnRequest.newBuilder()
                    .addCompare(Requests.isAt(key, known.at()))
                    .addSuccess(Requests.put(key, ByteString.copyFromUtf8(Integer.toString(agreed)), 0))
                    .build()); // the watch tells who was first
        }
    }
}

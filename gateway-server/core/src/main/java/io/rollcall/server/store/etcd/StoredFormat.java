package io.rollcall.server.store.etcd;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RequestOp;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Negotiates the format in which gateways write the registry. Gateways write the newest format that all of them can
 * read, which allows rolling upgrades. For example, while gateways are being upgraded to a version that supports format
 * 6, they all keep writing format 5. They switch only after every gateway has supported format 6 for some time.
 *
 * <p>The format is never lowered. Once format 6 is in use, a gateway that can read only format 5 refuses to start. Any
 * release that changes the stored data must increase {@link #newest}. Such a release must not write the new format
 * until {@link #written} returns the new format's number.
 *
 * <p>Threading: {@link #raise} must be called from one thread. The other methods may be called from any thread.
 */
public final class StoredFormat {
    private static final Logger log = LoggerFactory.getLogger(StoredFormat.class);

    /**
     * The oldest storage format that this gateway version can read. Lower format numbers were used only by development
     * builds before the first release.
     */
    public static final int FIRST = 16;

    private static final int NEWEST = 16;

    private final Etcd etcd;
    private final ByteString key;
    private final Ticker ticker;
    private volatile Written written = new Written(FIRST, 0);

    /** The newest storage format that every gateway can read, as of the last call to {@link #raise}. */
    private int agreed;

    /** The monotonic time at which {@code agreed} last changed. */
    private long agreedSince;

    /**
     * The storage format in which gateways currently write the registry.
     *
     * @param modRevision the mod revision of the etcd key that holds the format number, or 0 until that key has been
     *     read
     */
    private record Written(int format, long modRevision) {}

    /** Thrown when the registry has a format that this version cannot read. */
    static final class TooNewException extends IOException {

        TooNewException(int format) {
            super("the registry in etcd has format " + format + ", but this gateway can read only formats up to "
                    + NEWEST + "; run the same version as the other gateways");
        }
    }

    StoredFormat(Etcd etcd, EtcdKeys keys, Ticker ticker) {
        this.etcd = etcd;
        this.key = keys.format();
        this.ticker = ticker;
    }

    /** Returns the newest format that this gateway version can read. */
    public static int newest() {
        return NEWEST;
    }

    /**
     * Returns an etcd operation that sets the storage format of a new or restored registry to the newest format. No
     * gateway uses that registry yet, so the gateways do not have to agree on the format first.
     */
    static RequestOp putNewest(EtcdKeys keys) {
        return Requests.put(keys.format(), ByteString.copyFromUtf8(Integer.toString(NEWEST)), 0);
    }

    /** Throws {@link TooNewException} if the format is too new for this gateway version to read. */
    static void requireSupported(int format) throws TooNewException {
        if (format > NEWEST) {
            throw new TooNewException(format);
        }
    }

    /**
     * Looks up the registry's storage format in {@code watched}, and throws {@link TooNewException} if the format is
     * too new for this gateway version to read.
     */
    static void requireSupported(EtcdKeys keys, List<KeyValue> watched) throws IOException {
        for (KeyValue value : watched) {
            if (value.getKey().equals(keys.format())) {
                requireSupported(number(value));
            }
        }
    }

    /**
     * Throws if the registry in etcd was written by a development build from before the first release, which this
     * version cannot read (D3). Those builds wrote a format number below {@link #FIRST}, or none at all.
     */
    static void requireReleased(Etcd etcd, EtcdKeys keys) throws IOException {
        // Check whether a registry exists before reading its format. Another process may be creating the registry, and
        // writes its ID and format together. If the format were read first, that registry could appear to have an ID
        // but no format. The key "import" exists only in the data of unreleased builds.
        boolean isUsed = etcd.exists(keys.key("import")) || etcd.exists(keys.meta());
        String text = etcd.get(keys.format()).getValue().toStringUtf8();
        Integer format = Ints.tryParse(text);
        if ((isUsed && text.isEmpty()) || (format != null && format < FIRST)) {
            throw new IOException(
                    "the registry in etcd under " + keys.prefix() + " was written by an unreleased build ("
                            + keys.format().toStringUtf8() + " is " + (text.isEmpty() ? "missing" : text)
                            + "), which this version cannot read; nothing was changed. Use a new etcd-prefix");
        }
    }

    private static int number(KeyValue value) {
        return value.getValue().isEmpty()
                ? FIRST
                : Integer.parseInt(value.getValue().toStringUtf8());
    }

    /** Returns the format that gateways must currently write. */
    int written() {
        return written.format();
    }

    /** Updates the current format from a value read from etcd. Keys other than the format key are ignored. */
    void apply(KeyValue value) {
        if (value.getKey().equals(key)
                && value.getModRevision() > written.modRevision()
                && number(value) >= written()) {
            if (number(value) > written()) {
                log.info("the registry in etcd now uses storage format {}", number(value));
            }
            written = new Written(number(value), value.getModRevision());
        }
    }

    /**
     * Switches the registry to a newer format once all gateways have supported that format for {@code stableFor}. Call
     * this method several times per second. Blocks while it calls etcd.
     *
     * @param readByAll the newest format that all registered gateways can read
     * @param stableFor how long all gateways must support a format before it is used. The delay prevents a switch to a
     *     newer format while an older gateway is still running but its membership record is briefly missing from etcd.
     */
    public void raise(int readByAll, Duration stableFor) throws EtcdException {
        long now = ticker.read();
        if (readByAll != agreed) {
            agreed = readByAll;
            agreedSince = now;
        }
        Written known = written;
        if (agreed > known.format() && now - agreedSince >= stableFor.toNanos()) {
            // It does not matter whether this conditional write succeeds. If it fails, another gateway has updated the
            // key first. In both cases, this gateway learns the new format from its etcd watch.
            ByteString value = ByteString.copyFromUtf8(Integer.toString(agreed));
            etcd.writeIf(key, known.modRevision(), Requests.put(key, value, 0));
        }
    }
}

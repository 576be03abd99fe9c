package io.rollcall.server.store.etcd;

import static io.rollcall.server.store.StorageFormat.ETCD;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.Compare;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RequestOp;
import io.rollcall.server.store.StorageFormat;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * The key in etcd that holds the number of the registry's {@link StorageFormat}. A gateway runs only while that number
 * is its own. If the number is higher, the gateway stops. If it is lower, the gateway must first raise it (see
 * {@code FormatFence}). The number is never lowered.
 */
public final class FormatKey {
    private FormatKey() {}

    /** Thrown when the registry has a format that this version cannot read. */
    static final class TooNewException extends IOException {
        TooNewException(int format) {
            super("the registry in etcd has format " + format + ", but this gateway can read only formats up to "
                    + ETCD.newest() + "; run the same version as the other gateways");
        }
    }

    /** Thrown when a gateway cannot start yet, because the gateways of an older version may still use the registry. */
    public static final class NotRaisedException extends IOException {
        /** @param nextStep what the gateway waits for */
        public NotRaisedException(int stored, int own, String nextStep) {
            super("the registry in etcd has format " + stored + ", and this version writes format " + own + "; "
                    + nextStep);
        }
    }

    /** Returns an etcd operation that sets the format to the one that this version writes. */
    static RequestOp putNewest(EtcdKeys keys) {
        return put(keys, ETCD.newest());
    }

    public static RequestOp put(EtcdKeys keys, int format) {
        return Requests.put(keys.format(), ByteString.copyFromUtf8(Integer.toString(format)), 0);
    }

    /**
     * Returns the registry's format, or the newest format if etcd has no registry yet.
     *
     * @throws IOException if this version cannot read that format (D3); the message explains what to do
     */
    public static int read(Etcd etcd, EtcdKeys keys) throws IOException {
        // Another process may be creating the registry, and writes its ID and format together. If the format were read
        // first, that registry could appear to have an ID but no format.
        if (!etcd.exists(keys.meta())) {
            return ETCD.newest();
        }
        int format = number(etcd.get(keys.format()));
        if (format < ETCD.oldest()) {
            throw new IOException("the registry in etcd under " + keys.prefix() + " has format " + format
                    + ", but the oldest released format is " + ETCD.oldest()
                    + "; nothing was changed. Use a new etcd-prefix");
        }
        requireNotTooNew(format);
        return format;
    }

    /** Throws {@link NotRaisedException} if the registry has an older format, and otherwise acts like {@link #read}. */
    public static void requireNewest(Etcd etcd, EtcdKeys keys) throws IOException {
        int format = read(etcd, keys);
        if (format < ETCD.newest()) {
            throw new NotRaisedException(
                    format, ETCD.newest(), "checking whether gateways of an older version are running");
        }
    }

    /**
     * Returns a condition for a transaction, which fails once the format has been raised. A gateway that was cut off
     * during an upgrade can receive a newer record before it learns of the new format, and would take it for damage.
     */
    static Compare notRaisedLater(Etcd etcd, EtcdKeys keys) throws IOException {
        KeyValue current = etcd.get(keys.format());
        requireNotTooNew(number(current));
        return Requests.hasModRevision(keys.format(), current.getModRevision() + 1).toBuilder()
                .setResult(Compare.CompareResult.LESS)
                .build();
    }

    static void requireNotTooNew(int format) throws TooNewException {
        if (format > ETCD.newest()) {
            throw new TooNewException(format);
        }
    }

    /** Checks the format key, if it is among the given keys. */
    static void requireNotTooNew(EtcdKeys keys, List<KeyValue> values) throws TooNewException {
        for (KeyValue value : values) {
            if (value.getKey().equals(keys.format())) {
                requireNotTooNew(number(value));
            }
        }
    }

    /** Returns 0 if the key is missing or holds no number. */
    private static int number(KeyValue value) {
        return Objects.requireNonNullElse(Ints.tryParse(value.getValue().toStringUtf8()), 0);
    }
}

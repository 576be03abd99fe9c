package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.server.store.Row;
import java.io.IOException;
import java.util.HexFormat;

/** Encodes rows as etcd values. A value consists of the checksum in hexadecimal, a space, and the row's JSON. */
public final class ChecksummedValue {
    private static final int CHECKSUM_DIGITS = 8;

    private ChecksummedValue() {}

    public static <T> ByteString write(Row<T> row, String namespace, long key, T value) throws IOException {
        String body = row.write(value);
        return ByteString.copyFromUtf8(
                HexFormat.of().toHexDigits((int) row.checksum(namespace, key, body)) + " " + body);
    }

    /** @throws IOException if the value is corrupt */
    public static <T> T read(Row<T> row, String namespace, long key, ByteString value) throws IOException {
        try {
            long checksum = Long.parseLong(value.substring(0, CHECKSUM_DIGITS).toStringUtf8(), 16);
            return row.read(namespace, key, value.substring(CHECKSUM_DIGITS + 1).toByteArray(), checksum);
        } catch (IndexOutOfBoundsException | NumberFormatException e) {
            throw new IOException("a stored value for " + namespace + " does not start with a checksum", e);
        }
    }
}

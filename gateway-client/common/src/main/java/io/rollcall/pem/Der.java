package io.rollcall.pem;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes the small subset of DER (X.690) that is needed to convert a private key to PKCS#8. */
final class Der {
    static final int INTEGER = 0x02;
    static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    static final int NULL = 0x05;
    static final int OBJECT_IDENTIFIER = 0x06;
    static final int SEQUENCE = 0x30;
    static final int CONTEXT_0 = 0xA0;
    static final int CONTEXT_1 = 0xA1;

    private Der() {}

    /** Encodes a DER value with the given tag. The value's content is the concatenation of {@code parts}. */
    static byte[] of(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else if (length < 0x100) {
            out.write(0x81);
            out.write(length);
        } else if (length < 0x10000) {
            out.write(0x82);
            out.write(length >> 8);
            out.write(length);
        } else {
            throw new IllegalArgumentException(
                    "cannot encode a DER value of " + length + " bytes (expected: at most 65535)");
        }
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }

    /**
     * Searches a DER sequence for the first element with the given tag, and returns that element's content. Returns
     * empty if there is no such element or the sequence is malformed.
     */
    static Optional<byte[]> findElement(byte[] sequence, int tag) {
        int[] bounds = contentBounds(sequence, 0);
        if (bounds.length == 0 || (sequence[0] & 0xFF) != SEQUENCE) {
            return Optional.empty();
        }
        int offset = bounds[0];
        int end = bounds[1];
        while (offset < end) {
            int[] member = contentBounds(sequence, offset);
            if (member.length == 0) {
                return Optional.empty();
            }
            if ((sequence[offset] & 0xFF) == tag) {
                return Optional.of(Arrays.copyOfRange(sequence, member[0], member[1]));
            }
            offset = member[1];
        }
        return Optional.empty();
    }

    /**
     * Returns whether a file starts like a certificate or a CRL in DER, with a sequence of at least 128 bytes. No UTF-8
     * text starts with these two bytes.
     */
    static boolean isDer(byte[] content) {
        return content.length > 1 && content[0] == SEQUENCE && (content[1] & 0xFC) == 0x80;
    }

    /**
     * Splits a file into its DER objects, which may be separated by line breaks. The JDK's parser would silently skip
     * whatever it does not recognize after the first object.
     */
    static List<byte[]> split(byte[] content) throws PemException {
        List<byte[]> objects = new ArrayList<>();
        int offset = 0;
        while (offset < content.length) {
            int[] bounds = contentBounds(content, offset);
            if (content[offset] == '\r' || content[offset] == '\n') {
                offset++;
            } else if (content[offset] == SEQUENCE && bounds.length > 0) {
                objects.add(Arrays.copyOfRange(content, offset, bounds[1]));
                offset = bounds[1];
            } else {
                throw new PemException("is damaged: it starts as DER, but has no DER object at byte " + offset);
            }
        }
        return objects;
    }

    /**
     * Parses the header of the DER value that starts at {@code offset}. Returns the start and end offsets of the
     * value's content, or an empty array if the value is truncated or malformed.
     */
    private static int[] contentBounds(byte[] der, int offset) {
        if (offset + 2 > der.length) {
            return new int[0];
        }
        int first = der[offset + 1] & 0xFF;
        int lengthBytes = first < 0x80 ? 0 : first - 0x80;
        int begin = offset + 2 + lengthBytes;
        if (lengthBytes > 3 || first == 0x80 || begin > der.length) {
            return new int[0];
        }
        int length = lengthBytes == 0 ? first : 0;
        for (int i = 0; i < lengthBytes; i++) {
            length = (length << 8) | (der[offset + 2 + i] & 0xFF);
        }
        return begin + length > der.length ? new int[0] : new int[] {begin, begin + length};
    }
}

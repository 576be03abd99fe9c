package io.rollcall.server.admin.web;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.util.HexFormat;

/** Computes a short content hash: the first 12 hex digits of the SHA-256. */
final class Digest {
    private static final int BYTES = 6;

    private Digest() {}

    static String of(Iterable<byte[]> contents) {
        Hasher sha256 = Hashing.sha256().newHasher();
        contents.forEach(sha256::putBytes);
        return HexFormat.of().formatHex(sha256.hash().asBytes(), 0, BYTES);
    }
}

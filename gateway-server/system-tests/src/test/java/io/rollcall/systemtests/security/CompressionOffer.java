package io.rollcall.systemtests.security;

import io.rollcall.systemtests.harness.JvmSetup;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;

/**
 * Sends a TLS 1.2 ClientHello (RFC 5246 §7.4.1.2) that offers compression. The message is built by hand, because
 * current TLS libraries no longer support compression.
 */
final class CompressionOffer {
    private static final int HANDSHAKE = 22;
    private static final int CLIENT_HELLO = 1;
    private static final int SERVER_HELLO = 2;
    private static final int RANDOM_BYTES = 32;
    private static final byte[] DEFLATE_OR_NONE = {2, 1, 0};
    private static final byte[] SUITES = {0, 4, (byte) 0xC0, 0x2B, (byte) 0xC0, 0x2F}; // ECDHE with ECDSA or RSA
    private static final byte[] EXTENSIONS = {
        0,
        24, // length of the extensions in bytes
        0,
        10,
        0,
        4,
        0,
        2,
        0,
        23, // supported groups: secp256r1
        0,
        11,
        0,
        2,
        1,
        0, // point formats: uncompressed
        0,
        13,
        0,
        6,
        0,
        4,
        4,
        3,
        8,
        4 // signatures: ECDSA with SHA-256, RSA-PSS with SHA-256
    };

    private CompressionOffer() {}

    /** Returns the compression method that the server selects, where 0 means no compression. */
    static int negotiatedMethod(int port) throws IOException {
        try (Socket socket = new Socket("localhost", port)) {
            socket.setSoTimeout((int) JvmSetup.TIMEOUT.toMillis());
            socket.getOutputStream().write(record(hello()));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int type = in.readUnsignedByte();
            in.skipNBytes(4); // Skip the TLS record's version and length.
            int message = in.readUnsignedByte();
            if (type != HANDSHAKE || message != SERVER_HELLO) {
                throw new AssertionError(
                        "expected a ServerHello, but received record type " + type + ", message type " + message);
            }
            in.skipNBytes(3 + 2 + RANDOM_BYTES); // Skip the ServerHello's length, version and random value.
            in.skipNBytes(in.readUnsignedByte()); // Skip the session id.
            in.skipNBytes(2); // Skip the cipher suite.
            return in.readUnsignedByte();
        }
    }

    private static byte[] hello() throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(body);
        out.writeShort(0x0303);
        out.write(new byte[RANDOM_BYTES]);
        out.writeByte(0); // empty session id
        out.write(SUITES);
        out.write(DEFLATE_OR_NONE);
        out.write(EXTENSIONS);
        return body.toByteArray();
    }

    private static byte[] record(byte[] hello) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(HANDSHAKE);
        out.writeShort(0x0301);
        out.writeShort(hello.length + 4);
        out.writeInt(CLIENT_HELLO << 24 | hello.length);
        out.write(hello);
        return bytes.toByteArray();
    }
}

package io.rollcall.systemtests.harness;

import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.EmptyHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.rollcall.devcerts.DevCredentials;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * A minimal HTTP/2 client (RFC 9113) over TLS that writes raw bytes, so that tests can send frames that no real client
 * would send.
 */
public final class RawHttp2 implements AutoCloseable {
    public static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    public static final int DATA = 0;
    public static final int HEADERS = 1;
    public static final int PRIORITY = 2;
    public static final int RST_STREAM = 3;
    public static final int SETTINGS = 4;
    public static final int PING = 6;
    public static final int GO_AWAY = 7;
    public static final int WINDOW_UPDATE = 8;
    public static final int CONTINUATION = 9;
    public static final int END_STREAM = 1;
    public static final int END_HEADERS = 4;
    public static final int ACK = 1;

    private static final int READ_TIMEOUT_MILLIS = 40_000;
    private static final char[] NO_PASSWORD = {};

    private final SSLSocket socket;
    private final DataOutputStream out;
    private final DataInputStream in;
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
    private final StringBuilder received = new StringBuilder();

    private @Nullable Http2Error error;

    public record Frame(int type, int flags, int stream, byte[] payload) {}

    public RawHttp2(RunningGateway gateway, DevCredentials credentials) throws Exception {
        this((SSLSocket) context(gateway, credentials).getSocketFactory().createSocket("localhost", gateway.port()));
    }

    /** Connects to the console without a client certificate. */
    public static RawHttp2 toConsole(RunningGateway gateway) throws Exception {
        return new RawHttp2((SSLSocket) ConsoleHttp.trusting(
                        gateway.certs().dir().resolve("gateway/ca.pem"))
                .getSocketFactory()
                .createSocket("localhost", URI.create(gateway.consoleUrl()).getPort()));
    }

    private RawHttp2(SSLSocket socket) throws IOException {
        this.socket = socket;
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        socket.startHandshake();
        out = new DataOutputStream(socket.getOutputStream());
        in = new DataInputStream(socket.getInputStream());
    }

    private static SSLContext context(RunningGateway gateway, DevCredentials credentials) throws Exception {
        Path ca = gateway.certs().dir().resolve("gateway/ca.pem");
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, NO_PASSWORD);
        trusted.setCertificateEntry(
                "ca",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new java.io.ByteArrayInputStream(Files.readAllBytes(ca))));
        X509Certificate certificate = credentials.credential().certificate();
        // Use JKS because it is faster than PKCS12, which runs 10,000 hash iterations to protect the key.
        KeyStore keyStore = KeyStore.getInstance("JKS");
        keyStore.load(null, NO_PASSWORD);
        keyStore.setKeyEntry("me", credentials.credential().key(), NO_PASSWORD, new Certificate[] {certificate});
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(keyStore, NO_PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    /** Sends the connection preface and an empty SETTINGS frame. */
    public RawHttp2 begin() throws IOException {
        return raw(PREFACE).frame(SETTINGS, 0, 0, new byte[0]).flush();
    }

    /** Writes arbitrary bytes, which need not be valid frames. */
    public RawHttp2 raw(byte[] bytes) throws IOException {
        out.write(bytes);
        return this;
    }

    public RawHttp2 frame(int type, int flags, int stream, byte[] payload) throws IOException {
        // Send the frame with a single write, because each write to the socket becomes a separate TLS record.
        return raw(ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << 8 | type & 255)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array());
    }

    public RawHttp2 flush() throws IOException {
        out.flush();
        return this;
    }

    /**
     * Returns the HPACK-encoded request headers for a call to the given gRPC method, followed by {@code extraHeaders}.
     */
    public static byte[] call(String method, Map<String, String> extraHeaders) {
        List<Map.Entry<String, String>> headers = new ArrayList<>(standardHeaders(method));
        headers.addAll(extraHeaders.entrySet());
        return headerBlock(headers);
    }

    /**
     * Returns the headers that every gRPC call has, in the order in which they are sent. The {@code authorization}
     * header is not included.
     */
    public static List<Map.Entry<String, String>> standardHeaders(String method) {
        return List.of(
                Map.entry(":method", "POST"),
                Map.entry(":scheme", "https"),
                Map.entry(":path", "/" + method),
                Map.entry(":authority", "localhost"),
                Map.entry("content-type", "application/grpc"),
                Map.entry("te", "trailers"));
    }

    /** Encodes arbitrary headers, each as a literal without indexing (RFC 7541 §6.2.2). */
    public static byte[] headerBlock(List<Map.Entry<String, String>> headers) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        for (Map.Entry<String, String> entry : headers) {
            writeHeader(block, entry.getKey(), entry.getValue());
        }
        return block.toByteArray();
    }

    private static void writeHeader(ByteArrayOutputStream block, String name, String value) {
        block.write(0);
        writeString(block, name);
        writeString(block, value);
    }

    /**
     * Writes an HPACK string literal without Huffman coding. The string's length comes first, encoded as an integer
     * with a 7-bit prefix (RFC 7541 §5.1).
     */
    private static void writeString(ByteArrayOutputStream block, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        int rest = bytes.length;
        if (rest < 127) {
            block.write(rest);
        } else {
            block.write(127);
            rest -= 127;
            for (; rest >= 128; rest >>= 7) {
                block.write(rest & 127 | 128);
            }
            block.write(rest);
        }
        block.writeBytes(bytes);
    }

    /**
     * Reads the next frame.
     *
     * @throws EOFException if the gateway has closed the connection
     */
    public Frame read() throws IOException {
        int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
        int type = in.readUnsignedByte();
        int flags = in.readUnsignedByte();
        int stream = in.readInt();
        byte[] payload = new byte[length];
        in.readFully(payload);
        if (type == GO_AWAY || type == RST_STREAM) {
            error = Http2Error.valueOf(ByteBuffer.wrap(payload).getInt(type == GO_AWAY ? 4 : 0));
        }
        return new Frame(type, flags, stream, payload);
    }

    /** Sends a PING and waits for its ACK, which shows that the gateway has read all earlier frames. */
    public void awaitPong() throws IOException {
        frame(PING, 0, 0, new byte[8]).flush();
        Frame frame = read();
        while (frame.type() != PING || (frame.flags() & ACK) == 0) {
            frame = read();
        }
    }

    /**
     * Reads until the stream closes, and returns the outcome. After a normal close, the outcome is the result of
     * {@link #codeAndReason}. It is "reset" if the stream was reset, and "disconnected" if the whole connection was
     * closed.
     */
    public String awaitOutcome(int stream) throws IOException {
        Http2Headers headers = EmptyHttp2Headers.INSTANCE;
        try {
            while (true) {
                Frame frame = read();
                boolean isThisStream = frame.stream() == stream;
                if (frame.type() == GO_AWAY) {
                    return "disconnected";
                } else if (frame.type() == RST_STREAM && isThisStream) {
                    return "reset";
                } else if (frame.type() == HEADERS) {
                    headers = decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(frame.payload()));
                    received.append(headers);
                } else if (frame.type() == DATA) {
                    received.append(new String(frame.payload(), StandardCharsets.ISO_8859_1));
                }
                boolean canEndStream = frame.type() == HEADERS || frame.type() == DATA;
                if (isThisStream && canEndStream && (frame.flags() & END_STREAM) != 0) {
                    return outcome(headers);
                }
            }
        } catch (EOFException | SocketException closed) {
            return "disconnected";
        } catch (Http2Exception e) {
            throw new IOException("cannot decode the headers that the gateway sent", e);
        }
    }

    private String outcome(Http2Headers headers) throws IOException {
        CharSequence details = headers.get("grpc-status-details-bin");
        if (details != null) {
            received.append(new String(Base64.getDecoder().decode(details.toString()), StandardCharsets.ISO_8859_1));
        }
        return codeAndReason(headers);
    }

    /**
     * Returns the gRPC status code and error reason from a call's trailers. For a response that is not gRPC, returns
     * the HTTP status instead, such as {@code HTTP 415}.
     */
    public static String codeAndReason(Http2Headers headers) throws IOException {
        CharSequence code = headers.get("grpc-status");
        if (code == null || headers.status() != null && !"200".contentEquals(headers.status())) {
            return "HTTP " + headers.status();
        }
        String name = Status.fromCodeValue(Integer.parseInt(code.toString()))
                .getCode()
                .name();
        CharSequence details = headers.get("grpc-status-details-bin");
        if (details == null) {
            return name;
        }
        byte[] status = Base64.getDecoder().decode(details.toString());
        return name + " "
                + com.google.rpc.Status.parseFrom(status)
                        .getDetails(0)
                        .unpack(ErrorInfo.class)
                        .getReason();
    }

    /** Returns the error code of the last GOAWAY or RST_STREAM frame that was read, or null if there was none. */
    public @Nullable Http2Error error() {
        return error;
    }

    /** Returns all headers and data that {@link #awaitOutcome} has received, as text. */
    public String received() {
        return received.toString();
    }

    /** Reads until the gateway closes the connection. Returns the GOAWAY error code, or -1 if there was no GOAWAY. */
    public int awaitDisconnect() throws IOException {
        int code = -1;
        try {
            while (true) {
                Frame frame = read();
                if (frame.type() == GO_AWAY) {
                    byte[] payload = frame.payload();
                    code = (payload[4] & 255) << 24
                            | (payload[5] & 255) << 16
                            | (payload[6] & 255) << 8
                            | payload[7] & 255;
                }
            }
        } catch (EOFException | SocketException closed) {
            return code;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

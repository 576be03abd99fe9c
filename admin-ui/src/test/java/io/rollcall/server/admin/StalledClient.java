package io.rollcall.server.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.http2.hpack.HpackDecoder;
import org.eclipse.jetty.http2.hpack.HpackException;

/**
 * An HTTP/2 client that reads the headers of each response but never its body. The client sets its flow-control window
 * to zero, so no socket buffer can absorb a body.
 */
public final class StalledClient implements AutoCloseable {
    // HTTP/2 frame types, flags and settings (RFC 9113, section 6).
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_STREAM_AND_HEADERS = 5;
    private static final String ZERO_WINDOW = "\0\4\0\0\0\0";

    private static final int REQUESTS_PER_CONNECTION = 50;

    private final SSLContext tls;
    private final int port;
    private final List<Connection> connections = new ArrayList<>();

    public StalledClient(SSLContext tls, int port) {
        this.tls = tls;
        this.port = port;
    }

    /** Sends {@code count} GET requests with the given Cookie header, and returns the statuses of the responses. */
    public List<Integer> get(String path, String cookie, int count) throws IOException {
        send(path, cookie, count);
        return awaitStatuses();
    }

    /** Sends {@code count} GET requests on new connections, without waiting for the responses. */
    public void send(String path, String cookie, int count) throws IOException {
        for (int sent = 0; sent < count; sent++) {
            if (sent % REQUESTS_PER_CONNECTION == 0) {
                connections.add(new Connection());
            }
            connections.getLast().get(path, cookie);
        }
    }

    /** Returns the statuses of the outstanding responses. Fails if a 429 or 503 response lacks Retry-After. */
    public List<Integer> awaitStatuses() throws IOException {
        List<Integer> statuses = new ArrayList<>();
        for (Connection connection : connections) {
            while (connection.received < connection.sent) {
                MetaData.Response response = connection.nextResponse();
                int status = response.getStatus();
                if ((status == 429 || status == 503)
                        && !response.getHttpFields().contains("Retry-After")) {
                    throw new AssertionError("a response with status " + status + " has no Retry-After header");
                }
                statuses.add(status);
            }
        }
        return statuses;
    }

    /** Closes all connections. The client can be used again afterward. */
    @Override
    public void close() throws IOException {
        for (Connection connection : connections) {
            connection.socket.close();
        }
        connections.clear();
    }

    private final class Connection {
        private final SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket("localhost", port);
        private final HpackDecoder decoder = new HpackDecoder(8_192, System::nanoTime);
        private int sent;
        private int received;

        Connection() throws IOException {
            socket.setSoTimeout(Math.toIntExact(Waiting.TIMEOUT.toMillis()));
            socket.setTcpNoDelay(true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
            sendFrame(SETTINGS, 0, 0, ZERO_WINDOW);
        }

        void get(String path, String cookie) throws IOException {
            String headers = field(":method", "GET")
                    + field(":scheme", "https")
                    + field(":authority", "localhost")
                    + field(":path", path)
                    + field("cookie", cookie);
            sendFrame(HEADERS, END_STREAM_AND_HEADERS, 2 * sent++ + 1, headers);
        }

        /** Encodes a header field as a literal (RFC 7541 §6.2.2). */
        private static String field(String name, String value) {
            return "\0" + literal(name) + literal(value);
        }

        /** Prefixes a string of less than 16 KiB with its length (RFC 7541 §5.1). */
        private static String literal(String text) {
            int rest = text.length() - 127;
            return rest < 0
                    ? (char) text.length() + text
                    : "\177" + (char) (rest % 128 + 128) + (char) (rest / 128) + text;
        }

        private void sendFrame(int type, int flags, int stream, String payload) throws IOException {
            ByteBuffer frame = ByteBuffer.allocate(9 + payload.length())
                    .putInt(payload.length() << 8 | type)
                    .put((byte) flags)
                    .putInt(stream)
                    .put(payload.getBytes(ISO_8859_1));
            socket.getOutputStream().write(frame.array());
        }

        MetaData.Response nextResponse() throws IOException {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            while (true) {
                int lengthAndType = in.readInt();
                in.skipNBytes(5); // The flags and the stream ID.
                byte[] payload = in.readNBytes(lengthAndType >>> 8);
                if ((lengthAndType & 0xff) == HEADERS) {
                    received++;
                    try {
                        return (MetaData.Response) decoder.decode(ByteBuffer.wrap(payload));
                    } catch (HpackException e) {
                        throw new AssertionError(e);
                    }
                }
            }
        }
    }
}

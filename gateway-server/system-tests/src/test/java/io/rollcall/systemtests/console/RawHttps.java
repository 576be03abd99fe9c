package io.rollcall.systemtests.console;

import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSocket;

/** A minimal HTTP/1.1 client for the console. The test chooses the loopback address that the client connects from. */
final class RawHttps implements AutoCloseable {
    private static final String COOKIE = "__Host-rollcall=";

    private final Socket plain;
    private final SSLSocket socket;
    private final InputStream in;

    /**
     * An HTTP response.
     *
     * @param headers the headers by lowercase name; the values of a repeated name are on separate lines
     */
    record Response(int status, Map<String, String> headers, String body) {
        String header(String name) {
            return headers.getOrDefault(name, "");
        }

        /** Returns the session cookie that this response sets, as {@code name=value}. */
        String cookie() {
            String setCookie = header("set-cookie")
                    .lines()
                    .filter(cookie -> cookie.startsWith(COOKIE))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("the response sets no session cookie: " + this));
            return setCookie.substring(0, setCookie.indexOf(';'));
        }
    }

    private RawHttps(Socket plain, SSLSocket socket) throws IOException {
        this.plain = plain;
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    /**
     * Connects to the console and completes the TLS handshake.
     *
     * @param timeout the timeout for connecting and for each read
     */
    static RawHttps connect(RunningGateway gateway, String sourceAddress, Duration timeout)
            throws IOException, GeneralSecurityException {
        Socket plain = new Socket();
        try {
            plain.bind(new InetSocketAddress(sourceAddress, 0));
            plain.setSoTimeout(Math.toIntExact(timeout.toMillis()));
            int port = URI.create(gateway.consoleUrl()).getPort();
            plain.connect(new InetSocketAddress("127.0.0.1", port), Math.toIntExact(timeout.toMillis()));
            SSLSocket tls =
                    (SSLSocket) ConsoleHttp.trusting(gateway.certs().dir().resolve("gateway/ca.pem"))
                            .getSocketFactory()
                            .createSocket(plain, "localhost", port, true);
            tls.startHandshake();
            return new RawHttps(plain, tls);
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            plain.close();
            throw e;
        }
    }

    /** Sends the text unchanged. It does not have to be a valid request. */
    RawHttps send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().flush();
        return this;
    }

    /**
     * Sends a GET request and reads the response.
     *
     * @param headers additional header lines, each terminated by CRLF
     */
    Response get(String path, String headers) throws IOException {
        return send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n")
                .read();
    }

    Response signIn(String user, String password) throws IOException {
        String body = Map.of("user", user, "password", password, "next", "/").entrySet().stream()
                .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        return send(signInHeaders(body.length()) + body).read();
    }

    /** Returns the request line and headers of a sign-in request whose body has the given length in bytes. */
    static String signInHeaders(int length) {
        return "POST /signin HTTP/1.1\r\nHost: localhost\r\nSec-Fetch-Site: same-origin\r\n"
                + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: " + length + "\r\n\r\n";
    }

    /** Reads the next response, including its body. */
    Response read() throws IOException {
        String statusLine = readLine();
        Map<String, String> headers = new TreeMap<>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            int colon = line.indexOf(':');
            headers.merge(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip(),
                    (first, next) -> first + "\n" + next);
        }
        byte[] body = headers.containsKey("content-length")
                ? in.readNBytes(Integer.parseInt(headers.get("content-length")))
                : new byte[0];
        return new Response(
                Integer.parseInt(statusLine.split(" ", 3)[1]), headers, new String(body, StandardCharsets.UTF_8));
    }

    /** Returns the stream of decrypted bytes from the console. */
    InputStream in() {
        return in;
    }

    /**
     * Reads the next line.
     *
     * @throws EOFException if the console has closed the connection
     */
    String readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException(
                        "the console closed the connection after: " + line.toString(StandardCharsets.ISO_8859_1));
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.ISO_8859_1).strip();
    }

    /** Closes the TCP socket directly, because closing the TLS socket would wait for the console to close its side. */
    @Override
    public void close() throws IOException {
        plain.close();
    }
}

package io.rollcall.server.admin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLSocket;

/**
 * Sends raw HTTP/1.1 text over TLS and reads until the server closes the connection. Used for requests that no HTTP
 * library would send.
 */
public record RawHttpClient(Certificates certificates, int port) {
    /** @param headers the response headers, keyed by lowercase name */
    public record Response(int status, Map<String, String> headers, String body) {}

    /** Sends a request without a body and with {@code Connection: close}. */
    public Response request(String method, String path, String... headers) throws IOException {
        StringBuilder text = new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n");
        for (String header : headers) {
            text.append(header).append("\r\n");
        }
        return send(text + "Connection: close\r\n\r\n");
    }

    Response send(String text) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) certificates.tls().getSocketFactory().createSocket("localhost", port)) {
            socket.setSoTimeout(Math.toIntExact(Waiting.TIMEOUT.toMillis()));
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
            socket.getOutputStream().flush();
            return parse(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private static Response parse(String raw) {
        int end = raw.indexOf("\r\n\r\n");
        if (end < 0) {
            throw new AssertionError("not an HTTP response: " + raw);
        }
        String[] lines = raw.substring(0, end).split("\r\n", -1);
        Map<String, String> headers = new TreeMap<>();
        for (int i = 1; i < lines.length; i++) {
            int colon = lines[i].indexOf(':');
            headers.put(
                    lines[i].substring(0, colon).toLowerCase(Locale.ROOT),
                    lines[i].substring(colon + 1).strip());
        }
        return new Response(Integer.parseInt(lines[0].split(" ", 3)[1]), headers, raw.substring(end + 4));
    }
}

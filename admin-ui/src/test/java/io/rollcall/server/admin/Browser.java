package io.rollcall.server.admin;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;

/**
 * A minimal browser for tests. It keeps the session cookie, sends the {@code Sec-Fetch-Site} header with forms as real
 * browsers do, and does not follow redirects.
 */
public final class Browser {

    private static final Pattern CSRF = Pattern.compile("name=\"csrf\" value=\"([^\"]+)\"");

    private final HttpClient http;
    private final String origin;
    private String cookie = "";

    Browser(Certificates certificates, int port) {
        this.http = HttpClient.newBuilder().sslContext(certificates.tls()).build();
        this.origin = "https://localhost:" + port;
    }

    public String cookie() {
        return cookie;
    }

    void setCookie(String value) {
        cookie = value;
    }

    public HttpResponse<String> get(String path, String... headers) {
        return send(request(path, headers).GET());
    }

    /** Same as {@link #get}, but requests a gzip response and returns the decompressed body. */
    String getGzipped(String path, String... headers) throws IOException {
        try {
            HttpResponse<InputStream> response = http.send(
                    request(path, headers).header("Accept-Encoding", "gzip").build(),
                    HttpResponse.BodyHandlers.ofInputStream());
            try (InputStream body = new GZIPInputStream(response.body())) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /**
     * Submits a form with {@code Sec-Fetch-Site: same-origin}, as a browser does when the form is on a console page.
     */
    HttpResponse<String> post(String path, Map<String, String> form) {
        return post(path, form, "Sec-Fetch-Site", "same-origin");
    }

    HttpResponse<String> post(String path, Map<String, String> form, String... headers) {
        return post(path, form.entrySet(), headers);
    }

    /** Submits a form in which a field may occur several times. */
    HttpResponse<String> post(String path, Collection<Map.Entry<String, String>> fields, String... headers) {
        String body = fields.stream()
                .map(entry -> entry.getKey() + "=" + URLEncoder.encode(entry.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        return send(request(path, headers)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    public HttpResponse<String> sendJson(String method, String path, String body, String... headers) {
        return send(request(path, headers)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body)));
    }

    public HttpResponse<String> signIn(String password, String... headers) {
        Map<String, String> form = Map.of("user", "admin", "password", password, "next", "/");
        return headers.length == 0 ? post("/signin", form) : post("/signin", form, headers);
    }

    HttpResponse<String> signInAs(String user, String password) {
        return post("/signin", Map.of("user", user, "password", password, "next", "/"));
    }

    /** Submits the form that replaces the signed-in user's one-time password with the given password. */
    HttpResponse<String> choosePassword(String password) {
        String csrf = csrf("/password");
        return post("/password", Map.of("csrf", csrf, "new_password", password, "new_password_again", password));
    }

    /** Returns the session's CSRF token, taken from a form on the account page. */
    String csrf() {
        return csrf("/account");
    }

    private String csrf(String page) {
        Matcher token = CSRF.matcher(get(page).body());
        if (!token.find()) {
            throw new AssertionError("no form with a CSRF token on " + page);
        }
        return token.group(1);
    }

    /** Opens an event stream and collects its lines in the background. */
    Stream events(String path) {
        return events(path, "Accept", "text/event-stream");
    }

    /** Same as {@link #events(String)}, but with custom headers. Also works for ordinary, finite responses. */
    Stream events(String path, String... headers) {
        try {
            HttpResponse<InputStream> response =
                    http.send(request(path, headers).GET().build(), HttpResponse.BodyHandlers.ofInputStream());
            return new Stream(response);
        } catch (IOException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** Opens an event stream and never reads from it, to simulate a stalled browser. */
    void openAndNeverRead(String path) {
        http.sendAsync(request(path).GET().build(), HttpResponse.BodyHandlers.ofInputStream());
    }

    private HttpRequest.Builder request(String path, String... headers) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(origin + path)).header("Accept", "text/html,*/*;q=0.8");
        if (headers.length > 0) {
            request.headers(headers);
        }
        return cookie.isEmpty() ? request : request.header("Cookie", "__Host-rollcall=" + cookie);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            response.headers().allValues("Set-Cookie").forEach(header -> {
                if (header.startsWith("__Host-rollcall=")) {
                    cookie = header.substring("__Host-rollcall=".length(), header.indexOf(';'));
                }
            });
            return response;
        } catch (IOException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** An HTTP response whose body is collected line by line on a background thread. */
    static final class Stream implements AutoCloseable {

        private final HttpResponse<InputStream> response;
        private final Queue<String> lines = new ConcurrentLinkedQueue<>();
        private final Thread reader = new Thread(this::read, "events");
        private volatile boolean closed;

        Stream(HttpResponse<InputStream> response) {
            this.response = response;
            reader.setDaemon(true);
            reader.start();
        }

        int status() {
            return response.statusCode();
        }

        String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }

        List<String> lines() {
            return List.copyOf(lines);
        }

        boolean isClosed() {
            return closed;
        }

        /** Waits until the response is complete and returns its whole body. */
        String awaitBody() throws InterruptedException {
            reader.join();
            return String.join("\n", lines);
        }

        private void read() {
            try (BufferedReader in =
                    new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
                in.lines().forEach(lines::add);
            } catch (IOException | java.io.UncheckedIOException e) {
                lines.add("broken: " + e.getMessage());
            } finally {
                closed = true;
            }
        }

        @Override
        public void close() throws IOException {
            response.body().close();
        }
    }
}

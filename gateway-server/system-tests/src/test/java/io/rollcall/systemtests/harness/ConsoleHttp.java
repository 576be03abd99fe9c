package io.rollcall.systemtests.harness;

import io.rollcall.server.access.cert.PemFile;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** An HTTP client that loads console pages and submits their forms as a browser would. */
public final class ConsoleHttp {
    private static final Pattern CSRF = Pattern.compile("name=\"csrf\" value=\"([^\"]+)\"");
    private static final Pattern SECRET = Pattern.compile("data-testid=\"secret\">([^<]+)<");
    private static final String COOKIE = "__Host-rollcall=";

    /** The password that {@link #signIn} chooses when it has to replace a one-time password. */
    public static final String PASSWORD = "the administrator's own";

    /** Matches a series of an active alarm in the result of {@link #scrape}. */
    public static final Pattern ACTIVE_ALARM = Pattern.compile("rollcall_alarm\\{.*} 1");

    private final HttpClient http;
    private final String consoleUrl;
    private String cookie = "";

    public ConsoleHttp(RunningGateway gateway) throws IOException, GeneralSecurityException {
        this(client(gateway), gateway.consoleUrl());
    }

    public ConsoleHttp(HttpClient http, String consoleUrl) {
        this.http = http;
        this.consoleUrl = consoleUrl;
    }

    /** Returns an HTTP client that trusts only the gateway's CA. */
    public static HttpClient client(RunningGateway gateway) throws IOException, GeneralSecurityException {
        return HttpClient.newBuilder()
                .sslContext(trusting(gateway.certs().dir().resolve("gateway/ca.pem")))
                .build();
    }

    /** Returns a TLS context that trusts only the given CA. */
    public static SSLContext trusting(Path ca) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", PemFile.certificates("the CA", ca).getFirst());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /**
     * Fetches {@code /metrics} and returns the response body. Authenticates with the bearer token that the gateway
     * requires from metrics scrapers.
     */
    public static String scrape(RunningGateway gateway)
            throws IOException, GeneralSecurityException, InterruptedException {
        String token =
                Files.readString(gateway.dataDir().resolve("metrics-token")).strip();
        HttpResponse<String> response = client(gateway)
                .send(
                        HttpRequest.newBuilder(URI.create(gateway.consoleUrl() + "/metrics"))
                                .header("Authorization", "Bearer " + token)
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new AssertionError("cannot fetch the metrics: " + response.statusCode() + " " + response.body());
        }
        return response.body();
    }

    /**
     * Returns the certificate that the console presents on a new connection. The certificate must have been issued by
     * the gateway's CA.
     */
    public static X509Certificate certificate(RunningGateway gateway) throws IOException, GeneralSecurityException {
        var connection = (HttpsURLConnection)
                URI.create(gateway.consoleUrl() + "/signin").toURL().openConnection();
        connection.setSSLSocketFactory(
                trusting(gateway.certs().dir().resolve("gateway/ca.pem")).getSocketFactory());
        try {
            connection.connect();
            return (X509Certificate) connection.getServerCertificates()[0];
        } finally {
            connection.disconnect();
        }
    }

    /** Returns the body of a page, and fails unless the status is 200. Sign in first. */
    public String page(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = send(request(path).GET());
        if (response.statusCode() != 200) {
            throw new AssertionError(path + ": " + response.statusCode() + " " + response.body());
        }
        return response.body();
    }

    /**
     * Signs in and returns the HTTP status, which is 303 on success. If the password is a one-time password, this
     * method also changes it to {@link #PASSWORD}.
     */
    public int signIn(String user, String password) throws IOException, InterruptedException {
        HttpResponse<String> response = post("/signin", Map.of("user", user, "password", password, "next", "/"));
        boolean isOneTime = response.headers()
                .firstValue("Location")
                .filter(to -> to.contains("/password"))
                .isPresent();
        return isOneTime ? choosePassword() : response.statusCode();
    }

    private int choosePassword() throws IOException, InterruptedException {
        Map<String, String> form =
                Map.of("csrf", csrf("/password"), "new_password", PASSWORD, "new_password_again", PASSWORD);
        return post("/password", form).statusCode();
    }

    /** Returns the session cookie. */
    public String cookie() {
        return cookie;
    }

    /** Sets the session cookie, so that this client continues a session that another client started. */
    public void setCookie(String value) {
        cookie = value;
    }

    public int changePassword(String from, String to) throws IOException, InterruptedException {
        String csrf = csrf("/account");
        return post("/account", Map.of("csrf", csrf, "password", from, "new_password", to, "new_password_again", to))
                .statusCode();
    }

    /** Sends a GET request with the session cookie. Returns the response, even if it has an error status. */
    public <T> HttpResponse<T> get(String path, HttpResponse.BodyHandler<T> body, String... headers)
            throws IOException, InterruptedException {
        return http.send(request(path).headers(headers).GET().build(), body);
    }

    public int signOut() throws IOException, InterruptedException {
        return post("/signout", Map.of("csrf", csrf("/account"))).statusCode();
    }

    /**
     * Creates an account that has the given role in the given namespace, and returns the account's one-time password.
     */
    public String addAccount(String user, String role, String namespace) throws IOException, InterruptedException {
        return secret(submit("/accounts", Map.of("user", user, "role", role, "namespaces", namespace))
                .body());
    }

    public String addTeamAccount(String user, String role, String team) throws IOException, InterruptedException {
        return secret(submit("/accounts", Map.of("user", user, "role", role, "teams", team))
                .body());
    }

    /** Creates an API token that can view all namespaces, and returns its secret. */
    public String addToken(String name) throws IOException, InterruptedException {
        return addToken(name, "viewer");
    }

    /** Creates an API token that has the role in all namespaces, and returns its secret. */
    public String addToken(String name, String role) throws IOException, InterruptedException {
        return secret(submit("/api-tokens", Map.of("token", name, "lifetime", "1d", "role", role, "scope", "all"))
                .body());
    }

    /** Creates an API token that has the role in one namespace, and returns its secret. */
    public String addToken(String name, String role, String namespace) throws IOException, InterruptedException {
        return secret(
                submit("/api-tokens", Map.of("token", name, "lifetime", "1d", "role", role, "namespaces", namespace))
                        .body());
    }

    /** Creates an API token that belongs to a team, and returns its secret. */
    public String addTeamToken(String name, String role, String team) throws IOException, InterruptedException {
        return secret(submit("/api-tokens/team", Map.of("token", name, "lifetime", "1d", "role", role, "teams", team))
                .body());
    }

    private static String secret(String page) {
        Matcher secret = SECRET.matcher(page);
        if (!secret.find()) {
            throw new AssertionError("the page contains no secret: " + page);
        }
        return secret.group(1);
    }

    /** Submits a form as the signed-in user, with a CSRF token, and returns the response. */
    public HttpResponse<String> submit(String path, Map<String, String> fields)
            throws IOException, InterruptedException {
        Map<String, String> form = new HashMap<>(fields);
        form.put("csrf", csrf("/account"));
        return post(path, form);
    }

    private String csrf(String path) throws IOException, InterruptedException {
        String page = send(request(path).GET()).body();
        Matcher form = CSRF.matcher(page);
        if (!form.find()) {
            throw new AssertionError("the page contains no CSRF token: " + page);
        }
        return form.group(1);
    }

    private HttpResponse<String> post(String path, Map<String, String> form) throws IOException, InterruptedException {
        String body = form.entrySet().stream()
                .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        return send(request(path)
                .header("Sec-Fetch-Site", "same-origin")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(consoleUrl + path));
        return cookie.isEmpty() ? request : request.header("Cookie", cookie);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        response.headers().allValues("Set-Cookie").stream()
                .filter(header -> header.startsWith(COOKIE))
                .forEach(header -> cookie = header.substring(0, header.indexOf(';')));
        return response;
    }
}

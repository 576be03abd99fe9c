package io.rollcall.systemtests.harness;

import io.rollcall.server.identity.PemFile;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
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
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The console's forms, as a browser sends them, without one. */
public final class ConsoleHttp {
    private static final Pattern CSRF = Pattern.compile("name=\"csrf\" value=\"([^\"]+)\"");
    private static final Pattern SECRET = Pattern.compile("data-testid=\"secret\">([^<]+)<");
    private static final String COOKIE = "__Host-rollcall=";

    /** What the first administrator chooses in place of the one-time password. */
    public static final String PASSWORD = "the administrator's own";

    private final HttpClient http;
    private final String console;
    private String cookie = "";

    public ConsoleHttp(RunningGateway gateway) throws IOException, GeneralSecurityException {
        http = client(gateway);
        console = gateway.console();
    }

    /** One that trusts the gateway's own CA and no other. */
    public static HttpClient client(RunningGateway gateway) throws IOException, GeneralSecurityException {
        return HttpClient.newBuilder()
                .sslContext(trusting(gateway.certs().dir().resolve("gateway/ca.pem")))
                .build();
    }

    /** TLS that believes this CA and no other. */
    public static SSLContext trusting(Path ca) throws IOException, GeneralSecurityException {
        return trusting(ca, new KeyManager[0]);
    }

    /** The same, with certificates of the client's own. */
    public static SSLContext trusting(Path ca, KeyManager[] own) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", PemFile.certificates("the CA", ca).get(0));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own, trust.getTrustManagers(), null);
        return context;
    }

    /** What a scraper gets that holds the token. */
    public static String scrape(RunningGateway gateway)
            throws IOException, GeneralSecurityException, InterruptedException {
        String token =
                Files.readString(gateway.dataDir().resolve("metrics-token")).strip();
        HttpResponse<String> answer = client(gateway)
                .send(
                        HttpRequest.newBuilder(URI.create(gateway.console() + "/metrics"))
                                .header("Authorization", "Bearer " + token)
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new AssertionError("no metrics: " + answer.statusCode() + " " + answer.body());
        }
        return answer.body();
    }

    /** What the console shows to a new connection; by a CA that it is to have. */
    public static X509Certificate certificate(RunningGateway gateway) throws IOException, GeneralSecurityException {
        var connection = (HttpsURLConnection) new URL(gateway.console() + "/signin").openConnection();
        connection.setSSLSocketFactory(
                trusting(gateway.certs().dir().resolve("gateway/ca.pem")).getSocketFactory());
        try {
            connection.connect();
            return (X509Certificate) connection.getServerCertificates()[0];
        } finally {
            connection.disconnect();
        }
    }

    /** A page, once signed in. */
    public String page(String path) throws IOException, InterruptedException {
        HttpResponse<String> answer = send(request(path).GET());
        if (answer.statusCode() != 200) {
            throw new AssertionError(path + ": " + answer.statusCode() + " " + answer.body());
        }
        return answer.body();
    }

    /** Returns the status: 303 for the right password. A one-time password is replaced by {@link #PASSWORD}. */
    public int signIn(String user, String password) throws IOException, InterruptedException {
        HttpResponse<String> answer = post("/signin", Map.of("user", user, "password", password, "next", "/"));
        boolean isOneTime = answer.headers()
                .firstValue("Location")
                .filter(to -> to.contains("/password"))
                .isPresent();
        return isOneTime ? choosePassword() : answer.statusCode();
    }

    private int choosePassword() throws IOException, InterruptedException {
        Map<String, String> form =
                Map.of("csrf", csrf("/password"), "new_password", PASSWORD, "new_password_again", PASSWORD);
        return post("/password", form).statusCode();
    }

    /** The cookie of the session. */
    public String cookie() {
        return cookie;
    }

    /** Goes on with a session that began elsewhere. */
    public void setCookie(String value) {
        cookie = value;
    }

    public int changePassword(String from, String to) throws IOException, InterruptedException {
        String csrf = csrf("/account");
        return post("/account", Map.of("csrf", csrf, "password", from, "new_password", to, "new_password_again", to))
                .statusCode();
    }

    /** Sends a request of this session, as a browser does, and returns the status with whatever the answer has. */
    public <T> HttpResponse<T> get(String path, HttpResponse.BodyHandler<T> body, String... headers)
            throws IOException, InterruptedException {
        return http.send(request(path).headers(headers).GET().build(), body);
    }

    public int signOut() throws IOException, InterruptedException {
        return post("/signout", Map.of("csrf", csrf("/account"))).statusCode();
    }

    /** Adds an account with a role in one namespace, and returns its one-time password. */
    public String addAccount(String user, String role, String namespace) throws IOException, InterruptedException {
        String page = submit("/accounts", Map.of("user", user, "role", role, "scope", "named", "namespaces", namespace))
                .body();
        Matcher secret = SECRET.matcher(page);
        if (!secret.find()) {
            throw new AssertionError("no password on " + page);
        }
        return secret.group(1);
    }

    /** Sends a form of a signed-in user, and returns the whole answer. */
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
            throw new AssertionError("no form on " + page);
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
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(console + path));
        return cookie.isEmpty() ? request : request.header("Cookie", cookie);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        response.headers().allValues("Set-Cookie").stream()
                .filter(set -> set.startsWith(COOKIE))
                .forEach(set -> cookie = set.substring(0, set.indexOf(';')));
        return response;
    }
}

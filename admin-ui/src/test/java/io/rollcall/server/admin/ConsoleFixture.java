package io.rollcall.server.admin;

import com.password4j.Argon2Function;
import com.password4j.Password;
import com.password4j.types.Argon2;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.admin.AdminConsole.Monitoring;
import io.rollcall.server.admin.AdminConsole.Settings;
import io.rollcall.server.admin.accounts.Account;
import io.rollcall.server.admin.live.LiveTimings;
import io.rollcall.server.admin.oidc.OidcSettings;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.testing.TestTicker;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the admin console against a {@link FakeBackend}, with clocks that the test can advance. */
public final class ConsoleFixture implements AutoCloseable {
    private static final String PASSWORD = "the password of admin";
    private static final Pattern SECRET = Pattern.compile("data-testid=\"secret\">([^<]+)<");

    /** Stands in for the gateway's probes and metrics, which the system tests run with this fixture. */
    static final Monitoring FAKE_MONITORING = apiTokens ->
            List.of(new FakeEndpoint("/livez", Requester.PROBE), new FakeEndpoint("/metrics", Requester.METRICS));

    public final FakeBackend backend = new FakeBackend();
    final RecordingAudit audit = new RecordingAudit();
    private final TestTicker ticker = new TestTicker();
    private final TestClock clock;
    final FakeRecordStore store;
    public final Certificates certificates;
    public final Path data;
    public final AdminConsole console;

    /** Starts a console whose administrator has already chosen a password. */
    public ConsoleFixture(Path directory, LiveTimings timings) throws IOException, GeneralSecurityException {
        this(directory, timings, withAdministrator(new FakeRecordStore()), new TestClock());
    }

    /**
     * Starts a console with the given directory and store. If both are empty, the console creates the first
     * administrator with a one-time password.
     */
    ConsoleFixture(Path directory, LiveTimings timings, FakeRecordStore store, TestClock clock)
            throws IOException, GeneralSecurityException {
        this(directory, timings, store, clock, Optional.empty(), Optional.empty());
    }

    ConsoleFixture(
            Path directory,
            LiveTimings timings,
            FakeRecordStore store,
            TestClock clock,
            Optional<URI> externalUrl,
            Optional<OidcSettings> oidc)
            throws IOException, GeneralSecurityException {
        this(directory, timings, store, clock, externalUrl, oidc, FAKE_MONITORING);
    }

    ConsoleFixture(
            Path directory,
            LiveTimings timings,
            FakeRecordStore store,
            TestClock clock,
            Optional<URI> externalUrl,
            Optional<OidcSettings> oidc,
            Monitoring monitoring)
            throws IOException, GeneralSecurityException {
        this.clock = clock;
        this.store = store;
        certificates = Certificates.writeTo(directory, "EC");
        data = directory.resolve("data");
        console = AdminConsole.start(
                new Settings(
                        "localhost",
                        0,
                        List.of(),
                        certificates.chain(),
                        certificates.key(),
                        data,
                        Optional.empty(),
                        Optional.empty(),
                        externalUrl,
                        oidc,
                        true),
                store,
                backend,
                audit,
                TestConsoles.NO_THREAD_MONITOR,
                monitoring,
                timings,
                ticker,
                clock);
    }

    /**
     * Starts a console that also allows sign-in through the given OIDC provider. {@code roles} maps the provider's
     * groups to console roles, in the format of {@code --oidc-roles}.
     */
    public static ConsoleFixture withOidcProvider(Path directory, FakeOidcProvider oidc, String roles)
            throws IOException, GeneralSecurityException {
        Optional<OidcSettings> settings = Optional.of(oidc.settings(ServerTrust.JVM_DEFAULT, roles));
        return new ConsoleFixture(
                directory, changesOnlyTimings(200), new FakeRecordStore(), new TestClock(), Optional.empty(), settings);
    }

    /** Stores an administrator account, so that the test can sign in with a known password. */
    static FakeRecordStore withAdministrator(FakeRecordStore store) {
        store.put(Kind.ACCOUNT, "admin", """
                {"name":"admin","access":{"everywhere":"ADMINISTRATOR","namespaces":{}},
                 "password":"%s","version":"1","edit_version":"1"}""".formatted(cheapHash(PASSWORD)));
        return store;
    }

    static LiveTimings fastTimings() {
        return new LiveTimings(
                200, Duration.ofMillis(20), Duration.ZERO, Duration.ofMillis(200), Duration.ofMillis(100));
    }

    /**
     * Returns timing settings under which a server-sent event stream receives events only when data changes. Periodic
     * refresh events and pings are sent only once an hour, so they never occur during a test.
     */
    public static LiveTimings changesOnlyTimings(int maxStreams) {
        return new LiveTimings(
                maxStreams, Duration.ofMillis(20), Duration.ZERO, Duration.ofHours(1), Duration.ofHours(1));
    }

    public void advanceTime(Duration time) {
        ticker.advance(time);
        clock.advance(time);
    }

    /**
     * Returns the administrator's password. This is the generated one-time password if the file
     * {@code console-admin-password} exists, and the fixture's fixed password otherwise.
     */
    public String password() throws IOException {
        Path passwordFile = data.resolve("console-admin-password");
        return Files.exists(passwordFile) ? Files.readString(passwordFile).strip() : PASSWORD;
    }

    public Browser newBrowser() {
        return new Browser(certificates, console.port());
    }

    public Browser signedIn() throws IOException {
        Browser browser = newBrowser();
        expect(303, browser.signIn(password()));
        return browser;
    }

    /** Signs in as the administrator, and returns the value of the session cookie. */
    public String newSession() throws IOException {
        return signedIn().cookie();
    }

    /**
     * Creates an account whose password is "the password of " followed by the user name, and returns a browser that is
     * signed in to the account.
     *
     * @param namespaces the namespaces in which the role applies; pass none to grant the role in all namespaces
     */
    Browser signedIn(String user, String role, String... namespaces) throws IOException {
        String password = "the password of " + user;
        Role granted = Role.valueOf(role.toUpperCase(Locale.ROOT));
        RoleBindings access = namespaces.length == 0
                ? RoleBindings.everywhere(granted)
                : RoleBindings.in(List.of(namespaces), granted);
        new StoredRecords<>(store, Kind.ACCOUNT, Account.class)
                .replace(user, null, new Account(user, access, cheapHash(password), "1", "1", null, null), List.of());
        store.notifyListeners();
        Browser browser = newBrowser();
        expect(303, browser.signInAs(user, password));
        return browser;
    }

    /**
     * Hashes a password with minimal Argon2 cost parameters to keep tests fast. The console reads the parameters from
     * the hash, so verifying the password is equally cheap.
     */
    private static String cheapHash(String password) {
        return Password.hash(password)
                .addRandomSalt(16)
                .with(Argon2Function.getInstance(64, 1, 1, 32, Argon2.ID))
                .getResult();
    }

    /** Creates an API token as the administrator, and returns its secret. */
    public String createToken(String name, String role, String... namespaces) throws IOException {
        return issue(signedIn(), "/tokens", Map.of("token", name, "days", "30"), role, namespaces);
    }

    /** Submits a form that creates an account or API token, and returns the secret shown on the resulting page. */
    static String issue(Browser manager, String path, Map<String, String> form, String role, String... namespaces) {
        Map<String, String> fields = new java.util.HashMap<>(form);
        fields.put("csrf", manager.csrf());
        fields.putAll(access(role, namespaces));
        return secret(expect(200, manager.post(path, fields)));
    }

    /**
     * Returns the form fields that grant {@code role} in the given namespaces, or in all namespaces if none are given.
     * The account form and the API token form share these fields.
     */
    static Map<String, String> access(String role, String... namespaces) {
        return Map.of(
                "role",
                role,
                "scope",
                namespaces.length == 0 ? "all" : "named",
                "namespaces",
                String.join(" ", List.of(namespaces)));
    }

    static String secret(HttpResponse<String> page) {
        Matcher secret = SECRET.matcher(page.body());
        if (!secret.find()) {
            throw new AssertionError("no secret on " + page.body());
        }
        return secret.group(1);
    }

    private static HttpResponse<String> expect(int status, HttpResponse<String> response) {
        if (response.statusCode() != status) {
            throw new AssertionError(
                    response.request().uri() + " returned " + response.statusCode() + " " + response.body());
        }
        return response;
    }

    @Override
    public void close() {
        console.close();
    }
}

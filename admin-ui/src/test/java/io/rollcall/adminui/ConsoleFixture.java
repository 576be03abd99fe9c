package io.rollcall.adminui;

import com.password4j.Argon2Function;
import com.password4j.Password;
import com.password4j.types.Argon2;
import io.rollcall.adminui.AdminConsole.Settings;
import io.rollcall.adminui.ConsoleStore.Kind;
import io.rollcall.adminui.accounts.Account;
import io.rollcall.adminui.live.LiveTimings;
import io.rollcall.adminui.oidc.OidcSettings;
import io.rollcall.adminui.viewer.Access;
import io.rollcall.adminui.viewer.Role;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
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

/** A console over a {@link FakeBackend}, with clocks that a test moves. */
public final class ConsoleFixture implements AutoCloseable {
    private static final String PASSWORD = "the password of admin";
    private static final Pattern SECRET = Pattern.compile("data-testid=\"secret\">([^<]+)<");

    public final FakeBackend backend = new FakeBackend();
    final RememberingAudit audit = new RememberingAudit();
    private final TestTicker ticker = new TestTicker();
    private final TestClock clock;
    private final RememberingStore store;
    final Certificates certificates;
    final Path data;
    public final AdminConsole console;

    /** A console whose administrator has chosen a password. */
    public ConsoleFixture(Path directory, LiveTimings timings) throws IOException, GeneralSecurityException {
        this(withAdministrator(directory), timings, new RememberingStore(), new TestClock());
    }

    /** A console over these files and records; without any, it begins with a one-time password. */
    ConsoleFixture(Path directory, LiveTimings timings, RememberingStore store, TestClock clock)
            throws IOException, GeneralSecurityException {
        this(directory, timings, store, clock, Optional.empty());
    }

    ConsoleFixture(
            Path directory, LiveTimings timings, RememberingStore store, TestClock clock, Optional<OidcSettings> issuer)
            throws IOException, GeneralSecurityException {
        this.clock = clock;
        this.store = store;
        certificates = Certificates.in(directory, "EC");
        data = directory.resolve("data");
        console = AdminConsole.start(
                new Settings("localhost", 0, certificates.chain(), certificates.key(), data, issuer, true),
                store,
                backend,
                audit,
                timings,
                ticker,
                clock);
    }

    /** Starts a console that also accepts the users of this issuer, with roles as in {@code --oidc-roles}. */
    public static ConsoleFixture withIssuer(Path directory, SmallIssuer issuer, String roles)
            throws IOException, GeneralSecurityException {
        Optional<OidcSettings> settings = Optional.of(issuer.settings(ServerTrust.OF_THE_JVM, roles));
        return new ConsoleFixture(directory, quiet(200), new RememberingStore(), new TestClock(), settings);
    }

    /** Leaves the administrator there as an earlier build kept it. */
    static Path withAdministrator(Path directory) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("data")).resolve("console-admin.json"),
                "{\"user\": \"admin\", \"password_hash\": \"" + cheapHash(PASSWORD) + "\"}");
        return directory;
    }

    static LiveTimings quick() {
        return new LiveTimings(
                200, Duration.ofMillis(20), Duration.ZERO, Duration.ofMillis(200), Duration.ofMillis(100));
    }

    /** Nothing by itself: only changes are signalled. */
    public static LiveTimings quiet(int streams) {
        return new LiveTimings(streams, Duration.ofMillis(20), Duration.ZERO, Duration.ofHours(1), Duration.ofHours(1));
    }

    public void pass(Duration time) {
        ticker.advance(time);
        clock.advance(time);
    }

    /** The administrator's: the one-time password as long as there is one. */
    public String password() throws IOException {
        Path oneTime = data.resolve("console-admin-password");
        return Files.exists(oneTime) ? Files.readString(oneTime).strip() : PASSWORD;
    }

    Browser stranger() {
        return new Browser(certificates, console.port());
    }

    Browser signedIn() throws IOException {
        Browser browser = stranger();
        expect(303, browser.signIn(password()));
        return browser;
    }

    /** Signs in as the administrator, and returns the value of the session cookie. */
    public String newSession() throws IOException {
        return signedIn().cookie();
    }

    /**
     * Stores an account whose password is "the password of USER", and signs in with it.
     *
     * @param namespaces none: all
     */
    Browser signedIn(String user, String role, String... namespaces) throws IOException {
        String password = "the password of " + user;
        Role granted = Role.valueOf(role.toUpperCase(Locale.ROOT));
        Access access = namespaces.length == 0 ? Access.everywhere(granted) : Access.in(List.of(namespaces), granted);
        new StoredRecords<>(store, Kind.ACCOUNT, Account.class)
                .put(user, new Account(user, access, cheapHash(password), "1"));
        store.report();
        Browser browser = stranger();
        expect(303, browser.signInAs(user, password));
        return browser;
    }

    /** The console checks a stored hash with that hash's parameters, so these passwords cost almost no CPU. */
    private static String cheapHash(String password) {
        return Password.hash(password)
                .addRandomSalt(16)
                .with(Argon2Function.getInstance(64, 1, 1, 32, Argon2.ID))
                .getResult();
    }

    /** An API token that the administrator has made. */
    String token(String name, String role, String... namespaces) throws IOException {
        return issue(signedIn(), "/tokens", Map.of("token", name, "days", "30"), role, namespaces);
    }

    /** Sends a form that gives access, and returns the secret on the page that follows. */
    static String issue(Browser manager, String path, Map<String, String> form, String role, String... namespaces) {
        Map<String, String> fields = new java.util.HashMap<>(form);
        fields.put("csrf", manager.csrf());
        fields.putAll(access(role, namespaces));
        return secret(expect(200, manager.post(path, fields)));
    }

    /** The fields of a form that give this access. */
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

    private static HttpResponse<String> expect(int status, HttpResponse<String> answer) {
        if (answer.statusCode() != status) {
            throw new AssertionError(answer.request().uri() + " answered " + answer.statusCode() + " " + answer.body());
        }
        return answer;
    }

    @Override
    public void close() {
        console.close();
    }
}

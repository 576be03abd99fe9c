package io.rollcall.server.admin;

import static io.rollcall.server.admin.RoleMatrixTest.Permission.ADMINISTER;
import static io.rollcall.server.admin.RoleMatrixTest.Permission.CENTRAL;
import static io.rollcall.server.admin.RoleMatrixTest.Permission.GRANT;
import static io.rollcall.server.admin.RoleMatrixTest.Permission.NOTHING;
import static io.rollcall.server.admin.RoleMatrixTest.Permission.OPERATE;
import static io.rollcall.server.admin.RoleMatrixTest.Permission.RUN_TEAM;
import static io.rollcall.server.admin.RoleMatrixTest.Permission.SIGN_IN;
import static io.rollcall.server.admin.RoleMatrixTest.Permission.VIEW;
import static io.rollcall.server.admin.RoleMatrixTest.Permission.VIEW_TEAM;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.io.Resources;
import io.rollcall.admin.ApiHeaders;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends each request of {@code role-matrix.txt} to the team "canary" as many kinds of caller. A caller with the route's
 * permission must succeed. Any other caller must be refused, must change nothing, and must not see the team's name
 * without a role in it. The gateway has etcd and OIDC, so that it serves every route.
 */
class RoleMatrixTest {
    private static final String TEAM = "canary";

    /** A second team. Its name is a prefix of {@link #TEAM}, which must give it no access to that team. */
    private static final String RIVAL = "can";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(?:\\w+:)?(\\w+)}");
    private static final String TRUST = "{'document': {'trust-bundle': 'ca', 'jwks': 'keys', 'issuer': 'a'},"
            + " 'files': {'ca': '%s', 'keys': '%s'}}";
    private static final int MAX_TARGETS = 400;
    private static final Pattern HIDDEN_FIELD =
            Pattern.compile("<input type=\"hidden\" name=\"(\\w+)\"[^>]*? value=\"([^\"]*)\"");

    /** These routes create something, or their subjects have names or versions that are never reused. */
    private static final Pattern WITHOUT_SUBJECT = Pattern.compile(
            "POST (/api/v1)?/(create-namespace/external|namespaces|compare-namespaces|teams|api-tokens.*"
                    + "|oidc-users/sign-out|gateways/.*)|POST /api/v1/(certificates/.*|accounts)");

    /**
     * The permissions in ascending order. A role in a team or in all namespaces has all of them up to a certain one.
     */
    enum Permission {
        NOTHING,
        SIGN_IN,
        VIEW,
        VIEW_TEAM,
        OPERATE,
        ADMINISTER,
        RUN_TEAM,
        CENTRAL,
        /**
         * Creating accounts, roles and tokens. A personal token never has this, even if its owner administers
         * everything.
         */
        GRANT
    }

    private record Row(Permission required, String method, String path, String body) {
        static Row parse(String line) {
            String[] parts = line.split(" +", 4);
            return new Row(Permission.valueOf(parts[0]), parts[1], parts[2], parts.length == 4 ? parts[3] : "");
        }

        String route() {
            return method + " " + path.replaceAll("\\?.*|:\\w+", "");
        }

        boolean isRead() {
            return method.equals("GET");
        }

        boolean accepts(Caller caller) {
            boolean isApi = path.startsWith("/api/");
            boolean needsToken = path.equals("/metrics") || (isApi && !isRead());
            return required != NOTHING && (caller.isToken() ? isApi || needsToken : !needsToken);
        }
    }

    /** @param secret the API token, or the session's CSRF token */
    private record Caller(String name, Set<Permission> permissions, Browser browser, boolean isToken, String secret) {}

    /** @param text the redirect's target, if any, followed by the body */
    private record Response(int status, String text) {
        boolean demandsSignIn() {
            return status == 401 || text.startsWith("/signin") || (status == 429 && text.contains("token"));
        }
    }

    @TempDir
    private Path directory;

    private final List<Caller> callers = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<String, String> targets = new HashMap<>();
    private Map<String, String> options;
    private FakeOidcProvider provider;
    private GatewayFixture fixture;
    private TeamSetup setup;
    private int namespaces;
    private int names;

    @BeforeEach
    void start() throws Exception {
        options = GatewayFixture.clusterOptions();
        provider = new FakeOidcProvider();
        options.putAll(TestEnrollment.options(directory));
        options.putAll(GatewayFixture.oidcOptions(directory, provider, "rivals=administrator:team/" + RIVAL));
        fixture = GatewayFixture.survivor(directory, List.of("alpha"), options);
        targets.put("gateway", fixture.gatewayId("stopped"));
        setup = new TeamSetup(fixture);
        setup.createTeam(TEAM);
        setup.createTeam(RIVAL);
        setup.createNamespace(RIVAL + "-db");
    }

    @AfterEach
    void stop() {
        if (fixture != null) { // It is null if etcd is missing.
            fixture.close();
            provider.close();
        }
    }

    @Test
    @Tag("e2e")
    void i1_everyRoute_isInTheMatrix_andProtectsATeamFromAnother() throws Exception {
        Set<String> listed = rows().stream().map(Row::route).collect(Collectors.toSet());
        assertThat(Sets.symmetricDifference(listed, ConsoleEndpoints.routes(fixture.console)))
                .as("role-matrix.txt must list exactly the console's routes")
                .isEmpty();
        addSession("rival", upTo(SIGN_IN), setup.member("rival", "administrator", RIVAL));
        addToken("rival", upTo(SIGN_IN), setup.teamToken("ci", "administrator", RIVAL));
        checkAllRows();
    }

    /**
     * The session cookie is SameSite=Lax, so another site can send any GET request as the user. Each route is requested
     * with the fields of its form in the query, and even with the CSRF token.
     */
    @Test
    @Tag("e2e")
    void aLinkFromAnotherSite_changesNothing_onAnyRoute() throws Exception {
        String csrf = setup.admin.csrf();
        Caller admin = new Caller("administrator", upTo(GRANT), setup.admin, false, csrf);
        for (Row row : rows()) {
            String path = expand(row.path().replace("/assets/{version}/{name}", "/assets/1/live.js"));
            String fields = row.path().startsWith("/api/") ? "" : expand(row.body()) + "&";
            String link = path + (path.contains("?") ? "&" : "?") + fields + "csrf=" + csrf;
            List<Object> before = stateWithSessionsAndActions();
            Response response = get(admin, link, "Sec-Fetch-Site", "cross-site", "Accept", "text/html");
            assertThat(stateWithSessionsAndActions()).as("GET %s", link).isEqualTo(before);
            if (row.isRead() && row.accepts(admin)) {
                assertThat(response.demandsSignIn()).as("GET %s", link).isFalse();
            }
        }
    }

    /** A route that the matrix has must be bound to its subject, or be listed as having none. */
    @Test
    @Tag("e2e")
    void everyChange_isRefused_ifItsSubjectWasReplacedAfterItsAuthorSawIt() throws Exception {
        Map<Row, Callable<HttpResponse<String>>> changes = new LinkedHashMap<>();
        setup.call("POST", expand("/namespaces/{name}/mute"), "{'duration': '1h', 'reason': 'test'}");
        for (Row row : rows()) {
            if (row.required() != NOTHING
                    && !row.isRead()
                    && !WITHOUT_SUBJECT.matcher(row.route()).matches()) {
                changes.put(row, prepare(row));
            }
        }
        for (String namespace : List.of(value("name"), value("external"))) {
            setup.deleteNamespace(namespace);
        }
        createNamespace(value("name"));
        createExternalNamespace(value("external"));
        setup.call("DELETE", "/teams/" + value("empty"), "");
        setup.createTeam(value("empty"));
        setup.call("DELETE", "/accounts/" + value("user"), "");
        setup.call("POST", "/accounts", expand("{'user': '{user}', 'role': 'viewer', 'teams': ['{team}']}"));
        fixture.gateway.maintainEnrollment();
        Map<String, Object> before = storedState();

        for (Map.Entry<Row, Callable<HttpResponse<String>>> change : changes.entrySet()) {
            HttpResponse<String> response = change.getValue().call();
            assertThat(response.statusCode() + response.body())
                    .as(change.getKey().route())
                    .startsWith("409")
                    .contains("was for an earlier");
        }
        assertThat(changes).hasSizeGreaterThan(40);
        assertThat(storedState()).isEqualTo(before);
    }

    /** Reads what the author of a change would see, and returns the request that makes the change later. */
    private Callable<HttpResponse<String>> prepare(Row row) throws Exception {
        String path = expand(row.path().replace("/teams/{team}", "/teams/{empty}"));
        String body = expand(row.body());
        if (path.startsWith("/api/")) {
            String subject = setup.send(row.method(), path.substring("/api/v1".length()), "{")
                    .headers()
                    .firstValue(ApiHeaders.SUBJECT)
                    .orElseThrow(() -> new AssertionError(row));
            return () -> setup.admin.sendJson(
                    row.method(),
                    path,
                    body.replace('\'', '"'),
                    "Authorization",
                    "Bearer " + setup.adminToken,
                    ApiHeaders.SUBJECT,
                    subject);
        }
        Map<String, String> fields = new HashMap<>(decoded(TeamSetup.fields(body, setup.admin.csrf())));
        String page = switch (path) {
            case "/connect" -> path + "?namespace=" + fields.get("namespace");
            case "/create-namespace", "/accounts" -> path + "?team=" + value("empty");
            case "/certificates/block" -> path + "?member=" + fields.get("member");
            default -> path.replaceFirst("/access$", "");
        };
        HIDDEN_FIELD
                .matcher(setup.admin.get(page).body())
                .results()
                .forEach(field -> fields.put(field.group(1), field.group(2)));
        return () -> setup.admin.post(path, fields);
    }

    private List<Object> stateWithSessionsAndActions() {
        return List.of(
                storedState(),
                Set.copyOf(fixture.records(Kind.SESSION).keySet()),
                fixture.audit.entries().stream()
                        .filter(entry -> !entry.contains("refused"))
                        .toList());
    }

    @Test
    @Tag("e2e")
    void i1_eachRole_hasExactlyItsPermissions() throws Exception {
        Map<String, Permission> roles = Map.of("viewer", VIEW_TEAM, "operator", OPERATE, "administrator", RUN_TEAM);
        for (String role : roles.keySet()) {
            addUser("team's " + role, upTo(roles.get(role)), setup.member(role, role, TEAM));
            addToken("team's " + role, upTo(roles.get(role)), setup.teamToken(role, role, TEAM));
        }
        addUser("global viewer", upTo(VIEW_TEAM), fixture.signedIn("auditor", "viewer"));
        addUser("global operator", upTo(OPERATE), fixture.signedIn("oncall", "operator"));
        addSession("central administrator", upTo(GRANT), setup.admin);
        addToken("central administrator", upTo(GRANT), setup.adminToken);
        addToken("central administrator, personal", upTo(CENTRAL), TeamSetup.personalToken(setup.admin));
        addUser("rival from OIDC", upTo(SIGN_IN), signInWithOidc("rivals"));
        checkAllRows();
    }

    @Test
    @Tag("e2e")
    void i1_aRoleInATeamsNamespaces_orInAnotherTeam_addsNothingInTheTeam() throws Exception {
        String[] all = IntStream.rangeClosed(1, MAX_TARGETS)
                .mapToObj(number -> TEAM + "-" + number)
                .toArray(String[]::new);
        Set<Permission> inNamespace = EnumSet.of(SIGN_IN, VIEW, OPERATE, ADMINISTER);
        addUser("namespace's administrator", inNamespace, fixture.signedIn("nora", "administrator", all));

        Browser both = setup.member("both", "viewer", TEAM);
        TeamSetup.submit(
                setup.admin,
                "/accounts/both/access",
                "role=viewer&teams=" + TEAM + "&role2=administrator&teams2=" + RIVAL);
        both.signInAs("both", "the password of both");
        assertThat(both.get("/account").body()).contains("administrator of team " + RIVAL + ";");
        addUser("viewer who administers the rival", upTo(VIEW_TEAM), both);
        checkAllRows();
    }

    @Test
    @Tag("e2e")
    void i2_aChangedRole_appliesToExistingCredentials() throws Exception {
        addChangedUser("demoted", "administrator", "viewer", TEAM, VIEW_TEAM);
        addChangedUser("moved", "administrator", "administrator", RIVAL, SIGN_IN);
        addChangedUser("promoted", "viewer", "operator", TEAM, OPERATE);
        addUser("reset", Set.of(), setup.member("reset", "administrator", TEAM));
        setup.call("POST", "/accounts/reset/password", "");
        checkAllRows();
    }

    private void addChangedUser(String user, String oldRole, String role, String team, Permission highest)
            throws IOException {
        Browser before = setup.member(user, oldRole, TEAM);
        addSession(user + ", earlier", Set.of(), before);
        addToken(user, upTo(highest), TeamSetup.personalToken(before));
        addSession(user, upTo(highest), setup.changeRole(user, role, team));
    }

    @Test
    @Tag("e2e")
    void i1_aReusedName_inheritsNothing() throws Exception {
        String first = TEAM + "-1";
        setup.createNamespace(first);
        addUser("deleted team", upTo(SIGN_IN), setup.member("former", "administrator", TEAM));
        addToken("deleted team", Set.of(), setup.teamToken("ci", "administrator", TEAM));
        addToken("deleted namespace", upTo(SIGN_IN), fixture.createToken("job", "administrator", first));
        setup.deleteNamespace(first);
        setup.call("DELETE", "/teams/" + TEAM, "");
        setup.createTeam(TEAM);
        addToken("new team", upTo(VIEW_TEAM), setup.teamToken("ci", "viewer", TEAM));

        addUser("removed account", Set.of(), setup.member("anna", "administrator", TEAM));
        setup.call("DELETE", "/accounts/anna", "");
        setup.call("POST", "/accounts", "{'user': 'anna', 'role': 'administrator', 'teams': ['" + TEAM + "']}");
        checkAllRows();
        assertThat(targets).containsEntry("name", first);
    }

    private void checkAllRows() throws Exception {
        // Create a namespace, a block, a user, a token and an event, so that the lists have something that could leak.
        expand("{name} {external} {user} {token} {event}");
        for (Row row : rows()) {
            for (Caller caller : callers) {
                if (row.accepts(caller)) {
                    check(row, caller);
                }
            }
        }
        assertThat(violations).isEmpty();
    }

    private void check(Row row, Caller caller) throws Exception {
        String path = expand(row.path());
        String body = expand(row.body());
        // After a namespace is deleted, a timer deletes its join tokens and identities up to ten seconds later. Do that
        // work now, so that it cannot be mistaken for an effect of this request.
        fixture.gateway.maintainEnrollment();
        Map<String, Object> before = storedState();
        Response response = send(caller, row.method(), path, body);
        String request = "%n%s: %s %s %s: ".formatted(caller.name(), row.method(), path, body);

        boolean isPermitted = caller.permissions().contains(row.required());
        boolean isExpected = caller.permissions().isEmpty()
                ? response.demandsSignIn()
                : !response.demandsSignIn()
                        && (isPermitted
                                ? response.status() < 400
                                : Set.of(403, 404).contains(response.status()));
        if (!isExpected) {
            violations.add(request + response.status() + " " + excerpt(response.text(), "role=\"alert\""));
        }
        if (!isPermitted || row.isRead()) {
            Map<String, ?> changed = Maps.difference(before, storedState()).entriesDiffering();
            if (!changed.isEmpty()) {
                violations.add(request + "changed " + changed.keySet());
            }
        }
        // A refusal may repeat the names in the request, but no others.
        String unrequested = Pattern.compile(TEAM + "[\\w-]*")
                .matcher(response.text())
                .replaceAll(name -> !isPermitted && (path + body).contains(name.group()) ? "" : name.group());
        if (!caller.permissions().contains(VIEW) && unrequested.contains(TEAM)) {
            violations.add(request + "revealed " + excerpt(unrequested, TEAM));
        }
        if (isPermitted && !row.isRead()) { // The request may have used up its targets.
            PLACEHOLDER.matcher(row.path() + row.body()).results().forEach(used -> targets.remove(used.group(1)));
        }
    }

    private static String excerpt(String text, String around) {
        int start = Math.max(0, text.indexOf(around) - 60);
        return text.substring(start, Math.min(text.length(), start + 300));
    }

    private Map<String, Object> storedState() {
        Map<String, Object> state = new HashMap<>();
        // Ignore the records that change anyway. Any request may update sessions and token uses, and timers write the
        // rest.
        EnumSet.complementOf(EnumSet.of(
                        Kind.SESSION, Kind.API_TOKEN_USE, Kind.UPTIME, Kind.OBSERVED_TIME, Kind.INCIDENTS, Kind.RUNS))
                .forEach(kind -> state.put(kind.name(), fixture.records(kind)));
        if (targets.containsKey("name")) {
            state.put("the revision", fixture.state(targets.get("name")).revision());
        }
        return state;
    }

    private static Response get(Caller caller, String path, String... headers) throws Exception {
        try (Browser.Stream stream = caller.browser().events(path, headers)) {
            boolean isEndless = stream.header("Content-Type").startsWith("text/event-stream");
            return new Response(stream.status(), isEndless ? "" : stream.header("Location") + " " + stream.awaitBody());
        }
    }

    private static Response send(Caller caller, String method, String path, String body) throws Exception {
        String[] headers =
                caller.isToken() ? new String[] {"Authorization", "Bearer " + caller.secret()} : new String[0];
        if (method.equals("GET")) {
            return get(caller, path, headers);
        }
        HttpResponse<String> response = caller.isToken()
                ? caller.browser().sendJson(method, path, body.replace('\'', '"'), headers)
                : caller.browser().post(path, decoded(TeamSetup.fields(body, caller.secret())));
        return new Response(
                response.statusCode(), response.headers().firstValue("Location").orElse("") + " " + response.body());
    }

    private String expand(String template) throws Exception {
        StringBuilder text = new StringBuilder();
        Matcher placeholder = PLACEHOLDER.matcher(template);
        while (placeholder.find()) {
            placeholder.appendReplacement(text, value(placeholder.group(1)));
        }
        return placeholder.appendTail(text).toString();
    }

    private String value(String placeholder) throws Exception {
        if (!targets.containsKey(placeholder)) {
            targets.put(placeholder, createTarget(placeholder, "n" + ++names));
        }
        return targets.get(placeholder);
    }

    private String createTarget(String placeholder, String unused) throws Exception {
        return switch (placeholder) {
            case "team" -> TEAM;
            case "id" -> "1";
            case "new" -> unused;
            case "name" -> createNamespace(TEAM + "-" + ++namespaces);
            case "external" -> createExternalNamespace(TEAM + "-" + ++namespaces);
            case "trust" -> TRUST.formatted(base64("alpha/ca.pem"), base64("alpha/jwks.json"));
            case "pasted" -> "issuer=a&trust-bundle=" + encoded("alpha/ca.pem") + "&jwks=" + encoded("alpha/jwks.json");
            case "event" -> fixture.eventId("namespace=" + value("name"));
            case "empty" -> {
                setup.createTeam(unused);
                yield unused;
            }
            case "user" -> {
                setup.member(unused, "operator", TEAM);
                yield unused;
            }
            case "token" -> {
                setup.teamToken(unused, "viewer", TEAM);
                yield unused;
            }
            case "oidc" -> {
                // The users page lists an OIDC user while a join token that the user has created is usable.
                new TestEnrollment(fixture)
                        .addToken(
                                value("name"),
                                unused,
                                1,
                                Duration.ZERO,
                                Creator.ofUser("oidc/4711", null, "Anna", Stream.empty()));
                yield "oidc/4711";
            }
            case "gateway" -> {
                Path home = Files.createDirectory(directory.resolve(unused));
                try (GatewayFixture other = GatewayFixture.with(home, List.of("alpha"), options)) {
                    other.gatewayId("running");
                }
                yield fixture.gatewayId("stopped");
            }
            default -> throw new AssertionError("unknown placeholder " + placeholder);
        };
    }

    /** Creates a namespace with the join token 1, the leader 1 and the stopped node 2. */
    private String createNamespace(String name) {
        setup.createNamespace(name);
        TestEnrollment enrollment = new TestEnrollment(fixture);
        JoinTokenRecord token = enrollment.addToken(name, "1", 5, Duration.ZERO);
        enrollment.enroll(token, "node/1", Duration.ZERO);
        enrollment.enroll(token, "node/2", Duration.ZERO);
        fixture.join(name, TestNode.leader(1));
        return name;
    }

    /** Only a namespace with an external CA can have a blocked certificate. */
    private String createExternalNamespace(String name) throws Exception {
        setup.call("PUT", "/namespaces/" + name, value("trust"));
        setup.call(
                "POST", "/certificates/block", "{'member': '" + name + "/node/9', 'serial': '1f', 'reason': 'lost'}");
        return name;
    }

    private String encoded(String file) throws IOException {
        return URLEncoder.encode(Files.readString(fixture.certs.dir().resolve(file)), StandardCharsets.UTF_8);
    }

    /** The browser encodes a form's values itself. */
    private static Map<String, String> decoded(Map<String, String> fields) {
        return Maps.transformValues(fields, value -> URLDecoder.decode(value, StandardCharsets.UTF_8));
    }

    private String base64(String file) throws IOException {
        return Base64.getEncoder()
                .encodeToString(Files.readAllBytes(fixture.certs.dir().resolve(file)));
    }

    private Browser signInWithOidc(String group) throws Exception {
        provider.groups = List.of(group);
        Browser browser = fixture.newBrowser();
        HttpResponse<String> start = browser.get("/signin/oidc");
        URI callback = location(HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(location(start)).build(), HttpResponse.BodyHandlers.ofString()));
        String cookie = start.headers().firstValue("Set-Cookie").orElseThrow().replaceFirst(";.*", "");
        browser.get(callback.getRawPath() + "?" + callback.getRawQuery(), "Cookie", cookie);
        return browser;
    }

    private static URI location(HttpResponse<String> redirect) {
        return URI.create(redirect.headers().firstValue("Location").orElseThrow());
    }

    private void addUser(String name, Set<Permission> permissions, Browser browser) {
        addSession(name, permissions, browser);
        addToken(name + ", personal", permissions, TeamSetup.personalToken(browser));
    }

    private void addSession(String name, Set<Permission> permissions, Browser browser) {
        callers.add(new Caller(name + " (session)", permissions, browser, false, browser.csrf()));
    }

    private void addToken(String name, Set<Permission> permissions, String secret) {
        callers.add(new Caller(name + " (token)", permissions, fixture.newBrowser(), true, secret));
    }

    private static Set<Permission> upTo(Permission highest) {
        return EnumSet.range(SIGN_IN, highest);
    }

    private static List<Row> rows() throws IOException {
        return Resources.readLines(Resources.getResource("role-matrix.txt"), UTF_8).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Row::parse)
                .toList();
    }
}

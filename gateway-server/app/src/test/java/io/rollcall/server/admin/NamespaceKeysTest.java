package io.rollcall.server.admin;

import static io.rollcall.server.base.config.NamespaceKind.EXTERNAL;
import static io.rollcall.server.base.config.NamespaceKind.MANAGED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.testing.FakeJwksServer;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends every {@link NamespaceKey} through every route, as each kind of administrator. A new key needs an entry in
 * {@link #SAMPLES}. The other tables state the exceptions literally, so that a changed declaration fails this test.
 */
@Tag("e2e")
class NamespaceKeysTest extends GatewayConsoleTest {
    /** For each key, a value other than its default, in the notation in which it is stored. */
    private static final String SAMPLES = """
            {'managed': true, 'bootstrap-policy': 'when-empty', 'heartbeat-interval': '2s', 'node-timeout': '1m',
             'credential-lifetime': '2h', 'discovery-credentials': 'certificate', 'delete-when-idle': '1d',
             'kubernetes': {'namespace': 'db', 'service-account': 'raft', 'stateful-set': 'raft', 'node-ids': '1-5',
                            'issuer': 'pods', 'jwks': 'https://localhost:1'},
             'quota-nodes': '11', 'quota-connections': '12', 'quota-node-ids': '13', 'quota-metadata': '1MiB',
             'quota-write-rate': '14', 'quota-read-rate': '15', 'quota-node-write-rate': '16',
             'trust-bundle': 'two-cas.pem', 'crl': 'crl.pem', 'jwks': 'other-keys.json', 'jwks-ca': 'server-ca.pem',
             'jwks-rsa-algorithm': 'PS256', 'issuer': 'other', 'require-token-binding': 'false',
             'token-claims': {'azp': 'orders'}, 'audience': 'orders', 'max-token-lifetime': '2h',
             'force-replace': 'trust-0'}""";

    private static final Set<String> SET_BY_NAMESPACE =
            Set.of("bootstrap-policy", "heartbeat-interval", "node-timeout");
    private static final Set<String> ALSO_SET_BY_TEAM =
            Set.of("managed", "credential-lifetime", "discovery-credentials", "delete-when-idle");
    private static final Set<String> WATCHED_SETTINGS = Set.of("discovery-credentials", "kubernetes");
    private static final Set<String> FIXED = Set.of("delete-when-idle");

    /** These keys direct a request, and have no value in the namespace's record. */
    private static final Set<String> NOT_STORED = Set.of("managed", "force-replace");

    private static final String TRUST = "{'trust-bundle': 'ca.pem', 'jwks': 'keys.json', 'issuer': 'first'}";
    private static final int MAX_NAMESPACES = 200;
    private static final ObjectMapper JSON = new ObjectMapper();

    enum Route {
        POST,
        PUT,
        PUT_TRUST_ONLY,
        PATCH,
        CREATION_FORM,
        SETTINGS_FORM;

        boolean isForm() {
            return this == CREATION_FORM || this == SETTINGS_FORM;
        }
    }

    /** The administrators, in ascending order of their permissions. */
    enum Caller {
        NAMESPACE,
        TEAM,
        CENTRAL
    }

    private record Credentials(Browser browser, String csrf, String token) {}

    private final Map<Caller, Credentials> credentials = new HashMap<>();
    private final ObjectNode files = JSON.createObjectNode();
    private FakeJwksServer keyServer;
    private int namespaces;

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        Map<String, String> options = new HashMap<>(TestEnrollment.options(directory));
        if (Files.exists(configuration())) {
            options.put(GatewayFixture.CONFIGURATION, configuration().toString());
        }
        return options;
    }

    @BeforeEach
    void createFilesAndCallers() throws IOException, GeneralSecurityException {
        addFile("ca.pem", issued("alpha/ca.pem"));
        addFile("two-cas.pem", issued("alpha/ca.pem") + issued("beta/ca.pem"));
        addFile("crl.pem", TestCrls.numbered(fixture.certs.namespace("alpha").issuer(), 1));
        addFile("keys.json", issued("alpha/jwks.json"));
        addFile("other-keys.json", issued("beta/jwks.json"));
        addFile("server-ca.pem", issued("gateway/ca.pem"));
        keyServer = new FakeJwksServer(fixture.certs.server());
        keyServer.serve(issued("alpha/jwks.json"));

        TeamSetup setup = new TeamSetup(fixture);
        setup.createTeam("ml");
        String[] names = IntStream.rangeClosed(1, MAX_NAMESPACES)
                .mapToObj(number -> "ml-" + number)
                .toArray(String[]::new);
        addCaller(Caller.NAMESPACE, fixture.signedIn("nora", "administrator", names));
        addCaller(Caller.TEAM, setup.member("tom", "administrator", "ml"));
        addCaller(Caller.CENTRAL, setup.admin);
    }

    @AfterEach
    void stopKeyServer() {
        keyServer.close();
    }

    private static boolean isPermitted(Caller caller, Route route, NamespaceKind kind, NamespaceKey<?> key) {
        boolean isOwn = SET_BY_NAMESPACE.contains(key.name());
        if (caller == Caller.CENTRAL || (isOwn && (route == Route.PATCH || route == Route.SETTINGS_FORM))) {
            return true;
        }
        return caller == Caller.TEAM && kind == MANAGED && (isOwn || ALSO_SET_BY_TEAM.contains(key.name()));
    }

    @ParameterizedTest
    @EnumSource(names = {"POST", "PUT", "CREATION_FORM"})
    void aCreation_storesEachKey_ifTheCallerMaySetIt(Route route) throws IOException {
        for (NamespaceKind kind : route.isForm() ? List.of(MANAGED) : List.of(MANAGED, EXTERNAL)) {
            JsonNode plain = stored(create(minimal(kind)));
            for (NamespaceKey<?> key : keys(route, kind)) {
                for (Caller caller : Caller.values()) {
                    String name = newName();
                    HttpResponse<String> response =
                            send(caller, route, name, minimal(kind).setAll(sample(key)));

                    if (isPermitted(caller, route, kind, key)) {
                        assertStatus(route.isForm() ? 303 : 201, response, caller, kind, key);
                        assertHasSample(name, key);
                    } else {
                        assertStatus(403, response, caller, kind, key);
                        assertThat(store.get(Kind.NAMESPACE, name)).isNull();
                    }
                }
                if (isSetting(key)) {
                    String name = newName();
                    send(Caller.CENTRAL, route, name, minimal(kind).put(key.name(), "default"));
                    assertThat(stored(name)).as("the default of %s", key).isEqualTo(plain);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PUT", "PUT_TRUST_ONLY", "PATCH", "SETTINGS_FORM"})
    void anUpdate_changesOnlyItsKey_ifTheCallerMaySetIt(Route route) throws IOException {
        for (NamespaceKind kind : NamespaceKind.values()) {
            for (NamespaceKey<?> key : keys(route, kind)) {
                if (isSetting(key)) {
                    checkUpdateOfSetting(route, kind, key);
                } else if (kind == EXTERNAL) {
                    checkUpdateOfTrust(route, key);
                }
            }
        }
    }

    /** The namespace has all other settings, so that the loss of an omitted one is noticed. */
    private void checkUpdateOfSetting(Route route, NamespaceKind kind, NamespaceKey<?> key) throws IOException {
        String name = create(withAllSettings(kind).without(key.name()));
        ObjectNode before = stored(name);
        ObjectNode changed = before.deepCopy().setAll(sample(key));
        ObjectNode reset = JSON.createObjectNode().put(key.name(), "default");
        if (route.isForm() && !key.parts().isEmpty()) { // The form has a field for each part, and none for the key.
            ObjectNode parts = reset.putObject(key.name());
            key.parts().forEach(part -> parts.put(part.name(), ""));
        }
        boolean isIgnored = route == Route.PUT_TRUST_ONLY && !WATCHED_SETTINGS.contains(key.name());
        int success = route.isForm() ? 303 : 200;

        for (Caller caller : Caller.values()) {
            HttpResponse<String> response = send(caller, route, name, sample(key));
            if (!isPermitted(caller, route, kind, key)) {
                assertStatus(403, response, caller, kind, key);
                assertStatus(403, send(caller, route, name, reset), caller, kind, key);
            } else if (isIgnored) {
                assertStatus(success, response, caller, kind, key);
            } else if (FIXED.contains(key.name())) {
                assertStatus(409, response, caller, kind, key);
                assertThat(response.body()).contains(key + ": can be set only when the namespace is created");
            } else {
                assertStatus(success, response, caller, kind, key);
                assertThat(stored(name)).as("%s sets %s", caller, key).isEqualTo(changed);
                assertStatus(success, send(caller, route, name, reset), caller, kind, key);
            }
            assertThat(stored(name)).as("%s after %s", key, caller).isEqualTo(before);
        }
    }

    private void checkUpdateOfTrust(Route route, NamespaceKey<?> key) throws IOException {
        String name = create(withAllSettings(EXTERNAL));
        ObjectNode before = stored(name);
        ObjectNode document = minimal(EXTERNAL).setAll(sample(key));

        for (Caller caller : List.of(Caller.NAMESPACE, Caller.TEAM)) {
            assertStatus(403, send(caller, route, name, document), caller, EXTERNAL, key);
            assertThat(stored(name)).isEqualTo(before);
        }
        if (key.name().equals("token-claims")) {
            String refusal = send(Caller.CENTRAL, route, name, document).body();
            assertThat(refusal).contains("adds token-claims");
            document.put("force-replace", refusal.replaceFirst(".*force-replace: (trust-\\w+).*", "$1"));
        }
        assertStatus(200, send(Caller.CENTRAL, route, name, document), key);
        assertHasSample(name, key);
        for (NamespaceKey<?> omitted : NamespaceKey.settingsOf(EXTERNAL)) {
            assertHasSample(name, omitted);
        }
    }

    @Test
    void theConfigurationFile_setsEachKeyOfAnExternalNamespace_andResetsOmittedSettings() throws Exception {
        ObjectNode sections = JSON.createObjectNode().set("plain", minimal(EXTERNAL));
        List<NamespaceKey<?>> keys = keys(Route.PUT, EXTERNAL);
        for (NamespaceKey<?> key : keys) {
            sections.set(key.name(), minimal(EXTERNAL).setAll(sample(key)));
        }
        sections.set("omitted", withAllSettings(EXTERNAL));
        sections.set("reset", withAllSettings(EXTERNAL));
        writeConfiguration(sections);
        restart();
        for (NamespaceKey<?> key : keys) {
            assertHasSample(key.name(), key);
        }

        sections.set("omitted", minimal(EXTERNAL));
        NamespaceKey.settingsOf(EXTERNAL)
                .forEach(key -> sections.withObjectProperty("reset").put(key.name(), "default"));
        writeConfiguration(sections);
        restart();
        assertThat(List.of(stored("omitted"), stored("reset"))).containsOnly(stored("plain"));
    }

    @Test
    void aKeyOfTheOtherKind_isRefused() throws IOException {
        for (NamespaceKind kind : NamespaceKind.values()) {
            String name = create(minimal(kind));
            Map<String, String> before = fixture.records(Kind.NAMESPACE);
            for (NamespaceKey<?> key : NamespaceKey.all()) {
                if (!key.existsIn(kind)) {
                    checkWrongKind(name, kind, key);
                }
            }
            ObjectNode otherKind = minimal(kind == MANAGED ? EXTERNAL : MANAGED);
            for (Route route : List.of(Route.POST, Route.PUT, Route.PUT_TRUST_ONLY, Route.PATCH)) {
                assertStatus(409, send(Caller.CENTRAL, route, name, otherKind), route, kind);
            }
            assertThat(fixture.records(Kind.NAMESPACE)).isEqualTo(before);
        }
        assertFileIsRefused(minimal(MANAGED), "managed: not allowed in the gateway's configuration");
    }

    private void checkWrongKind(String name, NamespaceKind kind, NamespaceKey<?> key) throws IOException {
        ObjectNode document = minimal(kind).setAll(sample(key));
        String reason = key + (kind == MANAGED ? ": not allowed with" : ": allowed only with");
        for (Route route : List.of(Route.POST, Route.PUT, Route.PUT_TRUST_ONLY, Route.PATCH)) {
            HttpResponse<String> response = send(Caller.CENTRAL, route, name, document);
            assertStatus(400, response, route, key);
            assertThat(response.body()).contains(reason);
        }
        if (kind == EXTERNAL) {
            assertFileIsRefused(document, reason);
            // Without a declared kind, only the stored namespace shows that the key does not belong to it.
            for (Route route : List.of(Route.PUT, Route.PATCH, Route.SETTINGS_FORM)) {
                HttpResponse<String> response = send(Caller.CENTRAL, route, name, sample(key));
                assertStatus(409, response, route, key);
                assertThat(response.body()).contains(key + ": only a managed namespace has this key");
            }
        }
    }

    private void assertFileIsRefused(ObjectNode section, String reason) throws IOException {
        writeConfiguration(JSON.createObjectNode().set("shop", section));
        assertThatThrownBy(() -> ConfigReader.read(configuration(), Map.of())).hasMessageContaining(reason);
    }

    @Test
    void e7_aFixedKey_cannotBeReset_orDroppedByRepeatingTheCreation() throws IOException {
        String name = create(withAllSettings(MANAGED));
        ObjectNode before = stored(name);
        for (String key : FIXED) {
            for (Route route : List.of(Route.PUT, Route.PATCH, Route.SETTINGS_FORM)) {
                ObjectNode reset = JSON.createObjectNode().put(key, "default");
                assertStatus(409, send(Caller.CENTRAL, route, name, reset), route, key);
            }
            assertStatus(
                    409,
                    send(
                            Caller.CENTRAL,
                            Route.POST,
                            name,
                            withAllSettings(MANAGED).without(key)),
                    key);
        }
        assertStatus(200, send(Caller.CENTRAL, Route.POST, name, withAllSettings(MANAGED)), "the same creation");
        assertThat(stored(name)).isEqualTo(before);
    }

    @Test
    void theShownDocument_hasTheKeysThatTheCallerMaySet_andApplyingItChangesNothing() throws IOException {
        String name = create(withAllSettings(MANAGED));
        String before = store.get(Kind.NAMESPACE, name);
        for (Caller caller : Caller.values()) {
            ObjectNode expected = withAllSettings(MANAGED);
            NamespaceKey.settingsOf(MANAGED).stream()
                    .filter(key -> !isPermitted(caller, Route.PATCH, MANAGED, key))
                    .forEach(key -> expected.remove(key.name()));
            String shown = credentials
                    .get(caller)
                    .browser()
                    .get("/api/v1/namespaces/" + name)
                    .body();
            assertThat(JSON.readTree(shown).get("document")).as("%s", caller).isEqualTo(expected);

            for (Route route : caller == Caller.NAMESPACE ? List.of(Route.PATCH) : List.of(Route.PATCH, Route.PUT)) {
                assertThat(send(caller, route, name, expected).body()).contains("\"result\":\"unchanged\"");
            }
        }
        assertThat(store.get(Kind.NAMESPACE, name))
                .as("each PUT restarts the idle time")
                .isEqualTo(
                        before.replace("\"idle_restarts\":null", "\"idle_restarts\":" + (Caller.values().length - 1)));
    }

    /** Returns the keys that the route accepts for this kind of namespace. The forms have only the settings. */
    private static List<NamespaceKey<?>> keys(Route route, NamespaceKind kind) {
        return NamespaceKey.all().stream()
                .filter(key -> key.existsIn(kind) && (isSetting(key) || !route.isForm()))
                .filter(key -> kind == MANAGED || !key.equals(NamespaceKey.IS_MANAGED))
                .toList();
    }

    private static boolean isSetting(NamespaceKey<?> key) {
        return NamespaceKey.settings().contains(key);
    }

    private static ObjectNode minimal(NamespaceKind kind) throws IOException {
        return parse(kind == MANAGED ? "{'managed': true}" : TRUST);
    }

    private ObjectNode withAllSettings(NamespaceKind kind) throws IOException {
        ObjectNode document = minimal(kind);
        for (NamespaceKey<?> key : NamespaceKey.settingsOf(kind)) {
            document.setAll(sample(key));
        }
        return document;
    }

    private ObjectNode sample(NamespaceKey<?> key) throws IOException {
        ObjectNode document = parse(SAMPLES).retain(key.name());
        assertThat(document).as("the entry of %s in SAMPLES", key).isNotEmpty();
        // This key is allowed only if the key set has a URL.
        return key.name().equals("jwks-ca") ? document.put("jwks", keyServer.url()) : document;
    }

    private static ObjectNode parse(String json) throws IOException {
        return (ObjectNode) JSON.readTree(json.replace('\'', '"'));
    }

    /** Returns the values of a namespace's record by key. The value of a file is its content in base64. */
    private ObjectNode stored(String name) throws IOException {
        JsonNode record = JSON.readTree(store.get(Kind.NAMESPACE, name));
        ObjectNode values = (ObjectNode) record.get("settings");
        record.at("/external/options").forEachEntry(values::set);
        record.at("/external/files").forEachEntry((key, content) -> values.set(key, content.get("start")));
        return values;
    }

    private void assertHasSample(String name, NamespaceKey<?> key) throws IOException {
        JsonNode value = sample(key).get(key.name());
        JsonNode expected = ExternalTrust.FILE_KEYS.contains(key.name()) ? files.get(value.asString()) : value;
        if (key.name().equals("token-claims")) {
            expected = JSON.getNodeFactory().textNode(value.toString());
        }
        assertThat(stored(name).get(key.name()))
                .as("%s of %s", key, name)
                .isEqualTo(NOT_STORED.contains(key.name()) ? null : expected);
    }

    private static void assertStatus(int status, HttpResponse<String> response, Object... context) {
        assertThat(response.statusCode())
                .as("%s: %s", List.of(context), response.body())
                .isEqualTo(status);
    }

    private String create(ObjectNode document) {
        String name = newName();
        assertStatus(201, send(Caller.CENTRAL, Route.PUT, name, document), document);
        return name;
    }

    private String newName() {
        assertThat(++namespaces).isLessThanOrEqualTo(MAX_NAMESPACES);
        return "ml-" + namespaces;
    }

    private HttpResponse<String> send(Caller caller, Route route, String name, ObjectNode document) {
        fixture.advanceTime(Duration.ofSeconds(1)); // Stay below the limit on each user's rate of requests.
        Credentials user = credentials.get(caller);
        ObjectNode body = JSON.createObjectNode().setAll(Map.of("document", document, "files", files));
        return switch (route) {
            case POST -> call(user, "POST", "", body.put("name", name));
            case PUT -> call(user, "PUT", "/" + name, body);
            case PUT_TRUST_ONLY -> call(user, "PUT", "/" + name + "?trust_only=true", body);
            case PATCH -> call(user, "PATCH", "/" + name, body);
            case CREATION_FORM -> submit(user, "/create-namespace", name, document);
            case SETTINGS_FORM -> submit(user, "/namespaces/" + name + "/settings", name, document);
        };
    }

    private static HttpResponse<String> call(Credentials user, String method, String path, ObjectNode body) {
        return user.browser()
                .sendJson(
                        method,
                        "/api/v1/namespaces" + path,
                        body.toString(),
                        "Authorization",
                        "Bearer " + user.token());
    }

    private static HttpResponse<String> submit(Credentials user, String path, String name, ObjectNode document) {
        Map<String, String> fields = new HashMap<>(Map.of("csrf", user.csrf(), "name", name));
        document.forEachEntry((key, value) -> {
            if (value.isObject()) {
                value.forEachEntry((part, text) -> fields.put(key + "." + part, text.asString()));
            } else {
                fields.put(key, value.asString());
            }
        });
        return user.browser().post(path, fields);
    }

    private void addCaller(Caller caller, Browser browser) {
        credentials.put(caller, new Credentials(browser, browser.csrf(), TeamSetup.personalToken(browser)));
    }

    private String issued(String file) throws IOException {
        return Files.readString(fixture.certs.dir().resolve(file));
    }

    /** Provides a file both to the configuration file and to requests. */
    private void addFile(String name, String content) throws IOException {
        Path file = Files.writeString(configuration().resolveSibling(name), content);
        files.put(name, Base64.getEncoder().encodeToString(Files.readAllBytes(file)));
    }

    private Path configuration() {
        return directory.resolve("gateway.yaml");
    }

    private void writeConfiguration(ObjectNode sections) throws IOException {
        Files.writeString(
                configuration(), "dev: true\ntrust-domain: rollcall.dev\naudience: rollcall\nnamespaces: " + sections);
    }
}

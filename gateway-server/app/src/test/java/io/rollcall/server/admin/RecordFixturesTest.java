package io.rollcall.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.app.check.RecordTypes;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.blocklist.CertificateBlocklist;
import io.rollcall.server.tenant.blocklist.MemberCertificate;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrolledKey;
import io.rollcall.server.tenant.identity.Identities;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.jointoken.JoinTokens;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.testing.StoredFixtures;
import java.io.IOException;
import java.lang.reflect.Field;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Pins the format of each kind of record, and tests that a record in any other format is refused. CONTRIBUTING.md
 * explains how to change a format.
 */
class RecordFixturesTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** These values are plain text without fields. */
    private static final Set<Kind> PLAIN = Set.of(Kind.API_TOKEN_NAME, Kind.IMPORTED_TOKEN, Kind.GATEWAY_CA);

    /** The objects that are maps, so that each of their entries is optional. */
    private static final Pattern MAP = Pattern.compile(".*/(teams|namespaces|settings|applied|external/options|files)");

    /** A Kubernetes rule omits this part if the JVM's trust store verifies its key set. */
    private static final String OPTIONAL_PART = "/settings/kubernetes/jwks-ca";

    private static final List<Sample> ALL_FORMATS = samplesOfAllFormats();

    private final FakeRecordStore store = new FakeRecordStore();

    record Sample(Kind kind, String key, String json) {
        Object read() throws IOException, ClassNotFoundException {
            return StoredRecords.fromJson(kind, json, typeOf(kind));
        }

        String withUnknownField() {
            return "{\"restriction\":true," + json.substring(1);
        }

        @Override
        public String toString() {
            return kind + " " + key;
        }
    }

    static List<Sample> samples() {
        return samples(StoredFixtures.newest());
    }

    static List<Sample> samplesOfAllFormats() {
        return StoredFixtures.formats().stream()
                .flatMap(format -> samples(format).stream())
                .filter(sample -> !PLAIN.contains(sample.kind()))
                .distinct()
                .toList();
    }

    private static List<Sample> samples(String format) {
        return StoredFixtures.lines(format, "records.txt").stream()
                .map(line -> line.split(" ", 3))
                .map(parts -> new Sample(Kind.valueOf(parts[0]), parts[1], parts[2]))
                .toList();
    }

    static List<Sample> jsonSamples() {
        return samples().stream()
                .filter(sample -> !PLAIN.contains(sample.kind()))
                .toList();
    }

    static List<Sample> restrictingSamples() {
        return jsonSamples().stream()
                .filter(sample -> !sample.kind().isHistory())
                .toList();
    }

    static List<Sample> historySamples() {
        return jsonSamples().stream()
                .filter(sample -> sample.kind().isHistory())
                .toList();
    }

    private static Class<?> typeOf(Kind kind) throws ClassNotFoundException {
        return switch (kind) {
            case SESSION -> Class.forName("io.rollcall.server.admin.auth.Sessions$StoredSession");
            case COOKIE_KEY -> Class.forName("io.rollcall.server.admin.auth.CookieSigner$Key");
            default -> RecordTypes.of(kind).orElseThrow();
        };
    }

    @ParameterizedTest
    @MethodSource("jsonSamples")
    void aRecord_isRead_andWrittenBackUnchanged(Sample sample) throws Exception {
        assertThat(StoredRecords.toJson(sample.read())).isEqualTo(sample.json());
    }

    /** Compares the content, because a gateway that cannot read its incidents deletes them, and starts as usual. */
    @ParameterizedTest
    @MethodSource("samplesOfAllFormats")
    void d4_aRecordOfAnyFormat_isLoadedWhole(Sample sample) throws Exception {
        store.put(sample.kind(), sample.key(), sample.json());

        StoredRecords<?> records = new StoredRecords<>(new DamagedRecords(store), sample.kind(), typeOf(sample.kind()));

        String loaded = StoredRecords.toJson(records.get(sample.key()).orElseThrow());
        assertThat(StoredFixtures.lost(JSON.readTree(sample.json()), JSON.readTree(loaded)))
                .isEmpty();
    }

    @Test
    void theFixtures_haveEveryKindFieldAndConstant() throws Exception {
        List<Object> values = new ArrayList<>();
        for (Sample sample : jsonSamples()) {
            values.add(sample.read());
        }

        assertThat(samples()).map(Sample::kind).contains(Kind.values());
        assertThat(StoredFixtures.uncovered(values)).isEmpty();
        assertThat(keysAt("/external/options")).isEqualTo(ExternalTrust.OPTION_KEYS);
        assertThat(keysAt("/external/files")).isEqualTo(ExternalTrust.FILE_KEYS);
        assertThat(NamespaceKey.settings().stream().<String>map(NamespaceKey::name))
                .hasSameElementsAs(keysAt("/settings"));
    }

    private static Set<String> keysAt(String pointer) throws IOException {
        Set<String> keys = new HashSet<>();
        for (Sample sample : jsonSamples()) {
            JSON.readTree(sample.json()).at(pointer).propertyNames().forEach(keys::add);
        }
        return keys;
    }

    /** Each of these kinds has one record. Under another key, the gateway would take that record for missing. */
    @ParameterizedTest
    @CsvSource({
        "COOKIE_KEY, admin.auth.CookieSigner, RECORD",
        "GATEWAY_CA, tenant.enroll.ServerChainGuard, KEY",
        "METRICS_TOKEN, api.metrics.ScrapeToken, KEY",
        "REVISION_FLOOR, tenant.namespace.record.RevisionFloor, KEY",
        "UPTIME, tenant.identity.Uptime, KEY"
    })
    void aSingleRecord_keepsItsKey(Kind kind, String owner, String constant) throws ReflectiveOperationException {
        Field field = Class.forName("io.rollcall.server." + owner).getDeclaredField(constant);
        field.setAccessible(true);
        String key = (String) field.get(null);

        assertThat(samples()).anyMatch(it -> it.kind() == kind && it.key().equals(key));
    }

    /** A record under a key that the gateway no longer looks up would restrict nothing. */
    @ParameterizedTest
    @MethodSource("io.rollcall.server.testing.StoredFixtures#formats")
    void e4_theStoredRestrictions_areFoundUnderTheirKeys(String format) throws IOException {
        samples(format).forEach(sample -> store.put(sample.kind(), sample.key(), sample.json()));
        GatewayBudget budget = TestQuotas.unlimitedBudget();
        Clock clock = Clock.systemUTC();
        Namespaces namespaces = new Namespaces(store, (_, _, _) -> {}, budget, clock);
        JoinTokens tokens = new JoinTokens(store, budget, _ -> {}, new SecureRandom(), clock);
        Identities identities = new Identities(store, tokens, budget, _ -> {}, _ -> {}, clock);
        Ref alpha = new Ref("alpha", "id1");

        assertThat(identities.find(alpha, IdentityName.node(3)).orElseThrow().state(Instant.EPOCH))
                .isEqualTo(EnrolledIdentity.State.REVOKED);
        assertThat(identities.findKey(alpha, "fake-key-1").map(EnrolledKey::revoked))
                .hasValue(true);
        assertThat(identities.findKey(alpha, "fake-key-2").map(EnrolledKey::replaced))
                .hasValue(true);
        assertThat(tokens.findLatest(alpha, "faketoken001").map(JoinTokenRecord::revocation))
                .isPresent();
        assertThat(new CertificateBlocklist(store, budget).find(new MemberCertificate("beta/node/3", "1f2e3d")))
                .isPresent();
        assertThat(RestoreRecord.find(store)).isPresent();

        ExternalTrust trust = namespaces.load(
                new NamespaceName("beta"),
                namespaces.find("beta").map(NamespaceRecord::external).orElseThrow());
        assertThat(trust.crl().orElseThrow().read("crl", 100)).asString(UTF_8).isEqualTo("fake  chunk");
        assertThat(trust.issuer()).hasValue("https://login.example.com");
        assertThat(namespaces.find("beta").orElseThrow().settings().allowsDiscoveryWithoutToken())
                .isTrue();
    }

    @ParameterizedTest
    @MethodSource("jsonSamples")
    void d3_anUnknownMissingOrNullField_isRefusedAtAnyDepth(Sample sample) throws Exception {
        Set<String> nullable = new HashSet<>();
        for (Sample other : jsonSamples()) {
            JsonNode root = JSON.readTree(other.json());
            fields(root, JsonPointer.empty()).stream()
                    .filter(field -> root.at(field).isNull())
                    .forEach(field -> nullable.add(field.last().getMatchingProperty()));
        }
        List<String> variants = new ArrayList<>(List.of("", "null", "{}", sample.json() + "{}"));
        JsonNode root = JSON.readTree(sample.json());
        for (JsonPointer field : fields(root, JsonPointer.empty())) {
            String name = field.last().getMatchingProperty();
            if (!field.head().toString().endsWith("/teams")) { // A further key there is another team's ID.
                variants.add(edit(root, field, parent -> parent.set("unknown_field", root.at(field))));
            }
            variants.add(
                    sample.json().replace('"' + name + "\":", "\"%s\":%s,\"%1$s\":".formatted(name, root.at(field))));
            if (!MAP.matcher(field.head().toString()).matches()
                    && !field.toString().equals(OPTIONAL_PART)
                    && !isAdded(sample, field)) {
                variants.add(edit(root, field, parent -> parent.remove(name)));
            }
            if (!nullable.contains(name)) {
                variants.add(edit(root, field, parent -> parent.putNull(name)));
            }
        }

        for (String variant : variants) {
            assertThatThrownBy(new Sample(sample.kind(), sample.key(), variant)::read, "%s", variant)
                    .hasMessageContaining("is damaged or from a newer release");
        }
    }

    /** Returns whether the same record lacks the field in an older format. */
    private static boolean isAdded(Sample sample, JsonPointer field) throws IOException {
        for (Sample older : ALL_FORMATS) {
            if (older.kind() == sample.kind() && older.key().equals(sample.key())) {
                // An incident's worst cause has the same type as its first one.
                JsonNode parent =
                        JSON.readTree(older.json()).at(field.head().toString().replace("/worst", "/cause"));
                if (parent.isObject() && !parent.has(field.last().getMatchingProperty())) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<JsonPointer> fields(JsonNode node, JsonPointer path) {
        List<JsonPointer> found = new ArrayList<>();
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            found.add(path.appendProperty(field.getKey()));
            found.addAll(fields(field.getValue(), path.appendProperty(field.getKey())));
        }
        for (int index = 0; node.has(index); index++) {
            found.addAll(fields(node.get(index), path.appendIndex(index)));
        }
        return found;
    }

    private static String edit(JsonNode root, JsonPointer field, Consumer<ObjectNode> change) {
        JsonNode copy = root.deepCopy();
        change.accept((ObjectNode) copy.at(field.head()));
        return copy.toString();
    }

    @ParameterizedTest
    @MethodSource("restrictingSamples")
    void d3_atStartup_anUnreadableRecord_stopsItsNamespace_orElseTheGateway(Sample sample) throws Exception {
        store.put(sample.kind(), sample.key(), sample.withUnknownField());
        DamagedRecords damaged = new DamagedRecords(store);
        Class<?> type = typeOf(sample.kind());

        if (sample.kind().belongsToNamespace()) {
            StoredRecords<?> records = new StoredRecords<>(damaged, sample.kind(), type);
            assertDenied(sample, records, damaged);
            assertKept(sample, records);
        } else {
            assertThatThrownBy(() -> new StoredRecords<>(damaged, sample.kind(), type))
                    .hasMessageContainingAll(sample.kind().name(), sample.key(), "is damaged");
        }
    }

    @ParameterizedTest
    @MethodSource("restrictingSamples")
    void d3_anUnreadableChange_deniesAccess_whetherAWatchOrAWriteFindsIt(Sample sample) throws Exception {
        for (boolean isNotified : List.of(true, false)) {
            store.put(sample.kind(), sample.key(), sample.json());
            DamagedRecords damaged = new DamagedRecords(store);
            StoredRecords<?> records = new StoredRecords<>(damaged, sample.kind(), typeOf(sample.kind()));
            store.put(sample.kind(), sample.key(), sample.withUnknownField());

            if (isNotified) {
                store.notifyListeners();
                assertDenied(sample, records, damaged);
            }
            assertKept(sample, records);
            assertDenied(sample, records, damaged);
        }
    }

    @ParameterizedTest
    @MethodSource("historySamples")
    void h5_anUnreadableRecordOfHistory_isDeleted_andStopsNothing(Sample sample) throws Exception {
        DamagedRecords damaged = new DamagedRecords(store);
        store.put(sample.kind(), sample.key(), sample.withUnknownField());

        StoredRecords<?> records = new StoredRecords<>(damaged, sample.kind(), typeOf(sample.kind()));
        assertThat(store.get(sample.kind(), sample.key())).as("after a start").isNull();

        store.put(sample.kind(), sample.key(), sample.withUnknownField());
        store.notifyListeners();
        assertThat(store.get(sample.kind(), sample.key())).as("after a change").isNull();
        assertThat(records.all()).isEmpty();
        assertThat(damaged.problems()).isEmpty();
    }

    private static void assertDenied(Sample sample, StoredRecords<?> records, DamagedRecords damaged) {
        if (sample.kind().belongsToNamespace()) {
            assertThat(damaged.problems())
                    .containsOnlyKeys(new NamespaceName(sample.key().split("/", 2)[0]));
        } else {
            assertThat(records.get(sample.key())).isEmpty();
        }
    }

    /** Asserts that the unreadable record is not taken for a missing one, overwritten or removed. */
    private <T> void assertKept(Sample sample, StoredRecords<T> records) throws Exception {
        @SuppressWarnings("unchecked")
        T value = (T) sample.read();
        String key = sample.key();

        assertThat(records.replaceBestEffort(key, records.get(key).orElse(null), value, List.of()))
                .isFalse();
        T cached = records.get(key).orElse(null);
        assertThatThrownBy(() -> records.replace(key, cached, value, List.of())).hasMessageContaining("is damaged");
        assertThatThrownBy(() -> records.replace(key, cached, null, List.of())).hasMessageContaining("is damaged");
        assertThatThrownBy(() -> records.refresh(key)).hasMessageContaining("is damaged");
        assertThat(store.commit(List.of(records.change(key, cached, value)))).isFalse();
        assertThat(store.get(sample.kind(), key)).isEqualTo(sample.withUnknownField());
    }
}

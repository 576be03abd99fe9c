package io.rollcall.server.tenant.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.sqlite.SqliteLibrary;
import io.rollcall.server.store.sqlite.SqliteRecordStore;
import io.rollcall.server.tenant.authority.Authorities;
import io.rollcall.server.tenant.authority.ManagedNamespaces;
import io.rollcall.server.tenant.authority.MasterKey;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.jointoken.JoinTokens;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what is written to the store over time, and what is deleted again. */
class EnrollmentStateTest {
    private static final Administrator ADMIN = new Administrator("admin", List.of());

    private final TestClock clock = new TestClock(Instant.parse("2030-01-01T00:00:00Z"));

    @TempDir
    private Path dir;

    private SqliteRecordStore store;
    private EnrollmentState state;

    @BeforeEach
    void open() throws IOException {
        SqliteLibrary.require();
        store = SqliteRecordStore.open(dir);
        SecureRandom random = new SecureRandom();
        MasterKey key = MasterKey.load(Files.writeString(dir.resolve("master.key"), MasterKey.generate(random)));
        JoinTokens tokens = new JoinTokens(store, TestQuotas.unlimitedBudget(), _ -> {}, random, clock);
        Identities identities = new Identities(store, tokens, TestQuotas.unlimitedBudget(), _ -> {}, _ -> {}, clock);
        state = new EnrollmentState(
                new ManagedNamespaces(
                        new Namespaces(store, (_, _, _) -> {}, TestQuotas.unlimitedBudget(), clock),
                        Optional.of(new Authorities(key, clock)),
                        () -> "example.org",
                        random,
                        clock),
                tokens,
                identities,
                new RenewalLog(identities, Instant.MIN),
                new DamagedRecords(store));
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private ManagedNamespace create(String name) throws Exception {
        NamespaceRecord created = state.namespaces().draft(ADMIN, new NamespaceName(name), NamespaceSettings.NONE);
        state.namespaces().records().put(null, created, Map.of(), List.of());
        return state.namespaces().find(name).orElseThrow();
    }

    private EnrolledIdentity enroll(ManagedNamespace namespace, String key) throws Exception {
        JoinTokenRecord token = state.tokens()
                .create(ADMIN, namespace.ref(), JoinTokenOptions.DEFAULT)
                .stored();
        IdentityName name = IdentityName.node(1);
        EnrolledIdentity identity = new EnrolledIdentity(
                namespace.ref(),
                name,
                key,
                token.id(),
                token.createdBy(),
                null,
                null,
                false,
                null,
                clock.instant(),
                clock.instant(),
                1,
                "",
                null);
        state.identities()
                .enroll(
                        token,
                        null,
                        state.identities().find(namespace.ref(), name).orElse(null),
                        identity);
        return identity;
    }

    private Set<String> stored(Kind kind) throws IOException {
        return store.all(kind, (_, _) -> {}).keySet();
    }

    private EnrolledIdentity renewAfter(Duration time, int authority, EnrolledIdentity identity) {
        clock.advance(time);
        state.renewals().renewed(identity, clock.instant(), authority);
        state.renewals().flush();
        return state.identities().find(identity.namespace(), identity.name()).orElseThrow();
    }

    @Test
    void aRenewal_isStoredEveryTenMinutes_orWhenTheCaHasChanged() throws Exception {
        EnrolledIdentity identity = enroll(create("alpha"), "key");

        assertThat(renewAfter(Duration.ofMinutes(9), 1, identity)).isEqualTo(identity);
        assertThat(state.renewals().withLastRenewal(identity).renewedAt()).isEqualTo(clock.instant());
        EnrolledIdentity later = renewAfter(Duration.ofMinutes(1), 1, identity);
        assertThat(later.renewedAt()).isEqualTo(clock.instant());
        assertThat(renewAfter(Duration.ofMinutes(1), 2, later).authority()).isEqualTo(2);
    }

    @Test
    void e4_storingARenewal_doesNotUndoARevocationThatCameInBetween() throws Exception {
        EnrolledIdentity identity = enroll(create("alpha"), "key");
        state.identities().revoke(ADMIN, identity, "stolen");

        assertThat(renewAfter(Duration.ofDays(2), 1, identity).revocation()).isNotNull();
    }

    @Test
    @Tag("e2e")
    void aForgottenKey_isDeletedWithItsToken_butAReplacedKeyIsNot() throws Exception {
        ManagedNamespace alpha = create("alpha");
        state.identities().forget(ADMIN, enroll(alpha, "forgotten"));
        enroll(alpha, "replaced");
        enroll(alpha, "current");

        clock.advance(Duration.ofDays(7));
        state.prune();
        assertThat(stored(Kind.ENROLLED_KEY)).hasSize(3);

        clock.advance(Duration.ofDays(1));
        state.prune();
        assertThat(stored(Kind.JOIN_TOKEN)).isEmpty();
        assertThat(stored(Kind.ENROLLED_KEY))
                .containsOnly(alpha.ref().key("replaced"), alpha.ref().key("current"));
    }

    @Test
    void e4_aRevokedKey_isRememberedUntilItsNamespaceIsDeleted_evenIfItsIdentityIsForgotten() throws Exception {
        ManagedNamespace alpha = create("alpha");
        EnrolledIdentity stolen = enroll(alpha, "stolen");
        clock.advance(Duration.ofDays(8));
        state.prune();
        state.identities().revoke(ADMIN, stolen, "stolen");

        state.identities().forget(ADMIN, state.identity("alpha", stolen.name()).orElseThrow());
        state.prune();
        assertThat(state.identities().findKey(alpha.ref(), "stolen")).isPresent();

        state.namespaces().records().remove(alpha.name(), record(alpha), List.of());
        state.prune();
        assertThat(stored(Kind.ENROLLED_KEY)).isEmpty();
    }

    private String revocationsAfter(Duration time, ManagedNamespace namespace) {
        clock.advance(time);
        state.prune();
        return state.revocations(namespace).text();
    }

    @Test
    void p3_aKey_isListedUntilItsCertificatesHaveExpired_andItsIdUntilAnotherKeyHasIt() throws Exception {
        ManagedNamespace alpha = create("alpha");
        enroll(alpha, "replaced");
        assertThat(revocationsAfter(Duration.ZERO, alpha)).isEmpty();
        EnrolledIdentity stolen = enroll(alpha, "stolen");
        assertThat(revocationsAfter(Duration.ofHours(1), alpha)).isEqualTo("key replaced\n");

        state.identities().revoke(ADMIN, stolen, "stolen");
        assertThat(revocationsAfter(Duration.ofHours(1), alpha)).isEqualTo("key replaced\nkey stolen\nnode 1\n");
        state.identities().forget(ADMIN, state.identity("alpha", stolen.name()).orElseThrow());
        assertThat(revocationsAfter(Duration.ZERO, alpha)).isEqualTo("key replaced\nkey stolen\nnode 1\n");
        enroll(alpha, "successor");
        assertThat(revocationsAfter(Duration.ZERO, alpha)).isEqualTo("key replaced\nkey stolen\n");
        assertThat(revocationsAfter(Duration.ZERO, create("beta"))).isEmpty();

        store.close();
        open();
        assertThat(revocationsAfter(Duration.ofHours(22), alpha)).isEqualTo("key replaced\nkey stolen\n");
        assertThat(revocationsAfter(Duration.ofMinutes(5), alpha)).isEqualTo("key stolen\n");
        assertThat(revocationsAfter(Duration.ofHours(1), alpha)).isEmpty();
    }

    @Test
    void p3_aShorterLifetime_doesNotEndAnEntryBeforeItsCertificate() throws Exception {
        ManagedNamespace alpha = create("alpha");
        state.identities().revoke(ADMIN, enroll(alpha, "stolen"), "stolen");
        ManagedNamespace shorter = alpha.withSettings(
                NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofMinutes(1)), clock.instant());

        assertThat(revocationsAfter(Duration.ofHours(24), shorter)).contains("stolen");
    }

    @Test
    void p3_aRestoredLifetime_doesNotEndAnEntryBeforeItsCertificate_andALostSuccessorKeepsItsId() throws Exception {
        ManagedNamespace backedUp = create("alpha");
        ManagedNamespace later = backedUp.withSettings(
                NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofDays(3)), clock.instant());
        EnrolledIdentity stolen = enroll(later, "stolen");
        state.identities().revoke(ADMIN, stolen, "stolen");
        state.identities().forget(ADMIN, state.identity("alpha", stolen.name()).orElseThrow());
        Instant restoredAt = clock.instant();
        clock.advance(Duration.ofDays(3));

        assertThat(state.identities()
                        .revocations()
                        .of(backedUp.withCredentialsOf(later, restoredAt), restoredAt)
                        .text())
                .isEqualTo("key stolen\n");
    }

    @Test
    void p3_aKeyThatAnOlderFormatHasBlocked_isListedForOneMoreLifetime() throws Exception {
        ManagedNamespace alpha = create("alpha");
        EnrolledKey key = new EnrolledKey(alpha.ref(), "old", IdentityName.node(1), "token", false, true, null);
        String released = StoredRecords.toJson(key).replace(",\"ended_at\":null", "");
        store.commit(List.of(new Change(Kind.ENROLLED_KEY, alpha.ref().key("old"), null, released)));
        store.close();
        open();

        assertThat(state.revocations(alpha).text()).isEqualTo("key old\n");
        assertThat(revocationsAfter(Duration.ZERO, alpha)).isEqualTo("key old\n");
        assertThat(revocationsAfter(Duration.ofHours(24), alpha)).isEqualTo("key old\n");
        assertThat(revocationsAfter(Duration.ofHours(1), alpha)).isEmpty();
    }

    private EnrolledIdentity pod(ManagedNamespace namespace, int id, String key) {
        Instant now = clock.instant();
        EnrolledIdentity.Pod pod = new EnrolledIdentity.Pod("web-0", key, now);
        return new EnrolledIdentity(
                namespace.ref(), IdentityName.node(id), key, null, null, pod, null, false, null, now, now, 1, "", null);
    }

    @Test
    void p3_aPodsFormerKeys_areListedForAnHour_unlessThePodUsesOneAgain() throws Exception {
        ManagedNamespace alpha = create("alpha");
        for (String key : List.of("first", "second", "third", "first")) {
            EnrolledIdentity previous =
                    state.identities().find(alpha.ref(), IdentityName.node(7)).orElse(null);
            state.identities().enrollPod(previous, pod(alpha, 7, key));
        }

        assertThat(revocationsAfter(Duration.ofHours(1), alpha)).isEqualTo("key second\nkey third\n");
        assertThat(revocationsAfter(Duration.ofMinutes(5), alpha)).isEmpty();
        assertThat(stored(Kind.ENROLLED_KEY)).containsOnly(alpha.ref().key("first"));
    }

    @Test
    void p3_aFullList_keepsTheRevokedKeys_andFitsIntoAnEnrollmentsReply() throws Exception {
        ManagedNamespace alpha = create("alpha");
        RevocationLists lists = state.identities().revocations();
        Set<String> revoked = new HashSet<>();
        for (int i = 0; i < RevocationLists.MAX_KEYS; i++) {
            EnrolledKey stolen = EnrolledKey.of(pod(alpha, Integer.MAX_VALUE - i, "%043d".formatted(i)));
            revoked.add("key " + stolen.key());
            lists.count(stolen.asRevoked(clock.instant()), 1);
            lists.count(
                    EnrolledKey.of(pod(alpha, 1, "former" + i))
                            .asReplaced(clock.instant().plusSeconds(1)),
                    1);
        }

        String text = state.revocations(alpha).text();
        assertThat(text.lines().filter(line -> line.startsWith("key")).collect(Collectors.toSet()))
                .isEqualTo(revoked);
        assertThat(StoredRecords.toJson(text).length()).isLessThan(200 << 10);
    }

    @Test
    void theRecordsOfADeletedNamespace_areDeleted_butNotThoseOfItsSuccessor() throws Exception {
        ManagedNamespace deleted = create("alpha");
        enroll(deleted, "old");
        state.namespaces().records().remove(deleted.name(), record(deleted), List.of());
        ManagedNamespace successor = create("alpha");
        enroll(successor, "new");

        state.prune();

        for (Kind kind : List.of(Kind.JOIN_TOKEN, Kind.ENROLLED_IDENTITY, Kind.ENROLLED_KEY)) {
            assertThat(stored(kind))
                    .singleElement()
                    .asString()
                    .startsWith(successor.ref().key(""));
        }
    }

    @Test
    void aRotation_waitsForCredentialsOfAnEarlierLongerLifetime_andEndsWithDeletingTheOldKeys() throws Exception {
        Instant start = clock.instant();
        NamespaceRecord alpha = record(create("alpha"));
        NamespaceSettings shorter =
                NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofMinutes(1));
        state.namespaces()
                .records()
                .put(alpha, alpha.with(alpha.managed().withSettings(shorter, start)), Map.of(), List.of());

        ManagedNamespace rotated = state.namespaces()
                .rotateCa(ADMIN, state.namespaces().find("alpha").orElseThrow(), false);

        assertThat(rotated.newest().signsFrom()).isEqualTo(start.plus(Duration.ofHours(24)));
        clock.advance(Duration.ofHours(24).plusMinutes(1));
        state.prune();
        assertThat(state.namespaces().find("alpha").orElseThrow().authorities()).containsExactly(rotated.newest());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pod       |       |       | PT1H
            pod       |       | PT72H | PT72H
            pod       | PT72H |       | PT72H
            pod       | PT24H |       | PT24H
            pod       | PT10M |       | PT1H
            ephemeral | PT72H | PT72H | PT1H
            ephemeral | PT72H | PT10M | PT1H
            machine   |       |       | PT24H
            machine   | PT72H |       | PT72H
            """)
    void theLastExpiry_coversTheLifetimesBeforeAndAfterAChange(
            String kind, Duration before, Duration after, Duration expected) throws Exception {
        Instant now = clock.instant();
        ManagedNamespace alpha = create("alpha");
        var pod = kind.equals("pod") ? new EnrolledIdentity.Pod("web-0", "uid", now) : null;
        boolean isEphemeral = kind.equals("ephemeral");
        EnrolledIdentity identity = new EnrolledIdentity(
                alpha.ref(),
                IdentityName.node(1),
                "key",
                null,
                null,
                pod,
                null,
                isEphemeral,
                null,
                now,
                now,
                1,
                "",
                null);
        ManagedNamespace changed = new ManagedNamespace("alpha", "id", withLifetime(before), alpha.issuance())
                .withSettings(withLifetime(after), now);

        assertThat(identity.lastExpiryIn(changed, now)).isEqualTo(now.plus(expected));
    }

    @Test
    void afterARestore_anIdentityMayHoldACertificateThatTheBackupLacks() throws Exception {
        ManagedNamespace alpha = create("alpha");
        EnrolledIdentity identity = enroll(alpha, "key");
        clock.advance(Duration.ofDays(3));

        assertThat(state.renewals().lastExpiry(alpha, identity)).isBefore(clock.instant());
        assertThat(new RenewalLog(state.identities(), clock.instant()).lastExpiry(alpha, identity))
                .isEqualTo(clock.instant().plus(Duration.ofDays(1)));
    }

    @Test
    void theFirstFreeId_skipsEnrolledNodesAndThoseOfPods() throws Exception {
        ManagedNamespace alpha = create("alpha");
        enroll(alpha, "key");

        assertThat(state.identities().firstFree(alpha.ref(), NodeIdRange.DEFAULT, new NodeIdRange(2, 9), Set.of()))
                .contains(IdentityName.node(10));
        assertThat(state.identities()
                        .firstFree(alpha.ref(), NodeIdRange.DEFAULT, new NodeIdRange(2, Integer.MAX_VALUE), Set.of()))
                .isEmpty();
    }

    private NamespaceRecord record(ManagedNamespace namespace) {
        return state.namespaces().records().find(namespace.name()).orElseThrow();
    }

    private static NamespaceSettings withLifetime(Duration lifetime) {
        return lifetime == null
                ? NamespaceSettings.NONE
                : NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, lifetime);
    }
}

package io.rollcall.server.admin;

import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.authority.MasterKey;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Prepares managed namespaces. Writes tokens and identities to the store directly, so that they can have any age. */
public record TestEnrollment(GatewayFixture fixture) {
    /** Returns the settings that give a gateway a master key. */
    public static Map<String, String> options(Path directory) throws IOException, GeneralSecurityException {
        Path key = directory.resolve("master-key");
        if (!Files.exists(key)) {
            Files.writeString(key, MasterKey.generate(new SecureRandom()));
        }
        return Map.of(
                "master-key-file",
                key.toString(),
                "enroll-port",
                "0",
                "public-addresses",
                "localhost",
                "tls-ca",
                Certificates.writeTo(directory, "EC").chain().toString());
    }

    public void create(String name) throws IOException {
        fixture.submit("/create-namespace", Map.of("name", name, "credential-lifetime", "1h"));
    }

    public void configure(String name, NamespaceSettings settings) {
        put(Kind.NAMESPACE, name, record(name).with(namespace(name).withSettings(settings, Instant.now())));
    }

    /** Adds a second CA that started to sign a minute ago. */
    public void startRotation(String name) throws IOException {
        fixture.submit("/namespaces/" + name + "/rotate-ca", Map.of("reason", "routine"));
        ManagedNamespace namespace = namespace(name);
        Authority next = namespace.newest();
        put(
                Kind.NAMESPACE,
                name,
                record(name)
                        .with(namespace.withAuthorities(List.of(
                                namespace.authorities().getFirst(),
                                Authority.of(
                                        next.generation(),
                                        next.certificate(),
                                        next.tokenKey(),
                                        next.encryptedKeys(),
                                        Instant.now().minusSeconds(60))))));
    }

    public ManagedNamespace namespace(String name) {
        return record(name).managed();
    }

    /** Returns the version with which an identity is not outdated. */
    public String version(String name) {
        return fixture.gateway.rollout().version(namespace(name));
    }

    NamespaceRecord record(String name) {
        return get(Kind.NAMESPACE, name, NamespaceRecord.class);
    }

    List<JoinTokenRecord> tokens() {
        return fixture.records(Kind.JOIN_TOKEN).keySet().stream()
                .map(key -> get(Kind.JOIN_TOKEN, key, JoinTokenRecord.class))
                .toList();
    }

    /** Returns the stored namespaces, tokens and identities, for comparison with a later state. */
    List<Map<String, String>> snapshot() {
        return List.of(
                fixture.records(Kind.NAMESPACE),
                fixture.records(Kind.JOIN_TOKEN),
                fixture.records(Kind.ENROLLED_IDENTITY));
    }

    /** Adds a token for the next free node ids, which expires an hour after it was created. */
    public JoinTokenRecord addToken(String namespace, String id, int maxUses, Duration age) {
        return addToken(namespace, id, maxUses, age, new Creator("admin"));
    }

    public JoinTokenRecord addToken(String namespace, String id, int maxUses, Duration age, Creator by) {
        JoinTokenOptions options = new JoinTokenOptions(
                null, NodeIdRange.DEFAULT, maxUses, Duration.ofHours(1), false, "Machines of " + namespace);
        return put(new JoinTokenRecord(
                namespace(namespace).ref(),
                id,
                "0".repeat(64),
                options,
                by,
                Instant.now().minus(age),
                0,
                null,
                null));
    }

    /** Uses a token to add an identity that has not renewed its certificate from the first CA. */
    public EnrolledIdentity enroll(JoinTokenRecord token, String name, Duration age) {
        return enroll(token, name, "host-" + IdentityName.parse(name).name(), "", age);
    }

    EnrolledIdentity enroll(JoinTokenRecord token, String name, String machine, String version, Duration age) {
        IdentityName identity = IdentityName.parse(name);
        Instant time = Instant.now().minus(age);
        put(get(Kind.JOIN_TOKEN, token.namespace().key(token.id()), JoinTokenRecord.class)
                .usedBy(identity));
        return put(new EnrolledIdentity(
                token.namespace(),
                identity,
                "%043x".formatted((name + token.id()).hashCode()),
                token.id(),
                token.createdBy(),
                null,
                machine,
                token.options().ephemeral(),
                null,
                time,
                time,
                1,
                version,
                null));
    }

    public JoinTokenRecord put(JoinTokenRecord token) {
        return put(Kind.JOIN_TOKEN, token.namespace().key(token.id()), token);
    }

    public EnrolledIdentity put(EnrolledIdentity identity) {
        return put(Kind.ENROLLED_IDENTITY, identity.namespace().key(identity.name()), identity);
    }

    private <T> T put(Kind kind, String key, T record) {
        fixture.store.put(kind, key, StoredRecords.toJson(record));
        fixture.store.notifyListeners();
        return record;
    }

    private <T> T get(Kind kind, String key, Class<T> type) {
        try {
            return StoredRecords.fromJson(kind, fixture.store.get(kind, key), type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

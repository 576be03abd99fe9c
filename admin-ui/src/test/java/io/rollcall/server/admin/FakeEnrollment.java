package io.rollcall.server.admin;

import io.rollcall.join.JoinToken;
import io.rollcall.net.HostPort;
import io.rollcall.server.admin.ConsoleActions.ActionRefusedException;
import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.admin.ConsoleEnrollment.CreatedToken;
import io.rollcall.server.tenant.state.Authority;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.JoinTokenOptions;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.NamespaceSettings;
import io.rollcall.server.tenant.state.NodeIdRange;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Serves the records that a test adds. Except for a new join token, a requested change is only recorded. */
public final class FakeEnrollment implements ConsoleEnrollment {
    static final String SECRET = "s".repeat(43);
    private static final String PIN = "p".repeat(43);

    public volatile boolean isEnabled;

    /** A description of each requested change, oldest first. */
    final List<String> changes = new CopyOnWriteArrayList<>();

    private final Map<String, ManagedNamespace> namespaces = new ConcurrentHashMap<>();
    private final Map<String, JoinTokenRecord> tokens = new ConcurrentHashMap<>();
    private final Map<String, EnrolledIdentity> identities = new ConcurrentHashMap<>();

    /** Makes a namespace managed, and gives the gateway a master key. */
    public void manage(String name, NamespaceSettings settings) {
        Instant created = Instant.now().minus(Duration.ofDays(40));
        isEnabled = true;
        namespaces.put(
                name,
                new ManagedNamespace(name, "id", "admin", created, settings, List.of(authority(1, created)), created));
    }

    void remove(String name) {
        namespaces.remove(name);
        tokens.values().removeIf(token -> token.namespace().name().equals(name));
        identities.values().removeIf(identity -> identity.namespace().name().equals(name));
    }

    /** Adds a second CA that started to sign a minute ago. */
    public void startRotation(String name) {
        ManagedNamespace namespace = namespaces.get(name);
        Instant now = Instant.now();
        namespaces.put(
                name,
                namespace.withAuthorities(List.of(
                        namespace.newest().retiringAt(now.plusSeconds(3_540)), authority(2, now.minusSeconds(60)))));
    }

    private static Authority authority(int generation, Instant signsFrom) {
        return new Authority(generation, "certificate", "token key", "encrypted keys", signsFrom, null);
    }

    /** Adds a token for the next free node ids, which expires an hour after it was created. */
    public JoinTokenRecord addToken(String namespace, String id, int maxUses, Duration age) {
        return addToken(
                namespace, id, new JoinTokenOptions(null, NodeIdRange.DEFAULT, maxUses, Duration.ofHours(1)), age);
    }

    private JoinTokenRecord addToken(String namespace, String id, JoinTokenOptions options, Duration age) {
        return put(new JoinTokenRecord(
                namespaces.get(namespace).ref(),
                id,
                "hash",
                options,
                "admin",
                Instant.now().minus(age),
                0,
                null,
                null));
    }

    public JoinTokenRecord put(JoinTokenRecord token) {
        tokens.put(token.namespace().key(token.id()), token);
        return token;
    }

    /** Uses a token to add an identity that has not renewed its certificate from the first CA. */
    public EnrolledIdentity enroll(JoinTokenRecord token, String name, Duration age) {
        IdentityName identity = IdentityName.parse(name);
        Instant time = Instant.now().minus(age);
        put(tokens.get(token.namespace().key(token.id())).usedBy(identity));
        return put(new EnrolledIdentity(
                token.namespace(), identity, "k".repeat(43), token.id(), token.createdBy(), null, time, time, 1, null));
    }

    public EnrolledIdentity put(EnrolledIdentity identity) {
        identities.put(identity.namespace().key(identity.name()), identity);
        return identity;
    }

    @Override
    public boolean isEnabled() {
        return isEnabled;
    }

    @Override
    public NamespaceSettings initialSettings() {
        return NamespaceSettings.DEFAULT;
    }

    @Override
    public Optional<ManagedNamespace> namespace(String name) {
        return Optional.ofNullable(namespaces.get(name));
    }

    @Override
    public void createNamespace(Actor actor, String name, NamespaceSettings settings) throws ActionRefusedException {
        if (!isEnabled || namespaces.containsKey(name)) {
            throw new ActionRefusedException("Nothing was changed: the namespace cannot be created.");
        }
        changes.add("create " + name + " " + settings);
    }

    @Override
    public void configureNamespace(Actor actor, ManagedNamespace previous, NamespaceSettings settings) {
        changes.add("configure " + previous.name() + " " + settings);
    }

    @Override
    public ManagedNamespace rotateCa(Actor actor, String namespace, boolean immediately) {
        changes.add("rotate " + namespace + (immediately ? " immediately" : ""));
        return namespaces.get(namespace);
    }

    @Override
    public Optional<JoinToken> kubernetesJoinToken(String namespace) {
        return namespace(namespace)
                .filter(managed -> managed.settings().kubernetes() != null)
                .map(managed -> joinToken(namespace, Optional.empty()));
    }

    private static JoinToken joinToken(String namespace, Optional<JoinToken.Secret> secret) {
        return new JoinToken(List.of(new HostPort("gateway.example.org", 8091)), namespace, PIN, secret);
    }

    @Override
    public List<JoinTokenRecord> joinTokens(String namespace) {
        return tokens.values().stream()
                .filter(token -> token.namespace().name().equals(namespace))
                .sorted(Comparator.comparing(JoinTokenRecord::createdAt).reversed())
                .toList();
    }

    @Override
    public CreatedToken createJoinToken(Actor actor, String namespace, JoinTokenOptions options) {
        changes.add(
                "token " + namespace + " " + options.describe() + " " + options.maxUses() + " " + options.lifetime());
        JoinTokenRecord stored = addToken(namespace, "created00000", options, Duration.ZERO);
        return new CreatedToken(joinToken(namespace, Optional.of(new JoinToken.Secret(stored.id(), SECRET))), stored);
    }

    @Override
    public void revokeJoinToken(Actor actor, String namespace, String id, String reason) {
        changes.add("revoke " + namespace + " " + id + ": " + reason);
    }

    @Override
    public List<EnrolledIdentity> identities(String namespace) {
        return identities.values().stream()
                .filter(identity -> identity.namespace().name().equals(namespace))
                .sorted(Comparator.comparing(EnrolledIdentity::name))
                .toList();
    }

    @Override
    public Optional<EnrolledIdentity> identity(String namespace, IdentityName name) {
        return namespace(namespace).map(managed -> identities.get(managed.ref().key(name)));
    }

    @Override
    public Optional<String> revoke(Actor actor, String namespace, IdentityName name, String reason) {
        changes.add("revoke " + namespace + " " + name + ": " + reason);
        return Optional.empty();
    }

    @Override
    public void forget(Actor actor, String namespace, IdentityName name) {
        changes.add("forget " + namespace + " " + name);
    }
}

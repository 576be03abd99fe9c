package io.rollcall.server.tenant.namespace;

import com.google.common.base.Suppliers;
import io.rollcall.issuer.PemText;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.token.KeySetReader;
import io.rollcall.server.access.token.KeySource;
import io.rollcall.server.access.token.TokenRules;
import io.rollcall.server.access.token.TokenVerifier;
import io.rollcall.server.access.trust.TrustPolicy;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.WatchedFiles.AlarmText;
import io.rollcall.server.tenant.authority.SigningKeys;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the namespaces: keeps their trust policies and settings in step with the stored records. A trust
 * policy needs only public keys, so a gateway without the master key still serves the nodes that other gateways have
 * enrolled. Thread-safe.
 */
public final class ServedNamespaces {
    private static final Logger log = LoggerFactory.getLogger(ServedNamespaces.class);

    private final EnrollmentState state;
    private final Namespaces records;
    private final TrustPolicyLoader loader;
    private final NamespaceQuotas quotas;
    private final Supplier<GatewayConfig> config;
    private final Alarms alarms;
    private final Clock clock;
    private final Map<String, Applied> applied = new ConcurrentHashMap<>();
    private final Set<String> failing = ConcurrentHashMap.newKeySet();

    /**
     * The namespaces for which a change was refused for lack of memory. Each is mapped to the keys in its YAML
     * definition that the refused change would have modified.
     */
    private final Map<NamespaceName, List<String>> refused = new HashMap<>();
    /**
     * The namespaces that must be checked every second, because their trust policy may need an update even though their
     * stored record has not changed. A namespace is in this set if it failed to load, if the gateway has
     * {@linkplain #deferNewWhile postponed} serving it, or if it is rotating a CA.
     */
    private final Set<NamespaceName> unsettled = new HashSet<>();

    /**
     * The ID of each deleted namespace whose name already had a new namespace when this gateway learned of the
     * deletion. The new one waits until the old connections have closed, because it would otherwise inherit their last
     * events.
     */
    private final Map<NamespaceName, String> closing = new ConcurrentHashMap<>();

    /** The managed namespaces whose CA this gateway's master key does not decrypt. */
    private final Set<String> undecryptable = new TreeSet<>();

    private volatile Predicate<NamespaceName> isDeferred = _ -> false;
    private volatile Consumer<NamespaceName> onDeleted = _ -> {};

    /**
     * The inputs from which a namespace's trust policy and quotas were last built. They include more than the stored
     * record, because old CAs stop being trusted as time passes, and a reloaded configuration may have other default
     * quotas.
     */
    private record Applied(NamespaceRecord namespace, List<Authority> trusted, GatewayConfig config) {
        boolean hasSameExternalTrust(@Nullable Applied other) {
            return other != null
                    && Objects.equals(namespace.external(), other.namespace.external())
                    && namespace.settings().allowsDiscoveryWithoutToken()
                            == other.namespace.settings().allowsDiscoveryWithoutToken()
                    && config.identity().equals(other.config.identity());
        }
    }

    public ServedNamespaces(
            EnrollmentState state,
            TrustPolicyLoader loader,
            NamespaceQuotas quotas,
            Supplier<GatewayConfig> config,
            Alarms alarms,
            Clock clock) {
        this.state = state;
        this.records = state.namespaces().records();
        this.loader = loader;
        this.quotas = quotas;
        this.config = config;
        this.alarms = alarms;
        this.clock = clock;
    }

    public boolean isServed(ManagedNamespace namespace) {
        Applied current = applied.get(namespace.name());
        return current != null && current.namespace().id().equals(namespace.id());
    }

    /** Returns whether the latest attempt to put a namespace's stored record into effect has failed. Never blocks. */
    public boolean hasFailed(NamespaceName name) {
        return failing.contains(name.value());
    }

    /**
     * Sets a condition that delays new namespaces: the gateway does not start to serve a namespace while the condition
     * is true for its name. The condition must not block.
     */
    public void deferNewWhile(Predicate<NamespaceName> condition) {
        isDeferred = condition;
    }

    /**
     * Sets a task to run when the gateway has stopped serving a namespace that was deleted, before it serves a later
     * one of the same name. The task also runs if this gateway has missed the deletion. It must not block.
     */
    public void onDeleted(Consumer<NamespaceName> task) {
        onDeleted = task;
    }

    /**
     * Returns the ID of the namespace that the gateway serves under a name, which may already have been deleted. If it
     * serves none, returns the ID in the name's record. Never blocks.
     */
    public Optional<String> idOf(NamespaceName name) {
        return Optional.ofNullable(applied.get(name.value()))
                .map(Applied::namespace)
                .map(NamespaceRecord::id)
                .or(() -> Optional.ofNullable(closing.get(name)))
                .or(() -> records.find(name.value()).map(NamespaceRecord::id));
    }

    /**
     * Brings the trust policies and quotas of all namespaces up to date with their stored records. May block while it
     * reads or parses a large CRL.
     */
    public void update() {
        Set<String> names = new HashSet<>(applied.keySet());
        for (NamespaceRecord record : records.all()) {
            // This method runs after every change, so creating many namespaces would otherwise take quadratic time.
            if (isInEffect(record)) {
                names.remove(record.name());
            } else {
                names.add(record.name());
            }
        }
        names.addAll(failing);
        names.stream().sorted().forEach(name -> update(new NamespaceName(name)));
        updateUnsettled();
        checkMasterKey(config.get());
    }

    @SuppressWarnings("ReferenceEquality") // A false result only costs an update, which compares the contents.
    private boolean isInEffect(NamespaceRecord record) {
        Applied current = applied.get(record.name());
        return current != null && current.namespace() == record && current.config() == config.get();
    }

    /**
     * Updates only the namespaces that can change without a new record or configuration, such as those that are
     * rotating a CA. Call this method every second.
     */
    public synchronized void updateUnsettled() {
        if (!unsettled.isEmpty()) {
            List.copyOf(unsettled).forEach(this::update);
            checkMasterKey(config.get());
        }
    }

    /**
     * Removes the memory budget and the quotas of each deleted namespace, once that namespace no longer uses any memory
     * or connections.
     */
    public synchronized void releaseDeleted() {
        for (NamespaceName name : quotas.budget().dropUnused()) {
            if (records.find(name.value()).isEmpty() && !applied.containsKey(name.value())) {
                quotas.remove(name);
            }
        }
    }

    /**
     * Brings one namespace's trust policy and quotas up to date with its stored record. If the record cannot be used,
     * this method raises an alarm, and other namespaces are not affected.
     */
    synchronized void update(NamespaceName name) {
        NamespaceRecord record =
                records.find(name.value()).filter(NamespaceRecord::isServed).orElse(null);
        Applied before = applied.get(name.value());
        if (before != null
                && (record == null || !record.id().equals(before.namespace().id()))) {
            loader.drop(name);
            if (records.find(name.value())
                    .filter(stored -> stored.id().equals(before.namespace().id()))
                    .isEmpty()) {
                closing.put(name, before.namespace().id());
                onDeleted.accept(name);
            }
            applied.remove(name.value());
            clearRefusal(name);
            undecryptable.remove(name.value());
            log.atInfo().addKeyValue("namespace", name).log("{} is no longer served", name);
        }
        if (closing.containsKey(name)
                && (record == null || !quotas.budget().of(name).hasConnections())) {
            closing.remove(name);
        }
        unsettled.add(name);
        try {
            if (record != null
                    && !closing.containsKey(name)
                    && (applied.containsKey(name.value()) || !isDeferred.test(name))) {
                apply(name, record);
            }
            Applied after = applied.get(name.value());
            if (record == null || (after != null && after.trusted().size() <= 1)) {
                unsettled.remove(name);
            }
            if (failing.remove(name.value()) && !refused.containsKey(name)) {
                alarms.clear(Subject.of(AlarmType.TRUST_POLICY, name));
            }
        } catch (IOException | RuntimeException e) {
            reportFailure(name, e);
        }
    }

    private void apply(NamespaceName name, NamespaceRecord record) throws IOException {
        ManagedNamespace issued = record.managed();
        Applied before = applied.get(name.value());
        Applied wanted =
                new Applied(record, issued == null ? List.of() : issued.trusted(clock.instant()), config.get());
        if (wanted.equals(before)) {
            applied.put(name.value(), wanted); // Lets isInEffect recognize these instances.
            return;
        }
        quotas.replace(Map.of(name, record.settings().over(wanted.config().namespaceDefaults())));
        if (issued != null) {
            loader.policies().put(policy(name, issued, wanted));
        } else if (!wanted.hasSameExternalTrust(before)) {
            loader.apply(
                    wanted.config().identity(),
                    records.load(name, Objects.requireNonNull(record.external())),
                    record.settings().allowsDiscoveryWithoutToken());
            clearRefusal(name, record.changesSince(before == null ? null : before.namespace()));
            log.atInfo().addKeyValue("namespace", name).log("{}: loaded the trust bundle, CRL and signing keys", name);
        }
        applied.put(name.value(), wanted);
        if (issued == null || state.namespaces().canIssue(issued)) {
            undecryptable.remove(name.value());
        } else {
            undecryptable.add(name.value());
        }
    }

    /**
     * Raises an alarm because a change to a namespace, such as a new CRL, was refused for lack of memory. The client
     * that requested the change also receives an error, but that client may be an automated job that ignores it.
     */
    synchronized void reportRefusal(NamespaceName name, List<String> changes) {
        if (applied.containsKey(name.value())) {
            refused.merge(name, changes, (earlier, later) -> earlier.contains(ExternalTrust.CRL) ? earlier : later);
            AlarmText text = NamespaceImport.alarmText(true);
            alarms.raise(
                    Subject.of(AlarmType.TRUST_POLICY, name),
                    text.problem(),
                    text.consequence(),
                    NamespaceBudget.NO_ROOM);
        }
    }

    /**
     * Clears the alarm of {@link #reportRefusal} after a change was accepted. If a CRL was refused, only an accepted
     * CRL clears the alarm, because the revocations are missing until then.
     */
    private void clearRefusal(NamespaceName name, List<String> accepted) {
        if (accepted.contains(ExternalTrust.CRL)
                || !refused.getOrDefault(name, List.of()).contains(ExternalTrust.CRL)) {
            clearRefusal(name);
        }
    }

    private void clearRefusal(NamespaceName name) {
        if (refused.remove(name) != null) {
            alarms.clear(Subject.of(AlarmType.TRUST_POLICY, name));
        }
    }

    private void reportFailure(NamespaceName name, Exception failure) {
        Subject subject = Subject.of(AlarmType.TRUST_POLICY, name);
        if (failing.add(name.value())) {
            log.atError().addKeyValue("namespace", name).setCause(failure).log("Cannot use the record of {}", name);
        }
        if (state.namespaces().find(name.value()).isPresent()) {
            state.damaged().report(name, "its record cannot be used");
        } else if (alarms.all().stream().map(Alarm::subject).noneMatch(subject::equals)) {
            // This alarm is raised only if it is not active yet. NamespaceImport may already have raised it, and that
            // text is more useful because it names the faulty file.
            AlarmText text = NamespaceImport.alarmText(loader.policies().serves(name));
            alarms.raise(subject, text.problem(), text.consequence(), String.valueOf(failure.getMessage()));
        }
    }

    private TrustPolicy policy(NamespaceName name, ManagedNamespace issued, Applied wanted) {
        IdentityConfig identity = wanted.config().identity();
        // The signing keys and CAs are parsed on first use. With many namespaces, parsing them all here would take most
        // of the gateway's startup time.
        Supplier<KeySource.Keys> keys = Suppliers.memoize(() -> parseKeys(name, wanted.trusted()));
        TokenRules rules = new TokenRules(
                Optional.of(SigningKeys.issuer(identity, name.value())),
                true,
                identity.audience(),
                NamespaceKey.MAX_CREDENTIAL_LIFETIME,
                Map.of());
        return new TrustPolicy(
                name,
                identity.trustDomain(),
                Suppliers.memoize(() -> parseCas(name, wanted.trusted())),
                new TokenVerifier(rules, keys::get),
                issued.settings().allowsDiscoveryWithoutToken(),
                Optional.of(state.identities().keysOf(issued.ref())),
                0);
    }

    private static TrustMaterial parseCas(NamespaceName name, List<Authority> trusted) {
        try {
            List<X509Certificate> certificates = new ArrayList<>();
            for (Authority authority : trusted) {
                certificates.add(PemText.certificate(authority.certificate()));
            }
            return TrustMaterial.ofManaged(name, certificates);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the CA of " + name + " matches its checksum, but cannot be parsed", e);
        }
    }

    private static KeySource.Keys parseKeys(NamespaceName name, List<Authority> trusted) {
        String jwks = trusted.stream().map(Authority::tokenKey).collect(Collectors.joining(",", "{\"keys\":[", "]}"));
        return KeySource.Keys.ofFile(
                new KeySetReader(ExternalTrust.DEFAULT_RSA_ALGORITHM).parse("signing keys of " + name, jwks));
    }

    private synchronized void checkMasterKey(GatewayConfig current) {
        String names = undecryptable.stream().limit(5).collect(Collectors.joining(", "))
                + (undecryptable.size() > 5 ? " and others" : "");
        alarms.raiseIf(
                !undecryptable.isEmpty(),
                AlarmType.MASTER_KEY,
                current.get(Setting.MASTER_KEY_FILE).isPresent()
                        ? "the master key does not decrypt the CAs of these managed namespaces: " + names
                        : "master-key-file is not set, but these managed namespaces exist: " + names,
                "their nodes cannot enroll or renew their credentials at this gateway",
                "restart the gateway with the master key that created them; if that key is lost, install a new one and"
                        + " run 'rollcall namespace rotate-ca NAME --immediately' for each namespace");
    }
}

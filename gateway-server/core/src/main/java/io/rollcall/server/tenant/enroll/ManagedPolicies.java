package io.rollcall.server.tenant.enroll;

import io.rollcall.issuer.PemText;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.token.KeySetReader;
import io.rollcall.server.access.token.KeySource;
import io.rollcall.server.access.token.TokenVerifier;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicy;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.config.KeySetConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.state.Authority;
import io.rollcall.server.tenant.state.EnrollmentState;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.NamespaceSettings;
import io.rollcall.server.tenant.state.SigningKeys;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the managed namespaces: keeps their trust policies and settings in step with the stored records. A trust
 * policy needs only public keys, so a gateway without the master key still serves the nodes that other gateways have
 * enrolled. Thread-safe.
 */
final class ManagedPolicies {
    private static final Logger log = LoggerFactory.getLogger(ManagedPolicies.class);

    private final EnrollmentState state;
    private final TrustPolicies policies;
    private final NamespaceQuotas quotas;
    private final Supplier<GatewayConfig> config;
    private final Alarms alarms;
    private final Clock clock;
    private final Map<String, Applied> applied = new ConcurrentHashMap<>();
    private volatile Predicate<NamespaceName> isDeferred = name -> false;

    /**
     * Everything from which a namespace's policy and quotas were built. Time changes the list of trusted CAs, and a
     * changed configuration file may have other default quotas.
     */
    private record Applied(ManagedNamespace namespace, List<Authority> trusted, GatewayConfig config) {}

    ManagedPolicies(
            EnrollmentState state,
            TrustPolicies policies,
            NamespaceQuotas quotas,
            Supplier<GatewayConfig> config,
            Alarms alarms,
            Clock clock) {
        this.state = state;
        this.policies = policies;
        this.quotas = quotas;
        this.config = config;
        this.alarms = alarms;
        this.clock = clock;
    }

    boolean isServed(ManagedNamespace namespace) {
        Applied current = applied.get(namespace.name());
        return current != null && current.namespace().ref().equals(namespace.ref());
    }

    void deferNewWhile(Predicate<NamespaceName> condition) {
        isDeferred = condition;
    }

    /** Applies all changes since the last call. Does not block on the store. */
    synchronized void update() {
        GatewayConfig current = config.get();
        boolean isChanged = false;
        for (Applied before : applied.values()) {
            if (state.namespaces()
                    .find(before.namespace().name())
                    .filter(this::isServed)
                    .isEmpty()) {
                drop(before.namespace().name());
                isChanged = true;
            }
        }
        for (ManagedNamespace namespace : state.namespaces().all()) {
            if (!isServed(namespace) && isDeferred.test(new NamespaceName(namespace.name()))) {
                continue;
            }
            Applied wanted = new Applied(namespace, namespace.trusted(clock.instant()), current);
            if (!wanted.equals(applied.get(namespace.name()))) {
                isChanged |= apply(wanted);
            }
        }
        if (isChanged) {
            checkMasterKey(current);
        }
    }

    private void drop(String name) {
        applied.remove(name);
        policies.removeManaged(new NamespaceName(name));
        log.atInfo().addKeyValue("namespace", name).log("{} is no longer served", name);
    }

    /** Returns false if the namespace's CAs are damaged, which must not affect other namespaces. */
    private boolean apply(Applied wanted) {
        NamespaceName name = new NamespaceName(wanted.namespace().name());
        TrustPolicy policy;
        try {
            policy = policy(name, wanted, wanted.config().identity());
        } catch (RuntimeException e) {
            if (!state.damaged().affects(name.value())) {
                log.atError().addKeyValue("namespace", name).setCause(e).log("Cannot use the stored CAs of {}", name);
                state.damaged().report(name, "its CAs cannot be parsed");
            }
            return false;
        }
        String bootstrapPolicy = wanted.namespace().settings().bootstrapPolicy();
        quotas.replace(
                Map.of(name, wanted.config().namespaceDefaults().with(Setting.BOOTSTRAP_POLICY, bootstrapPolicy)));
        policies.put(policy);
        applied.put(name.value(), wanted);
        return true;
    }

    private TrustPolicy policy(NamespaceName name, Applied wanted, IdentityConfig identity) {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Authority authority : wanted.trusted()) {
            try {
                certificates.add(PemText.certificate(authority.certificate()));
            } catch (GeneralSecurityException e) {
                throw new IllegalArgumentException("the stored CA of " + name + " cannot be parsed", e);
            }
        }
        String jwks = wanted.trusted().stream()
                .map(Authority::tokenKey)
                .collect(Collectors.joining(",", "{\"keys\":[", "]}"));
        KeySource.Keys keys = KeySource.Keys.ofFile(
                new KeySetReader(KeySetConfig.DEFAULT_RSA_ALGORITHM).parse("signing keys of " + name, jwks));
        TokenVerifier tokens = new TokenVerifier(
                Optional.of(SigningKeys.issuer(identity, name.value())),
                true,
                identity.audience(),
                NamespaceSettings.MAX_CREDENTIAL_LIFETIME,
                () -> keys);
        return new TrustPolicy(
                name,
                identity.trustDomain(),
                TrustMaterial.ofManaged(name, certificates),
                tokens,
                wanted.namespace().settings().certificateOnlyDiscovery(),
                Optional.of(state.identities().keysOf(wanted.namespace().ref())),
                0);
    }

    private void checkMasterKey(GatewayConfig current) {
        List<String> affected = state.namespaces().all().stream()
                .filter(namespace -> !state.namespaces().canIssue(namespace))
                .map(ManagedNamespace::name)
                .sorted()
                .toList();
        String names = affected.stream().limit(5).collect(Collectors.joining(", "))
                + (affected.size() > 5 ? " and others" : "");
        alarms.raiseIf(
                !affected.isEmpty(),
                AlarmType.MASTER_KEY,
                current.get(Setting.MASTER_KEY).isPresent()
                        ? "the master key does not decrypt the CAs of these managed namespaces: " + names
                        : "master-key is not set, but these managed namespaces exist: " + names,
                "their nodes cannot enroll or renew their credentials at this gateway",
                "restart the gateway with the master key that created them; if that key is lost, install a new one and"
                        + " run 'rollcall namespace rotate-ca NAME --immediately' for each namespace");
    }
}

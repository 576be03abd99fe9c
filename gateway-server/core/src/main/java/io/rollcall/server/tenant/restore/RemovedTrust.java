package io.rollcall.server.tenant.restore;

import static io.rollcall.server.base.config.ExternalTrust.BUNDLE;
import static io.rollcall.server.base.config.ExternalTrust.CRL;
import static io.rollcall.server.base.config.ExternalTrust.JWKS;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.rollcall.issuer.PemText;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.Namespaces.Chunk;
import io.rollcall.server.tenant.namespace.record.StoredTrust;
import io.rollcall.text.InputText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * Carries over the removal of a namespace's CAs, signing keys and Kubernetes rule, and its newer CRLs. An external CA or
 * signing key that was added after the backup is copied only if the namespace would otherwise have none.
 */
record RemovedTrust(CarryOver carryOver) {

    void apply(NamespaceRecord backedUp, NamespaceRecord later) {
        NamespaceRecord result = carryOver.isLater()
                ? backedUp.with(
                        new StricterTokenRules(carryOver).apply(backedUp.name(), backedUp.settings(), later.settings()))
                : backedUp;
        ManagedNamespace managed = result.managed();
        try {
            result = managed != null
                    ? result.with(ofManaged(managed, Objects.requireNonNull(later.managed())))
                    : result.with(ofExternal(backedUp, later));
        } catch (IOException | JacksonException | IllegalArgumentException e) {
            carryOver.warn("The trust of " + backedUp.name() + " could not be compared (" + e.getMessage()
                    + "), so removed CAs and revoked certificates may be valid again. Apply its current definition.");
        }
        if (!result.equals(backedUp)) {
            carryOver.restored().put(Kind.NAMESPACE, backedUp.name(), result);
        }
    }

    private ManagedNamespace ofManaged(ManagedNamespace backedUp, ManagedNamespace later) {
        // Peers must refuse a revoked key for as long as its certificate lasts, which the backup may not know (P3).
        ManagedNamespace result = backedUp.withCredentialsOf(later, carryOver.now());
        if (!carryOver.isLater()) {
            return result;
        }
        // The gateway has made the keys of the newer CAs, so copying them gives nobody access.
        if (!later.authorities().equals(backedUp.authorities())) {
            result = result.withAuthorities(later.authorities());
            carryOver.report(backedUp.name() + ": its CA stays rotated");
        }
        KubernetesRule rule = backedUp.kubernetes();
        if (rule != null && !rule.admitsSamePodsAs(later.kubernetes())) {
            result =
                    result.withSettings(result.settings().only(key -> key != NamespaceKey.KUBERNETES), carryOver.now());
            carryOver.report(backedUp.name() + ": its Kubernetes rule was changed or removed, and is not restored");
        }
        return result;
    }

    private StoredTrust ofExternal(NamespaceRecord backedUp, NamespaceRecord later) throws IOException {
        StoredTrust stored = Objects.requireNonNull(backedUp.external());
        if (stored.equals(later.external())) {
            return stored;
        }
        ExternalTrust trust = backedUp.trustIn(carryOver.restored());
        ExternalTrust laterTrust = later.trustIn(carryOver.previous());
        if (carryOver.isLater()) {
            trust = new StricterTokenRules(carryOver).apply(trust, laterTrust);
            trust = withoutRemovedSigningKeys(withoutRemovedCas(trust, laterTrust), laterTrust);
        }
        if (later.external() != null
                && !Objects.equals(
                        stored.files().get(CRL), later.external().files().get(CRL))) {
            trust = withNewerCrl(trust, laterTrust);
        }
        return StoredTrust.of(
                trust,
                (key, content) -> carryOver
                        .restored()
                        .put(Kind.TRUST_CHUNK, key, new Chunk(backedUp.name(), content, carryOver.now())));
    }

    private ExternalTrust withoutRemovedCas(ExternalTrust trust, ExternalTrust later) {
        Set<X509Certificate> before = parse(trust).bundle().authorities();
        Set<X509Certificate> after = parse(later).bundle().authorities();
        Sets.difference(before, after)
                .forEach(ca -> carryOver.report(
                        trust.name() + ": the CA '" + ca.getSubjectX500Principal() + "' stays removed"));
        Set<X509Certificate> kept = Sets.intersection(before, after);
        if (kept.isEmpty()) {
            carryOver.warn("None of the backup's CAs remains in " + trust.name() + ", so it has the CAs of the previous"
                    + " store. Check that you trust them.");
            return with(trust, BUNDLE, later.trustBundle());
        }
        return kept.size() == before.size()
                ? trust
                : with(trust, BUNDLE, file(kept.stream().map(PemText::of).collect(Collectors.joining())));
    }

    private ExternalTrust withoutRemovedSigningKeys(ExternalTrust trust, ExternalTrust later) {
        boolean hasSameIssuer = trust.jwksUrl().equals(later.jwksUrl())
                && (later.issuer().isEmpty() || trust.issuer().equals(later.issuer()))
                && (trust.requireTokenBinding() || !later.requireTokenBinding());
        if (hasSameIssuer && trust.jwksUrl().isPresent()) {
            return trust;
        }
        if (hasSameIssuer) {
            List<JsonNode> before = signingKeys(trust);
            Set<List<JsonNode>> after =
                    signingKeys(later).stream().map(RemovedTrust::publicKey).collect(Collectors.toSet());
            ArrayNode kept = JsonMapper.shared().createArrayNode();
            before.stream().filter(key -> after.contains(publicKey(key))).forEach(kept::add);
            if (kept.size() == before.size()) {
                return trust;
            }
            if (!kept.isEmpty()) {
                carryOver.report(trust.name() + ": the removed token signing keys stay removed");
                return with(trust, JWKS, file(JsonMapper.shared().writeValueAsString(Map.of("keys", kept))));
            }
        }
        carryOver.report(trust.name() + ": the tokens that it no longer accepted stay refused");
        carryOver.warn("The token issuer or all signing keys of " + trust.name() + " were replaced, so it has those of"
                + " the previous store. Check that you trust them.");
        Map<String, InputFile> files = new HashMap<>(later.files());
        files.remove(CRL);
        trust.crl().ifPresent(crl -> files.put(CRL, crl));
        files.put(BUNDLE, trust.trustBundle());
        return new ExternalTrust(trust.name(), later.options(), files);
    }

    private static List<JsonNode> signingKeys(ExternalTrust trust) {
        return Streams.stream(JsonMapper.shared()
                        .readTree(InputText.trim(
                                new String(trust.jwks().read(JWKS, Integer.MAX_VALUE), StandardCharsets.UTF_8)))
                        .path("keys"))
                .toList();
    }

    /** Returns the parameters that make up an RSA, EC or OKP public key (RFC 7518 §6, RFC 8037 §2). */
    private static List<JsonNode> publicKey(JsonNode jwk) {
        return Stream.of("n", "x", "y").map(jwk::path).toList();
    }

    private ExternalTrust withNewerCrl(ExternalTrust trust, ExternalTrust later) {
        if (later.crl().isEmpty()) {
            return trust;
        }
        ExternalTrust updated = with(trust, CRL, later.crl().get());
        if (parse(updated).keepsRevocationsOf(parse(trust))) {
            carryOver.report(trust.name() + ": its newer CRL stays in effect");
            return updated;
        }
        if (!parse(trust).keepsRevocationsOf(parse(updated))) {
            carryOver.warn("The CRLs of " + trust.name() + " in the backup and in the previous store each have"
                    + " revocations that the other lacks. Those of the backup apply, so apply the latest CRLs.");
        }
        return trust;
    }

    private static TrustMaterial parse(ExternalTrust trust) {
        return TrustPolicyLoader.stored(trust, true);
    }

    private static ExternalTrust with(ExternalTrust trust, String key, InputFile file) {
        Map<String, InputFile> files = new HashMap<>(trust.files());
        files.put(key, file);
        return new ExternalTrust(trust.name(), trust.options(), files);
    }

    private static InputFile file(String text) {
        return new InputFile("the restored file", () -> text.getBytes(StandardCharsets.UTF_8));
    }
}

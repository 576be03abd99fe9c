package io.rollcall.server.enroll;

import io.rollcall.join.KeyFingerprint;
import io.rollcall.records.IdentityName;
import io.rollcall.records.ManagedNamespace;
import io.rollcall.server.audit.AuditEvent;
import io.rollcall.server.config.IdentityConfig;
import io.rollcall.server.enroll.keys.CredentialSigner;
import io.rollcall.server.namespace.NamespaceName;
import java.security.PublicKey;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The known facts about one request for credentials, for its audit record. Until a proof has been verified, the record
 * names no namespace, so that unauthenticated clients cannot write to a tenant's audit log. Used by one thread.
 */
final class Attempt {
    private final String address;
    private final Map<String, String> details = new LinkedHashMap<>();
    private String key = "";
    private @Nullable ManagedNamespace namespace;
    private @Nullable IdentityName identity;

    Attempt(String address) {
        this.address = address;
    }

    void signedBy(PublicKey requestKey) {
        key = KeyFingerprint.of(requestKey);
    }

    /** Returns the fingerprint of the request's key. */
    String key() {
        return key;
    }

    /** Records that the request has a genuine proof for the namespace, although the proof may no longer be usable. */
    void provenFor(ManagedNamespace proven) {
        namespace = proven;
    }

    void concerns(IdentityName name) {
        identity = name;
    }

    /** Adds a field to the audit record. The value must not be secret. */
    void detail(String field, String value) {
        details.put(field, value);
    }

    @Nullable
    NamespaceName namespace() {
        return namespace == null ? null : new NamespaceName(namespace.name());
    }

    AuditEvent toEvent(IdentityConfig config, Instant now) {
        String caller = namespace == null || identity == null
                ? ""
                : CredentialSigner.issuer(config, namespace.name()) + "/" + identity;
        AuditEvent event = AuditEvent.of(now, AuditEvent.Kind.ENROLLMENT)
                .in(namespace())
                .with("caller", caller)
                .with("from", address)
                .with("key", key);
        details.forEach(event::with);
        return event;
    }
}

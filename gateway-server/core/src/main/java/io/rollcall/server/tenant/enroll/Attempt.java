package io.rollcall.server.tenant.enroll;

import io.rollcall.protocol.KeyFingerprint;
import io.rollcall.server.access.auth.LastRefusal;
import io.rollcall.server.access.auth.LastRefusal.Evidence;
import io.rollcall.server.access.auth.LastRefusal.Stage;
import io.rollcall.server.access.auth.LastRefusals;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.tenant.authority.SigningKeys;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrolledIdentity.Pod;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.security.PublicKey;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects the facts about one request for credentials, for its audit record and for the identity that it enrolls. Used
 * by one thread.
 *
 * <p>The audit record names the namespace only after the request's proof (a join token, a pod's token or an enrolled
 * key) has been verified. Unauthenticated clients therefore cannot write to a tenant's audit log.
 */
final class Attempt {
    private final String address;
    private final Map<String, String> details = new LinkedHashMap<>();
    private String key = "";
    private String version = "";
    private @Nullable ManagedNamespace namespace;
    private @Nullable IdentityName identity;
    private @Nullable String joinTokenId;
    private @Nullable String machineName;
    private @Nullable Caller unknownNode;

    Attempt(String address) {
        this.address = address;
    }

    void signedBy(PublicKey requestKey, @Nullable String machine) {
        key = KeyFingerprint.of(requestKey);
        machineName = machine;
    }

    /** Returns the fingerprint of the request's key. */
    String key() {
        return key;
    }

    /**
     * Records that the request's join token, pod token or key really belongs to the namespace. The request can still be
     * refused, for example because its join token has expired.
     */
    void provenFor(ManagedNamespace proven, String currentVersion) {
        namespace = proven;
        version = currentVersion;
    }

    /**
     * Returns the identity to store for this request, which enrolls with either a join token or a pod's token. Each
     * identity records which {@linkplain Rollout version} of the gateway addresses and CAs its client has installed.
     * The reply to this request contains the current version, so the new identity is stored with that version. This
     * saves a second write after the enrollment.
     */
    EnrolledIdentity newIdentity(
            IdentityName name, @Nullable JoinTokenRecord token, @Nullable Pod pod, boolean isEphemeral, Instant now) {
        ManagedNamespace proven = Objects.requireNonNull(namespace);
        return new EnrolledIdentity(
                proven.ref(),
                name,
                key,
                token == null ? null : token.id(),
                token == null ? null : token.createdBy(),
                pod,
                pod == null ? machineName : pod.name(),
                isEphemeral,
                null,
                now,
                now,
                proven.signing(now).generation(),
                version,
                null);
    }

    /** Records that the request claims to renew a node of a managed namespace, with a key that the gateway lacks. */
    void claims(ManagedNamespace named, IdentityName name) {
        name.nodeId()
                .ifPresent(id -> unknownNode = new Caller.NodeCaller(new NamespaceName(named.name()), NodeId.of(id)));
    }

    void concerns(IdentityName name) {
        identity = name;
    }

    void presents(JoinTokenRecord token) {
        joinTokenId = token.id();
        detail("join_token", token.id());
        detail("join_token_by", token.createdBy().name());
    }

    /** Adds a field to the audit record. The value must not be secret. */
    void detail(String field, String value) {
        details.put(field, value);
    }

    @Nullable
    NamespaceName namespace() {
        return namespace == null ? null : new NamespaceName(namespace.name());
    }

    /**
     * Remembers why the request was refused, so that operators can see why an enrollment fails. The refusal is saved
     * twice: as the latest one for the join token that the request presented, and as the latest one for the node that
     * sent it. Unless the request has been {@linkplain #provenFor proven} to belong to a namespace, saves only the
     * {@linkplain #claims claim} of an unknown key, like that of an unknown certificate.
     */
    void remember(EnrollmentRefusedException refused, LastRefusals refusals, Instant now) {
        if (unknownNode != null) {
            String claim = "the gateway refused to renew an unknown key that names this node";
            refusals.put(
                    unknownNode,
                    new LastRefusal(Stage.CERTIFICATE, refused.reason(), claim, Evidence.CLAIMED, "", "", key, now));
        }
        NamespaceName proven = namespace();
        String message = String.valueOf(refused.getMessage());
        LastRefusal refusal =
                new LastRefusal(Stage.ENROLLMENT, refused.reason(), message, Evidence.VERIFIED, address, "", "", now);
        if (proven != null && joinTokenId != null) {
            refusals.put(proven, joinTokenId, refusal);
        }
        if (refused.reason() == EnrollmentRefusedException.Reason.CLOCK_SKEW) {
            refusals.putClockSkew(node(), refusal);
        } else {
            refusals.put(node(), refusal);
        }
    }

    /**
     * Returns the node that sent the request. Returns null if the request has not been {@linkplain #provenFor proven}
     * to belong to a namespace, or if the sender's identity is unknown or is not that of a node.
     */
    @Nullable
    NodeCaller node() {
        NamespaceName proven = namespace();
        return proven == null || identity == null || identity.nodeId().isEmpty()
                ? null
                : new NodeCaller(proven, NodeId.of(identity.nodeId().getAsInt()));
    }

    AuditEvent toEvent(IdentityConfig config, Instant now) {
        String caller = namespace == null || identity == null
                ? ""
                : SigningKeys.issuer(config, namespace.name()) + "/" + identity;
        AuditEvent event = AuditEvent.of(now, AuditEvent.Kind.ENROLLMENT)
                .in(namespace())
                .with("caller", caller)
                .with("from", address)
                .with("key", key);
        if (namespace != null && machineName != null) {
            event.with("name", machineName);
        }
        details.forEach(event::with);
        return event;
    }
}

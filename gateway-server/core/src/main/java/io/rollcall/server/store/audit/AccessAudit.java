package io.rollcall.server.store.audit;

import io.grpc.Attributes;
import io.rollcall.server.access.auth.IdentityListener;
import io.rollcall.server.access.auth.LastRefusal;
import io.rollcall.server.access.auth.LastRefusal.Evidence;
import io.rollcall.server.access.auth.LastRefusal.Stage;
import io.rollcall.server.access.auth.LastRefusals;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.cert.PresentedCertificate;
import io.rollcall.server.access.grpc.ConnectionIdentifier;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalListener;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import java.time.Clock;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Records accepted and refused access in the audit log: every new connection, the first use of a token on a connection,
 * and every refusal. Individual accepted calls are not logged. This class runs on event loops, so it only counts and
 * queues events and never blocks. It also records refusals in {@link LastRefusals}, even if the audit log's rate limit
 * suppresses them.
 */
final class AccessAudit implements IdentityListener, RefusalListener {
    private static final AuditRateLimiter.Budget REFUSAL_BUDGET = new AuditRateLimiter.Budget(10, 10);

    /**
     * Limits how many connection and token events are logged individually. The burst size is large because all nodes of
     * a large namespace may reconnect at the same time.
     */
    private static final AuditRateLimiter.Budget CONNECTION_BUDGET = new AuditRateLimiter.Budget(10_000, 20);

    /**
     * The rate limit for audit records of the refusals that keep occurring while a gateway is cut off from etcd. Once
     * that gateway has missed a change in etcd, which may have been a revocation, it refuses the callers of all
     * namespaces. Once its etcd lease has expired, the other gateways also refuse its pings.
     */
    private static final AuditRateLimiter.Budget OUTAGE_BUDGET =
            new AuditRateLimiter.Budget(10, 1.0 / 60, Duration.ofMinutes(1));

    /** The refusals that occur before the caller has presented a valid token. Their records omit the token ID. */
    private static final Set<Refusal> BEFORE_TOKEN = EnumSet.of(
            Refusal.CERTIFICATE_REQUIRED,
            Refusal.TOKEN_MISSING,
            Refusal.TOKEN_MALFORMED,
            Refusal.TOKEN_EXPIRED,
            Refusal.TOKEN_INVALID,
            Refusal.TOKEN_UNBOUND,
            Refusal.KEYS_UNAVAILABLE,
            Refusal.METHOD_UNKNOWN);

    /**
     * The reasons for a failed handshake which prove that the client certificate is authentic. They can occur only if
     * the certificate was signed by a CA of the namespace that it names, so they may be shown to that namespace's
     * users. With any other reason, the certificate may be forged, and may name any namespace.
     */
    private static final Set<HandshakeFailure.Reason> SIGNED_CERTIFICATE_REASONS = EnumSet.of(
            HandshakeFailure.Reason.CERTIFICATE_EXPIRED,
            HandshakeFailure.Reason.CERTIFICATE_NOT_YET_VALID,
            HandshakeFailure.Reason.CERTIFICATE_REVOKED,
            HandshakeFailure.Reason.CERTIFICATE_BLOCKED,
            HandshakeFailure.Reason.KEY_REVOKED,
            HandshakeFailure.Reason.KEY_SUPERSEDED,
            HandshakeFailure.Reason.KEY_NOT_ENROLLED);

    private final AuditTrail trail;
    private final AuditRateLimiter limiter;
    private final LastRefusals lastRefusals;
    private final Clock clock;
    private final Map<Enum<?>, LongAdder> counts = new ConcurrentHashMap<>();

    AccessAudit(AuditTrail trail, AuditRateLimiter limiter, LastRefusals lastRefusals, Clock clock) {
        this.trail = trail;
        this.limiter = limiter;
        this.lastRefusals = lastRefusals;
        this.clock = clock;
    }

    /** Returns the number of times since startup that a call was refused or a handshake failed for this reason. */
    long count(Enum<?> reason) {
        return counter(reason).sum();
    }

    private LongAdder counter(Enum<?> reason) {
        return counts.computeIfAbsent(reason, _ -> new LongAdder());
    }

    @Override
    public void connected(CallIdentity identity) {
        lastRefusals.passed(identity.caller(), Stage.CERTIFICATE);
        logAccepted(Kind.CONNECTION, identity);
    }

    @Override
    public void tokenAccepted(CallIdentity identity) {
        lastRefusals.passed(identity.caller(), Stage.TOKEN);
        logAccepted(Kind.TOKEN, identity);
    }

    @Override
    public void tokenRefused(CallIdentity identity, RefusedException reason) {
        remember(identity, reason);
    }

    private void remember(CallIdentity identity, RefusedException reason) {
        lastRefusals.put(identity.caller(), LastRefusal.of(identity, reason, clock.instant()));
    }

    private void logAccepted(Kind kind, CallIdentity identity) {
        if (limiter.tryAcquire(kind, identity.namespace(), "ACCEPTED", CONNECTION_BUDGET)) {
            trail.enqueue(event(kind, identity).accepted());
        }
    }

    @Override
    public void disconnected(CallIdentity identity, RefusedException cause) {
        remember(identity, cause);
        String reason = cause.refusal().name();
        if (limiter.tryAcquire(Kind.DISCONNECTED, identity.namespace(), reason, CONNECTION_BUDGET)) {
            trail.enqueue(withRefusal(event(Kind.DISCONNECTED, identity), cause));
        }
    }

    @Override
    public void keysFetched(NamespaceName namespace) {
        trail.enqueue(AuditEvent.of(clock.instant(), Kind.CONFIGURATION)
                .in(namespace)
                .with("type", "token_keys")
                .accepted());
    }

    @Override
    public void keysIgnored(NamespaceName namespace, int used, int ignored, List<String> reasons) {
        trail.enqueue(AuditEvent.of(clock.instant(), Kind.CONFIGURATION)
                .in(namespace)
                .with("type", "key_set")
                .accepted()
                .with("used", used)
                .with("ignored", ignored)
                .with("reasons", reasons.stream().map(AuditEvent::truncate).toList()));
    }

    @Override
    public void connectionLimitReached(String port, String address) {
        counter(Refusal.TOO_MANY_CONNECTIONS).increment();
        if (limiter.tryAcquire(Kind.CONNECTION, null, Refusal.TOO_MANY_CONNECTIONS.name(), REFUSAL_BUDGET)) {
            trail.enqueue(AuditEvent.of(clock.instant(), Kind.CONNECTION)
                    .with("from", address)
                    .refused(Refusal.TOO_MANY_CONNECTIONS.name())
                    .with("message", "the " + port + " has reached its limit of open connections"));
        }
    }

    /**
     * Counts a failed TLS handshake, and logs the failure if it was caused by the client certificate. Other handshake
     * failures are not logged, because they are not security decisions and often come from port scanners.
     *
     * <p>The logged event has no namespace field, because the namespace named in a refused certificate cannot be
     * trusted. That name does select the rate limit, however. Each namespace has one limit for certificates that its CA
     * has signed, and another for certificates that may be forged. A flood of forged certificates therefore cannot
     * suppress the events about signed certificates.
     */
    @Override
    public void handshakeFailed(HandshakeFailure failure) {
        counter(failure.reason()).increment();
        PresentedCertificate presented = failure.certificate();
        NamespaceName claimed = presented == null ? null : presented.claimedNamespace();
        boolean isSigned = SIGNED_CERTIFICATE_REASONS.contains(failure.reason());
        if (presented != null) {
            lastRefusals.put(
                    presented.claimedCaller(),
                    new LastRefusal(
                            Stage.CERTIFICATE,
                            failure.reason(),
                            // The namespace's users will see this text, so omit the details unless the namespace's CA
                            // has signed the certificate. Anyone, including another tenant, can forge a certificate
                            // that names this node and put arbitrary text in it.
                            isSigned ? failure.detail() : "the gateway refused a certificate that names this node",
                            isSigned ? Evidence.SIGNED : Evidence.CLAIMED,
                            isSigned ? failure.address() : "",
                            presented.serial(),
                            presented.key(),
                            clock.instant()));
        }
        String limitedAs = isSigned ? failure.reason().name() : "CERTIFICATE_REFUSED";
        if (failure.reason().isCertificateFailure()
                && limiter.tryAcquire(Kind.CERTIFICATE_REFUSED, claimed, limitedAs, REFUSAL_BUDGET)) {
            AuditEvent event = AuditEvent.of(clock.instant(), Kind.CERTIFICATE_REFUSED)
                    .with("from", failure.address())
                    .showTo(isSigned ? claimed : null);
            if (presented != null) {
                event.with("claimed", presented.claimedId())
                        .with("serial", presented.serial())
                        .with("subject", presented.subject())
                        .with("issuer", presented.issuer());
            }
            trail.enqueue(event.refused(failure.reason().name()).with("message", failure.detail()));
        }
    }

    @Override
    public void onRefused(Attributes connection, String method, RefusedException refusal) {
        refused(ConnectionIdentifier.identityOf(connection), method, refusal);
    }

    /** Counts and logs a refused request, which may be a gRPC call or a request in another protocol. */
    void refused(CallIdentity caller, String method, RefusedException refusal) {
        Refusal reason = refusal.refusal();
        counter(reason).increment();
        // Remember why a registration was refused, so that users can see why a node is missing. Skip SESSION_ENDED,
        // which is never the root cause: it only follows from a removal or from missed heartbeats.
        if (method.endsWith("/RegisterNode") && reason != Refusal.SESSION_ENDED) {
            remember(caller, refusal);
        }
        // Both of these refusals indicate that a gateway is cut off from etcd. NOT_PERMITTED without a namespace comes
        // from the peer port, which refuses a gateway whose etcd lease has expired.
        boolean isOutage =
                reason == Refusal.GATEWAY_BEHIND || (reason == Refusal.NOT_PERMITTED && caller.namespace() == null);
        boolean isWithinBudget = isOutage
                ? limiter.tryAcquire(Kind.REFUSAL, null, reason.name(), OUTAGE_BUDGET)
                : limiter.tryAcquire(Kind.REFUSAL, caller.namespace(), reason.name(), REFUSAL_BUDGET);
        if (isWithinBudget) {
            CallIdentity identity = BEFORE_TOKEN.contains(reason) ? caller.withoutToken() : caller;
            trail.enqueue(withRefusal(event(Kind.REFUSAL, identity).with("method", method), refusal));
        }
    }

    private static AuditEvent withRefusal(AuditEvent event, RefusedException refusal) {
        event.refused(refusal.refusal().name()).with("message", String.valueOf(refusal.getMessage()));
        return refusal.diagnosis()
                .map(diagnosis -> event.with("cause", diagnosis.cause().name()).with("detail", diagnosis.detail()))
                .orElse(event);
    }

    private AuditEvent event(Kind kind, CallIdentity identity) {
        return AuditEvent.of(clock.instant(), kind).in(identity.namespace()).by(identity);
    }

    /** Records that an xDS client has rejected a response. */
    void rejected(Nack nack) {
        CallIdentity client = nack.client();
        if (limiter.tryAcquire(Kind.NACK, client.namespace(), nack.resourceType(), REFUSAL_BUDGET)) {
            trail.enqueue(AuditEvent.of(nack.at(), Kind.NACK)
                    .in(client.namespace())
                    .by(client)
                    .with("resources", nack.resourceType())
                    .with("message", nack.message()));
        }
    }
}

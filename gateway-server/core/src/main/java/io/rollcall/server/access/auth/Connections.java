package io.rollcall.server.access.auth;

import com.google.common.collect.Iterables;
import io.rollcall.server.access.cert.CertificateRefusedException;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.token.VerifiedToken;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicy;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.RequiredCredentials;
import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.registry.Freshness;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks open connections and checks that their credentials are still valid. A connection is checked on each of its
 * calls. Because connections and streams may be idle for hours, {@link ConnectionSweeper} also checks all of a
 * namespace's connections whenever one of them may have become invalid, which is called a sweep.
 *
 * <p>Validating a certificate is expensive, so a check repeats the validation only if the namespace's trust policy has
 * changed. Each change gives the policy a new version number, its generation, and each connection remembers the
 * generation under which it was last validated:
 *
 * <ul>
 *   <li>If the generation is unchanged, the certificate is not validated again, and the check takes about 20 ns.
 *   <li>If it has changed and the certificate is still valid, the connection records the new generation.
 *   <li>If the certificate is no longer valid, the connection's calls are refused, and it is closed.
 * </ul>
 *
 * <p>This class is thread-safe, but only one thread may run sweeps.
 */
public final class Connections {
    private static final Logger log = LoggerFactory.getLogger(Connections.class);

    /**
     * The retry delay that is suggested to a client whose namespace has too many connections.
     *
     * <p>The gateway keeps such a client's connection open briefly, so that the client can read the refusal. During
     * that time, the refused connection still counts against the quota. The delay ensures that it has been closed
     * before the client connects again.
     */
    private static final Duration RETRY_WHEN_FULL = Duration.ofSeconds(10);

    /** A time that has always passed. {@link #sweep} returns it for a connection that must be checked again at once. */
    static final long NEXT_SWEEP = Long.MIN_VALUE;

    private final TrustPolicies policies;
    private final NamespaceQuotas quotas;
    private final ClientTrustManager trust;
    private final TokenCache tokens;
    private final IdentityListener listener;
    private final Freshness freshness;
    private final Clock clock;
    private final Map<NamespaceName, Set<Connection>> open = new ConcurrentHashMap<>();
    /**
     * The connections that count against their namespace's budget. When one of them closes, its charge must be
     * released. Connections that were refused for exceeding a limit are not in this set.
     */
    private final Set<Connection> admitted = ConcurrentHashMap.newKeySet();

    /** The open connections of each caller, oldest first. Most callers have a single connection. */
    private final Map<Caller, List<Connection>> byCaller = new ConcurrentHashMap<>();

    /** The namespaces with a connection or stream that has opened or been refused since {@link #drainSweepRequests}. */
    private final Set<NamespaceName> sweepRequests = ConcurrentHashMap.newKeySet();

    private volatile BiConsumer<Caller, CredentialUse> onClosed = (_, _) -> {};

    /**
     * @param listener notified when a connection is refused or closed by the gateway
     * @param freshness reports whether this gateway may have missed a revocation
     * @param clock used to detect certificates and tokens that expire while a connection is open
     */
    public Connections(
            TrustPolicies policies,
            NamespaceQuotas quotas,
            ClientTrustManager trust,
            TokenCache tokens,
            IdentityListener listener,
            Freshness freshness,
            Clock clock) {
        this.policies = policies;
        this.quotas = quotas;
        this.trust = trust;
        this.tokens = tokens;
        this.listener = listener;
        this.freshness = freshness;
        this.clock = clock;
    }

    Tenant tenantOf(NamespaceName namespace) {
        return quotas.budget().tenants().of(namespace);
    }

    /**
     * Registers a connection. If the namespace now exceeds its quota or budget, all calls on the new connection are
     * refused. To give the client time to receive the refusal, the next sweep (periodic check) leaves the connection
     * open, and the following sweep closes it.
     */
    void opened(Connection connection) {
        byCaller.merge(connection.caller(), List.of(connection), Connections::concat);
        NamespaceName namespace = connection.caller().namespace();
        int limit = quotas.of(namespace).connections();
        try {
            if (add(namespace, connection) > limit) {
                throw Refusal.TOO_MANY_CONNECTIONS
                        .because("this namespace has too many open connections (expected: at most " + limit + ")")
                        .retryAfter(RETRY_WHEN_FULL);
            }
            quotas.budget().of(namespace).openConnection();
            admitted.add(connection);
        } catch (RefusedException full) {
            connection.refuse(full);
            listener.disconnected(connection.identity(), full);
        }
        requestSweep(connection);
    }

    /** Adds a connection, and returns the namespace's number of open connections, including the new one. */
    private int add(NamespaceName namespace, Connection connection) {
        AtomicInteger count = new AtomicInteger();
        open.compute(namespace, (_, before) -> {
            Set<Connection> all = before == null ? ConcurrentHashMap.newKeySet() : before;
            all.add(connection);
            count.set(all.size());
            return all;
        });
        return count.get();
    }

    /**
     * Sets the listener that receives the credentials of each connection that closes, if a token was accepted on that
     * connection. The listener runs on an event loop, so it must not block.
     */
    public void onClosed(BiConsumer<Caller, CredentialUse> listener) {
        onClosed = listener;
    }

    void closed(Connection connection) {
        connection.credentialUse(now()).ifPresent(use -> onClosed.accept(connection.caller(), use));
        NamespaceName namespace = connection.caller().namespace();
        if (admitted.remove(connection)) {
            quotas.budget().of(namespace).closeConnection();
        }
        Set<Connection> sameNamespace = open.get(namespace);
        if (sameNamespace != null && sameNamespace.remove(connection)) {
            byCaller.computeIfPresent(connection.caller(), (_, all) -> without(connection, all));
            open.computeIfPresent(namespace, (_, all) -> all.isEmpty() ? null : all);
        }
    }

    private static List<Connection> concat(List<Connection> before, List<Connection> opened) {
        return Stream.concat(before.stream(), opened.stream()).toList();
    }

    private static @Nullable List<Connection> without(Connection closed, List<Connection> all) {
        List<Connection> rest =
                all.stream().filter(candidate -> candidate != closed).toList();
        return rest.isEmpty() ? null : rest;
    }

    /** Returns a summary of each of the caller's open connections that still accept calls, oldest first. */
    public List<ConnectionInfo> of(Caller caller) {
        return byCaller.getOrDefault(caller, List.of()).stream()
                .filter(connection -> connection.refusal() == null)
                .map(ConnectionInfo::of)
                .toList();
    }

    /** Returns the credentials of each of the caller's open connections on which a token has been accepted. */
    public List<CredentialUse> credentialsOf(Caller caller) {
        List<CredentialUse> uses = new ArrayList<>(1);
        byCaller.getOrDefault(caller, List.of())
                .forEach(connection -> connection.credentialUse(now()).ifPresent(uses::add));
        return uses;
    }

    /** Returns the number of open connections in a namespace, including those that are about to be closed. */
    public int count(NamespaceName namespace) {
        return open.getOrDefault(namespace, Set.of()).size();
    }

    /** Returns the total number of open connections. */
    public int size() {
        return open.values().stream().mapToInt(Set::size).sum();
    }

    /** Closes all open streams with the given refusal. Their connections stay open. */
    public void closeStreams(RefusedException reason) {
        open.values().stream()
                .flatMap(Set::stream)
                .forEach(connection -> connection.streams().forEach(stream -> stream.abort(reason)));
    }

    long now() {
        return clock.millis();
    }

    /**
     * Checks that the connection's certificate is still valid, and returns the trust policy of its namespace.
     *
     * @throws RefusedException if the connection exceeded the namespace's connection quota or its certificate is no
     *     longer valid. If the certificate is no longer valid, this method also closes the connection.
     */
    TrustPolicy requireValid(Connection connection, long now) {
        RefusedException refusal = connection.refusal();
        if (refusal != null) {
            throw refusal;
        }
        if (now > connection.validation().path().validUntilMillis()) {
            throw close(
                    connection,
                    Refusal.CERTIFICATE_REQUIRED
                            .because("this connection's certificate has expired; get a new certificate")
                            .diagnosedAs(
                                    Reason.CERTIFICATE_EXPIRED, "the certificate or a CA in its path has expired"));
        }
        TrustPolicy policy = policies.find(connection.caller().namespace());
        if (policy == null) {
            throw close(connection, RefusedException.namespaceNotServed());
        }
        if (policy.generation() != connection.validation().generation()) {
            try {
                connection.setValidation(trust.validate(
                        connection.chain(), connection.validation().path()));
            } catch (CertificateException e) {
                Reason cause = e instanceof CertificateRefusedException refused ? refused.reason() : Reason.OTHER;
                connection
                        .caller()
                        .addTo(log.atInfo())
                        .addKeyValue("reason", cause.label())
                        .log(
                                "Disconnecting {} because its certificate is no longer valid: {}",
                                connection.caller(),
                                e.getMessage());
                throw close(connection, refusalFor(cause, e.getMessage()).diagnosedAs(cause, e.getMessage()));
            }
        }
        return policy;
    }

    private static RefusedException refusalFor(Reason cause, @Nullable String detail) {
        return switch (cause) {
            case NAMESPACE_DAMAGED -> RefusedException.namespaceDamaged();
            case KEY_NOT_ENROLLED, KEY_SUPERSEDED ->
                Refusal.CREDENTIAL_REVOKED.because("this key is no longer enrolled: " + detail);
            default -> RefusedException.certificateRevoked();
        };
    }

    /**
     * Refuses a call while this gateway is behind, which means that it lacks a change that another gateway has. That
     * change may have revoked the caller's credentials (I2). Health checks are never refused, so that they can tell
     * their callers that the gateway is behind.
     *
     * @param required the credentials that the call's method requires
     */
    void requireNotBehind(Connection connection, RequiredCredentials required) {
        if (required != RequiredCredentials.CERTIFICATE && freshness.isBehind()) {
            if (required == RequiredCredentials.DISCOVERY) {
                // An xDS client would retry the refused call on the same connection, and so stay at this outdated
                // gateway. Close the connection, so that the client can connect to another gateway.
                connection.disconnect();
            }
            throw RefusedException.gatewayBehind();
        }
    }

    /**
     * Checks that a call's credentials are still valid: the connection's certificate, and the token with which the call
     * was accepted.
     *
     * @param token the token, or null if the call needed none
     * @throws RefusedException if the certificate or the token is no longer valid. A call that needed a token is also
     *     refused if this gateway is behind the other gateways, and so may have missed a revocation.
     */
    void requireStillValid(Connection connection, @Nullable VerifiedToken token) {
        long now = now();
        TrustPolicy policy = requireValid(connection, now);
        if (token != null) {
            requireNotBehind(connection, RequiredCredentials.CERTIFICATE_AND_TOKEN);
            try {
                tokens.verify(connection.presenter(), policy, token.header(), token, now);
            } catch (RefusedException e) {
                closeIfRevoked(connection, e);
                throw e;
            }
        }
    }

    /** Returns a live view of the open connections of each namespace that has any. */
    Map<NamespaceName, Set<Connection>> byNamespace() {
        return Collections.unmodifiableMap(open);
    }

    /** Makes the next periodic check include the connection's namespace. Call this after changing the connection. */
    void requestSweep(Connection connection) {
        sweepRequests.add(connection.caller().namespace());
    }

    /** Passes each namespace that {@link #requestSweep} has named since the last call to {@code action}. */
    void drainSweepRequests(Consumer<NamespaceName> action) {
        Iterables.consumingIterable(sweepRequests).forEach(action);
    }

    /**
     * Returns the generation of the namespace's trust policy. Returns empty if no earlier check can be relied on,
     * because the namespace is no longer served, or because this gateway may have missed a revocation.
     */
    OptionalLong generationOf(NamespaceName namespace) {
        TrustPolicy policy = policies.find(namespace);
        return policy == null || freshness.isBehind() ? OptionalLong.empty() : OptionalLong.of(policy.generation());
    }

    /**
     * Closes the connection, or some of its streams, if their credentials are no longer valid.
     *
     * @return the time at which to check the connection again even if nothing has changed, in milliseconds since the
     *     epoch
     */
    long sweep(Connection connection) {
        if (connection.consumeSweepSkip()) {
            return NEXT_SWEEP;
        }
        long now = now();
        try {
            TrustPolicy policy = requireValid(connection, now);
            long validUntil = connection.validation().path().validUntilMillis();
            for (OpenStream stream : connection.streams()) {
                validUntil = Math.min(validUntil, sweep(connection, policy, stream, now));
            }
            return validUntil;
        } catch (RefusedException e) {
            // requireValid() may already have closed the connection. Close it again, because the client may have opened
            // another stream while the connection was closing.
            connection.close(e);
            return NEXT_SWEEP;
        }
    }

    private long sweep(Connection connection, TrustPolicy policy, OpenStream stream, long now) {
        try {
            long validUntil = stream.requireValid(tokens, policy, now);
            requireNotBehind(connection, stream.required());
            return validUntil;
        } catch (RefusedException e) {
            stream.abort(e);
            closeIfRevoked(connection, e);
            return NEXT_SWEEP;
        }
    }

    /** Closes the connection if the reason for the refusal is CREDENTIAL_REVOKED. */
    void closeIfRevoked(Connection connection, RefusedException refused) {
        if (refused.refusal() == Refusal.CREDENTIAL_REVOKED) {
            close(connection, refused);
        }
    }

    private RefusedException close(Connection connection, RefusedException reason) {
        if (connection.close(reason)) {
            listener.disconnected(connection.identity(), reason);
            requestSweep(connection);
        }
        return reason;
    }
}

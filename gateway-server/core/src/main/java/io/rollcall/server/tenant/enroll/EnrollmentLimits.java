package io.rollcall.server.tenant.enroll;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.bucket4j.Bucket;
import io.rollcall.server.access.https.limits.FairPool;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.access.https.limits.Requester.Payer;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.error.TokenBuckets;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.base.identity.TenantQueue;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.EnrolledIdentity.Pod;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.ManagedNamespace.Ref;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Keeps one node or one tenant from using up the enrollment port or the store (I4). Thread-safe. */
final class EnrollmentLimits {
    /** The limit for each identity. It is enough for 30-second credentials, even if several processes share one key. */
    private static final Rate PER_IDENTITY = new Rate(20, 1);

    /**
     * The limit for each join token. It also applies to a token that is used up, whose holder could otherwise cause
     * unlimited reads of the store.
     */
    private static final Rate PER_TOKEN = new Rate(200, 100);

    /**
     * The gateway-wide limit on reading the store for an unknown token, key or rule. It is low, because any
     * unauthenticated client can cause such a read.
     */
    private static final Rate LOOKUPS = new Rate(10, 2);

    /**
     * Up to this rate, a team's namespace can write even while the team's other namespaces flood the port. See
     * {@link #startWrite}.
     */
    private static final Rate GUARANTEED_WRITES = new Rate(10, 1);

    private static final int BURST_SECONDS = 5;

    /**
     * The maximum number of requests that may wait for the store at once. The port gives each client network more
     * threads than this, so a slow store never blocks the renewals that need no write.
     */
    private static final int MAX_WRITERS = 32;

    private static final int MAX_WRITERS_PER_TENANT = 16;
    private static final int MAX_BUCKETS = 100_000;

    private final Function<NamespaceName, Quotas> quotas;
    private final Tenants tenants;
    private final FairPool writers =
            new FairPool("enrollments", MAX_WRITERS_PER_TENANT, MAX_WRITERS_PER_TENANT, MAX_WRITERS);
    private final LoadingCache<Limited, Bucket> buckets;

    private record Rate(long burst, long perSecond) {}

    /** The rate is part of the key, so that a changed quota gets a new bucket. */
    private record Limited(String name, Rate rate) {}

    EnrollmentLimits(Function<NamespaceName, Quotas> quotas, Tenants tenants, Ticker ticker) {
        this.tenants = tenants;
        this.quotas = quotas;
        buckets = Caffeine.newBuilder()
                .maximumSize(MAX_BUCKETS)
                .expireAfterAccess(Duration.ofMinutes(1))
                .ticker(ticker)
                .executor(Runnable::run)
                .build(key ->
                        TokenBuckets.of(key.rate().burst(), key.rate().perSecond(), Duration.ofSeconds(1), ticker));
    }

    /** Counts a request that is about to get credentials. */
    void countIssuance(Ref namespace, IdentityName identity) throws EnrollmentRefusedException {
        require(namespace.key(identity), PER_IDENTITY, identity + " has requested credentials too often");
        requireWriteRate(namespace, "credentials");
    }

    /**
     * Returns whether a client with outdated addresses or CAs should be asked to renew now. These early renewals may
     * use only half of the namespace's rate, which leaves room for enrollments and regular renewals. The limit applies
     * before the client is asked, so a client that has to wait causes no TLS handshake.
     */
    boolean mayRequestRenewal(EnrolledIdentity identity) {
        Ref namespace = identity.namespace();
        long rate = Math.max(1, quotasOf(namespace).writeRate() / 2);
        return tryConsume(namespace.key("outdated/" + identity.name()), PER_IDENTITY)
                && tryConsume(namespace.key("outdated"), new Rate(rate * BURST_SECONDS, rate));
    }

    /**
     * Counts a pod's new key before it is stored. Pods need their own limit, because they use no join token with a
     * maximum number of uses, and a Kubernetes cluster can sign tokens for any number of invented pods.
     */
    void countPodKey(Ref namespace, IdentityName node) throws EnrollmentRefusedException {
        require(namespace.key("key/" + node), PER_IDENTITY, node + " has enrolled a new key too often");
        requireWriteRate(namespace, "new keys");
    }

    private void requireWriteRate(Ref namespace, String requested) throws EnrollmentRefusedException {
        long rate = quotasOf(namespace).writeRate();
        require(
                namespace.key(requested),
                new Rate(rate * BURST_SECONDS, rate),
                "the namespace has requested more " + requested + " per second than its quota-write-rate");
    }

    void countTokenRequest(JoinTokenRecord token) throws EnrollmentRefusedException {
        require(token.namespace().key(token.id()), PER_TOKEN, "the join token was presented too often");
    }

    /**
     * Counts a pod's attempt to enroll. The limit applies to the pod's uid instead of its name, so that the token of a
     * deleted pod cannot use up the limit of the pod that replaces it.
     */
    void countPodEnrollment(Ref namespace, Pod pod) throws EnrollmentRefusedException {
        require(namespace.key("pod/" + pod.uid()), PER_IDENTITY, "pod " + pod.name() + " has enrolled too often");
    }

    /** Returns whether a request may read the store to look for a record that this gateway has not received. */
    boolean mayLookUp() {
        return tryConsume("", LOOKUPS);
    }

    /**
     * Reserves one of the limited places for requests that wait for the store, until the permit is closed.
     *
     * <p>A team can have more namespaces than places, so a limit per namespace would not stop a few busy namespaces
     * from taking them all. The namespaces that exceed {@link #GUARANTEED_WRITES} are therefore charged together, as
     * one payer. The pool leaves a quarter of the team's places to its other namespaces.
     */
    FairPool.Permit startWrite(Ref namespace) throws EnrollmentRefusedException {
        Tenant tenant = tenants.of(namespace.name());
        boolean isBusy = tenant.isTeam() && !tryConsume(namespace.key("writes"), GUARANTEED_WRITES);
        Payer payer = isBusy ? Payer.common(tenant) : new Payer(tenant, namespace.name());
        return writers.tryAcquire(new Requester(namespace.name(), Set.of(payer), false))
                .orElseThrow(() -> Reason.TOO_MANY_REQUESTS.because("too many nodes are enrolling; retry shortly"));
    }

    /** Selects at most {@code max} items per tenant. A team's namespaces take turns to contribute one item each. */
    <T> List<T> limitPerTenant(Map<String, List<T>> byNamespace, int max) {
        TenantQueue<Map.Entry<String, Iterator<T>>> turns = new TenantQueue<>();
        byNamespace.forEach((name, items) -> turns.add(tenants.of(name), Map.entry(name, items.iterator())));
        Multiset<Tenant> counts = HashMultiset.create();
        List<T> selected = new ArrayList<>();
        while (!turns.isEmpty()) {
            Map.Entry<String, Iterator<T>> next = turns.takeTurn(1).get(0);
            Tenant tenant = tenants.of(next.getKey());
            if (next.getValue().hasNext() && counts.add(tenant, 1) < max) {
                selected.add(next.getValue().next());
                turns.add(tenant, next);
            }
        }
        return selected;
    }

    /**
     * Returns the maximum number of enrolled identities. It exceeds the quota of live nodes, to leave room for
     * operators, readers, and nodes that are offline or revoked.
     */
    long maxIdentities(Ref namespace) {
        return quotasOf(namespace).registry().nodes() + 1_000L;
    }

    private Quotas quotasOf(Ref namespace) {
        return quotas.apply(new NamespaceName(namespace.name()));
    }

    private boolean tryConsume(String name, Rate rate) {
        return buckets.get(new Limited(name, rate)).tryConsume(1);
    }

    private void require(String name, Rate rate, String problem) throws EnrollmentRefusedException {
        if (!tryConsume(name, rate)) {
            throw Reason.TOO_MANY_REQUESTS.because(problem + "; retry shortly");
        }
    }
}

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
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.base.identity.TenantQueue;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrolledIdentity.Pod;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Keeps one node or one tenant from using up the enrollment port or the store (I4). Thread-safe. */
final class EnrollmentLimits {
    /**
     * The rate limit for each identity's requests. It is high enough for credentials that last only 30 seconds, even if
     * several processes renew with the same key.
     */
    private static final Rate PER_IDENTITY = new Rate(20, 1);

    /**
     * The limit for each join token. It also applies to a token that is used up, whose holder could otherwise cause
     * unlimited reads of the store.
     */
    private static final Rate PER_TOKEN = new Rate(200, 100);

    /**
     * The gateway-wide rate limit for looking in the store for a join token, key or Kubernetes rule that is not in the
     * cache. It is low, because any unauthenticated client can cause such a lookup.
     */
    private static final Rate LOOKUPS = new Rate(10, 2);

    /**
     * The rate of enrollments up to which a team's namespace does not count as busy. Some of the team's permits to
     * write to the store are reserved for namespaces that are not busy, so their nodes can enroll even while the team's
     * other namespaces flood the enrollment port. See {@link #startWrite}.
     */
    private static final Rate GUARANTEED_WRITES = new Rate(10, 1);

    /**
     * The rate at which a namespace's clients may receive its revocation list, which can be large. It suffices for
     * 1,000 nodes that each check every 30 seconds.
     */
    private static final Rate REVOCATION_LISTS = new Rate(100, 50);

    private static final int BURST_SECONDS = 5;

    /**
     * The maximum number of enrollment requests that may wait for the store at once. This is lower than the number of
     * concurrent requests that the enrollment port accepts from one client network. A slow store therefore cannot
     * occupy all of the port's threads, and renewals that need no write are still served.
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

    /**
     * The key of a rate limiter in the cache. It includes the rate, so that a new limiter is created when a quota
     * changes.
     */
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

    /**
     * Counts a request that is about to get credentials, and refuses it if the identity or its namespace exceeds its
     * rate limit.
     */
    void countIssuance(Ref namespace, IdentityName identity) throws EnrollmentRefusedException {
        require(namespace.key(identity), PER_IDENTITY, identity + " has requested credentials too often");
        requireWriteRate(namespace, "credentials");
    }

    /**
     * Returns whether the gateway may ask a client to renew its credentials now, because the client has outdated
     * gateway addresses or CAs. These early renewals may use only half of the namespace's write rate, which leaves room
     * for enrollments and regular renewals. It is cheaper to ask fewer clients than to ask all of them and refuse the
     * excess renewals, because even a refused renewal costs a TLS handshake.
     */
    boolean mayRequestRenewal(EnrolledIdentity identity) {
        Ref namespace = identity.namespace();
        long rate = Math.max(1, quotasOf(namespace).writeRate() / 2);
        return tryConsume(namespace.key("outdated/" + identity.name()), PER_IDENTITY)
                && tryConsume(namespace.key("outdated"), new Rate(rate * BURST_SECONDS, rate));
    }

    /** Returns whether the reply to a client's update check may carry the namespace's revocation list now. */
    boolean maySendRevocations(Ref namespace, Caller caller) {
        return tryConsume(namespace.key("revocations/" + caller), PER_IDENTITY)
                && tryConsume(namespace.key("revocations"), REVOCATION_LISTS);
    }

    /**
     * Applies the rate limits for a pod that enrolls a new key. Call this method before the key is stored. A join token
     * limits enrollments by its number of uses, but pods have no such bound: a Kubernetes cluster can sign tokens for
     * any number of invented pods.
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

    /**
     * Returns whether the rate limit allows a request to search the store for a record that is missing from this
     * gateway's cache. Another gateway may just have written that record.
     */
    boolean mayLookUp() {
        return tryConsume("", LOOKUPS);
    }

    /**
     * Obtains a permit to write an enrollment to the store. The number of permits is limited, both in total and per
     * tenant. The caller must close the permit after the write.
     *
     * <p>A team's namespace counts as busy if its enrollments exceed the rate {@link #GUARANTEED_WRITES}. All busy
     * namespaces of a team share one limit, which leaves a quarter of the team's permits for its other namespaces. With
     * a separate limit for each, several busy namespaces could together take all of the team's permits.
     */
    FairPool.Permit startWrite(Ref namespace) throws EnrollmentRefusedException {
        Tenant tenant = tenants.of(namespace.name());
        boolean isBusy = tenant.isTeam() && !tryConsume(namespace.key("writes"), GUARANTEED_WRITES);
        Payer payer = isBusy ? Payer.common(tenant) : new Payer(tenant, namespace.name());
        return writers.tryAcquire(new Requester(namespace.name(), Set.of(payer), false))
                .orElseThrow(() -> Reason.TOO_MANY_REQUESTS.because("too many nodes are enrolling; retry shortly"));
    }

    /**
     * Selects at most {@code max} items per tenant from the lists of several namespaces. If a team has more items than
     * that, they are taken from its namespaces in round-robin order.
     */
    <T> List<T> limitPerTenant(Map<String, List<T>> byNamespace, int max) {
        TenantQueue<Map.Entry<String, Iterator<T>>> turns = new TenantQueue<>();
        byNamespace.forEach((name, items) -> turns.add(tenants.of(name), Map.entry(name, items.iterator())));
        Multiset<Tenant> counts = HashMultiset.create();
        List<T> selected = new ArrayList<>();
        while (!turns.isEmpty()) {
            Map.Entry<String, Iterator<T>> next = turns.takeTurn(1).getFirst();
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

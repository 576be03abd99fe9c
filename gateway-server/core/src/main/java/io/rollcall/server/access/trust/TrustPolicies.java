package io.rollcall.server.access.trust;

import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.token.TokenKeys;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the active trust policy of each namespace. Every change gives the policy a new generation, which is a version
 * number. A connection or token that was accepted under an earlier generation is validated again under the new
 * generation.
 *
 * <p>For example, if a namespace's policy is at generation 7, a connection that was validated under generation 5 is
 * validated again at its next call or at the next periodic check, whichever comes first.
 *
 * <p>This class is thread-safe. A read costs one map lookup, and changes are atomic per namespace.
 */
public final class TrustPolicies {
    private final BiPredicate<Caller, String> isBlocked;
    private final Map<NamespaceName, TrustPolicy> active = new ConcurrentHashMap<>();
    private final Set<NamespaceName> external = new ConcurrentSkipListSet<>();
    private final AtomicLong generations = new AtomicLong();
    private volatile Predicate<NamespaceName> isDamaged = _ -> false;
    private volatile Runnable onChange = () -> {};
    private volatile Consumer<NamespaceName> onServed = _ -> {};
    private volatile Consumer<NamespaceName> onDropped = _ -> {};

    /**
     * @param isBlocked looks up a certificate's holder and serial number in the {@code CertificateBlocklist}. Code that
     *     changes the blocklist must call {@link #advanceGeneration} afterwards, so that open connections are checked
     *     again.
     */
    public TrustPolicies(BiPredicate<Caller, String> isBlocked) {
        this.isBlocked = isBlocked;
    }

    /**
     * Sets the callbacks for namespaces that are added or removed. The callbacks run on the thread that makes the
     * change.
     *
     * @param onServed called before a namespace's policy is first activated, and again before each replacement. If the
     *     callback throws, the policy is not activated.
     * @param onDropped called after a namespace's policy has been removed
     */
    public void onServed(Consumer<NamespaceName> onServed, Consumer<NamespaceName> onDropped) {
        this.onServed = onServed;
        this.onDropped = onDropped;
    }

    /**
     * @param listener called after each change to a trust policy, on the thread that made the change. The listener must
     *     not block.
     */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** Sets the condition for {@link #isDamaged}. It must not block. */
    public void treatAsDamaged(Predicate<NamespaceName> condition) {
        isDamaged = condition;
    }

    /**
     * Returns whether some of a namespace's stored data cannot be read. A missing policy or enrolled key then does not
     * prove that a caller has lost its access.
     */
    boolean isDamaged(NamespaceName namespace) {
        return isDamaged.test(namespace);
    }

    /** Returns the namespace's active policy, or null if the namespace is not served. */
    public @Nullable TrustPolicy find(NamespaceName namespace) {
        return active.get(namespace);
    }

    /**
     * Activates a policy, atomically replacing the namespace's previous policy.
     */
    public synchronized void put(TrustPolicy loaded) {
        onServed.accept(loaded.namespace());
        if (!loaded.isManaged()) {
            external.add(loaded.namespace());
        }
        active.put(loaded.namespace(), loaded.withGeneration(generations.incrementAndGet()));
        onChange.run();
    }

    /**
     * Gives the namespace's policy a new generation, which causes the namespace's connections and tokens to be
     * validated again. Call this method after the signing keys or the certificate blocklist have changed. This method
     * has no effect if the namespace is not served.
     */
    public void advanceGeneration(NamespaceName namespace) {
        active.computeIfPresent(namespace, (_, policy) -> policy.withGeneration(generations.incrementAndGet()));
        onChange.run();
    }

    /**
     * Returns whether an administrator has blocked a certificate.
     *
     * @param serial the certificate's serial number, in the format of {@link CallIdentity#serial()}
     */
    public boolean isBlocked(Caller holder, String serial) {
        return isBlocked.test(holder, serial);
    }

    /**
     * Returns whether the gateway has no valid enrolled key for the caller. In a managed namespace, that is the case if
     * the caller's identity was revoked or is not enrolled. In any other namespace, callers do not enroll, so the
     * result is always true.
     */
    public boolean hasNoEnrolledKey(Caller caller) {
        return Optional.ofNullable(find(caller.namespace()))
                .flatMap(TrustPolicy::enrolledKeys)
                .flatMap(keys -> keys.fingerprintOf(caller))
                .isEmpty();
    }

    /** Returns whether the caller's namespace is managed, and the caller is revoked or is not enrolled in it. */
    private boolean lacksEnrollment(Caller caller) {
        return Optional.ofNullable(find(caller.namespace()))
                .flatMap(TrustPolicy::enrolledKeys)
                .filter(keys -> keys.fingerprintOf(caller).isEmpty())
                .isPresent();
    }

    /**
     * Returns whether a caller that was authenticated earlier has since lost its access, because its certificate was
     * blocked, or its enrolled identity was revoked or removed.
     */
    public boolean isRevoked(CallIdentity identity) {
        Caller caller = identity.caller();
        return caller != null && (isBlocked(caller, identity.serial()) || lacksEnrollment(caller));
    }

    /** Stops serving a namespace. */
    synchronized void remove(NamespaceName namespace) {
        active.remove(namespace);
        external.remove(namespace);
        onDropped.accept(namespace);
        onChange.run();
    }

    /** Returns whether the namespace has an active trust policy. */
    public boolean serves(NamespaceName namespace) {
        return active.containsKey(namespace);
    }

    /** Returns the namespaces that have an active trust policy, sorted by name. */
    public SortedSet<NamespaceName> served() {
        return new TreeSet<>(active.keySet());
    }

    public boolean isEmpty() {
        return active.isEmpty();
    }

    /**
     * Returns the policies of the namespaces that use an external CA, which are those that are not managed. These
     * namespaces are indexed separately, so this method stays fast even if there are many managed namespaces.
     */
    public Stream<TrustPolicy> external() {
        return external.stream().flatMap(name -> Stream.ofNullable(find(name)));
    }

    public Stream<TrustPolicy> managed() {
        return active.values().stream().filter(TrustPolicy::isManaged);
    }

    /**
     * Returns the namespace's trust anchors in no particular order, or an empty list if the namespace is not served.
     */
    public List<CertificateInfo> authorities(NamespaceName namespace) {
        TrustPolicy policy = active.get(namespace);
        return policy == null ? List.of() : policy.material().bundle().summaries();
    }

    /** Returns the number of usable signing keys of a namespace, or 0 if its keys are unavailable. */
    public int usableKeyCount(NamespaceName namespace) {
        return keys(namespace).map(TokenKeys::count).orElse(0);
    }

    /** Returns the number of keys in a namespace's JWKS that the gateway ignores, or 0 if the JWKS is unavailable. */
    public int ignoredKeyCount(NamespaceName namespace) {
        return keys(namespace).map(keys -> keys.ignored().count()).orElse(0);
    }

    private Optional<TokenKeys> keys(NamespaceName namespace) {
        return Optional.ofNullable(active.get(namespace))
                .map(policy -> policy.tokens().keys().keysOrNull());
    }

    /**
     * Returns the generation (version number) of each namespace's active policy. Generations are unique across all
     * namespaces, so a cached result whose generation is not in this set is outdated.
     */
    public Set<Long> activeGenerations() {
        return active.values().stream().map(TrustPolicy::generation).collect(Collectors.toSet());
    }
}

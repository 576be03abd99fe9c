package io.rollcall.server.tenant.enroll;

import com.google.protobuf.ByteString;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.RevocationList;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.io.IOException;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distributes changes of the gateways' addresses and of the CA certificates to enrolled clients, which receive both
 * with their credentials. Each set of credentials carries a <em>version</em>, which identifies the addresses and CAs
 * that came with it. Each client periodically reports its version, in a heartbeat or else in a health check.
 *
 * <p>If the reported version is outdated, the gateway's reply asks the client to renew its credentials. The rate of
 * these replies is limited. If the version is current, the gateway stores it once in the record of the client's
 * identity. A CA rotation uses these records to take its next step as soon as all identities have the new CAs.
 *
 * <p>The same check delivers the namespace's {@link RevocationList}. The reply carries the list itself, so that a
 * revocation does not make every node renew its credentials.
 *
 * <p>A version is computed from the addresses and CAs themselves, so all gateways agree on it without coordination.
 * Thread-safe.
 */
public final class Rollout {

    private static final Logger log = LoggerFactory.getLogger(Rollout.class);

    private final EnrollmentState state;
    private final PublicEndpoint endpoint;
    private final EnrollmentLimits limits;
    private final Freshness freshness;
    private final Clock clock;

    /**
     * The identities that have reported the current version, but whose stored record does not show it yet. There is at
     * most one entry per identity.
     */
    private final Map<String, EnrolledIdentity> unwritten = new ConcurrentHashMap<>();

    Rollout(EnrollmentState state, PublicEndpoint endpoint, EnrollmentLimits limits, Freshness freshness, Clock clock) {
        this.freshness = freshness;
        this.state = state;
        this.endpoint = endpoint;
        this.limits = limits;
        this.clock = clock;
    }

    /**
     * Returns the version that identifies the current gateway addresses and CAs.
     *
     * <p>When building a reply, call this method before reading the addresses and CAs. If they change in between, the
     * client gets new content with an old version, and merely renews again. In the opposite order, it would get old
     * content with the new version, and would appear to be up to date.
     */
    public String version(ManagedNamespace namespace) {
        return namespace.caVersion(clock.instant()) + endpoint.digest();
    }

    /**
     * Checks that a changed configuration keeps at least one of the addresses to which enrolled nodes connect.
     *
     * @throws IllegalArgumentException if it replaces all of them at once, because one typo would then cut off all
     *     nodes
     */
    public void requireKeepsAnAddress(GatewayConfig changed) {
        if (changed.get(Setting.MASTER_KEY_FILE).isPresent()
                && Collections.disjoint(endpoint.targets(), endpoint.targetsIn(changed))
                && state.enrolled(clock.instant()).findAny().isPresent()) {
            throw new IllegalArgumentException("public-addresses: enrolled nodes connect to "
                    + endpoint.targets().getFirst()
                    + "; add the new addresses first, and remove the old ones when no node is outdated");
        }
    }

    /**
     * Handles the version of the gateway addresses and CAs that a client reports. If the client should renew its
     * credentials now to get newer ones, returns the addresses of the enrollment port. Otherwise returns an empty list.
     * Never blocks.
     */
    public List<String> check(Caller caller, String version) {
        String name = caller.namespace().value();
        Optional<ManagedNamespace> namespace = state.namespaces().find(name);
        Optional<EnrolledIdentity> identity =
                namespace.flatMap(found -> state.identities().find(found.ref(), caller));
        if (identity.isEmpty()
                || recordIfCurrent(namespace.orElseThrow(), identity.get(), version)
                || !limits.mayRequestRenewal(identity.get())) {
            return List.of();
        }
        return endpoint.enrollAddresses().stream().map(HostPort::toString).toList();
    }

    /**
     * Returns the text of the namespace's revocation list if the client should replace its own copy now. Never blocks.
     *
     * @param sha256 the hash of the client's copy, or no bytes if the client does not want the list
     */
    public Optional<String> changedRevocations(Caller caller, ByteString sha256) {
        return state.namespaces()
                .find(caller.namespace().value())
                .flatMap(namespace -> revocations(namespace)
                        .filter(list -> !sha256.isEmpty() && !sha256.equals(ByteString.copyFrom(list.sha256())))
                        .filter(_ -> limits.maySendRevocations(namespace.ref(), caller)))
                .map(RevocationList::text);
    }

    /**
     * Returns the namespace's revocation list, or empty while this gateway's state is stale. The list could then lack a
     * key that the client has received from another gateway.
     */
    Optional<RevocationList> revocations(ManagedNamespace namespace) {
        return freshness.age().isZero() ? Optional.of(state.revocations(namespace)) : Optional.empty();
    }

    /**
     * Returns whether the reported version is current, and if so, queues it to be stored. Outdated versions are never
     * stored, so that a client cannot cause writes by alternating between versions (I4).
     */
    boolean recordIfCurrent(ManagedNamespace namespace, EnrolledIdentity identity, String version) {
        boolean isCurrent = version.equals(version(namespace));
        if (isCurrent && !version.equals(identity.version())) {
            unwritten.put(namespace.ref().key(identity.name()), identity.withVersion(version));
        }
        return isCurrent;
    }

    /**
     * Stores the versions that clients have reported since the last call. Calls must not overlap. If the store fails,
     * the version is queued again the next time that the client reports it.
     */
    void flush() {
        for (String key : List.copyOf(unwritten.keySet())) {
            EnrolledIdentity report = Objects.requireNonNull(unwritten.remove(key));
            Optional<EnrolledIdentity> stored = state.identities()
                    .find(report.namespace(), report.name())
                    .filter(found -> found.key().equals(report.key()));
            try {
                if (stored.isPresent()) {
                    state.identities().put(stored.get(), stored.get().withVersion(report.version()));
                }
            } catch (WriteConflictException _) {
                // Another write has changed the identity's record, so try again in the next call. Waiting for the
                // client's next report could take hours, because some clients report their version only when they
                // renew.
                unwritten.putIfAbsent(key, report);
            } catch (IOException e) {
                log.debug("Cannot store the version that {} has installed: {}", key, e.getMessage());
                return;
            }
        }
    }
}

package io.rollcall.server.tenant.enroll;

import io.rollcall.net.HostPort;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.EnrollmentState;
import io.rollcall.server.tenant.state.ManagedNamespace;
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
 * Distributes changes of the gateways' addresses and of the CAs to the enrolled identities. Issued credentials carry a
 * <em>version</em>, which identifies the addresses and CAs that came with them. Each client reports its version in a
 * periodic health check on its existing connection:
 *
 * <pre>
 *   the version is outdated ──► the reply requests a renewal, at a limited rate
 *   the version is current  ──► it is stored once ──► a CA rotation advances when no identity is missing
 * </pre>
 *
 * <p>Versions are derived from the content, so all gateways agree on them without coordination. Thread-safe.
 */
public final class Rollout {

    private static final Logger log = LoggerFactory.getLogger(Rollout.class);

    private final EnrollmentState state;
    private final PublicEndpoint endpoint;
    private final EnrollmentLimits limits;
    private final Clock clock;

    /** The reports that are not stored yet, at most one for each identity. */
    private final Map<String, EnrolledIdentity> unwritten = new ConcurrentHashMap<>();

    Rollout(EnrollmentState state, PublicEndpoint endpoint, EnrollmentLimits limits, Clock clock) {
        this.state = state;
        this.endpoint = endpoint;
        this.limits = limits;
        this.clock = clock;
    }

    /**
     * Returns the current version. Call this method before reading the addresses and CAs for a reply. If they change in
     * between, the client then gets an outdated version and renews again, instead of a current version with outdated
     * content.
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
                    + endpoint.targets().get(0)
                    + "; add the new addresses first, and remove the old ones when no node is outdated");
        }
    }

    /** Handles a client's report. Returns the addresses at which the client should renew now, if any. Never blocks. */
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

    /** Stores the reports, on one thread at a time. If the store fails, the client's next report repeats the write. */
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
            } catch (WriteConflictException e) {
                // Retry the write, because a client that reports only when it renews would not do so again for hours.
                unwritten.putIfAbsent(key, report);
            } catch (IOException e) {
                log.debug("Cannot store the version that {} has installed: {}", key, e.getMessage());
                return;
            }
        }
    }
}

package io.rollcall.server.tenant.enroll;

import com.google.common.base.CharMatcher;
import io.rollcall.server.access.cert.ServerCertificate;
import io.rollcall.server.access.https.PemIdentity;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.tenant.identity.EnrollmentState;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Refuses a server certificate that enrolled nodes could not verify. Used by one thread at a time.
 *
 * <p>When an operator installs a certificate from a new CA, the gateway at first keeps presenting the previous
 * certificate, and distributes the new {@code tls-ca} to the nodes. It keeps retrying the reload, which succeeds once
 * all nodes have the new CA. The gateway then records in the store that the CA is accepted, and no longer checks
 * whether all nodes have it. If the check were repeated at each start, a single node without that CA could keep the
 * gateway from starting.
 */
final class ServerChainGuard {
    private static final String KEY = "accepted";

    private final RecordStore store;
    private final EnrollmentState state;
    private final PublicEndpoint endpoint;
    private final Clock clock;
    private String acceptedCa = "";
    private Predicate<String> previous = _ -> false;

    ServerChainGuard(RecordStore store, EnrollmentState state, PublicEndpoint endpoint, Clock clock) {
        this.store = store;
        this.state = state;
        this.endpoint = endpoint;
        this.clock = clock;
    }

    /** See {@link Enrollment#acceptServerCertificate}. */
    void accept(Path certificate, Path key, GatewayConfig config) throws IOException {
        Predicate<String> names = PemIdentity.hostsOf(ServerCertificate.load(certificate, key, clock.instant())
                .chain()
                .getFirst());
        X509Certificate ca = ServerCertificate.requireIssuedBy(endpoint.caFile(), certificate, key);
        List<String> hosts = Stream.of(Setting.PUBLIC_ADDRESSES, Setting.ENROLL_ADDRESSES)
                .flatMap(setting -> config.get(setting).stream())
                .map(address -> CharMatcher.is('.').trimTrailingFrom(address.host()))
                .toList();
        // Check the host names to which enrolled nodes connect. On a reload, the new certificate must be valid for each
        // name for which the previous certificate was valid. At startup, there is no previous certificate to compare
        // with. One valid name is then enough, because the other names may belong to other gateways.
        boolean locksOutAll = !config.issuesServerCertificate()
                && hosts.stream().noneMatch(names)
                && state.enrolled(clock.instant()).findAny().isPresent();
        for (String host : hosts) {
            if (locksOutAll || (previous.test(host) && !names.test(host))) {
                throw new IllegalArgumentException("tls-certificate: " + certificate + " is not valid for " + host
                        + ", to which enrolled nodes connect; add that name to the certificate");
            }
        }
        String id = PublicEndpoint.idOf(ca);
        // Read the store only if the CA has changed, so that an ordinary renewal of the server certificate succeeds
        // while the store is unavailable.
        String stored = id.equals(acceptedCa) ? id : store.get(Kind.GATEWAY_CA, KEY);
        if (!id.equals(stored)) {
            if (!config.get(Setting.FORCE_TLS_CA).equals(Optional.of(id))) {
                requireDistributed(id);
            }
            // Record the CA as accepted. The result of commit() is ignored: false means only that another gateway has
            // just recorded the CA of its own certificate.
            store.commit(List.of(new Change(Kind.GATEWAY_CA, KEY, stored, id)));
        }
        acceptedCa = id;
        previous = names;
        endpoint.presenting(ca);
    }

    private void requireDistributed(String id) {
        List<String> lacking = state.enrolled(clock.instant())
                .filter(identity -> !identity.version().contains(id))
                .map(identity -> identity.namespace().name() + "/" + identity.name())
                .toList();
        if (!lacking.isEmpty()) {
            throw new IllegalArgumentException("tls-ca: " + lacking.size() + " of the enrolled identities, such as "
                    + Collections.min(lacking)
                    + ", would be locked out, because they lack the CA of the new server certificate."
                    + " If that certificate is meant for browsers, undo the change, and set console-certificate."
                    + " Otherwise, let the gateway run with its previous certificate until they have received the CA,"
                    + " or set force-tls-ca to " + id);
        }
    }
}

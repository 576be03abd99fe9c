package io.rollcall.server.access.cert;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A certification path that has been validated.
 *
 * <p>When a tenant changes its CAs or CRLs, all of its connections are checked again. These checks must be cheap,
 * because they run on a thread that all tenants share (I4). A path's signatures and constraints cannot have changed, so
 * {@link #isStillValid} skips those expensive checks, and tests only for expiry, revocation and the removal of the
 * trust anchor.
 *
 * @param positions the indexes of the path's certificates in the chain that the client sent. Keeping the parsed
 *     certificates instead would cost about 5 kB per connection.
 * @param validFromMillis the start of the validity period of the path's earliest-expiring certificate, in milliseconds
 *     since the epoch
 * @param validUntilMillis the earliest expiry time of any certificate on the path, including the trust anchor, in
 *     milliseconds since the epoch
 */
public record ValidPath(X509Certificate anchor, List<Integer> positions, long validFromMillis, long validUntilMillis) {
    public ValidPath {
        positions = List.copyOf(positions);
    }

    /** @param path the validated path, from the leaf to the trust anchor */
    static ValidPath of(List<X509Certificate> path, X509Certificate[] sent) {
        int anchor = path.size() - 1;
        X509Certificate firstToExpire = Collections.min(path, Comparator.comparing(X509Certificate::getNotAfter));
        return new ValidPath(
                path.get(anchor),
                path.subList(0, anchor).stream().map(List.of(sent)::indexOf).toList(),
                firstToExpire.getNotBefore().toInstant().toEpochMilli(),
                firstToExpire.getNotAfter().toInstant().toEpochMilli());
    }

    /** Returns the validity period of the path's earliest-expiring certificate. */
    public Lifetime lifetime() {
        return new Lifetime(Instant.ofEpochMilli(validFromMillis), Instant.ofEpochMilli(validUntilMillis));
    }

    /**
     * Returns whether the path has not expired, its trust anchor is still in the bundle, and none of its certificates
     * is revoked.
     *
     * @param sent the chain in which this path was found
     */
    public boolean isStillValid(TrustMaterial trust, X509Certificate[] sent, Instant now) {
        List<X509Certificate> path = Stream.concat(
                        positions.stream().map(position -> sent[position]), Stream.of(anchor))
                .toList();
        return now.toEpochMilli() <= validUntilMillis
                && trust.bundle().authorities().contains(anchor)
                && trust.revocations().firstRevoked(path).isEmpty();
    }
}

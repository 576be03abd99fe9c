package io.rollcall.server.base.identity;

import io.rollcall.net.HostPort;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * A caller with its address and credential identifiers, as recorded in the audit log. The gateway creates one instance
 * per connection, without a token ID, and a copy with the token's ID each time it accepts a new token on that
 * connection. Instances are immutable and shared between calls.
 *
 * @param caller the authenticated node, operator or reader, or null if the caller does not belong to a namespace
 * @param id the caller's SPIFFE ID. A caller without a namespace has a fixed name such as {@code "gateway"}, and an
 *     unknown caller has an empty string.
 * @param address the remote {@code host:port}, formatted without a reverse DNS lookup, or empty if there is no remote
 *     address
 * @param serial the certificate's serial number in hex, or empty if there is no certificate
 * @param tokenId the token's {@code jti} claim, or a hash of the token if it has no such claim. Empty if no token was
 *     required or none has been accepted yet.
 */
public record CallIdentity(@Nullable Caller caller, String id, String address, String serial, String tokenId) {

    private static final int HEX = 16;

    /** The identity recorded for actions that the gateway performs on its own, without a caller. */
    public static final CallIdentity GATEWAY = new CallIdentity(null, "gateway", "", "", "");

    /** Returns an identity for an unauthenticated client. It contains only the client's network address. */
    public static CallIdentity unknown(String address) {
        return new CallIdentity(null, "", address, "", "");
    }

    /**
     * Returns the identity of the original caller of a forwarded call. The gateway that forwarded the call has already
     * authenticated this caller.
     *
     * @param spiffeId the SPIFFE ID of a node or an operator
     * @throws IllegalArgumentException if the ID is invalid. The message does not include the ID.
     */
    public static CallIdentity forwarded(String spiffeId, String address, String serial, String tokenId) {
        return new CallIdentity(SpiffeId.parse(spiffeId).caller(), spiffeId, address, serial, tokenId);
    }

    /** Returns the caller's namespace, or null if it is unknown. */
    public @Nullable NamespaceName namespace() {
        return caller == null ? null : caller.namespace();
    }

    /** Returns the remote IP address without its port and brackets, or null if there is no remote address. */
    public @Nullable String host() {
        int colon = address.lastIndexOf(':');
        if (colon < 0) {
            return null;
        }
        return address.startsWith("[") ? address.substring(1, colon - 1) : address.substring(0, colon);
    }

    /** Returns this identity with the ID of the token that the caller presented. */
    public CallIdentity withToken(String tokenId) {
        return new CallIdentity(caller, id, address, serial, tokenId);
    }

    /** Returns a copy of this identity without the token id. */
    public CallIdentity withoutToken() {
        return tokenId.isEmpty() ? this : withToken("");
    }

    /** Returns a certificate's serial number in hex, the format used in the audit log. */
    public static String serial(X509Certificate certificate) {
        return certificate.getSerialNumber().toString(HEX);
    }

    /** Formats an address for the audit log. Returns an empty string unless the address is an IP socket address. */
    public static String address(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress remote ? HostPort.text(remote) : "";
    }
}

package io.rollcall.devcerts;

import io.rollcall.issuer.Credential;

/**
 * The credentials with which a node, an operator or a reader calls the gateway.
 *
 * @param credential the client certificate and key for the TLS handshake
 * @param token the JWT to send in the {@code authorization: Bearer} header; {@code toString} omits the token
 */
public record DevCredentials(Credential credential, String token) {
    @Override
    public String toString() {
        return "DevCredentials[" + credential + "]";
    }
}

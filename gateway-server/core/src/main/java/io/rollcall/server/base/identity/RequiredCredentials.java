package io.rollcall.server.base.identity;

/** The credentials that a call must present to be authenticated. */
public enum RequiredCredentials {
    /** Only the connection's client certificate. */
    CERTIFICATE,
    /** The client certificate and a matching token. */
    CERTIFICATE_AND_TOKEN,
    /**
     * The client certificate and a token, unless the namespace's {@code discovery-credentials} setting makes the token
     * optional. This requirement applies to xDS.
     */
    DISCOVERY
}

package io.rollcall.server.identity;

/** What a call must bring, so that its caller is authenticated. */
public enum RequiredCredentials {
    /** The client certificate of its connection. */
    CERTIFICATE,
    /** The certificate, and a token that matches it. */
    CERTIFICATE_AND_TOKEN,
    /** As the namespace says for xDS and http_sd ({@code mesh-credentials}): both, or the certificate alone. */
    OF_MESH
}

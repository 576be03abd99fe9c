package io.rollcall.server.access.transport;

/**
 * Disables TLS session resumption. A client that resumes a session presents no certificate and bypasses the trust
 * manager, so a client with a revoked certificate could reconnect that way.
 *
 * <p>Resumption is disabled through system properties, which cover every TLS context in the process, including those of
 * the JDK's TLS implementation. In case the properties are set too late to take effect,
 * {@link io.rollcall.server.access.grpc.IdentityInterceptor} also refuses calls on connections without a certificate.
 */
public final class TlsDefaults {
    private TlsDefaults() {}

    /**
     * Sets the system properties that disable session resumption. Must be called before any TLS class is loaded,
     * because Netty and the JDK read these properties only once. This method is idempotent.
     */
    public static void apply() {
        System.setProperty("jdk.tls.server.enableSessionTicketExtension", "false");
        System.setProperty("io.netty.handler.ssl.openssl.sessionCacheServer", "false");
    }
}

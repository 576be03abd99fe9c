package io.rollcall.client.internal.credentials;

import io.rollcall.client.CredentialsException;
import io.rollcall.tls.HostNames;
import io.rollcall.tls.ServerTrust;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Validates the gateway's certificate with the JDK's trust manager. If the certificate is untrusted, the exception
 * carries the certificate's issuer. If the certificate has expired, the exception carries the expiry time. The client
 * uses these details in its error message.
 */
public final class GatewayTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager delegate;

    private GatewayTrustManager(X509ExtendedTrustManager delegate) {
        this.delegate = delegate;
    }

    /** Thrown when the gateway's certificate does not chain to a trusted CA. */
    public static final class UntrustedException extends CertificateException {
        private final String issuer;

        private UntrustedException(String issuer, CertificateException cause) {
            super(cause.getMessage(), cause);
            this.issuer = issuer;
        }

        public String issuer() {
            return issuer;
        }
    }

    /**
     * Thrown when the gateway's certificate is expired or not yet valid according to this machine's clock. The client
     * treats the failure as transient, because the clock may be wrong for now: many machines set it only after they
     * have booted.
     */
    public static final class ValidityException extends CertificateException {
        private ValidityException(String problem, CertificateException cause) {
            super(
                    "presented a certificate that " + problem
                            + "; check this machine's clock, or renew the gateway's certificate",
                    cause);
        }
    }

    /** @throws CredentialsException if the JDK cannot use the CA certificates */
    public static GatewayTrustManager of(List<X509Certificate> caCertificates) {
        try {
            return new GatewayTrustManager(ServerTrust.trustManager(caCertificates));
        } catch (GeneralSecurityException e) {
            throw new CredentialsException("cannot use the gateway's CA certificates: " + e.getMessage(), e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            String host = engine.getPeerHost();
            if (host != null && host.contains("_")) {
                // The JDK's host name check fails for every name with an underscore. Call the overload without an
                // SSLEngine, which validates only the chain, and then check the name separately.
                delegate.checkServerTrusted(chain, authType);
                HostNames.verify(host, chain[0]);
            } else {
                delegate.checkServerTrusted(chain, authType, engine);
            }
        } catch (CertificateException e) {
            throw withDetails(chain, e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        try {
            delegate.checkServerTrusted(chain, authType, socket);
        } catch (CertificateException e) {
            throw withDetails(chain, e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkServerTrusted(chain, authType, (Socket) null);
    }

    private static CertificateException withDetails(X509Certificate[] chain, CertificateException failure) {
        if (chain.length > 0 && Instant.now().isAfter(chain[0].getNotAfter().toInstant())) {
            return new ValidityException("expired at " + chain[0].getNotAfter().toInstant(), failure);
        }
        if (chain.length > 0 && Instant.now().isBefore(chain[0].getNotBefore().toInstant())) {
            return new ValidityException(
                    "is not valid until " + chain[0].getNotBefore().toInstant(), failure);
        }
        if (chain.length > 0 && isUntrusted(failure.getCause())) {
            String issuer = chain[chain.length - 1].getIssuerX500Principal().getName();
            return new UntrustedException(commonName(issuer), failure);
        }
        return failure;
    }

    /**
     * Returns whether validation failed because the certificate does not chain to a trusted CA. The JDK normally
     * reports this with CertPathBuilderException, but uses CertPathValidatorException if the gateway included its CA
     * certificate in the chain.
     */
    private static boolean isUntrusted(@Nullable Throwable cause) {
        return cause instanceof CertPathBuilderException
                || (cause instanceof CertPathValidatorException e && e.getReason() == PKIXReason.NO_TRUST_ANCHOR);
    }

    private static String commonName(String distinguishedName) {
        try {
            for (Rdn part : new LdapName(distinguishedName).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    return part.getValue().toString();
                }
            }
        } catch (InvalidNameException _) {
            return distinguishedName;
        }
        return distinguishedName;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        delegate.checkClientTrusted(chain, authType, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        delegate.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        delegate.checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }
}

package io.rollcall.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;

/**
 * Verifies a host name against a server's certificate, following RFC 9525 §6.3. The JDK's own verification refuses some
 * names even if the certificate lists them, such as names with underscores. Use this class only for those names.
 */
public final class HostNames {
    /** The start of the error message for a name that does not match. */
    public static final String MISMATCH = "the server's certificate is not valid for the host name ";

    private static final Integer DNS_NAME = 2; // The GeneralName tag, RFC 5280 §4.2.1.6

    private HostNames() {}

    /** @throws CertificateException if no DNS name in the certificate matches the host */
    public static void verify(String host, X509Certificate certificate) throws CertificateException {
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        if (alternatives == null
                || alternatives.stream()
                        .noneMatch(it -> DNS_NAME.equals(it.get(0)) && matches(name, String.valueOf(it.get(1))))) {
            throw new CertificateException(MISMATCH + host);
        }
    }

    /**
     * Returns whether a host name matches a DNS name from a certificate. A wildcard such as {@code *.example.org}
     * matches exactly one label, the first, and is valid only if at least two labels follow it.
     */
    private static boolean matches(String name, String pattern) {
        int firstDot = name.indexOf('.');
        boolean allowsWildcard = firstDot > 0 && name.lastIndexOf('.') > firstDot;
        return pattern.equalsIgnoreCase(name)
                || (allowsWildcard && pattern.equalsIgnoreCase("*" + name.substring(firstDot)));
    }
}

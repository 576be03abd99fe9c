package io.rollcall.client;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;

/**
 * Verifies a host name that contains an underscore against a certificate. The JDK refuses such a name even if the
 * certificate lists it, whereas OpenSSL, Go and the Python client accept it. The rules are those of RFC 9525 §6.3.
 */
final class UnderscoreNames {
    private static final Integer DNS_NAME = 2;

    private UnderscoreNames() {}

    static boolean appliesTo(String host) {
        return host.contains("_") && !host.contains(":");
    }

    /** @throws CertificateException if no DNS name in the certificate matches the host */
    static void verify(String host, X509Certificate certificate) throws CertificateException {
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        if (alternatives == null
                || alternatives.stream()
                        .noneMatch(it -> DNS_NAME.equals(it.get(0)) && matches(name, String.valueOf(it.get(1))))) {
            throw new CertificateException("No subject alternative DNS name matching " + host + " found.");
        }
    }

    /** A wildcard stands for exactly the first label, and must be followed by at least two labels. */
    private static boolean matches(String name, String pattern) {
        int firstDot = name.indexOf('.');
        boolean allowsWildcard = firstDot > 0 && name.lastIndexOf('.') > firstDot;
        return pattern.equalsIgnoreCase(name)
                || (allowsWildcard && pattern.equalsIgnoreCase("*" + name.substring(firstDot)));
    }
}

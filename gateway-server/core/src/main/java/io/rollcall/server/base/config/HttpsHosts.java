package io.rollcall.server.base.config;

import java.net.URI;

/** Checks the host of a URL that the gateway fetches over HTTPS, with the JDK's TLS. */
public final class HttpsHosts {
    private HttpsHosts() {}

    /** @throws IllegalArgumentException if the JDK would refuse every certificate for the URL's host name */
    public static void requireVerifiable(URI url) {
        String authority = url.getRawAuthority();
        if (url.getHost() == null && authority != null && authority.contains("_")) {
            throw new IllegalArgumentException("expected a host name without underscores, because Java cannot verify"
                    + " an HTTPS certificate for such a name; give the server another name");
        }
    }
}

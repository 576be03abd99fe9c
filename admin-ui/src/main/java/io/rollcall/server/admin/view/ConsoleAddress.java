package io.rollcall.server.admin.view;

/**
 * The address at which browsers and programs reach the console.
 *
 * @param authority the host and the optional port, which may be those of a proxy
 * @param hasOwnCertificate whether that address is known to present the certificate from the gateway's CA
 */
public record ConsoleAddress(String authority, boolean hasOwnCertificate) {
    public String url() {
        return "https://" + authority;
    }
}

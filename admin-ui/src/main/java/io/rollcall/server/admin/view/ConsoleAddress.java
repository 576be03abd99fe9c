package io.rollcall.server.admin.view;

/**
 * The address at which browsers and programs reach the console.
 *
 * @param authority the host and the optional port, which may be those of a proxy
 * @param hasOwnCertificate whether clients at that address are known to receive a server certificate that the gateway's
 *     CA has signed, as opposed to a proxy's certificate or a separately configured one
 */
public record ConsoleAddress(String authority, boolean hasOwnCertificate) {
    public String url() {
        return "https://" + authority;
    }
}

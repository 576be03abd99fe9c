package io.rollcall.server.tenant.blocklist;

import java.math.BigInteger;
import java.util.regex.Pattern;

/**
 * Identifies a certificate by its holder and serial number, both of which the CA signs. Blocking by fingerprint
 * would be unsafe: a fingerprint includes the signature bytes, which the holder can alter without invalidating the
 * certificate.
 *
 * @param member the certificate's holder, such as {@code alpha/node/7} or {@code alpha/operator/ana}
 * @param serial the serial number in hex; colons and upper case, as printed by openssl, are accepted and normalized
 */
public record MemberCertificate(String member, String serial) {
    private static final Pattern MEMBER =
            Pattern.compile("[a-z0-9-]{1,63}/(node/(0|[1-9][0-9]{0,9})|(operator|reader)/[A-Za-z0-9._-]{1,255})");
    private static final Pattern SERIAL = Pattern.compile("-?[0-9a-fA-F][0-9a-fA-F:]{0,190}");
    private static final int HEX = 16;

    /**
     * @throws IllegalArgumentException if the member or serial number is malformed; the message gives the expected
     *     format
     */
    public MemberCertificate {
        if (!MEMBER.matcher(member).matches()) {
            throw new IllegalArgumentException("member: '" + member
                    + "' (expected: a name like alpha/node/7, alpha/operator/ana or alpha/reader/prometheus)");
        }
        serial = serial.replaceFirst("^serial=", ""); // OpenSSL prints this prefix.
        if (!SERIAL.matcher(serial).matches()) {
            throw new IllegalArgumentException(
                    "serial number: '" + serial + "' (expected: hex digits, as printed by openssl x509 -serial)");
        }
        serial = new BigInteger(serial.replace(":", ""), HEX).toString(HEX);
    }

    public String namespace() {
        return member.substring(0, member.indexOf('/'));
    }

    /** Returns the node id, or an empty string for the certificate of an operator or a reader. */
    public String node() {
        return member.contains("/node/") ? member.substring(member.lastIndexOf('/') + 1) : "";
    }

    /** Returns a description such as {@code certificate 1f2e of alpha/node/7}. */
    public String description() {
        return "certificate " + serial + " of " + member;
    }
}

package io.rollcall.server.access.cert;

import java.math.BigInteger;
import java.security.cert.X509Extension;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/** Decodes certificate and CRL extensions that the JDK exposes only as DER (X.690 §8.7). */
final class Extensions {
    static final String CRL_NUMBER = "2.5.29.20"; // RFC 5280 §5.2.3
    static final String ISSUING_DISTRIBUTION_POINT = "2.5.29.28"; // RFC 5280 §5.2.5
    static final String NAME_CONSTRAINTS = "2.5.29.30"; // RFC 5280 §4.2.1.10
    static final String CERTIFICATE_POLICIES = "2.5.29.32"; // RFC 5280 §4.2.1.4
    static final String POLICY_MAPPINGS = "2.5.29.33"; // RFC 5280 §4.2.1.5
    private static final String SUBJECT_KEY_IDENTIFIER = "2.5.29.14"; // RFC 5280 §4.2.1.2
    private static final String AUTHORITY_KEY_IDENTIFIER = "2.5.29.35"; // RFC 5280 §4.2.1.1

    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final byte KEY_IDENTIFIER_FIELD = (byte) 0x80;

    private Extensions() {}

    /**
     * Returns the value of an extension without its enclosing octet string, or empty if the extension is absent.
     *
     * @throws IllegalArgumentException if the extension is malformed
     */
    static Optional<byte[]> value(X509Extension holder, String oid) {
        return Optional.ofNullable(holder.getExtensionValue(oid)).map(wrapped -> content(wrapped, OCTET_STRING));
    }

    /**
     * Returns the CRL number, or empty if the CRL has none.
     *
     * @throws IllegalArgumentException if the extension is malformed
     */
    static Optional<BigInteger> crlNumber(X509Extension crl) {
        return value(crl, CRL_NUMBER).map(der -> new BigInteger(content(der, INTEGER)));
    }

    /** Returns the identifier of the certificate's own key in hex, or empty if it is absent or malformed. */
    static Optional<String> subjectKeyId(X509Extension certificate) {
        try {
            return value(certificate, SUBJECT_KEY_IDENTIFIER)
                    .map(der -> HexFormat.of().formatHex(content(der, OCTET_STRING)));
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // The identifier only helps to find the issuer, so a malformed one can be ignored.
        }
    }

    /**
     * Returns the authority key identifier of a certificate or CRL, which identifies the key that signed it. The result
     * is in hex, and is empty if the identifier is absent or malformed.
     */
    static Optional<String> authorityKeyId(X509Extension signed) {
        try {
            // The extension is a DER sequence whose first field is the key identifier. That field is optional, and may
            // be followed by the issuer's name and serial number.
            return value(signed, AUTHORITY_KEY_IDENTIFIER)
                    .map(der -> content(der, SEQUENCE))
                    .filter(fields -> fields.length > 2
                            && fields[0] == KEY_IDENTIFIER_FIELD
                            && fields[1] > 0
                            && 2 + fields[1] <= fields.length)
                    .map(fields -> HexFormat.of().formatHex(fields, 2, 2 + fields[1]));
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // The identifier only helps to find the issuer, so a malformed one can be ignored.
        }
    }

    /** Returns whether two key identifiers could refer to the same key: they are equal, or at least one is missing. */
    static boolean mayBeSameKey(Optional<String> left, Optional<String> right) {
        return left.isEmpty() || right.isEmpty() || left.equals(right);
    }

    /** Returns the content octets of the single DER value in {@code der}. */
    private static byte[] content(byte[] der, int tag) {
        int lengthOctets = der.length < 2 || der[1] >= 0 ? 0 : der[1] & 0x7F;
        int begin = 2 + lengthOctets;
        if (der.length <= begin || der[0] != tag || lengthOctets > 3) {
            throw new IllegalArgumentException("malformed X.509 extension");
        }
        int length = lengthOctets == 0 ? der[1] : 0;
        for (int i = 0; i < lengthOctets; i++) {
            length = (length << 8) | (der[2 + i] & 0xFF);
        }
        if (begin + length != der.length) {
            throw new IllegalArgumentException("malformed X.509 extension");
        }
        return Arrays.copyOfRange(der, begin, der.length);
    }
}

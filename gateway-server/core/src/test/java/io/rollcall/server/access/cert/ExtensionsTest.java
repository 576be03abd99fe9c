package io.rollcall.server.access.cert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.security.cert.X509Extension;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the decoding of DER values in the short and long length forms (X.690 §8.1.3). */
class ExtensionsTest {
    /** A fake {@link X509Extension} that returns {@code value} for every OID. */
    private record Holder(byte[] value) implements X509Extension {
        @Override
        public byte[] getExtensionValue(String oid) {
            return value;
        }

        @Override
        public boolean hasUnsupportedCriticalExtension() {
            return false;
        }

        @Override
        public Set<String> getCriticalExtensionOIDs() {
            return Set.of();
        }

        @Override
        public Set<String> getNonCriticalExtensionOIDs() {
            return Set.of();
        }
    }

    private static X509Extension holder(String hex) {
        return new Holder(HexFormat.of().parseHex(hex));
    }

    private static byte[] octetString(int length) {
        byte[] content = new byte[length];
        Arrays.fill(content, (byte) 7);
        String tag = "04" + (length < 0x80 ? "" : length < 0x100 ? "81" : length < 0x10000 ? "82" : "83");
        String size = Integer.toHexString(length);
        return HexFormat.of()
                .parseHex(tag
                        + (size.length() % 2 == 0 ? size : "0" + size)
                        + HexFormat.of().formatHex(content));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 127, 128, 255, 256, 65_535, 65_536})
    void aValue_ofAnyLength_isRead(int length) {
        assertThat(Extensions.value(new Holder(octetString(length)), "1.2"))
                .hasValueSatisfying(value -> assertThat(value).hasSize(length).containsOnly(7));
    }

    @Test
    void aCrlNumber_isRead_withOrWithoutALeadingZero() {
        assertThat(Extensions.crlNumber(holder("0403020105"))).hasValue(BigInteger.valueOf(5));
        assertThat(Extensions.crlNumber(holder("0404020200ff"))).hasValue(BigInteger.valueOf(255));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "04", "0400", "03020105", "04030101", "0401010101", "048103010101ff", "04840000000101"})
    void aMalformedValue_isRefused(String hex) {
        assertThatThrownBy(() -> Extensions.value(holder(hex), "1.2"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("malformed X.509 extension");
    }
}

package io.rollcall.pem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECPrivateKeySpec;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.Test;

class KeyPairPemTest {
    private static KeyPair generate() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return generator.generateKeyPair();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void shortAndLongScalars_areReadBack_alsoByAnotherParser() throws Exception {
        KeyPair generated = generate();
        for (BigInteger scalar : List.of(BigInteger.TEN, BigInteger.TWO.pow(255))) {
            ECPrivateKeySpec spec = new ECPrivateKeySpec(scalar, ((ECPrivateKey) generated.getPrivate()).getParams());
            byte[] pem = bytes(KeyPairPem.format(new KeyPair(
                    generated.getPublic(), KeyFactory.getInstance("EC").generatePrivate(spec))));

            KeyPair parsed = KeyPairPem.parse(pem);

            assertThat(((ECPrivateKey) parsed.getPrivate()).getS()).isEqualTo(scalar);
            assertThat(parsed.getPublic()).isEqualTo(generated.getPublic());
            var sec1 = org.bouncycastle.asn1.sec.ECPrivateKey.getInstance(
                    PrivateKeyInfo.getInstance(PemBlock.all(pem).getFirst().der())
                            .parsePrivateKey());
            assertThat(sec1.getPublicKey().getBytes())
                    .isEqualTo(SubjectPublicKeyInfo.getInstance(
                                    generated.getPublic().getEncoded())
                            .getPublicKeyData()
                            .getBytes());
        }
    }

    @Test
    void aKeyWithoutItsPublicKey_isRefused() throws Exception {
        String body = Base64.getEncoder().encodeToString(generate().getPrivate().getEncoded());
        String label = "PRIVATE KEY-----\n";
        assertThatThrownBy(() -> KeyPairPem.parse(bytes("-----BEGIN " + label + body + "\n-----END " + label)))
                .hasMessageContaining("with its public key");
    }
}

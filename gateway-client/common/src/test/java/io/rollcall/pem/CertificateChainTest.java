package io.rollcall.pem;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class CertificateChainTest {
    private static TestCertificate root;
    private static TestCertificate middle;
    private static TestCertificate leaf;

    @BeforeAll
    static void mint() throws Exception {
        root = TestCertificate.selfSigned("CN=root", "EC");
        middle = root.issue("CN=middle", "EC");
        leaf = middle.issue("CN=leaf", "RSA");
    }

    private static List<X509Certificate> certificates(TestCertificate... minted) {
        return Arrays.stream(minted).map(TestCertificate::certificate).toList();
    }

    private static CertificateChain chain(TestCertificate... found) {
        return CertificateChain.of(certificates(found), leaf.keys().getPrivate())
                .orElseThrow();
    }

    @Test
    void certificatesInAnyOrder_areSorted_andDuplicatesAreSkipped() {
        assertThat(chain(leaf, middle, root))
                .isEqualTo(new CertificateChain(certificates(leaf, middle, root), List.of()));
        assertThat(chain(root, leaf, middle).path()).isEqualTo(certificates(leaf, middle, root));
        assertThat(chain(middle, root, leaf, root, leaf))
                .isEqualTo(new CertificateChain(certificates(leaf, middle, root), certificates(root, leaf)));
        assertThat(chain(leaf).path()).isEqualTo(certificates(leaf));
    }

    @Test
    void unrelatedCertificates_areSkipped_evenWithTheIssuersName() throws Exception {
        TestCertificate sameName = TestCertificate.selfSigned("CN=middle", "EC");
        TestCertificate unrelated = TestCertificate.selfSigned("CN=x", "RSA");
        assertThat(chain(sameName, leaf, unrelated, middle))
                .isEqualTo(new CertificateChain(certificates(leaf, middle), certificates(sameName, unrelated)));
    }

    @Test
    void mutuallyCrossSignedCas_doNotCauseALoop() throws Exception {
        TestCertificate other = TestCertificate.selfSigned("CN=other", "EC");
        TestCertificate rootSignedByOther = other.crossSigned(root);
        TestCertificate otherSignedByRoot = root.crossSigned(other);
        assertThat(chain(leaf, middle, rootSignedByOther, otherSignedByRoot, root)
                        .path())
                .startsWith(leaf.certificate(), middle.certificate());
    }

    @Test
    void aKeyThatMatchesNoCertificate_hasNoChain() throws Exception {
        var unrelatedKey = TestCertificate.selfSigned("CN=leaf", "RSA").keys().getPrivate();
        assertThat(CertificateChain.of(certificates(leaf, middle), unrelatedKey))
                .isEmpty();
    }
}

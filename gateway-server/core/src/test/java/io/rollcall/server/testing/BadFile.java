package io.rollcall.server.testing;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** The ways in which a namespace's trust bundle, CRL or JWKS file can be invalid. */
public enum BadFile {
    EXPIRED_CA("expired on 2001-01-01") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            Files.writeString(bundle, expiredCaPem());
        }
    },
    EMPTY_BUNDLE("ca.pem contains no certificate") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            Files.writeString(bundle, "");
        }
    },
    TRUNCATED_BUNDLE("trust bundle of ") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            truncateToHalf(bundle);
        }
    },
    MISSING_BUNDLE("ca.pem cannot be read (No such file or directory)") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            Files.delete(bundle);
        }
    },
    UNREADABLE_BUNDLE("ca.pem cannot be read (NotARegularFile)") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            Files.delete(bundle);
            Files.createDirectory(bundle);
        }
    },
    TRUNCATED_KEY_SET("jwks.json: not a JWK set (RFC 7517 §5); expected JSON") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            truncateToHalf(jwks);
        }
    },
    EMPTY_KEY_FILE("jwks.json: not a JWK set") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            Files.writeString(jwks, "");
        }
    },
    MALFORMED_KEY_SET("jwks.json: not a JWK set (RFC 7517 §5); expected an object with a 'keys' array") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            Files.writeString(jwks, "{\"keys\": {\"kty\": [\"EC\"]}}");
        }
    },
    NESTED_KEY_SET("jwks.json: not a JWK set") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            Files.writeString(jwks, "{\"keys\":" + "[".repeat(1_000_000));
        }
    },
    MISSING_KEY_SET("jwks.json cannot be read (No such file or directory)") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            Files.delete(jwks);
        }
    },
    TRUNCATED_REVOCATION_LIST("revocation list of ") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            truncateToHalf(crl);
        }
    },
    FOREIGN_REVOCATION_LIST("is not signed by a CA in the trust bundle") {
        @Override
        public void applyTo(Path bundle, Path crl, Path jwks) throws IOException {
            CertificateAuthority foreign =
                    CertificateAuthority.selfSigned(DevCerts.authoritySpec("foreign"), Clock.systemUTC());
            Files.writeString(crl, TestCrls.of(foreign));
        }
    };

    private final String alarmText;

    BadFile(String alarmText) {
        this.alarmText = alarmText;
    }

    /**
     * Corrupts or deletes one of the given files to produce the fault that this enum constant represents. All three
     * files must be valid beforehand.
     */
    public abstract void applyTo(Path bundle, Path crl, Path jwks) throws IOException;

    /** Returns text that must appear in the alarm that the gateway raises for the invalid file. */
    public String alarmText() {
        return alarmText;
    }

    /**
     * Returns the faults that leave a namespace unserved at startup. The other faults are refused only by a reload,
     * because the same files can also result from a valid change, such as the removal of a CA.
     */
    public static Set<BadFile> refusedAtStartup() {
        return EnumSet.complementOf(EnumSet.of(EXPIRED_CA, FOREIGN_REVOCATION_LIST));
    }

    /** Returns a namespace name that is different for each constant of this enum. */
    public String namespace() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns a PEM-encoded CA certificate that expired in 2001. */
    public static String expiredCaPem() {
        CertificateSpec expired = DevCerts.authoritySpec("outdated")
                .validity(Instant.parse("2000-01-01T00:00:00Z"), Instant.parse("2001-01-01T00:00:00Z"));
        return CertificateAuthority.selfSigned(expired, Clock.systemUTC())
                .credential()
                .certificatePem();
    }

    private static void truncateToHalf(Path file) throws IOException {
        String content = Files.readString(file);
        Files.writeString(file, content.substring(0, content.length() / 2));
    }
}

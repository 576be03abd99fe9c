package io.rollcall.systemtests.enrollment;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.PemText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Inspects and alters an enrolled directory, so that tests need not wait for real time to pass. */
final class EnrolledFiles {
    private EnrolledFiles() {}

    static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    /** Returns a value that each renewal changes. */
    static Path current(Path directory) throws IOException {
        return Files.readSymbolicLink(directory.resolve("current"));
    }

    /** Replaces the certificate with one that expired a day ago, and makes the renewal overdue. */
    static void expire(Path directory) throws IOException, GeneralSecurityException {
        reissueWithUnknownCa(directory, Instant.now().minus(Duration.ofDays(1)));
        makeDue(directory);
    }

    static void makeDue(Path directory) throws IOException {
        setState(directory, "renew_at", Long.toString(Instant.now().getEpochSecond()));
    }

    static void reissueWithUnknownCa(Path directory, Instant expiresAt) throws IOException, GeneralSecurityException {
        X509Certificate real = PemText.certificate(Files.readString(directory.resolve("cert.pem")));
        String uri = real.getSubjectAlternativeNames().iterator().next().get(1).toString();
        X509Certificate other = CertificateAuthority.selfSigned(CertificateSpec.authority("CN=old"), Clock.systemUTC())
                .certify(
                        CertificateSpec.client("CN=node", uri)
                                .validity(expiresAt.minus(Duration.ofHours(2)), expiresAt),
                        real.getPublicKey());
        Files.writeString(directory.resolve("cert.pem"), PemText.of(other));
        Files.writeString(directory.resolve("token.jwt"), "an.old.token\n");
    }

    static void setEnrollAddress(Path directory, String address) throws IOException {
        setState(directory, "enroll_addresses", "[\"" + address + "\"]");
    }

    static void setState(Path directory, String field, String json) throws IOException {
        Path file = directory.resolve("enrollment.json");
        String name = "\"" + field + "\":";
        Files.writeString(
                file, Files.readString(file).replaceFirst(name + "(\\[[^]]*]|[0-9]+|\"[^\"]*\")", name + json));
    }
}

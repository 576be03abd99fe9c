package io.rollcall.server.tenant.authority;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jwt.SignedJWT;
import io.rollcall.issuer.Keys;
import io.rollcall.issuer.PemText;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import io.rollcall.server.testing.StoredFixtures;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Pins the file of the master key, and the way in which that key encrypts a namespace's CA. */
class AuthorityFixturesTest {
    private static final String MASTER_KEY = "TEST DATA, not a real master key";
    private static final Duration HOUR = Duration.ofHours(1);
    private static final IdentityConfig IDENTITY =
            new IdentityConfig(false, "example.org", "rollcall", HOUR, HOUR, HOUR);

    @ParameterizedTest
    @MethodSource("io.rollcall.server.testing.StoredFixtures#formats")
    void d4_aStoredCa_isDecrypted_andSignsWithItsOwnKeys(String format, @TempDir Path dir) throws Exception {
        Authority stored = StoredRecords.fromJson(
                Kind.NAMESPACE, StoredFixtures.lines(format, "encrypted-ca.txt").getFirst(), Authority.class);
        Path keyFile = dir.resolve("master.key");
        OwnerOnly.write(
                keyFile, (Base64.getEncoder().encodeToString(MASTER_KEY.getBytes(UTF_8)) + "\n").getBytes(UTF_8));
        Instant now = stored.signsFrom();
        Authorities authorities = new Authorities(MasterKey.load(keyFile), Clock.fixed(now, ZoneOffset.UTC));

        assertThat(authorities.canDecrypt(stored)).isTrue();
        SigningKeys.Signed signed = authorities
                .signer(new Ref("alpha", "id1"), stored)
                .orElseThrow()
                .sign(
                        IDENTITY,
                        new SigningKeys.Holder(
                                "alpha",
                                IdentityName.node(1),
                                false,
                                Keys.generate().getPublic()),
                        now,
                        now.plusSeconds(60));

        PemText.certificate(signed.certificate())
                .verify(PemText.certificate(stored.certificate()).getPublicKey());
        assertThat(SignedJWT.parse(signed.token()).verify(new ECDSAVerifier(ECKey.parse(stored.tokenKey()))))
                .isTrue();
    }
}

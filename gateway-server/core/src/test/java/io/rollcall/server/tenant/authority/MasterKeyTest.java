package io.rollcall.server.tenant.authority;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import io.rollcall.issuer.PemText;
import io.rollcall.issuer.TokenSigner;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MasterKeyTest {
    @TempDir
    private Path dir;

    private MasterKey load(String content) throws IOException {
        return MasterKey.load(Files.writeString(dir.resolve("master.key"), content));
    }

    @Test
    void e5_aText_decryptsOnlyWithTheSameKey_forTheSameOwner() throws IOException {
        MasterKey key = load(MasterKey.generate(new SecureRandom()));
        String encrypted = key.encrypt("a private key", "alpha/1");

        assertThat(key.decrypt(encrypted, "alpha/1")).contains("a private key");
        assertThat(key.decrypt(encrypted, "beta/1")).isEmpty();
        assertThat(key.decrypt(encrypted.substring(1), "alpha/1")).isEmpty();
        assertThat(load(MasterKey.generate(new SecureRandom())).decrypt(encrypted, "alpha/1"))
                .isEmpty();
    }

    /** Pins what a later release must know to decrypt a stored CA. The fixtures of the records contain no real keys. */
    @Test
    void theEncryptedKeysOfACa_keepTheirHeaderAndLayout() throws Exception {
        MasterKey key = load(Base64.getEncoder().encodeToString(new byte[32]));
        Authorities authorities = new Authorities(key, Clock.systemUTC());
        Authority authority = authorities.create(new Ref("alpha", "id1"), 2, "example.org", Instant.EPOCH);

        JWEHeader header = JWEObject.parse(authority.encryptedKeys()).getHeader();
        assertThat(header.toJSONObject())
                .containsOnlyKeys("alg", "enc", "kid", "owner")
                .containsEntry("alg", "dir")
                .containsEntry("enc", "A256GCM")
                .containsEntry("kid", "66687aadf862bd77")
                .containsEntry("owner", "alpha/id1/2");

        String text = key.decrypt(authority.encryptedKeys(), "alpha/id1/2").orElseThrow();
        String[] keys = text.split("\n\n", -1);
        assertThat(keys).hasSize(2);
        TokenSigner second = new TokenSigner(PemText.key(keys[1]));
        assertThat(second.publicKey().toJSONString()).isEqualTo(authority.tokenKey());
    }

    @Test
    void aMissingOrInvalidFile_isNamed_butNotQuoted() {
        assertThatThrownBy(() -> MasterKey.load(dir.resolve("missing")))
                .hasMessageStartingWith("master-key-file: the file cannot be read");
        assertThatThrownBy(() -> load("a password"))
                .hasMessageContaining("master.key is not a master key")
                .hasMessageNotContaining("password");
    }
}

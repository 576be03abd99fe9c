package io.rollcall.server.tenant.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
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

    @Test
    void aMissingOrInvalidFile_isNamed_butNotQuoted() {
        assertThatThrownBy(() -> MasterKey.load(dir.resolve("missing")))
                .hasMessageStartingWith("master-key-file: the file cannot be read");
        assertThatThrownBy(() -> load("a password"))
                .hasMessageContaining("master.key is not a master key")
                .hasMessageNotContaining("password");
    }
}

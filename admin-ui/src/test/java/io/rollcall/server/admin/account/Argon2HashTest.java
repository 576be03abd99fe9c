package io.rollcall.server.admin.account;

import static org.assertj.core.api.Assertions.assertThat;

import com.password4j.Argon2Function;
import com.password4j.Password;
import com.password4j.types.Argon2;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Password4j is an independent implementation of Argon2, and each must accept the other's hashes. */
class Argon2HashTest {
    private static final String PASSWORD = "Grüße aus Köln, 東京 and \uD83C\uDF0D";

    @Test
    void aHashFromPassword4j_matchesOnlyItsPassword() {
        // The salts are random bytes, so most of them are not valid UTF-8.
        for (int i = 0; i < 50; i++) {
            String stored = Password.hash(PASSWORD)
                    .addRandomSalt(16)
                    .with(Argon2Function.getInstance(64, 2, 1, 32, Argon2.ID))
                    .getResult();

            Argon2Hash hash = Argon2Hash.parse(stored).orElseThrow();

            assertThat(hash.matches(PASSWORD)).as(stored).isTrue();
            assertThat(hash.matches(PASSWORD + " ")).as(stored).isFalse();
            assertThat(hash.format()).isEqualTo(stored);
        }
    }

    @Test
    void aNewHash_andTheDecoy_haveTheCostThatOwaspRecommends() {
        SecureRandom random = new SecureRandom();

        assertThat(List.of(Argon2Hash.of(PASSWORD, random), Argon2Hash.decoy(random)))
                .allSatisfy(hash -> assertThat(hash.format()).startsWith("$argon2id$v=19$m=19456,t=2,p=1$"));
    }

    @Test
    void password4j_acceptsANewHash() {
        String stored = Argon2Hash.of(PASSWORD, new SecureRandom()).format();

        assertThat(Argon2Function.getInstanceFromHash(stored).check(PASSWORD, stored))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "$argon2i$v=19$m=64,t=1,p=1$c2FsdHNhbHQ$aGFzaGhhc2g",
                "$argon2id$v=19$m=64,t=0,p=1$c2FsdHNhbHQ$aGFzaGhhc2g",
                "$argon2id$v=19$m=64,t=1,p=1$c2FsdHNhbHQ$",
                "$argon2id$v=19$m=64,t=1,p=1$c2FsdHNhbHQ$aGFza"
            })
    void anotherFormat_isNotParsed(String text) {
        assertThat(Argon2Hash.parse("$argon2id$v=19$m=64,t=1,p=1$c2FsdHNhbHQ$aGFzaGhhc2g"))
                .isPresent();
        assertThat(Argon2Hash.parse(text)).isEmpty();
    }
}

package io.rollcall.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildTest {
    @ParameterizedTest
    @CsvSource({
        "0.1.0-SNAPSHOT,                 0.1.0-SNAPSHOT,",
        "1.2.0 (commit c7593c7a6),       1.2.0,          c7593c7a6",
        "1.2.0 (commit c7593c7a6-dirty), 1.2.0,          c7593c7a6-dirty"
    })
    void theTextOfABuild_isReadBack(String text, String version, String commit) {
        assertThat(Build.parse(text))
                .isEqualTo(new Build(version, Optional.ofNullable(commit)))
                .hasToString(text);
    }

    @Test
    void withoutTheJarOfAProgram_thereIsNoCommit() {
        assertThat(Build.current()).hasToString(Version.current());
    }
}

package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which commit {@code scripts/commit-id} finds in each kind of copy of the sources. */
@Tag("e2e")
class CommitIdIT {
    /** Creates a repository with the script, enters it, and prints its commit. */
    private static final String REPOSITORY = """
            export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null
            git init -q -b main 'my repository' && cd 'my repository'
            mkdir scripts .mvn
            cp "$1/scripts/commit-id" scripts && cp "$1/.gitattributes" .
            echo '$Format:%H$' >.mvn/commit && echo one >file
            git add . && git -c user.name=test -c user.email=test@example.org commit -qm first
            git rev-parse HEAD | cut -c 1-9
            """;

    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            true                                                        ; COMMIT
            touch untracked file                                        ; COMMIT
            git tag v1.0.0 && git config core.abbrev 5                  ; COMMIT
            echo two >file                                              ; COMMIT-dirty
            echo 0123456789 >.mvn/commit                                ; COMMIT-dirty
            git worktree add -q --detach ../other && cd ../other        ; COMMIT
            git archive --prefix=copy/ HEAD | tar -xf - && cd copy     ; COMMIT
            mkdir copy && cp -R scripts .mvn copy && scripts/commit-id copy/.mvn/commit && cd copy ; COMMIT
            mkdir copy && cp -R scripts .mvn copy && cd copy            ; ''
            """)
    void theCommit_isThatOfTheseSources_orEmpty(String preparation, String expected) throws Exception {
        List<String> output = run(preparation + "\necho \"[$(scripts/commit-id)]\"");

        assertThat(output.getLast()).isEqualTo("[" + expected.replace("COMMIT", output.getFirst()) + "]");
    }

    @Test
    void theFile_isWrittenOnlyIfTheCommitHasChanged() throws Exception {
        List<String> output = run("""
                scripts/commit-id target/id && touch -t 200101010000 target/id
                scripts/commit-id target/id && find target/id -newer file
                echo two >file && scripts/commit-id target/id && cat target/id
                """);

        assertThat(output).containsExactly(output.getFirst(), output.getFirst() + "-dirty");
    }

    private List<String> run(String commands) throws Exception {
        return ShellCommand.lines(dir, REPOSITORY + commands, Checkout.path(""));
    }
}

package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands in docs/getting-started.md, and verifies that each one prints the documented output. */
@Tag("e2e")
class GettingStartedIT {

    @Test
    void everyCommand_printsTheDocumentedOutput(@TempDir Path dir) throws Exception {
        try (Transcript transcript = new Transcript(dir)) {
            assertThat(transcript.run("docs/getting-started.md")).isEqualTo(7);
        }
    }
}

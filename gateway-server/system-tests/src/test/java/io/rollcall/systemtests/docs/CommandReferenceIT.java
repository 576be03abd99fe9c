package io.rollcall.systemtests.docs;

import static io.rollcall.server.testing.GeneratedDocs.header;
import static io.rollcall.server.testing.GeneratedDocs.row;

import io.rollcall.cli.Main;
import io.rollcall.server.testing.GeneratedDocs;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that the table of exit codes matches the command-line client's help. */
@Tag("lint")
class CommandReferenceIT {

    @Test
    void everyExitCode_isDocumented() throws IOException {
        StringBuilder table = new StringBuilder(header("Code", "Meaning"));
        Main.commandLine()
                .getCommandSpec()
                .usageMessage()
                .exitCodeList()
                .forEach((code, meaning) -> table.append(row(code, meaning)));

        GeneratedDocs.check("docs/reference/commands.md", "exit codes", table.toString());
    }
}

package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that no check of {@code scripts/lint} passes because its program is missing or its result is ignored. */
@Tag("e2e")
class LintScriptIT {
    private static final String ESLINT = "scripts/eslint/node_modules/.bin/eslint";

    /** Hides the machine's own linters, so that the script finds only the fakes. */
    private static final String LIBRARY = """
            PATH=$ROOT/bin
            PYTHON_PACKAGES=
            need_maven() { true; }
            is_installed() { false; }
            find() { shellcheck; }
            """;

    @TempDir
    Path root;

    @BeforeEach
    void copyScriptsAndFakeTheirPrograms() throws IOException {
        for (String program : List.of("mvn", "shellcheck", "mypy", "ruff", "actionlint")) {
            fake("bin/" + program, "true");
        }
        fake("bin/grep", "false");
        fake("bin/node", "echo 26");
        fake(ESLINT, "true");
        Files.createDirectories(root.resolve("gateway-client/python"));
        Files.createDirectory(root.resolve(".git"));
        Files.copy(Checkout.path("scripts/lint"), root.resolve("scripts/lint"));
        Files.createDirectories(root.resolve("admin-ui/src/main/jte"));
        ScriptLibrary.copyTo(root);
        Files.writeString(root.resolve("scripts/lib.sh"), Files.readString(Checkout.path("scripts/lib.sh")) + LIBRARY);
    }

    @Test
    void withAllPrograms_nothingIsSkipped() throws Exception {
        assertThat(lint("true", 0)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "bin/shellcheck, lint_scripts",
        "bin/mypy, check_python_types",
        "bin/ruff, lint_python",
        "bin/actionlint, lint_workflows",
        ESLINT + ", lint_javascript"
    })
    void aFinding_fails_andAMissingProgram_isASkipThatFailsInCi(String program, String check) throws Exception {
        fake(program, "false");
        assertThat(lint("", 1)).containsExactly("lint: these checks failed: " + check);

        Files.delete(root.resolve(program));
        assertSkipped(Path.of(program).getFileName() + " is missing");
    }

    @Test
    void anOldNodeJs_isASkipThatFailsInCi() throws Exception {
        fake("bin/node", "echo 24");

        assertSkipped("needs Node.js 26 or later, not 24");
    }

    @Test
    void aSourceArchive_isASkipThatFailsInCi() throws Exception {
        Files.delete(root.resolve(".git"));

        assertSkipped("not a Git checkout");
    }

    private void assertSkipped(String reason) throws Exception {
        assertThat(lint("", 0))
                .singleElement()
                .asString()
                .startsWith("Skipped ")
                .contains(reason);
        assertThat(lint("true", 1)).last().asString().contains("CI must not skip");
    }

    private List<String> lint(String ci, int exitCode) throws Exception {
        List<String> command = List.of("bash", root.resolve("scripts/lint").toString());
        try (ChildProcess run = ChildProcess.command(command, Map.of("CI", ci))) {
            assertThat(run.exitCode()).as("%s", run.lines()).isEqualTo(exitCode);
            return run.lines();
        }
    }

    private void fake(String program, String command) throws IOException {
        Path file = root.resolve(program);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + command + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}

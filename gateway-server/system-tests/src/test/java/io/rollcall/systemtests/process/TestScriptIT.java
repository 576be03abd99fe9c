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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that {@code scripts/test} does not report success for tests that have failed or have not run. */
@Tag("e2e")
class TestScriptIT {
    /** Replaces the build and Maven. The two variants of a skipped test are those of Surefire 3.6.0. */
    private static final String LIBRARY = """
            ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
            cd "$ROOT"
            say() { true; }
            need_maven() { MAVEN_OPTS=; }
            stamped_build() { eval "${BUILD:-}"; }
            mvn() { eval "${MAVEN:-passes}"; }
            passes() {
              echo "${1:-}" >"$reports/TEST-io.SomeIT.xml"
              touch "$reports/TEST-io.SomeTest.xml"
              echo '[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: 0'
              echo '[INFO] BUILD SUCCESS'
            }
            fails() { passes | sed s/SUCCESS/FAILURE/; }
            aborts() { passes '  <skipped type="org.opentest4j.TestAbortedException"><![CDATA[org.opentest4j.TestAbortedException: no etcd'; }
            disables() { passes '  <skipped message="no IPv6"/>'; }
            """;

    @TempDir
    Path root;

    @BeforeEach
    void copyScripts() throws IOException {
        Path scripts = Files.createDirectory(root.resolve("scripts"));
        for (String name : List.of("test", "test-phases.sh", "test-parts.sh")) {
            Files.copy(Checkout.path("scripts/" + name), scripts.resolve(name));
        }
        Files.writeString(scripts.resolve("lib.sh"), LIBRARY);
        Map<String, String> variables =
                Map.of("install-test-tools", "INSTALL", "test-python", "PYTHON_TESTS", "lint", "LINT");
        for (var fake : variables.entrySet()) {
            Path file = Files.writeString(scripts.resolve(fake.getKey()), "#!/bin/sh\n$" + fake.getValue());
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            scripts/test                                  | 0 | 4 passed, 0 failed
            scripts/test                                  | 0 | 2 tests
            BUILD=false scripts/test                      | 1 | FAILED: the phase build.
            BUILD='$unbound' scripts/test                 | 1 | FAILED: the phase build.
            BUILD=false scripts/test --build-only         | 1 | FAILED: the phase build.
            INSTALL=false scripts/test                    | 1 | FAILED: the phase tools.
            PYTHON_TESTS=false scripts/test               | 1 | FAILED: the phase python.
            MAVEN=fails scripts/test                      | 1 | FAILED: the phase unit.
            MAVEN='passes; false' scripts/test            | 1 | FAILED: the phase unit.
            MAVEN=true scripts/test                       | 1 | FAILED: the phase system.
            scripts/test --part lint --part e2e           | 0 | 6 passed, 0 failed
            LINT=false scripts/test --part lint --part e2e | 1 | FAILED: the phase lint.
            MAVEN=fails scripts/test --part e2e           | 1 | FAILED: the phase e2e-system.
            scripts/test SomeIT 'Some*#method'            | 0 | 2 passed, 0 failed
            scripts/test SomeIT OtherIT                   | 1 | No test matches OtherIT.
            MAVEN=aborts scripts/test                     | 0 | Skipped SomeIT: no etcd
            MAVEN=disables scripts/test                   | 0 | Skipped SomeIT: no IPv6
            CI=true scripts/test                          | 0 | 4 passed, 0 failed
            CI=true MAVEN=aborts scripts/test             | 1 | CI must not skip tests
            scripts/test --part                           | 2 | needs one of these names: e2e lint unit
            scripts/test --part uni                       | 2 | needs one of these names: e2e lint unit
            scripts/test --part unit --release            | 2 | cannot be combined
            scripts/test --part unit ReloadIT             | 2 | cannot be combined
            STAMP=missing scripts/test --no-build         | 2 | there is no previous build
            """)
    void theExitCodeAndTheSummary_followThePhases(String command, int exitCode, String message) throws Exception {
        List<String> shell = List.of("bash", "-c", "cd \"$0\" && " + command, root.toString());
        try (ChildProcess run = ChildProcess.command(shell, Map.of("CI", ""))) {
            assertThat(run.exitCode()).as("%s", run.lines()).isEqualTo(exitCode);
            assertThat(run.lines()).anyMatch(line -> line.contains(message));
        }
    }
}

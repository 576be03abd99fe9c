package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Strings;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that {@code scripts/test} shows its progress, does not report success for tests that have failed or have not
 * run, and says how to repeat the failed ones.
 */
@Tag("e2e")
class TestScriptIT {
    /** Replaces the build and Maven. The reports of skipped, failed and crashed tests are those of Surefire 3.6.0. */
    private static final String LIBRARY = """
            source "$(dirname "${BASH_SOURCE[0]}")/real-lib.sh"
            STAMP=${TEST_STAMP:-$ROOT/scripts/lib.sh}
            sleep() { SECONDS=$((SECONDS + ${SPEEDUP:-0})) && command sleep 0.05; }
            say() { true; }
            need_maven() { MAVEN_OPTS=; }
            PROGRAMS=
            stamped_build() { eval "${BUILD:-}"; }
            mvn() { eval "${MAVEN:-passes}"; }
            passes() {
              echo "${1:-}" >"$reports/TEST-io.SomeIT.xml"
              touch "$reports/TEST-io.SomeTest.xml"
              echo '[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: 0'
              echo '[INFO] BUILD SUCCESS'
            }
            fails() { passes "$@" | sed s/SUCCESS/FAILURE/; }
            aborts() { passes '  <skipped type="org.opentest4j.TestAbortedException"><![CDATA[org.opentest4j.TestAbortedException: no etcd'; }
            disables() { passes '  <skipped message="no IPv6"/>'; }
            testcase() { printf '  <testcase name="%s" classname="io.%s" time="0.1">\\n    <%s type="T">\\n' "$@"; }
            reports() { fails "$(cat)"; }
            crashes() { fails && printf '[ERROR] %s\\n' 'Crashed tests:' io.rollcall.CrashIT 'at org.Starter.fork'; }
            in_phase() { if [[ $reports == */$1 ]]; then "${@:2}"; else passes; fi; }
            one() { testcase "$@" | reports; }
            some() { { testcase 'a(int)[1]' AIT failure 'a(int)[2]' AIT error b AIT system-out c BIT failure; } | reports; }
            many() { for n in {1..21}; do testcase "m$n" ManyIT failure; done | reports; }
            """;

    @TempDir
    Path root;

    @BeforeEach
    void copyScripts() throws IOException {
        Path scripts = Files.createDirectory(root.resolve("scripts"));
        for (String name : List.of("test", "test-phases.sh", "test-parts.sh")) {
            Files.copy(Checkout.path("scripts/" + name), scripts.resolve(name));
        }
        ScriptLibrary.copyTo(root);
        Files.move(scripts.resolve("lib.sh"), scripts.resolve("real-lib.sh"));
        Files.writeString(scripts.resolve("lib.sh"), LIBRARY);
        Map<String, String> variables = Map.of(
                "install-test-tools",
                "INSTALL",
                "install-linters",
                "LINTERS",
                "test-python",
                "PYTHON_TESTS",
                "lint",
                "LINT");
        for (var fake : variables.entrySet()) {
            Path file =
                    Files.writeString(scripts.resolve(fake.getKey()), "#!/bin/sh\neval \"$" + fake.getValue() + "\"");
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
            LINTERS=false scripts/test --part lint        | 1 | FAILED: the phase tools.
            LINTERS=false scripts/test --all --no-build   | 1 | FAILED: the phase tools.
            LINTERS=false scripts/test SomeIT             | 0 | 2 passed, 0 failed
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
            scripts/test --part unit --default            | 2 | cannot be combined
            scripts/test --part unit ReloadIT             | 2 | cannot be combined
            TEST_STAMP=missing scripts/test --no-build    | 2 | there is no previous build
            """)
    void theExitCodeAndTheSummary_followThePhases(String command, int exitCode, String message) throws Exception {
        try (ChildProcess run = start(command)) {
            assertThat(run.exitCode()).as("%s", run.lines()).isEqualTo(exitCode);
            assertThat(run.lines()).anyMatch(line -> line.contains(message));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            one a AIT failure     |                         | AIT#a       | --default 'AIT#a'
            some                  |                         | AIT#a BIT#c | --default 'AIT#a' 'BIT#c'
            one initializationError AIT error |             | AIT         | --default 'AIT'
            one executionError AIT error      |             | AIT         | --default 'AIT'
            crashes               |                         | CrashIT     | --default 'CrashIT'
            many                  |                         | ManyIT      | --default 'ManyIT'
            one a AIT error       | -Drollcall.seed=7       | AIT#a       | -Drollcall.seed=7 --default 'AIT#a'
            one a AIT error       | --part e2e              | AIT#a       | 'AIT#a'
            one a AIT error       | --no-build --part etcd  | AIT#a       | --all -Drollcall.store=etcd 'AIT#a'
            one a AIT error       | --release               | AIT#a       | --release 'AIT#a'
            """)
    void theLastLines_nameTheFailedTests_andTheCommandThatRepeatsThem(
            String maven, String options, String tests, String arguments) throws Exception {
        List<String> expected = new ArrayList<>(List.of("Failed tests:"));
        Stream.of(tests.split(" ")).forEach(test -> expected.add("  " + test));
        expected.addAll(List.of("To repeat only these tests, run:", "  scripts/test " + arguments));

        try (ChildProcess run = start("MAVEN='" + maven + "' scripts/test " + Strings.nullToEmpty(options))) {
            assertThat(run.exitCode()).as("%s", run.lines()).isEqualTo(1);
            assertThat(run.lines()).endsWith(expected.toArray(String[]::new));
        }
    }

    @Test
    void failedPythonTests_getTheirOwnCommand() throws Exception {
        try (ChildProcess run = start("PYTHON_TESTS='echo Failed test: test_a.B.test_c; false' "
                + "MAVEN='in_phase unit one a ATest failure' scripts/test")) {
            assertThat(run.exitCode()).isEqualTo(1);
            assertThat(run.lines())
                    .endsWith(
                            "Failed tests:",
                            "  test_a.B.test_c",
                            "  ATest#a",
                            "To repeat only these tests, run:",
                            "  scripts/test-python default 'test_a.B.test_c'",
                            "  scripts/test --default 'ATest#a'");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true                                                       | --build-only           | 1
            true                                                       | --build-only -Dother=1 | 2
            touch -d '+1 hour' module/src/test/Old.java                | --build-only           | 2
            rm module/src/test/Old.java; touch -d '+1 hour' module/src/test | --build-only      | 2
            touch -d '+1 hour' module/target/Old.class                 | --build-only           | 1
            """)
    void theBuild_isRepeatedOnlyAfterAChange(String change, String options, int builds) throws Exception {
        String command = """
                mkdir -p module/src/test module/target && touch module/src/test/Old.java
                export TEST_STAMP=target/built BUILD='echo "$*" >"$STAMP"; echo >>target/builds'
                scripts/test --build-only && %s; scripts/test %s
                """.formatted(change, options);

        try (ChildProcess run = start(command)) {
            assertThat(run.exitCode()).as("%s", run.lines()).isZero();
        }
        assertThat(Files.readAllLines(root.resolve("target/builds"))).hasSize(builds);
    }

    /** The phase cannot end before its progress has appeared. The script's clock runs fast. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            BUILD        | [INFO] Scanning for projects; [INFO] Building Rollcall core [7/26]      | build (module 7/26)
            INSTALL      | installing etcd                                                         | tools (running)
            MAVEN        | [INFO] Tests run: 4, Errors: 0 -- in A; [INFO] Tests run: 3, ... -- in B | unit (7 tests)
            PYTHON_TESTS | test_a (m.A.test_a) ... ok; test_b (m.A.test_b) ... FAIL                | python (2 tests)
            """)
    void withoutATerminal_eachRunningPhaseReportsItsProgress(String phase, String log, String progress)
            throws Exception {
        Files.writeString(root.resolve("log"), log.replace("; ", "\n") + "\n");
        String hang = "cat log; until [ -e finish ]; do command sleep 0.05; done";

        try (ChildProcess run = start("SPEEDUP=5 " + phase + "='" + hang + "' scripts/test")) {
            try {
                run.awaitText(progress);
            } finally {
                Files.createFile(root.resolve("finish"));
            }
            run.exitCode();
            assertThat(run.lines())
                    .filteredOn(line -> line.contains(progress))
                    .allMatch(line -> line.matches(" +\\d+ s: .*"));
        }
    }

    private ChildProcess start(String command) throws IOException {
        List<String> shell = List.of("bash", "-c", "cd \"$0\" && " + command, root.toString());
        return ChildProcess.command(shell, Map.of("CI", ""));
    }
}

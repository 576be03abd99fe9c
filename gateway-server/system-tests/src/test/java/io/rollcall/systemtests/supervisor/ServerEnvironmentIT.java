package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.harness.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks what a server inherits through the installed launcher. Without a volume, it starts without a gateway. */
@Tag("e2e")
class ServerEnvironmentIT {
    private static final String SIGNALS = "grep -E '^Sig(Blk|Ign)' /proc/self/status";

    @TempDir
    private Path dir;

    private final Map<String, String> environment = new HashMap<>();

    @Test
    void theServer_receivesTheHostsEnvironment_whichDoesNotAffectTheSupervisor() throws Exception {
        for (String script : List.of("bin/rollcall", "lib/launcher.sh", "lib/class-archives.sh")) {
            Pattern.compile("\\b([a-z_]+)=")
                    .matcher(Files.readString(StockServer.installation().resolve(script)))
                    .results()
                    .forEach(variable -> environment.put(variable.group(1), "inherited"));
        }
        Files.createSymbolicLink(
                Files.createDirectory(dir.resolve("bin")).resolve("java"),
                Files.copy(Path.of("/usr/bin/false"), dir.resolve("bin/old")));
        Files.writeString(dir.resolve("release"), "JAVA_VERSION=\"11.0.22\"\n");
        environment.putAll(Map.of(
                "JAVA_HOME", dir.toString(),
                "JAVA_OPTS", "-XX:+UseConcMarkSweepGC  -Da='$b \"c\"' *",
                "JAVA_TOOL_OPTIONS", "-javaagent:missing.jar",
                "JDK_JAVA_OPTIONS", "--add-modules=missing",
                "_JAVA_OPTIONS", "-Xmx1k",
                "CLASSPATH", "/missing/*",
                "LANG", "C",
                "version", ""));

        // The comparison prints only the differences, so that the test's own environment is not logged.
        List<String> output = run(
                "unset LC_ALL; sh -c env | sort >expected; NOTIFY_SOCKET=/missing ROLLCALL_JOIN_TOKEN=' '",
                "sh -c 'env | sort | comm -3 expected -'");

        assertThat(output)
                .map(String::strip)
                .map(line -> line.replaceFirst("=/.*/alpha/", "=alpha/"))
                .containsExactly(
                        "ROLLCALL_CREDENTIALS=alpha/node-1",
                        "ROLLCALL_HOST=127.0.0.1",
                        "ROLLCALL_NODE_ID=1",
                        "ROLLCALL_PORT=7001");
    }

    @Test
    void theServer_inheritsNoBlockedOrIgnoredSignal_exceptFromNohup() throws Exception {
        // The C library reserves the signals 32 and 33, so the patterns allow any state for them.
        assertThat(String.join(
                        " ",
                        run("env --default-signal=HUP --ignore-signal=INT,PIPE,TSTP --block-signal=USR1", SIGNALS)))
                .matches("SigBlk:\t0+ SigIgn:\t0+[01][08]0{7}");
        assertThat(String.join(" ", run("nohup", SIGNALS))).matches("SigBlk:\t0+ SigIgn:\t0+[01][08]0{6}1");
    }

    /** Returns the output of a server that exits at once. */
    private List<String> run(String prefix, String server) throws Exception {
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.parse("alpha:1-1"));
        String script = """
                cd "$1"
                %s "$0/bin/rollcall" run --target 127.0.0.1:1 --credentials certs/alpha/node-1 \\
                  --address 127.0.0.1:7001 --check false -- %s 2>&1 | cat
                """.formatted(prefix, server);
        try (ChildProcess run = ChildProcess.command(
                List.of("sh", "-c", script, StockServer.installation().toString(), dir.toString()), environment)) {
            run.exitCode();
            assertThat(run.lines()).anyMatch(line -> line.contains("the server exited with status 0"));
            return run.lines().stream()
                    .filter(line -> !line.startsWith("rollcall: "))
                    .toList();
        }
    }
}

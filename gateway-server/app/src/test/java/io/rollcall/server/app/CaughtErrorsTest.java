package io.rollcall.server.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Verifies that no code swallows an {@code OutOfMemoryError}. A gateway that swallows that error may look healthy while
 * it misbehaves. The test scans the source code, because bytecode does not distinguish a catch clause from
 * try-with-resources.
 */
class CaughtErrorsTest {
    /** Matches a catch block up to its closing brace, which has the same indentation as the clause. */
    private static final Pattern CATCH = Pattern.compile(
            "\\n( *)\\} catch \\(([^)]*\\b(?:Throwable|Error|VirtualMachineError|OutOfMemoryError)\\b[^)]*)\\) \\{(.*?)\\n\\1\\}",
            Pattern.DOTALL);

    /** Matches a catch block that rethrows the caught error, possibly as the cause of another exception. */
    private static final Pattern RETHROWS = Pattern.compile("throw (e|new [^;]*, e\\));");

    /**
     * Matches the files that contain the outermost code of the process, a thread or a call. Only these files may catch
     * an error without rethrowing it. All other code must use {@code CatchAll}.
     */
    private static final Pattern OUTERMOST = Pattern.compile(
            ".*/(app/Gateway|threads/\\w+|RefusalInterceptor|Replies|Watcher|RemoteJwks|BufferingHandler"
                    + "|command/(Main|Subcommand|ServeCommand))\\.java");

    /** Matches a catch block that checks for an {@code OutOfMemoryError}, or calls a method that performs the check. */
    private static final Pattern CHECKS =
            Pattern.compile("OutOfMemory\\.exit|\\.refuse(BeforeStart)?\\(e|refusalFor\\(e\\)|failedUnexpectedly\\(e\\)"
                    + "|(reply|writer)\\.failed\\(e\\)|onError\\(e\\)|halt\\.accept");

    private static final Pattern PLAIN_SCHEDULER =
            Pattern.compile("Executors\\.new\\w*Scheduled|new ScheduledThreadPoolExecutor");

    @Test
    void caughtErrors_areRethrown_orCheckedByTheOutermostCode() throws IOException {
        List<String> swallowed = new ArrayList<>();
        int found = 0;
        for (Path file : sources()) {
            boolean isOutermost = OUTERMOST.matcher(file.toUri().getPath()).matches();
            Matcher clause = CATCH.matcher(Files.readString(file));
            while (clause.find()) {
                found++;
                String body = clause.group(3);
                if (!RETHROWS.matcher(body).find()
                        && !(isOutermost && CHECKS.matcher(body).find())) {
                    swallowed.add(file + ": " + clause.group());
                }
            }
        }
        assertThat(found).as("number of catch clauses matched").isGreaterThan(15);
        assertThat(swallowed).as("catch clauses that must use CatchAll").isEmpty();
    }

    /** The JDK's scheduled executors store a task's error in a future, which usually nobody reads. */
    @Test
    void scheduledTasks_runOnASharedTimer() throws IOException {
        assertThat(sources())
                .filteredOn(file ->
                        PLAIN_SCHEDULER.matcher(contentOf(file.toFile(), UTF_8)).find())
                .as("files that must use SharedTimer")
                .isEmpty();
    }

    private static List<Path> sources() throws IOException {
        try (Stream<Path> files =
                Stream.concat(Files.walk(Path.of("src/main/java")), Files.walk(Path.of("../core/src/main/java")))) {
            return files.filter(path -> path.toString().endsWith(".java")).toList();
        }
    }
}

package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Runs the {@code console} code blocks of a Markdown document in order, and checks that each command prints the
 * documented output. Each block contains one command, prefixed with {@code $}, followed by its output. A line of three
 * dots stands for omitted output. A command whose last line mentions Ctrl-C keeps running.
 *
 * <p>The commands run in a temporary directory, and the gateway uses free ports instead of the default ones.
 */
public final class Transcript implements AutoCloseable {
    private static final Pattern BLOCK = Pattern.compile("(?s)```console\n\\$ (.*?[^\\\\])\n(.*?)```");
    private static final String OMITTED = "...";
    private static final String READY = "Gateway ready: nodes ";

    private final Path directory;
    private final Map<String, String> environment = new HashMap<>(Map.of("ROLLCALL_SKIP_BUILD", "true"));
    private final Deque<ChildProcess> running = new ArrayDeque<>();

    /** Creates a runner whose commands run in the given directory. */
    public Transcript(Path directory) {
        this.directory = directory;
    }

    /** Runs the commands in the given document, and returns how many there were. */
    public int run(String page) throws IOException, InterruptedException {
        List<MatchResult> blocks =
                BLOCK.matcher(Files.readString(Checkout.path(page))).results().toList();
        for (MatchResult block : blocks) {
            String command = block.group(1);
            List<String> expected = normalize(block.group(2).lines().toList());
            if (command.startsWith("scripts/run")) {
                ChildProcess gateway = keepRunning(command + " --port 0 --console-port 0", expected);
                environment.put(
                        "ROLLCALL_TARGET",
                        gateway.awaitLine(READY).substring(READY.length()).split(",", 2)[0]);
            } else if (expected.getLast().contains("Ctrl-C")) {
                // The examples run too briefly to benefit from the optimizing compiler.
                keepRunning(
                        command.replace("ROLLCALL_TARGET=localhost ", "env ")
                                .replace(" java ", " java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "),
                        expected);
            } else {
                assertThat(outputOf(command)).as(command).isEqualTo(expected);
            }
        }
        return blocks.size();
    }

    /** Returns the rest of the first line that contains the label, in the output of the commands that keep running. */
    public String printedAfter(String label) {
        return running.stream()
                .flatMap(process -> process.lines().stream())
                .filter(line -> line.contains(label))
                .map(line ->
                        line.substring(line.indexOf(label) + label.length()).strip())
                .findFirst()
                .orElseThrow();
    }

    private ChildProcess keepRunning(String command, List<String> expected) throws IOException {
        ChildProcess process = start(command);
        running.push(process);
        String[] shown = expected.stream().filter(line -> !line.equals(OMITTED)).toArray(String[]::new);
        await().failFast(() -> assertThat(process.isAlive())
                        .as("%s printed %s", command, process.lines())
                        .isTrue())
                .untilAsserted(
                        () -> assertThat(normalize(process.lines())).as(command).containsSubsequence(shown));
        return process;
    }

    private List<String> outputOf(String command) throws IOException, InterruptedException {
        try (ChildProcess process = start(command)) {
            process.exitCode();
            return normalize(process.lines());
        }
    }

    private ChildProcess start(String command) throws IOException {
        String script = "cd \"$1\" && exec " + command.replaceAll("'?(scripts|gateway-client)/", "\"\\$2\"/$0");
        return ChildProcess.command(
                List.of(
                        "bash",
                        "-c",
                        script,
                        "bash",
                        directory.toString(),
                        Checkout.path("").toString()),
                environment);
    }

    private List<String> normalize(List<String> lines) {
        return lines.stream()
                .map(line -> line.replaceAll("\\d+ m?s ago", "AGE")
                        .replaceAll("127.0.0.1:\\d+", "ADDRESS")
                        .replaceAll("https://localhost:\\d+", "URL")
                        .replaceAll("first password \\w+", "first password"))
                .map(line -> line.replaceAll(" +", " ").strip())
                .toList();
    }

    /**
     * Stops the running commands in reverse order. Uses SIGTERM so that {@code scripts/run} can stop its child
     * processes.
     */
    @Override
    public void close() throws IOException, InterruptedException {
        for (ChildProcess process : running) {
            process.terminateIfAlive();
        }
    }
}

package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rollcall.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the administration commands of {@code rollcall} in the test's JVM. */
record AdminCli(Path adminFile) {

    private static final ObjectMapper JSON = new ObjectMapper();

    record Result(int exitCode, String out, String err) {
        List<JsonNode> json() throws IOException {
            return JSON.readerFor(JsonNode.class).<JsonNode>readValues(out).readAll();
        }
    }

    /** Writes an {@code admin.json} with a new name. */
    static AdminCli create(Path dir, String url, Path ca, String token) throws IOException {
        Path file = Files.createTempFile(dir, "admin", ".json");
        JSON.writeValue(file.toFile(), Map.of("url", url, "ca", Files.readString(ca), "token", token));
        return new AdminCli(file);
    }

    /** @param arguments the arguments, separated by spaces */
    Result run(String arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] all = Stream.concat(Stream.of(arguments.split(" ")), Stream.of("--admin", adminFile.toString()))
                .toArray(String[]::new);
        int exitCode = Main.run(new PrintWriter(out), new PrintWriter(err), all);
        return new Result(exitCode, out.toString(), err.toString());
    }

    Result ok(String arguments) {
        Result result = run(arguments);
        assertThat(result.exitCode()).as("%s: %s", arguments, result).isZero();
        return result;
    }

    void assertFails(String arguments, int exitCode, String... message) {
        Result result = run(arguments);
        assertThat(result.err()).as(arguments).contains(message).hasLineCount(1);
        assertThat(result.exitCode()).as(arguments).isEqualTo(exitCode);
        assertThat(result.out()).as(arguments).isEmpty();
    }
}

package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.Main;
import io.rollcall.server.admin.account.AdminToken;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Runs the administration commands of {@code rollcall} in the test's JVM. */
public record AdminCli(Path adminFile) {

    /** An administrator's token, which a gateway accepts if it was started with {@link #TOKEN_OPTION}. */
    public static final AdminToken TOKEN = AdminToken.generate(new SecureRandom());

    public static final String TOKEN_OPTION = "--admin-token-sha256=" + TOKEN.sha256();

    private static final ObjectMapper JSON = new ObjectMapper();

    public record Result(int exitCode, String out, String err) {
        public List<JsonNode> json() throws IOException {
            return JSON.readerFor(JsonNode.class).<JsonNode>readValues(out).readAll();
        }
    }

    /** Returns a client that uses {@link #TOKEN}. */
    public static AdminCli at(RunningGateway gateway) {
        return at(gateway, "localhost");
    }

    public static AdminCli at(RunningGateway gateway, String host) {
        Path certs = gateway.certs().dir();
        String url = gateway.consoleUrl().replaceFirst("//.*:", "//" + host + ":");
        try {
            return create(certs, url, certs.resolve("gateway/ca.pem"), TOKEN.secret());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void apply(Path namespaces) {
        ok("namespace apply -f " + namespaces);
    }

    /** Writes an {@code admin.json} with a new name. */
    public static AdminCli create(Path dir, String url, Path ca, String token) throws IOException {
        Path file = Files.createTempFile(dir, "admin", ".json");
        JSON.writeValue(file.toFile(), Map.of("url", url, "ca", Files.readString(ca), "token", token));
        return new AdminCli(file);
    }

    /** @param arguments the arguments, separated by spaces */
    public Result run(String arguments) {
        return run(arguments, "--admin", adminFile.toString());
    }

    /** Runs any command. Unlike the arguments, the options may contain spaces. */
    public static Result run(String arguments, String... options) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] all = Stream.concat(Stream.of(arguments.split(" ")), Stream.of(options))
                .toArray(String[]::new);
        int exitCode = Main.run(new PrintWriter(out), new PrintWriter(err), all);
        return new Result(exitCode, out.toString(), err.toString());
    }

    public Result ok(String arguments) {
        Result result = run(arguments);
        assertThat(result.exitCode()).as("%s: %s", arguments, result).isZero();
        return result;
    }

    public void assertFails(String arguments, int exitCode, String... message) {
        Result result = run(arguments);
        assertThat(result.err().lines().dropWhile(line -> line.startsWith("rollcall: warning: ")))
                .as(arguments)
                .singleElement()
                .asString()
                .contains(message);
        assertThat(result.exitCode()).as(arguments).isEqualTo(exitCode);
        assertThat(result.out()).as(arguments).isEmpty();
    }
}

package io.rollcall.systemtests.inputs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.TenantFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tries the limits in {@code docs/reference/inputs.md} at their value and just above it, with a heap of 256 MiB. */
@Tag("long")
class InputLimitsIT {
    private static final int MIB = 1 << 20;
    private static final GatewayJvm JVM = new GatewayJvm().heap("256m");

    @TempDir
    private static Path dir;

    private static TenantFiles files;
    private static GatewayProcess gateway;

    /** Gives an input of the given size to its reader, and returns the reader's output. */
    private interface Attempt {
        String run(long size) throws Exception;
    }

    @BeforeAll
    static void start() throws IOException {
        files = new TenantFiles(dir);
        gateway = files.gateway(dir).enrollment().options(AdminCli.TOKEN_OPTION).startProcess(JVM);
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private static void assertLimit(long limit, String accepted, String refusal, Attempt attempt) throws Exception {
        assertThat(attempt.run(limit)).contains(accepted).doesNotContain(refusal);
        assertThat(attempt.run(limit + 1)).contains(refusal);
        AdminCli.at(gateway).ok("namespace list");
    }

    /** Repeats the filler between the two texts as often as it fits, and fills the rest with line breaks. */
    private static String padded(String start, String filler, String end, long size) {
        int free = (int) size - start.length() - end.length();
        return start + filler.repeat(free / filler.length()) + end + "\n".repeat(free % filler.length());
    }

    private static String put(String path, String body) throws Exception {
        return ApiCalls.put(gateway, path, body.getBytes(UTF_8)).body();
    }

    private static String dryRun(String body) throws Exception {
        return put("/namespaces/large?dry_run=true", body);
    }

    private static String apply(Path file, String content) throws IOException {
        files.restore();
        Path copy = Files.writeString(file.resolveSibling("large"), content);
        Map<Path, Path> named =
                new HashMap<>(Map.of(files.bundle, files.bundle, files.crl, files.crl, files.jwks, files.jwks));
        named.put(file, copy);
        Path yaml = Files.writeString(
                dir.resolve("large.yaml"),
                "namespaces: {large: {trust-bundle: %s, crl: %s, jwks: %s, issuer: x}}"
                        .formatted(named.get(files.bundle), named.get(files.crl), named.get(files.jwks)));
        return AdminCli.at(gateway).run("namespace apply --dry-run -f " + yaml).toString();
    }

    private static String command(String... arguments) throws Exception {
        ChildProcess process = JVM.command(arguments);
        int exitCode = process.exitCode();
        return "exit " + exitCode + "\n" + String.join("\n", process.lines());
    }

    @Test
    void trustFiles() throws Exception {
        String bundle = files.original(files.bundle);
        assertLimit(MIB, "created", "at most 1048576", size -> apply(files.bundle, padded("", bundle, "", size)));
        assertLimit(
                100,
                "created",
                "at most 100",
                count -> apply(
                        files.bundle,
                        bundle
                                + LongStream.range(1, count)
                                        .mapToObj(i -> TenantFiles.newAuthority("CA " + i)
                                                .credential()
                                                .certificatePem())
                                        .collect(Collectors.joining())));
        assertLimit(
                4 * MIB,
                "created",
                "limit of 4 MiB",
                size -> apply(files.crl, padded(files.original(files.crl), "#\n", "", size)));
        String keys = files.original(files.jwks).strip();
        int list = keys.indexOf('[') + 1;
        assertLimit(
                MIB,
                "created",
                "at most 1048576",
                size -> apply(files.jwks, padded(keys.substring(0, list), "{},", keys.substring(list), size)));
    }

    @Test
    void requests() throws Exception {
        String start = "{\"document\": {\"managed\": true}, \"files\": {\"unused\": \"";
        assertLimit(9 * MIB, "created", "limit of 9 MiB", size -> dryRun(padded(start, "AAAA", "\"}}", size)));
        assertLimit(
                16 << 10,
                "role",
                "limit of 16 KiB",
                size -> put("/accounts/admin/access", padded("{", " ", "\"x\": 1}", size)));
        assertLimit(
                10_000,
                "x: unknown field",
                "10000 JSON tokens",
                count -> dryRun("{\"x\": [" + "0,".repeat((int) count - 6) + "0]}"));
        assertLimit(
                16,
                "x: unknown field",
                "16 levels",
                depth -> dryRun("{\"x\": " + "[".repeat((int) depth - 1) + "]".repeat((int) depth - 1) + "}"));
        assertLimit(
                32 << 10,
                "x: unknown key",
                "32768 characters",
                size -> dryRun("{\"document\": " + padded("{\"x\":\"", "a", "\"}", size) + "}"));
        assertThat(dryRun(padded("{\"document\": {\"x\": [", "{},", "{}]}}", 9 * MIB)))
                .contains("too complex");
    }

    @Test
    void configuration() throws Exception {
        Path config = files.yaml.resolveSibling("limits.yaml");
        Attempt check = _ -> command("check-config", "--config", config.toString());
        String yaml = files.original(files.yaml);
        assertLimit(3 * MIB, "exit 0", "limit of 3 MiB", size -> {
            Files.writeString(config, padded(yaml, "# a comment\n", "", size));
            return check.run(0);
        });
        assertLimit(250_000, "x: unknown key", "at most 250000", count -> {
            Files.writeString(config, "x: [" + "{a: b},".repeat(124_999) + "v,".repeat((int) count - 250_000) + "]");
            return check.run(0);
        });
        assertLimit(64 << 10, "exit 0", "limit of 64 KiB", size -> {
            Path secret = Files.writeString(dir.resolve("secret"), padded("a long enough password", "\n", "", size));
            Files.writeString(config, "console-admin-password-file: " + secret + "\n" + yaml);
            return check.run(0);
        });
    }

    @Test
    void clientFiles() throws Exception {
        String admin = Files.readString(AdminCli.at(gateway).adminFile());
        assertLimit(
                MIB,
                "alpha",
                "limit of 1 MiB",
                size -> new AdminCli(Files.writeString(dir.resolve("admin.json"), padded(admin, " ", "", size)))
                        .run("namespace list")
                        .toString());
        Path node = files.alpha.nodeDirectory(5);
        Attempt list = _ -> AdminCli.run("node list", "--target", gateway.target(), "--credentials", node.toString())
                .toString();
        String certificate = Files.readString(node.resolve("cert.pem"));
        assertLimit(MIB, "exitCode=0", "limit of 1 MiB", size -> {
            Files.writeString(node.resolve("cert.pem"), padded("", certificate, "", size));
            return list.run(0);
        });
        Files.writeString(node.resolve("cert.pem"), certificate);
        assertLimit(4096, "gateway", "at most 4096", size -> {
            Files.writeString(node.resolve("token.jwt"), padded("e30.e30.", "a", "", size));
            return list.run(0);
        });
    }

    @Test
    void auditLines() throws Exception {
        assertLimit(
                16 * MIB,
                "verification failed",
                "limit of 16 MiB",
                size -> command(
                        "audit",
                        "verify",
                        Files.writeString(dir.resolve("audit.jsonl"), "x".repeat((int) size) + "\n")
                                .toString()));
    }

    @Test
    void backups() throws Exception {
        Path backup = dir.resolve("backup.zip");
        assertThat(command("backup", "--data-dir", gateway.dataDir().toString(), backup.toString()))
                .contains("exit 0");
        assertLimit(4 << 10, "exit 0", "limit of 4 KiB", size -> restorePadded(backup, "backup.json", ' ', size));
        assertLimit(2L << 30, "exit 0", "limit of 2 GiB", size -> restorePadded(backup, "registry.db", 0, size));
    }

    private static String restorePadded(Path backup, String name, int filler, long size) throws Exception {
        Path padded = dir.resolve("padded.zip");
        byte[] block = new byte[MIB];
        Arrays.fill(block, (byte) filler);
        try (ZipFile in = new ZipFile(backup.toFile());
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(padded))) {
            out.setLevel(1);
            for (ZipEntry entry : Collections.list(in.entries())) {
                out.putNextEntry(new ZipEntry(entry.getName()));
                long written = in.getInputStream(entry).transferTo(out);
                for (long free = entry.getName().equals(name) ? size - written : 0; free > 0; free -= MIB) {
                    out.write(block, 0, (int) Math.min(free, MIB));
                }
            }
        }
        return command("restore", "--data-dir", dir.resolve(name + size).toString(), padded.toString());
    }
}

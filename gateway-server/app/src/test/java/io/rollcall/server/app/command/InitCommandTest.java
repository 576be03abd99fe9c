package io.rollcall.server.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.admin.account.AdminToken;
import io.rollcall.server.app.init.MountTable;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.PublicAddress;
import io.rollcall.server.base.config.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class InitCommandTest {
    private static final String HOST = "--dns-name=gateway.example.org";

    @TempDir
    private Path root;

    private DefaultPaths defaults;
    private Path dir;

    @BeforeEach
    void chooseDirectories() {
        dir = root.resolve("home/.config/rollcall");
        defaults = new DefaultPaths(
                dir, root.resolve("etc"), root.resolve("state: #1"), new MountTable(root.resolve("mounts")));
    }

    private CommandResult run(Object... arguments) {
        return CommandResult.runWith(Optional.of(defaults), arguments);
    }

    private GatewayConfig config() {
        return ConfigReader.read(dir.resolve("gateway.yaml"), Map.of());
    }

    @Test
    void writesAProductionConfiguration_andPrintsNoSecret() throws IOException {
        CommandResult result = run("init", "--dns-name=2001:DB8::1", "--dns-name=Gateway.example.org", HOST);

        GatewayConfig config = config();
        assertThat(config.get(Setting.DEV)).isFalse();
        assertThat(config.get(Setting.HOST)).isEqualTo("0.0.0.0");
        assertThat(config.get(Setting.DATA_DIR)).isEqualTo(defaults.dataDir());
        assertThat(config.get(Setting.TRUST_DOMAIN)).isEqualTo("gateway.example.org");
        assertThat(config.get(Setting.PUBLIC_ADDRESSES))
                .extracting(PublicAddress::host)
                .containsExactly("2001:db8::1", "gateway.example.org");
        JsonNode admin = new ObjectMapper().readTree(dir.resolve("admin.json").toFile());
        String token = admin.path("token").asString();
        assertThat(admin.path("url").asString()).isEqualTo("https://[2001:db8::1]:8443");
        assertThat(dir.resolve("ca.pem")).hasContent(admin.path("ca").asString());
        assertThat(config.get(Setting.ADMIN_TOKEN_SHA256))
                .hasValue(Hashing.sha256()
                        .hashString(token, StandardCharsets.UTF_8)
                        .toString());
        assertThat(PemFile.certificates("CA", dir.resolve("ca.pem")).getFirst().getNotAfter())
                .isAfter(Instant.now().plus(Duration.ofDays(3650)));
        assertThat(result.out())
                .contains(dir.toString(), "  rollcall-gateway serve\n")
                .doesNotContain(token);
        assertThat(Files.getPosixFilePermissions(dir)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        for (String secret : List.of("ca-key.pem", "master.key", "admin.json")) {
            assertThat(Files.getPosixFilePermissions(dir.resolve(secret)))
                    .as(secret)
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void thePorts_goIntoTheConfigurationAndAdminJson_andALaterRunMustNotContradictThem() throws IOException {
        Object[] init = {"init", HOST, "--port=1090", "--enroll-port=1091", "--console-port=1443"};

        assertThat(run(init).exit()).isZero();

        assertThat(List.of(Setting.PORT, Setting.ENROLL_PORT, Setting.CONSOLE_PORT))
                .map(config()::get)
                .containsExactly(1090, 1091, 1443);
        assertThat(dir.resolve("admin.json")).content().contains("https://gateway.example.org:1443");
        assertThat(run(init).out()).contains("is unchanged");
        assertThat(run("init", HOST).out()).contains("is unchanged");
        assertThat(run("init", HOST, "--console-port=2443").err()).contains("other ports", "reset-admin-token");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--port=0", "--enroll-port=65536", "--console-port=-1", "--port=8443", "--enroll-port=8090"})
    void anInvalidOrRepeatedPort_isRefused(String option) {
        CommandResult result = run("init", HOST, option);

        assertThat(result.exit()).isEqualTo(2);
        assertThat(result.err()).contains(option.split("=", 2)[0], "(expected: ");
        assertThat(dir).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"gateway.yaml", "ca.pem", "ca-key.pem", "master.key", "admin.json", "expect-store"})
    void writesNothingIfOneOfTheFilesExists_evenAsADanglingLink(String name) throws IOException {
        Path link = Files.createSymbolicLink(Files.createDirectories(dir).resolve(name), root.resolve("elsewhere"));

        CommandResult result = run("init", HOST);

        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.err()).startsWith("Nothing was written: " + dir + " already contains " + name + ".");
        assertThat(dir.toFile().list()).containsExactly(name);
        assertThat(link).isSymbolicLink();
        assertThat(root.resolve("elsewhere")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--dns-name=gateway:8090",
                "--dns-name=0.0.0.0",
                "--dns-name=*.example.org",
                "--dns-name=",
                "--trust-domain=Example/org"
            })
    void refusesAnInvalidName(String option) {
        CommandResult result = run("init", HOST, option);

        assertThat(result.exit()).isEqualTo(2);
        assertThat(result.err()).contains(option.split("=", -1)[0] + ": ", "expected");
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void resetAdminToken_changesOnlyTheHash_andFollowsTheName() throws IOException {
        run("init", HOST);
        Path yaml = dir.resolve("gateway.yaml");
        Path file = dir.resolve("admin.json");
        String before = Files.readString(yaml).replace("addresses: \"gateway", "addresses: \"renamed");
        String oldHash = config().get(Setting.ADMIN_TOKEN_SHA256).orElseThrow();
        Files.setPosixFilePermissions(Files.writeString(yaml, before), PosixFilePermissions.fromString("rw-r-----"));

        assertThat(run("reset-admin-token").exit()).isZero();

        JsonNode admin = new ObjectMapper().readTree(file.toFile());
        String hash = new AdminToken(admin.path("token").asString()).sha256();
        assertThat(yaml).content().isEqualTo(before.replace(oldHash, hash)).isNotEqualTo(before);
        assertThat(admin.path("url").asString()).isEqualTo("https://renamed.example.org:8443");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(yaml)))
                .isEqualTo("rw-r-----");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");

        Files.writeString(yaml, before.indent(2));
        assertThat(run("reset-admin-token").exit()).isNotZero();
        assertThat(yaml).hasContent(before.indent(2));
        assertThat(new ObjectMapper().readTree(file.toFile())).isEqualTo(admin);
        assertThat(dir.toFile().list()).hasSize(6);
    }

    @Test
    void aRepetition_succeedsOnlyWithTheSameArguments_andAllKeys() throws IOException {
        run("init", HOST);

        assertThat(run("init", HOST).out()).contains("is unchanged");
        for (String other : List.of("--dns-name=other", "--trust-domain=other", "--data-dir=/other")) {
            assertThat(run("init", HOST, other).err()).contains("already contains an installation for gateway");
        }
        Files.delete(dir.resolve("master.key"));
        assertThat(run("init", HOST).err()).startsWith("Nothing was written");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ROOT nfs4                    | nfs4
            ROOT autofs, ROOT nfs        | nfs
            ROOT/state:\\040#1 lustre     | lustre
            / cifs                       | cifs
            ROOT xfs                     |
            ROOT autofs, ROOT ext4       |
            ROOT ext4, / nfs             |
            ROOT/state nfs               |
            """)
    void theDefaultDataDirectory_isRefusedOnANetworkFileSystem(String mounts, String refusedType) throws IOException {
        Files.createDirectory(defaults.dataDir());
        mount(mounts.split(", ", -1));

        CommandResult result = run("init", HOST);

        if (refusedType == null) {
            assertThat(result.exit()).as(result.err()).isZero();
        } else {
            assertThat(result.exit()).isEqualTo(2);
            assertThat(result.err()).contains("network file system (" + refusedType + ")", "pass --data-dir");
            assertThat(dir).doesNotExist();
        }
    }

    @Test
    void aNetworkFileSystem_isFoundBehindALink_andIsAcceptedOnceTheUserHasChosenIt() throws IOException {
        Path link = Files.createSymbolicLink(root.resolve("link"), Files.createDirectory(root.resolve("share")));
        defaults = new DefaultPaths(dir, defaults.systemConfigDir(), link.resolve("new/data"), defaults.mounts());
        mount("ROOT/share nfs4");

        assertThat(run("init", HOST).err()).contains("network file system");
        assertThat(run("init", HOST, "--data-dir", defaults.dataDir()).exit()).isZero();
        assertThat(run("init", HOST).out()).contains("is unchanged");
    }

    /** @param mounts each a mount point and a type, in which ROOT stands for the test's directory */
    private void mount(String... mounts) throws IOException {
        StringBuilder table = new StringBuilder("/dev/sda1 / ext4 rw 0 0\n");
        for (String mount : mounts) {
            table.append("source %s rw 0 0\n"
                    .formatted(mount.replace("ROOT", root.toRealPath().toString())));
        }
        Files.writeString(defaults.mounts().file(), table);
    }

    @Test
    void anotherDirectory_isNamedInTheNextCommands() {
        CommandResult result = run("init", HOST, "--dir", root);

        assertThat(result.out())
                .contains("serve --config " + root.resolve("gateway.yaml"), "--admin " + root.resolve("admin.json"));
    }

    @Test
    void otherCommands_preferTheUsersConfigurationToTheSystems() {
        assertThat(run("adopt-restore").err())
                .contains("create one with 'rollcall-gateway init'")
                .doesNotContain("missing");

        run("init", HOST, "--dir", defaults.systemConfigDir());
        assertThat(run("adopt-restore").err())
                .contains("Using the configuration in " + root.resolve("etc/gateway.yaml"), "store is sqlite");

        run("init", HOST);
        assertThat(run("adopt-restore", "--store=memory").err())
                .contains("Using the configuration in " + dir.resolve("gateway.yaml"), "store is memory");
        assertThat(run("reset-admin-password").err()).contains("no gateway has run in " + defaults.dataDir());
    }

    @Test
    void optionsThatAreCompleteWithoutAFile_areNotCombinedWithTheDefaultFile() {
        run("init", HOST, "--data-dir", root.resolve("data"));

        assertThat(run("reset-admin-password", "--data-dir", root).err()).doesNotContain("gateway.yaml");
        assertThat(run("adopt-restore", "--trust-domain=example.org").err())
                .contains("tls-certificate: missing")
                .doesNotContain("gateway.yaml");
    }

    @Test
    void theDefaultPaths_followTheXdgVariablesExceptForRoot() {
        Path etc = Path.of("/etc/rollcall");
        MountTable mounts = MountTable.OF_THIS_PROCESS;
        Map<String, String> xdg = Map.of("HOME", "/h", "XDG_CONFIG_HOME", "/c", "XDG_STATE_HOME", "/s");

        assertThat(DefaultPaths.of("root", xdg, "/root"))
                .isEqualTo(new DefaultPaths(etc, etc, Path.of("/var/lib/rollcall"), mounts));
        assertThat(DefaultPaths.of("ana", xdg, "/a"))
                .isEqualTo(new DefaultPaths(Path.of("/c/rollcall"), etc, Path.of("/s/rollcall"), mounts));
        assertThat(DefaultPaths.of("ana", Map.of("HOME", "/h", "XDG_CONFIG_HOME", "relative"), "/a"))
                .isEqualTo(new DefaultPaths(
                        Path.of("/h/.config/rollcall"), etc, Path.of("/h/.local/state/rollcall"), mounts));
        assertThat(DefaultPaths.of("ana", Map.of(), "/a").configDir()).isEqualTo(Path.of("/a/.config/rollcall"));
    }
}

package io.rollcall.systemtests.inputs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.server.app.command.CommandResult;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gives a gateway its files, secrets and values as people save or type them. */
class GatewayInputsIT {
    private static final String PERSIAN = "\u0645\u06CC\u200C\u062E\u0648\u0627\u0647\u0645";

    @RegisterExtension
    static final GatewayExtension EXTENSION =
            new GatewayExtension(builder -> builder.enrollment().options(AdminCli.TOKEN_OPTION));

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final AdminCli cli = AdminCli.at(gateway);

    @TempDir
    private Path dir;

    @Test
    @Tag("e2e")
    void joinedCrls_allTakeEffect_andABomIsNoPartOfAPassword() throws Exception {
        TenantFiles files = new TenantFiles(dir);
        CertificateAuthority other = TenantFiles.newAuthority();
        Files.writeString(files.bundle, other.credential().certificatePem().strip() + files.original(files.bundle));
        String revoking = TestCrls.of(
                files.alpha.issuer(), files.alpha.node(1).credential().certificate());
        Files.writeString(files.crl, TestCrls.of(other).strip() + "\uFEFF" + revoking);
        Path password = Files.writeString(dir.resolve("password"), "\uFEFF" + ConsoleHttp.PASSWORD + "\r\n");

        try (InProcessGateway own = files.gateway(dir)
                        .options("--console-admin-password-file=" + password)
                        .start();
                MemberChannel revoked = new MemberChannel(own, files.alpha.node(1));
                MemberChannel valid = new MemberChannel(own, files.alpha.node(2))) {
            assertThat(StatsCalls.refusal(revoked.channel())).isNotEmpty();
            own.awaitLogged("revoked");
            assertThat(StatsCalls.refusal(valid.channel())).isEmpty();
            assertThat(new ConsoleHttp(own).signIn("admin", ConsoleHttp.PASSWORD))
                    .isEqualTo(303);
        }
    }

    @Test
    void aNamespaceFile_mayHaveTemplatesAndSeveralDocuments_butNoMisplacedNamespace() throws IOException {
        Path file = Files.writeString(dir.resolve("namespaces.yaml"), """
                base: &base
                  managed: yes
                  quota-nodes: 0100
                namespaces:
                  first: *base
                ---
                namespaces:
                  second: {<<: *base, node-timeout: 1m30s}
                """);
        cli.apply(file);
        assertThat(cli.ok("namespace show first").out()).containsPattern("quota-nodes +100\n");
        assertThat(cli.ok("namespace show second").out()).containsPattern("node-timeout +90s");

        Files.writeString(file, "namespaces:\n  first: {managed: true}\nthird:\n  managed: true\n");
        cli.assertFails("namespace apply -f " + file, 2, "third: unknown key");
        Files.writeString(file, "namespaces:\n  first: {managed: true}\nquota-nodes: 7\n");
        cli.assertFails("namespace apply -f " + file, 2, "quota-nodes: unknown key");
    }

    @Test
    @Tag("e2e")
    void aValue_meansTheSameInYaml_afterSet_andInTheApi() throws Exception {
        Random random = new Random(1);
        Map<String, List<String>> pieces = Map.of(
                "quota-nodes", List.of("0", "1", "7", "_0", "e1", ".0", "x1", "o7"),
                "credential-lifetime", List.of("1", "0", "h", "H", "m", "M", "30m", ".5h", ":30"),
                "discovery-credentials", List.of("both", "Certificate", "default", "no"));
        List<String> keys = pieces.keySet().stream().sorted().toList();
        Set<Boolean> outcomes = new HashSet<>();
        for (int run = 0; run < 24; run++) {
            String key = keys.get(run % keys.size());
            List<String> choices = pieces.get(key);
            String value = key.startsWith("discovery")
                    ? choices.get(random.nextInt(choices.size()))
                    : choices.get(random.nextInt(2)) + random.nextInt(3) + choices.get(random.nextInt(choices.size()));
            Path file = Files.writeString(
                    dir.resolve("value.yaml"),
                    "namespaces:\n  yaml-%d:\n    managed: true\n    %s: %s".formatted(run, key, value));
            cli.run("namespace apply -f " + file);
            cli.run("namespace create set-%d --set %s=%s".formatted(run, key, value));
            String body = "{\"document\": {\"managed\": true, \"%s\": \"%s\"}}".formatted(key, value);
            ApiCalls.put(gateway, "/namespaces/api-" + run, body.getBytes(UTF_8));

            assertThat(settingsOf("yaml-" + run))
                    .as("%s: %s", key, value)
                    .isEqualTo(settingsOf("set-" + run))
                    .isEqualTo(settingsOf("api-" + run));
            outcomes.add(settingsOf("yaml-" + run).isPresent());
        }
        assertThat(outcomes).containsOnly(true, false);
    }

    private Optional<NamespaceSettings> settingsOf(String namespace) {
        return new EnrollingGateway(gateway).admin().record(namespace).map(NamespaceRecord::settings);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            namespace create range --set heartbeat-interval=soon | heartbeat-interval | 1s to 1h
            namespace create range --set heartbeat-interval=2h   | heartbeat-interval | 1s to 1h
            namespace create range --set node-timeout=2d         | node-timeout       | twice heartbeat-interval plus 3s to 1d
            namespace create range --set credential-lifetime=6M  | credential-lifetime | 30s to 7d; write m for minutes
            namespace create range --set quota-metadata=1MB      | quota-metadata     | 0B to 4GiB
            join-token create alpha --lifetime soon              | --lifetime         | 1s to 366d
            cluster mute alpha --reason test --for 8d            | --for              | 1s to 7d
            """)
    void aRefusal_namesTheFieldAndItsRange(String command, String field, String range) {
        assertThat(cli.run(command).err()).contains(field, range);
    }

    @Test
    void otherWritingSystems_arePrintedUnchanged_andOtherEncodingsAreRefused() throws Exception {
        String namespace = new EnrollingGateway(gateway).newNamespace();
        cli.ok("join-token create " + namespace + " --description " + PERSIAN);
        assertThat(cli.ok("join-token list " + namespace).out()).contains(PERSIAN);

        cli.assertFails("join-token create " + namespace + " --description gr\uFFFDn", 2, "argument 5 is not UTF-8");
        byte[] latin1 = "{\"reason\": \"gr\u00fcn\"}".getBytes(ISO_8859_1);
        assertThat(ApiCalls.put(gateway, "/namespaces/" + namespace, latin1).body())
                .contains("is not UTF-8");
        assertThat(ApiCalls.put(gateway, "/namespaces/" + namespace + "?dry_run=gr%FCn", new byte[0])
                        .body())
                .contains("is not UTF-8");
        Path admin = Files.write(dir.resolve("admin.json"), latin1);
        assertThat(new AdminCli(admin).run("namespace list").err()).contains("is not UTF-8");
    }

    @Test
    void aPathInAPrintedCommand_isQuoted() {
        Path config = dir.resolve("my cfg");
        CommandResult result = CommandResult.run(
                "init", "--dir", config, "--data-dir", dir.resolve("my data"), "--dns-name=localhost");

        assertThat(result.out())
                .contains("--config '" + config + "/gateway.yaml'", "--admin '" + config + "/admin.json'");
    }
}

package io.rollcall.systemtests.enrollment;

import static io.rollcall.systemtests.harness.EnrollingGateway.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.store.backup.Backups;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the store, a backup and the logs reveal, and what a gateway does without the right master key (E5). */
class MasterKeyIT {
    @TempDir
    private Path dir;

    @Test
    @Tag("e2e")
    void i4_anOwnerWithTheWrongMasterKey_servesANamespaceThroughAnotherGateway() throws Exception {
        String wrongKey = "--master-key-file=" + EnrollingGateway.masterKey(dir.resolve("other.key"));
        try (InProcessGateway owner = clustered("a").options(wrongKey).start();
                InProcessGateway standby = clustered("b").certs(owner.certs()).start();
                Tenant tenant = new Tenant(standby, "shop")) {
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(owner)).contains("type=\"master_key\"} 1.0"));
            standby.clock().freeze(); // The forwarded heartbeat then cannot time out.
            tenant.assertUndisturbed();
            assertThat(standby.ownedSlots()).isZero();
        }
    }

    private GatewayBuilder clustered(String name) {
        return GatewayBuilder.in(dir.resolve(name)).onEtcd().enrollment().options("--cluster-lease-ttl=60s");
    }

    @Test
    void e5_aBackupCannotIssueCredentials_andNoSecretIsStoredOrLogged() throws Exception {
        Path backup = dir.resolve("backup.zip");
        GatewayBuilder original = GatewayBuilder.in(dir.resolve("a"))
                .options("--store", "sqlite", "--log-level=debug", "--bootstrap-policy=when-empty");
        String namespace;
        EnrollmentClient key;
        Reply credentials;
        DevCerts certs;
        try (EnrollingGateway admin = EnrollingGateway.start(original)) {
            InProcessGateway gateway = admin.gateway();
            certs = gateway.certs();
            namespace = admin.newNamespace();
            JoinToken token = admin.token(namespace, 1);
            key = new EnrollmentClient(namespace);
            credentials = key.enroll(gateway, token);
            try (MemberChannel node = credentials.connect(gateway)) {
                NodeCalls.register(node, 1, 11);
            }
            assertThat(new EnrollmentClient(namespace).enroll(gateway, token).error())
                    .isEqualTo("join_token_used");
            assertThat(backups(gateway.dataDir()).backUp(backup).report())
                    .contains("0 certificate blocks, 1 enrolled key, 1 join token", "does not contain the master key");
            admin.revoke(namespace, IdentityName.node(1));
            gateway.shutDown();

            assertThat(everythingWrittenBy(gateway, backup))
                    .contains(key.fingerprint(), token.secret().orElseThrow().id())
                    .doesNotContain(
                            token.secret().orElseThrow().value(),
                            credentials.field("token").split("\\.", -1)[2],
                            Files.readString(certs.dir().resolve("master.key")).strip(),
                            "PRIVATE KEY",
                            "\\\"d\\\":");
        }
        Files.move(dir.resolve("a/data"), dir.resolve("a/old-data"));

        original.options("--master-key-file=" + EnrollingGateway.masterKey(dir.resolve("other.key")));
        assertThat(BackupCommands.run(0, original, "restore", "--ignore-master-key", backup.toString()))
                .contains("need the master key");
        try (EnrollingGateway admin = EnrollingGateway.start(original)) {
            InProcessGateway gateway = admin.gateway();
            gateway.awaitLogged("the master key does not decrypt the CAs of these managed namespaces: " + namespace);
            assertThat(key.renew(gateway, "node/1").error()).isEqualTo("wrong_master_key");
            assertThat(admin.admin().record(namespace).orElseThrow().settings().get(NamespaceKey.BOOTSTRAP_POLICY))
                    .isEqualTo("when-empty");
            assertThatThrownBy(() -> admin.token(namespace, 1)).hasMessageContaining("master key does not decrypt");
            assertThatThrownBy(admin::newNamespace).hasMessageContaining("master key does not decrypt");
            assertThatThrownBy(() -> new NamespaceFacade(admin.admin()).rotateCa(ADMIN, namespace, false))
                    .hasMessageContaining("master key does not decrypt");

            var rotated = new NamespaceFacade(admin.admin()).rotateCa(ADMIN, namespace, true);
            for (Reply oldAndNew : List.of(credentials, key.renew(gateway, "node/1"))) {
                try (MemberChannel node = oldAndNew.connect(gateway)) {
                    assertThat(NodeCalls.listed(node)).containsExactly(1);
                }
            }
            assertThat(rotated.newest().generation()).isEqualTo(2);
            gateway.awaitLogged("alarm cleared (was: the master key");
        }

        try (EnrollingGateway withoutKey = new EnrollingGateway(GatewayBuilder.in(dir.resolve("a"))
                        .options("--store", "sqlite")
                        .start());
                MemberChannel node = credentials.connect(withoutKey.gateway())) {
            withoutKey.gateway().awaitLogged("master-key-file is not set, but these managed namespaces exist");
            assertThat(NodeCalls.listed(node)).containsExactly(1);
            assertThatThrownBy(() -> withoutKey.token(namespace, 1))
                    .hasMessageContaining("this gateway has no master key");
        }
    }

    private static Backups backups(Path dataDir) throws IOException {
        return Backups.of(dataDir, Clock.systemUTC(), new SecureRandom());
    }

    /** Returns the log, the files in the data directory, which include the audit log, and the unpacked backup. */
    private static String everythingWrittenBy(RunningGateway gateway, Path backup) throws IOException {
        StringBuilder text = new StringBuilder(String.join("\n", gateway.log()));
        try (FileSystem zip = FileSystems.newFileSystem(backup);
                Stream<Path> files = Stream.concat(Files.walk(gateway.dataDir()), Files.walk(zip.getPath("/")))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return text.toString();
    }
}

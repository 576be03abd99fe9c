package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.protocol.JoinToken;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what {@code restore} and {@code adopt-restore} do with join tokens and with a wrong master key. */
@Tag("e2e")
class RestoredTokensIT {
    @TempDir
    private Path dir;

    @Test
    void e2_aNodeThatWasRevokedAfterTheBackup_cannotEnrollAgain() throws Exception {
        restore("sqlite", "restore", false);
    }

    @ParameterizedTest
    @CsvSource({
        "sqlite,restore,true",
        "etcd,restore,false",
        "etcd,restore,true",
        "etcd,adopt-restore,false",
        "etcd,adopt-restore,true"
    })
    void e2_everyRestore_revokesTheUsableTokens_unlessTheyAreKept(String store, String command, boolean keeps)
            throws Exception {
        restore(store, command, keeps);
    }

    private void restore(String store, String command, boolean keeps) throws Exception {
        GatewayBuilder builder = store.equals("etcd")
                ? GatewayBuilder.in(dir).onEtcd()
                : GatewayBuilder.in(dir).options("--store", store);
        String backup = dir.resolve("backup.zip").toString();
        EnrollmentClient early = new EnrollmentClient("shop");
        EnrollmentClient late = new EnrollmentClient("shop");
        JoinToken used;
        JoinToken usable;
        Path masterKey;
        try (EnrollingGateway admin = EnrollingGateway.start(builder)) {
            masterKey = admin.gateway().certs().dir().resolve("master.key");
            admin.createNamespace("shop", NamespaceSettings.NONE);
            used = admin.token("shop", 1);
            usable = admin.token("shop", 2);
            new EnrollmentClient("shop").enroll(admin.gateway(), used);
            early.enroll(admin.gateway(), usable);
            assertThat(BackupCommands.run(0, builder, "backup", backup))
                    .contains(": 3 namespaces, 0 nodes")
                    .doesNotContain("managed namespace");
            late.enroll(admin.gateway(), usable);
            admin.revoke("shop", IdentityName.node(3));
        }
        if (store.equals("etcd")) {
            builder.options("--etcd-prefix=/" + UUID.randomUUID() + "/");
        }
        List<String> arguments = new ArrayList<>(List.of(command));
        if (command.equals("restore")) {
            arguments.add(backup);
        } else { // This gives etcd the content of an earlier snapshot.
            BackupCommands.run(0, builder, "restore", "--keep-join-tokens", "--previous=none", backup);
        }
        if (keeps) {
            arguments.add("--keep-join-tokens");
        }
        Files.move(dir.resolve("data"), dir.resolve("old-data"));

        builder.options("--master-key-file=" + EnrollingGateway.masterKey(dir.resolve("other.key")));
        assertThat(BackupCommands.run(1, builder, arguments.toArray(String[]::new)))
                .contains("Nothing was", "other.key does not decrypt", "--ignore-master-key");
        assertThat(dir.resolve("data")).doesNotExist();

        builder.options("--master-key-file=" + masterKey);
        assertThat(BackupCommands.run(0, builder, arguments.toArray(String[]::new)))
                .contains(keeps ? "remain usable" : "are now revoked")
                .contains("shop " + usable.secret().orElseThrow().id())
                .doesNotContain(used.secret().orElseThrow().id());

        try (InProcessGateway gateway = builder.start()) {
            assertThat(early.enroll(gateway, usable).identity()).isEqualTo("node/2");
            if (keeps) {
                assertThat(late.enroll(gateway, usable).identity()).isEqualTo("node/3");
            } else {
                assertThat(late.enroll(gateway, usable).error()).isEqualTo("join_token_revoked");
            }
        }
        assertThat(new AuditLines(dir.resolve("data")).of("restored"))
                .singleElement()
                .satisfies(event -> {
                    assertThat(event.get("revoked_join_tokens").asInt()).isEqualTo(keeps ? 0 : 1);
                    assertThat(event.has("backup_time")).isEqualTo(command.equals("restore"));
                });
    }
}

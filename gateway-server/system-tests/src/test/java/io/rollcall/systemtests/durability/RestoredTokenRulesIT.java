package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes one key of each namespace after a backup, and checks which value the restored namespace has (I6). */
@Tag("e2e")
class RestoredTokenRulesIT {
    private static final String TRUST = "trust-bundle: alpha/ca.pem, jwks: alpha/jwks.json, issuer: a, ";
    private static final String MANAGED = "managed: true, ";

    /** @param reported what the restore prints if it keeps the later value, or empty if the backup's value returns */
    private record Case(String backedUp, String later, String reported) {}

    private static final List<Case> CASES = List.of(
            new Case(
                    TRUST + "token-claims: {azp: a}",
                    TRUST + "token-claims: {azp: b}",
                    "token-claims keeps its later value"),
            new Case(TRUST + "token-claims: {azp: a}", TRUST, "token-claims stays removed"),
            new Case(TRUST, TRUST + "token-claims: {azp: a}", ""),
            new Case(TRUST + "audience: a", TRUST + "audience: b", "audience keeps its later value"),
            new Case(TRUST, TRUST + "audience: b", "audience keeps its later value"),
            new Case(TRUST + "audience: a", TRUST, "audience stays removed"),
            new Case(TRUST, TRUST + "max-token-lifetime: 90m", "max-token-lifetime keeps its later value"),
            new Case(TRUST + "max-token-lifetime: 3h", TRUST, "max-token-lifetime stays removed"),
            new Case(TRUST + "max-token-lifetime: 90m", TRUST, ""),
            new Case(
                    TRUST + "discovery-credentials: certificate",
                    TRUST + "discovery-credentials: both",
                    "discovery-credentials keeps its later value"),
            new Case(
                    MANAGED + "discovery-credentials: certificate",
                    MANAGED + "discovery-credentials: both",
                    "discovery-credentials keeps its later value"),
            new Case(MANAGED + "discovery-credentials: both", MANAGED + "discovery-credentials: certificate", ""));

    @Test
    void i6_aRestore_keepsEachLaterRuleThatRefusesTokens(@TempDir Path dir) throws IOException {
        GatewayBuilder builder = GatewayBuilder.in(dir)
                .enrollment()
                .options(AdminCli.TOKEN_OPTION, "--store=sqlite", "--max-token-lifetime=2h");
        String backup = dir.resolve("backup.zip").toString();
        try (InProcessGateway gateway = builder.start()) {
            for (int i = 0; i < CASES.size(); i++) {
                assertThat(apply(gateway, i, CASES.get(i).backedUp()).out()).contains("created");
            }
            BackupCommands.run(0, builder, "backup", backup);
            for (int i = 0; i < CASES.size(); i++) {
                String later = CASES.get(i).later();
                AdminCli.Result result = apply(gateway, i, later);
                if (result.exitCode() != 0) {
                    result = apply(
                            gateway,
                            i,
                            result.err().replaceFirst("(?s).*(force-replace: trust-\\w+).*", "$1, ") + later);
                }
                assertThat(result.out()).as(result.err()).contains("updated");
            }
        }

        String report = BackupCommands.run(0, builder, "restore", backup);

        try (InProcessGateway gateway = builder.start()) {
            for (int i = 0; i < CASES.size(); i++) {
                Case each = CASES.get(i);
                boolean isCarriedOver = !each.reported().isEmpty();
                assertThat(report.contains(" n" + i + ": " + each.reported()))
                        .as("%s in %s", each, report)
                        .isEqualTo(isCarriedOver);
                assertThat(apply(gateway, i, isCarriedOver ? each.later() : each.backedUp())
                                .out())
                        .as(each.toString())
                        .contains("unchanged");
            }
        }
    }

    private static AdminCli.Result apply(InProcessGateway gateway, int number, String keys) throws IOException {
        Path file = gateway.certs().dir().resolve("rules.yaml");
        Files.writeString(file, "namespaces: {n" + number + ": {" + keys + "}}");
        return AdminCli.at(gateway).run("namespace apply -f " + file);
    }
}

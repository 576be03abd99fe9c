package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.store.audit.AuditVerification;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RegisterNodeRequest;
import java.nio.file.Path;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the audit log behaves in two situations: the locale uses non-ASCII digits, or records are removed while
 * the gateway is running or stopped.
 */
@Timeout(300)
@Tag("e2e")
class AuditDamageIT {
    @TempDir
    private Path dir;

    private static void register(RunningGateway gateway, long incarnation) throws Exception {
        DevCredentials node = gateway.certs().namespace("alpha").node(1);
        try (MemberChannel channel = new MemberChannel(gateway, node.credential(), node.token())) {
            GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(1)
                            .setIpAddress("10.0.0.1")
                            .setPort(5000)
                            .setIncarnation(incarnation)
                            .build());
        }
    }

    private static String awaitLog(InProcessGateway gateway, String part) {
        return Awaitility.await("a log line containing: " + part)
                .until(
                        () -> gateway.log().stream()
                                .filter(line -> line.contains(part))
                                .toList(),
                        lines -> !lines.isEmpty())
                .getFirst();
    }

    @Test
    void aLocaleWithNonAsciiDigits_doesNotAffectTheLog_whichContinuesAfterARestart() throws Exception {
        assertLogContinuesWithLocale("-Duser.language=ar -Duser.country=EG");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Duser.language=th -Duser.country=TH -Duser.extensions=u-nu-thai",
                "-Duser.language=fa -Duser.country=IR",
                "-Duser.language=tr -Duser.country=TR"
            })
    void otherLocales_doNotAffectTheLog(String properties) throws Exception {
        assertLogContinuesWithLocale(properties);
    }

    private void assertLogContinuesWithLocale(String properties) throws Exception {
        GatewayJvm jvm = new GatewayJvm().environment(Map.of("JAVA_TOOL_OPTIONS", properties, "LC_ALL", "C.UTF-8"));
        GatewayBuilder builder = GatewayBuilder.in(dir);
        AuditLines audit = new AuditLines(dir.resolve("data"));
        String before;
        try (GatewayProcess gateway = builder.startProcess(jvm)) {
            register(gateway, 1);
            before = audit.text();
            gateway.process().kill();
        }
        try (RunningGateway gateway = builder.startProcess(jvm)) {
            register(gateway, 2);
            gateway.shutDown();
        }
        assertThat(audit.of("chain-broken")).isEmpty();
        assertThat(audit.text()).startsWith(before).matches("[\\x00-\\x7f]*");
        assertThat(audit.of("change")).hasSize(2);
        assertThat(AuditVerification.of(dir.resolve("data")).fault()).isEmpty();
    }

    @Test
    void truncationWhileRunning_raisesAnAlarm_andTheLogContinues() throws Exception {
        AuditLines audit = new AuditLines(dir.resolve("data"));
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            register(gateway, 1);
            audit.tamper("DELETE FROM audit_record");
            register(gateway, 2);
            gateway.shutDown(); // writes a checkpoint, which a running gateway does only every five minutes
            assertThat(awaitLog(gateway, "the damage is recorded in the log"))
                    .contains("the audit log was modified or corrupted");
        }
        assertThat(audit.of("chain-broken")).isNotEmpty();
        assertThat(audit.of("change"))
                .extracting(line -> line.at("/request/incarnation").asLong())
                .containsExactly(2L);
        assertThat(AuditVerification.of(dir.resolve("data")).fault()).contains("their deletion was not recorded");
    }

    @Test
    void aChainThatEndsBeforeItsStoredHead_isReportedAtStartup() throws Exception {
        AuditLines audit = new AuditLines(dir.resolve("data"));
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            register(gateway, 1);
            register(gateway, 2);
            Crashes.simulate(gateway);
        }
        audit.tamper("DELETE FROM audit_record WHERE chain = 'alpha' AND seq > 1");
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            String message = "of chain alpha is missing or was modified";
            awaitLog(gateway, message);
            assertThat(audit.of("chain-broken")).singleElement().satisfies(line -> {
                assertThat(line.get("message").asString()).endsWith(message);
                assertThat(line.get("chain").asString()).isEqualTo("alpha");
            });
            register(gateway, 3);
            gateway.shutDown();
        }
        try (InProcessGateway _ = InProcessGateway.start(dir)) {
            assertThat(audit.of("chain-broken"))
                    .as("the truncation is reported only once")
                    .hasSize(1);
        }
    }
}

package io.rollcall.systemtests.process;

import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.store.audit.AuditSource;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.TlsClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a gateway whose standard error is a full pipe. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the pipe is filled with GNU dd")
@Tag("e2e")
class UnreadLogIT {
    private static final String WITH_FULL_PIPE = """
            mkfifo "$0" && exec 2<>"$0" || exit
            dd if=/dev/zero of="$0" oflag=nonblock 2>/dev/null
            exec "$@"
            """;

    @Test
    void theGateway_starts_refusesClients_servesNodes_andStops(@TempDir Path dir) throws Exception {
        GatewayJvm jvm = new GatewayJvm()
                .wrappedIn(
                        List.of("sh", "-c", WITH_FULL_PIPE, dir.resolve("log").toString()));
        try (GatewayProcess gateway = GatewayBuilder.in(dir).startProcess(jvm);
                MemberChannel node1 = node(gateway, 1)) {
            for (int loop = 0; loop < Runtime.getRuntime().availableProcessors(); loop++) {
                String output = new TlsClient(gateway.port(), "-tls1_3").connectWithoutCertificate();
                assertThat(TlsClient.alert(output)).isPresent();
            }
            register(node1, 1, 1);
            assertThat(listed(node1)).containsExactly(1);

            gateway.shutDown();

            List<String> audited = new ArrayList<>();
            new AuditSource(gateway.dataDir()).forEach(audited::add);
            assertThat(audited).anyMatch(record -> record.contains("CERTIFICATE_MISSING"));
        }
    }
}

package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.protocol.JoinToken;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds a namespace to the configuration file although a managed namespace has its name. */
@Tag("e2e")
class SharedNameIT {
    private static final String REFUSED = "namespaces.alpha is refused, because a managed namespace has the same name";

    private final List<Reply> nodes = new ArrayList<>();
    private TenantFiles files;

    @Test
    void i1_theFilesCaAndQuotasAreIgnored_afterAReloadAndAfterARestart(@TempDir Path dir) throws Exception {
        files = new TenantFiles(dir);
        String withoutAlpha = files.withoutAlpha();
        TenantFiles.write(files.yaml, withoutAlpha);
        GatewayBuilder builder = files.gateway(dir).options("--store", "sqlite");
        try (EnrollingGateway admin = EnrollingGateway.start(builder)) {
            admin.createNamespace("alpha", NamespaceSettings.NONE);
            JoinToken token = admin.token("alpha", 2);
            nodes.add(new EnrollmentClient("alpha").enroll(admin.gateway(), token));
            nodes.add(new EnrollmentClient("alpha").enroll(admin.gateway(), token));

            TenantFiles.write(files.yaml, files.withAlphaSetting("quota-nodes: 1\n    bootstrap-policy: when-empty"));
            admin.gateway().sendSighup();
            admin.gateway().awaitLogged(REFUSED);
            assertOnlyEnrolledNodesAreServed(admin.gateway());
        }

        try (InProcessGateway gateway = builder.start()) {
            gateway.awaitLogged(REFUSED);
            assertOnlyEnrolledNodesAreServed(gateway);

            TenantFiles.write(files.yaml, withoutAlpha);
            gateway.sendSighup();
            gateway.awaitLogged("alarm cleared");
            assertOnlyEnrolledNodesAreServed(gateway);
        }
    }

    private void assertOnlyEnrolledNodesAreServed(InProcessGateway gateway) throws Exception {
        for (int id = 1; id <= nodes.size(); id++) {
            try (MemberChannel node = nodes.get(id - 1).connect(gateway)) {
                NodeCalls.register(node, id, 1);
                assertThat(NodeCalls.listed(node)).contains(id);
                assertThat(NodeCalls.bootstrapPolicy(node)).isEqualTo("once");
            }
        }
        try (MemberChannel fromFiles = new MemberChannel(gateway, files.alpha.node(1))) {
            assertThat(StatsCalls.refusal(fromFiles.channel())).isEqualTo("UNAVAILABLE");
        }
        assertThat(new AuditLines(gateway.dataDir())
                        .awaitRefusalOf(files.alpha.node(1).credential().certificate()))
                .isEqualTo("CERTIFICATE_UNTRUSTED");
    }
}

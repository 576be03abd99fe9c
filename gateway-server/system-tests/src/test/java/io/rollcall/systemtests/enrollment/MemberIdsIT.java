package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.protocol.JoinToken;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which join tokens can hand out the IDs that a cluster has listed in {@code --members}. */
@Tag("etcd")
class MemberIdsIT {
    @Test
    void e1_aTokenWithoutARange_givesANewKeyNoListedId(@TempDir Path dir) throws Exception {
        try (EnrollingGateway admin =
                EnrollingGateway.start(GatewayBuilder.in(dir).options(AdminCli.TOKEN_OPTION))) {
            InProcessGateway gateway = admin.gateway();
            String namespace = admin.newNamespace();
            JoinToken plain = admin.token(namespace, 100);
            EnrollmentClient first = new EnrollmentClient(namespace);
            try (MemberChannel member = first.enroll(gateway, plain).connect(gateway)) {
                NodeCalls.join(member, 1, request -> request.putMetadata("rollcall.members", "1,2,3"));
            }

            assertThat(new EnrollmentClient(namespace).enroll(gateway, plain).identity())
                    .as("the next free ID")
                    .isEqualTo("node/4");
            assertThat(new EnrollmentClient(namespace)
                            .enrollAs(gateway, plain, "node/2")
                            .message())
                    .as("a requested ID")
                    .contains("node/2 is listed as a member", "--node-id 2");
            JoinToken.Secret secret = plain.secret().orElseThrow();
            Map<String, ?> anyId =
                    Map.of("id", secret.id(), "secret", secret.value(), "identity", "node/2", "any_id", true);
            assertThat(new EnrollmentClient(namespace)
                            .send(gateway, "join_token", anyId)
                            .identity())
                    .as("the former ID of a node that accepts any")
                    .isEqualTo("node/5");
            assertThat(new EnrollmentClient(namespace)
                            .enrollAs(gateway, plain, "node/9")
                            .identity())
                    .as("a requested ID that is not listed")
                    .isEqualTo("node/9");

            AdminCli.at(gateway).ok("cluster reset " + namespace + " --force --yes --reason test");
            assertThat(new EnrollmentClient(namespace).enroll(gateway, plain).identity())
                    .as("the next free ID after a reset")
                    .isEqualTo("node/6");

            admin.forget(namespace, IdentityName.node(1));
            assertThat(first.enroll(gateway, plain).identity())
                    .as("a key's former ID")
                    .isEqualTo("node/1");
            JoinToken forMembers = admin.token(
                    namespace, new JoinTokenOptions(null, new NodeIdRange(1, 3), 1, Duration.ofHours(1), false, ""));
            assertThat(new EnrollmentClient(namespace)
                            .enroll(gateway, forMembers)
                            .identity())
                    .isEqualTo("node/2");
            assertThat(new EnrollmentClient(namespace)
                            .enroll(gateway, admin.token(namespace, "node/3"))
                            .identity())
                    .isEqualTo("node/3");
        }
    }
}

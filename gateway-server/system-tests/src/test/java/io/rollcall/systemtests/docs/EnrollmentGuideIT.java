package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.systemtests.harness.MemberNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the enrollment guide in the namespace alpha, while a second tenant keeps running. */
@Tag("long")
class EnrollmentGuideIT extends HostGuideFixture {
    EnrollmentGuideIT() {
        super("enrollment.md");
    }

    @Test
    void anAdministrator_canFollowTheGuide() throws Exception {
        run("install");
        shell.run(script("five-commands").lines().findFirst().orElseThrow());
        useFreePorts();
        start();
        shell.run(
                "rollcall namespace create beta; rollcall enroll $(rollcall join-token create beta) --credentials ~/beta");
        MemberNode neighbor = register(shell.home().resolve("beta"));
        nodes.add(neighbor);
        Path node = shell.home().resolve("node");

        run("create");
        run("enroll");
        run("lifetime");
        run("throwaway");
        assertThat(run("revoke")).containsPattern("node/1 +revoked");
        assertThatThrownBy(() -> shell.run("rollcall enroll --credentials ~/node"))
                .hasMessageContaining("was revoked");
        run("remove");
        shell.run("rm -r ~/node");
        run("enroll");
        run("rotate");
        awaitAccepted(node);
        run("delete");
        run("create");
        assertThatThrownBy(() -> shell.run("rollcall enroll --credentials ~/node"))
                .hasMessageContaining("not enrolled");

        neighbor.awaitHeartbeat(neighbor.client());
        assertThat(neighbor.registrations()).hasSize(1);
        assertThat(skippedBlocks())
                .as("the blocks that only ProductionGuideIT and FirstYearIT run")
                .containsOnly("add-gateway-ca", "switch-gateway-ca");
    }
}

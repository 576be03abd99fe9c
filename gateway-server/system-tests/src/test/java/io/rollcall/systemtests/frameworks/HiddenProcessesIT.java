package io.rollcall.systemtests.frameworks;

import static io.rollcall.systemtests.frameworks.MemberProcesses.NODE_TIMEOUT;
import static io.rollcall.systemtests.frameworks.MemberProcesses.OPTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.devcerts.DevNamespace;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.frameworks.MemberProgram.Server;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.testing.TestPorts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a waiting node from which /proc hides the other processes of its own user (B4). */
@Tag("e2e")
class HiddenProcessesIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with(OPTIONS);

    private final int port = TestPorts.reserve();

    @Test
    void b4_aPausedMemberThatProcHides_isWaitedFor_untilItIsKilled(InProcessGateway gateway, DevNamespace namespace)
            throws Exception {
        List<String> wrapper = withHidepid();
        try (MemberProcesses nodes = new MemberProcesses(gateway, namespace)) {
            ChildProcess member = nodes.member(1, port, Server.NONE);
            assertThat(exitCode(wrapper, "test", "-e", "/proc/" + member.pid()))
                    .as("the member is hidden")
                    .isOne();
            member.pause();
            gateway.elapse(NODE_TIMEOUT.plusSeconds(30));

            ChildProcess waiting =
                    nodes.start(wrapper, "--enable-native-access=ALL-UNNAMED", 2, "127.0.0.3", port, Server.NONE);

            waiting.awaitText("PID " + member.pid());
            member.kill();
            waiting.awaitLine("ready in epoch 2");
        }
    }

    @Test
    void b4_withoutNativeAccess_aNodeRegistersItsProcess_onlyIfProcHidesNone(
            InProcessGateway gateway, DevNamespace namespace) throws Exception {
        List<String> wrapper = withHidepid();
        String denied = "--illegal-native-access=deny";
        try (MemberProcesses nodes = new MemberProcesses(gateway, namespace)) {
            ChildProcess restricted = nodes.start(wrapper, denied, 1, "127.0.0.2", port, Server.NONE);
            ChildProcess control = nodes.start(List.of(), denied, 2, "127.0.0.3", port, Server.NONE);

            assertThat(restricted.awaitLine("registers its process")).endsWith("false");
            assertThat(control.awaitLine("registers its process")).endsWith("true");
            restricted.awaitLine("ready in epoch 1");
        }
    }

    /**
     * Returns a prefix that runs a program with another group and without capabilities, under a /proc of its own with
     * hidepid=2. Before Linux 5.8, the option would apply to the whole machine, but those kernels refuse its name.
     */
    private static List<String> withHidepid() throws Exception {
        Tool.requireRoot("mounting /proc");
        List<String> wrapper = List.of(
                Tool.UNSHARE.path(),
                "--mount",
                "sh",
                "-c",
                "mount -t proc -o hidepid=invisible proc /proc && exec \"$@\"",
                "sh",
                Tool.SETPRIV.path(),
                "--regid=65534",
                "--clear-groups",
                "--bounding-set=-all",
                "--inh-caps=-all");
        assumeTrue(exitCode(wrapper, "true") == 0, "this machine does not permit a private /proc with hidepid");
        return wrapper;
    }

    private static int exitCode(List<String> wrapper, String... program) throws Exception {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of(program));
        try (ChildProcess process = ChildProcess.command(command, Map.of())) {
            return process.exitCode();
        }
    }
}

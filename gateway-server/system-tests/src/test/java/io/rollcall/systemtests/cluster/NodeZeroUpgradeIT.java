package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.registerAsJoining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a gateway on a registry from a version that had neither node 0 nor a second storage format. */
@Tag("long")
class NodeZeroUpgradeIT {
    @Test
    void nodeZeroAndJoiningNodes_areRefusedUntilTheStorageFormatHasRisen(@TempDir Path dir) throws Exception {
        String prefix = "/" + UUID.randomUUID() + "/";
        SharedEtcd.get().ctl("put", prefix + "w/meta", "0123456789abcdef");
        GatewayBuilder builder = GatewayBuilder.in(dir)
                .nodes(List.of(NodeRange.of("alpha", 0, 1)))
                .options("--store=etcd", "--etcd-prefix=" + prefix, "--etcd-compact=off", GatewayPair.LONG_LEASE)
                .options("--etcd-endpoints", SharedEtcd.get().endpoints());
        try (InProcessGateway gateway = builder.start();
                MemberChannel node0 = node(gateway, 0);
                MemberChannel node1 = node(gateway, 1)) {
            register(node1, 1, 11);
            assertThatThrownBy(() -> register(node0, 0, 10)).hasMessageStartingWith("UNAVAILABLE: node id 0 cannot");
            assertThatThrownBy(() -> heartbeat(node0, 0, 10)).hasMessageStartingWith("UNAVAILABLE: node id 0 cannot");
            assertThatThrownBy(() -> registerAsJoining(node1, 1, 12))
                    .hasMessageStartingWith("UNAVAILABLE: joining and");

            await().ignoreException(StatusRuntimeException.class).untilAsserted(() -> {
                gateway.elapse(Duration.ofSeconds(10));
                assertThat(register(node0, 0, 10).getStatus()).isEqualTo("registered");
            });
            gateway.awaitLogged("now uses storage format");
            assertThat(registerAsJoining(node1, 1, 12).getStatus()).isEqualTo("registered");
        }
    }
}

package io.rollcall.systemtests.frameworks;

import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.file.Path;

/** A gateway cluster for {@link MemberProcesses}. The owner keeps all namespaces for six minutes. */
record TwoGateways(InProcessGateway owner, InProcessGateway standby) implements AutoCloseable {

    static TwoGateways start(Path dir) throws IOException {
        InProcessGateway owner = builder(dir.resolve("a")).start();
        try {
            return new TwoGateways(
                    owner, builder(dir.resolve("b")).certs(owner.certs()).start());
        } catch (IOException | RuntimeException | Error e) {
            owner.close();
            throw e;
        }
    }

    private static GatewayBuilder builder(Path dir) {
        return GatewayBuilder.in(dir)
                .onEtcd()
                .options(MemberProcesses.OPTIONS)
                .options("--cluster-lease-ttl=60s", "--peer-port=0");
    }

    /** The standby forwards these nodes' calls to the owner. */
    MemberProcesses nodesAtTheStandby() {
        return new MemberProcesses(standby, owner.certs().namespace("alpha"));
    }

    @Override
    public void close() {
        try (owner) {
            standby.close();
        }
    }
}

package io.rollcall.systemtests.security;

import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/**
 * Runs the isolation checks through a standby gateway, which forwards writes to the gateway that owns the namespaces.
 */
@Tag("e2e")
class StandbyIsolationIT extends IsolationChecks {
    private static InProcessGateway owner;
    private static InProcessGateway standby;

    @BeforeAll
    static void start() throws Exception {

        // After joining a gateway cluster, a gateway waits for cluster-lease-ttl before it takes over any namespace. A
        // long TTL therefore ensures that the second gateway remains a standby while the tests run.
        String[] options = options("--peer-port", "0", "--cluster-lease-ttl", "1m");
        owner = GatewayBuilder.in(dir.resolve("owner"))
                .onEtcd()
                .options(options)
                .start();
        standby = GatewayBuilder.in(dir.resolve("standby"))
                .onEtcd()
                .certs(owner.certs())
                .options(options)
                .start();
        populate(standby);
    }

    @AfterAll
    static void stop() {
        Stream.of(standby, owner).filter(Objects::nonNull).forEach(InProcessGateway::close);
    }
}

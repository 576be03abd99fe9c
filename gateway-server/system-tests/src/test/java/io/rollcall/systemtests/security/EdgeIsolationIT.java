package io.rollcall.systemtests.security;

import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** The checks at a gateway that passes on what another one decides. */
class EdgeIsolationIT extends IsolationChecks {
    private static InProcessGateway deciding;
    private static InProcessGateway edge;

    @BeforeAll
    static void start() throws Exception {

        // The edge gets no slots during its first lease.
        String[] options = options("--peer-port", "0", "--cluster-lease", "1m");
        deciding = GatewayBuilder.in(dir.resolve("deciding"))
                .onEtcd()
                .options(options)
                .start();
        edge = GatewayBuilder.in(dir.resolve("edge"))
                .onEtcd()
                .certs(deciding.certs())
                .options(options)
                .start();
        fill(edge);
    }

    @AfterAll
    static void stop() {
        Stream.of(edge, deciding).filter(Objects::nonNull).forEach(InProcessGateway::close);
    }
}

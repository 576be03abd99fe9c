package io.rollcall.systemtests.cluster;

import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Describes two gateways on the shared etcd. The first owns all slots, until the second has run for six leases. */
final class GatewayPair {
    /** The maximum, so that no lease expires during a test. A call's deadline is shorter. */
    static final Duration LEASE = Duration.ofMinutes(1);

    static final String LONG_LEASE = "--cluster-lease=" + LEASE.toSeconds() + "s";

    private GatewayPair() {}

    static GatewayBuilder first(Path dir, String... options) {
        return GatewayBuilder.in(dir.resolve("a")).onEtcd().options(LONG_LEASE).options(options);
    }

    static GatewayBuilder second(RunningGateway first, Path dir, String... options) {
        return GatewayBuilder.in(dir.resolve("b"))
                .onEtcd()
                .certs(first.certs())
                .options(LONG_LEASE)
                .options(options);
    }

    /**
     * Starts a gateway and freezes its clock, so that it does not mistake a slow machine for a hung peer. It renews its
     * lease in etcd only when the test moves the clock.
     */
    static InProcessGateway startFrozen(GatewayBuilder builder) throws IOException {
        InProcessGateway gateway = builder.start();
        gateway.clock().freeze();
        return gateway;
    }
}

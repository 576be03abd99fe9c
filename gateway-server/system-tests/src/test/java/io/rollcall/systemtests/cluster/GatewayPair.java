package io.rollcall.systemtests.cluster;

import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Creates builders for two gateways that share one etcd. The first gateway initially owns all namespaces. Rebalancing
 * starts only after the second gateway has been running for six etcd lease TTLs.
 */
final class GatewayPair {
    /**
     * The TTL of each gateway's etcd lease. The TTL is set to the allowed maximum, so that no lease expires during a
     * test. The TTL is also longer than the deadline of a call.
     */
    static final Duration LEASE = Duration.ofMinutes(1);

    static final String LONG_LEASE = "--cluster-lease-ttl=" + LEASE.toSeconds() + "s";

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
     * Starts a gateway and freezes its clock, so that its calls to the other gateway cannot time out on a slow machine.
     * With a frozen clock, the gateway renews its etcd lease only when the test advances the clock.
     */
    static InProcessGateway startFrozen(GatewayBuilder builder) throws IOException {
        InProcessGateway gateway = builder.start();
        gateway.clock().freeze();
        return gateway;
    }
}

package io.rollcall.server.access.admission;

import io.grpc.Context;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.RefusedException;
import java.util.Random;

/**
 * Lets tests in other packages check what a read request costs. A read is charged for each node that it examines. The
 * probe's {@link ReadCost} is set up so that examining more than {@code nodesLeft} nodes takes one extra token from the
 * rate limiter's token bucket.
 */
public final class ReadCostProbe {
    private final NamespaceRateLimiter rates = new NamespaceRateLimiter(
            Quotas.from(TestSettings.DEFAULTS.with(Setting.QUOTA_READ_RATE, 1)), () -> 0, new Random(1));
    private final ReadCost cost = new ReadCost(rates);

    public ReadCostProbe(int nodesLeft) {
        cost.chargeNodes(ReadCost.NODES_PER_READ - nodesLeft);
    }

    /** Returns the gRPC context in which to serve the read. */
    public Context context() {
        return Context.current().withValue(ReadCost.KEY, cost);
    }

    /**
     * Returns whether the read took an extra token from the rate limit. Call this method only once, because the check
     * drains the token bucket.
     */
    public boolean wasChargedExtra() {
        for (int i = 0; i < NamespaceRateLimiter.BURST_SECONDS; i++) {
            try {
                rates.admitRead();
            } catch (RefusedException charged) {
                return true;
            }
        }
        return false;
    }
}

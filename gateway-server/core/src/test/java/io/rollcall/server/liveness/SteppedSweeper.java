package io.rollcall.server.liveness;

import io.rollcall.server.config.Settings;
import io.rollcall.server.registry.Registry;
import java.time.Clock;

/** A sweeper without a thread of its own: the test decides when it looks. */
public final class SteppedSweeper {
    private final LeaseSweeper sweeper;

    public SteppedSweeper(Registry registry, Leases leases, Settings settings, Ticker ticker) {
        sweeper = new LeaseSweeper(registry, leases, settings, ticker, Clock.systemUTC());
    }

    public void sweep() {
        sweeper.sweep();
    }
}

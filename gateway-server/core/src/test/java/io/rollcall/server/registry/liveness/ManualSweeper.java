package io.rollcall.server.registry.liveness;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.registry.Registry;
import java.time.Clock;
import java.util.Optional;

/** A lease sweeper that does not run periodically. The test triggers each sweep. */
public final class ManualSweeper {
    private final LeaseSweeper sweeper;

    public ManualSweeper(Registry registry, Leases leases, Settings settings, Ticker ticker) {
        sweeper = new LeaseSweeper(registry, leases, settings.leases(_ -> Optional.empty()), ticker, Clock.systemUTC());
    }

    public void sweep() {
        sweeper.sweep();
    }
}

package io.rollcall.server.cluster;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.base.Throwables;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.cluster.membership.FormatFence;
import io.rollcall.server.store.StorageFormat;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.FormatKey;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Finds out when a gateway whose startup has failed can use the shared store. That is the case once etcd accepts writes, and
 * the gateway has passed the {@link FormatFence}. Not thread-safe.
 */
public final class StoreAvailability implements AutoCloseable {
    private static final long PROBE_LEASE_SECONDS = 5;

    private final GatewayConfig config;
    private final Ticker ticker;
    private @Nullable Connected connected;

    private record Connected(EtcdClient etcd, FormatFence fence) {}

    public StoreAvailability(GatewayConfig config, Ticker ticker) {
        this.config = config;
        this.ticker = ticker;
    }

    /** Returns whether a startup has failed only because etcd is temporarily unavailable, or full. */
    public static boolean isOutage(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof EtcdException etcd && (etcd.isTemporary() || etcd.isNoSpace()));
    }

    /** Describes an {@linkplain #isOutage outage} for the log. */
    public static String describe(Throwable outage) {
        boolean isFull = Throwables.getCausalChain(outage).stream()
                .anyMatch(cause -> cause instanceof EtcdException etcd && etcd.isNoSpace());
        return isFull ? "etcd has no space left; " + EtcdMaintenance.FREE_SPACE : String.valueOf(outage.getMessage());
    }

    /** Returns whether a startup has failed only because gateways of an older version may still be running. */
    public static boolean isUpgrade(Throwable failure) {
        return failure instanceof FormatKey.NotRaisedException;
    }

    /** Throws unless the store is available now. Call this method about once per second. Blocks while it calls etcd. */
    public void check() throws IOException {
        if (connected == null) {
            EtcdClient etcd = EtcdClient.open(config);
            EtcdKeys keys = new EtcdKeys(config.get(Setting.ETCD_PREFIX));
            Duration delay = EtcdCluster.rules(config).rebalanceDelay();
            connected = new Connected(etcd, new FormatFence(etcd, keys, StorageFormat.ETCD.newest(), delay, ticker));
        }
        connected.fence().pass();
        connected.etcd().revoke(connected.etcd().grant(PROBE_LEASE_SECONDS)); // A full etcd grants no lease.
    }

    @Override
    public void close() {
        if (connected != null) {
            connected.etcd().close();
        }
    }
}

package io.rollcall.server.cluster.membership;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.KeyValue;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.Requests;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that only one process at a time acts under a gateway id, even if a data directory was copied. Immutable.
 *
 * <p>The lock is an etcd key, which a process attaches to its etcd lease before it uses that lease for anything else.
 * When the lease expires or is revoked, the process therefore loses the lock together with its slots and its membership
 * record.
 *
 * @param directory the {@linkplain io.rollcall.server.store.DataDirectory#fingerprint fingerprint} of the data
 *     directory that this process has locked, or an empty string if it is unknown
 */
public record GatewayIdLock(Etcd etcd, EtcdKeys keys, String gateway, String directory, EtcdStore.TimeSource time) {
    /**
     * The advice for an operator who has started a gateway on a copy of another gateway's data directory. Changing only
     * the gateway ID is not enough, because the copy would keep the original's audit log.
     */
    public static final String REMEDY = "give the copy an empty data-dir, so that it gets its own id and audit log";

    private static final Logger log = LoggerFactory.getLogger(GatewayIdLock.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /**
     * Acquires the lock by creating its etcd key, attached to the given etcd lease. Returns false if the key already
     * exists, because another process uses this gateway ID.
     */
    boolean tryAcquire(long lease) throws EtcdException {
        ByteString key = keys.idLock(gateway);
        return etcd.writeIf(key, 0, Requests.put(key, ByteString.copyFromUtf8(directory), lease));
    }

    boolean isFree() throws EtcdException {
        return !etcd.exists(keys.idLock(gateway));
    }

    /**
     * Waits at startup until no other process uses the id.
     *
     * <p>If the lock's holder ran in this same data directory, it must have exited, because this process has locked the
     * directory. Its lease is then revoked immediately.
     *
     * <p>A holder from another directory may still be running, so this method waits for one of two events. If the
     * holder's lease expires, the ID is free. If the holder updates its membership record, as a running gateway does
     * every five seconds, this method throws.
     *
     * <p>Whether the holder's etcd lease is revoked or expires, the holder has not handed over its namespaces in an
     * orderly way. The gateways that take those namespaces over therefore extend the nodes' leases, as after any crash,
     * so that no node expires early (T1).
     *
     * @throws IOException if the holder is running; the message explains what to do
     */
    void awaitFree() throws IOException {
        KeyValue holder = etcd.get(keys.idLock(gateway));
        if (!directory.isEmpty() && holder.getValue().toStringUtf8().equals(directory)) {
            etcd.revoke(holder.getLease());
        }
        long publishedAt = etcd.get(keys.gateway(gateway)).getModRevision();
        if (isFree()) {
            return;
        }
        log.info("another process has used gateway id {} recently; waiting to see whether it still runs", gateway);
        do {
            pause();
            KeyValue member = etcd.get(keys.gateway(gateway));
            if (member.getModRevision() > publishedAt) {
                throw new IOException("gateway id " + gateway + " is in use by the running gateway at "
                        + Member.read(member.getValue()).nodes()
                        + ", so one data directory is a copy of the other; " + REMEDY);
            }
        } while (!isFree());
    }

    private void pause() throws InterruptedIOException {
        try {
            time.pause(POLL_INTERVAL);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for gateway id " + gateway);
        }
    }
}

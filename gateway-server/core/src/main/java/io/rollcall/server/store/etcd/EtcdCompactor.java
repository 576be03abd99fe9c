package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts etcd every five minutes, keeping the last ten minutes of history. In each round, all gateways attempt a
 * compare-and-swap on a shared key, and only the winner runs the compaction. Kubernetes API servers use the same
 * scheme.
 *
 * <p>Not thread-safe.
 */
public final class EtcdCompactor {
    private static final Logger log = LoggerFactory.getLogger(EtcdCompactor.class);

    /** The interval at which to call {@link #compact}. */
    public static final Duration INTERVAL = Duration.ofMinutes(5);

    /** The lowest possible etcd key, a single zero byte. As the end of a range, it means "all following keys". */
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    /** The result of a round of compaction. */
    public enum Result {
        /** The history is being compacted, or the operator has turned compaction off. */
        OK,
        /** Other applications may store keys in this etcd. */
        SHARED,
        /** The gateway's user may not compact. Since etcd 3.4.42, 3.5.28 and 3.6.9, only root may. */
        DENIED
    }

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final String mode;
    /**
     * The last known mod revision of the shared compaction key, or 0 if the key does not exist. Gateways compete in a
     * compare-and-swap on that key, and the winner runs the compaction.
     */
    private long modRevision;
    /** The etcd revision at the previous call of {@link #compact}, or 0 if there was no such call. */
    private long previousRevision;

    /** The etcd revision at the second-to-last call of {@link #compact}, or 0 if there was no such call. */
    private long revisionToCompact;

    /** The last known value of the shared key, which is the revision up to which a compaction has succeeded. */
    private ByteString compacted = ByteString.copyFromUtf8("0");

    private boolean isPermitted;

    /**
     * @param mode {@code on}, {@code off} or {@code auto}. In {@code auto} mode, etcd is compacted only if all of its
     *     keys start with {@code prefix}.
     */
    public EtcdCompactor(Etcd etcd, String prefix, String mode) {
        this.etcd = etcd;
        this.keys = new EtcdKeys(prefix);
        this.mode = mode;
    }

    /**
     * Returns the revision up to which gateways have compacted etcd, or 0 if no gateway has done so.
     *
     * @param watched the current values of the keys that gateways watch
     */
    static long compactedRevision(EtcdKeys keys, List<KeyValue> watched) {
        return watched.stream()
                .filter(value -> value.getKey().equals(keys.compacted()))
                .mapToLong(value -> Long.parseLong(value.getValue().toStringUtf8()))
                .findFirst()
                .orElse(0);
    }

    /** Runs one round of compaction. */
    public Result compact() throws EtcdException {
        if (mode.equals("off")) {
            return Result.OK;
        }
        // Revision 1 is the empty store, so this tests the permission without discarding anything. The first real
        // compaction is ten minutes away, and another gateway may be the one that runs it.
        if (!isPermitted && !tryCompact(1)) {
            return Result.DENIED;
        }
        if (mode.equals("auto") && hasForeignKeys()) {
            return Result.SHARED;
        }
        long target = revisionToCompact;
        TxnResponse claim = writeSharedKey(compacted);
        revisionToCompact = previousRevision;
        previousRevision = claim.getHeader().getRevision();
        if (claim.getSucceeded() && target > 0) {
            if (!tryCompact(target)) {
                return Result.DENIED;
            }
            writeSharedKey(ByteString.copyFromUtf8(Long.toString(target)));
            log.debug("compacted etcd up to revision {}", target);
        }
        return Result.OK;
    }

    /** Writes the shared key, unless another gateway has done so since this one last saw it. */
    private TxnResponse writeSharedKey(ByteString value) throws EtcdException {
        ByteString key = keys.compacted();
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(key, modRevision))
                .addSuccess(Requests.put(key, value, 0))
                .addFailure(Requests.read(key))
                .build());
        if (response.getSucceeded()) {
            modRevision = response.getHeader().getRevision();
            compacted = value;
        } else {
            KeyValue current = Requests.result(response, 0);
            modRevision = current.getModRevision();
            compacted = modRevision == 0 ? compacted : current.getValue();
        }
        return response;
    }

    /** Returns false if the gateway's user may not compact etcd. */
    private boolean tryCompact(long revision) throws EtcdException {
        try {
            etcd.compact(revision);
            isPermitted = true;
        } catch (EtcdException e) {
            // OUT_OF_RANGE means that etcd is already compacted up to the revision.
            if (!e.isDenied() && !e.hasCode(Status.Code.OUT_OF_RANGE)) {
                throw e;
            }
            isPermitted = !e.isDenied();
        }
        return isPermitted;
    }

    private boolean hasForeignKeys() throws EtcdException {
        try {
            RangeRequest all = RangeRequest.newBuilder()
                    .setKey(ALL)
                    .setRangeEnd(ALL)
                    .setCountOnly(true)
                    .build();
            RangeResponse response = etcd.range(all);
            RangeRequest own = Requests.all(keys.all())
                    .setCountOnly(true)
                    .setRevision(response.getHeader().getRevision())
                    .build();
            return response.getCount() > etcd.range(own).getCount();
        } catch (EtcdException e) {
            if (e.hasCode(Status.Code.PERMISSION_DENIED)) {
                // etcd refused to count all keys, so the gateway's etcd user probably has restricted permissions. Treat
                // that as a sign that other applications also use this etcd.
                return true;
            }
            throw e;
        }
    }
}

package io.rollcall.server.store.etcd;

import static io.rollcall.server.store.RecordStoreContract.overwrite;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoreFullException;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/**
 * Tests that the store's listener is notified when a certificate is blocked, even if this gateway's etcd watch missed
 * the event (I2), and that writes stay conditional when they race or lose their response.
 */
class EtcdRecordStoreTest {
    private static final List<Change> CREATE = List.of(new Change(Kind.ACCOUNT, "anna", null, "chosen"));

    private int failures;

    private final ReliableEtcd etcd = new ReliableEtcd() {
        @Override
        public RangeResponse range(RangeRequest request) throws EtcdException {
            if (failures > 0) {
                failures--;
                throw new EtcdException("no response", false, new IOException("in a test"));
            }
            return super.range(request);
        }
    };

    @Test
    void missedChanges_areReported_evenIfTheFirstReloadFails() throws IOException {
        // A reload checks for a rollback, which requires a registry.
        EtcdKeys keys = new EtcdKeys("/rollcall/");
        etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8("id"), 0))
                .build());
        RollbackDetector rollbacks = new RollbackDetector(etcd, keys, SeenRevision.of("a"));
        rollbacks.start("id");
        EtcdRecordStore store =
                new EtcdRecordStore(etcd, keys, new ReplicaFreshness(etcd, keys, new TestTicker()), rollbacks);
        overwrite(store, Kind.CERTIFICATE_BLOCK, "kept", "1");
        overwrite(store, Kind.CERTIFICATE_BLOCK, "undone", "2");
        Map<String, String> reported = new HashMap<>();
        assertThat(store.all(Kind.CERTIFICATE_BLOCK, reported::put)).containsOnlyKeys("kept", "undone");

        overwrite(store, Kind.CERTIFICATE_BLOCK, "undone", null);
        overwrite(store, Kind.CERTIFICATE_BLOCK, "new", "3");
        failures = 1;
        etcd.listeners.getFirst().compacted(etcd.etcd.revision());

        assertThat(reported).hasSize(2).containsEntry("undone", null).containsEntry("new", "3");
        assertThat(etcd.listeners).as("the store starts a new watch").hasSize(2);
    }

    @Test
    void d3_aChangeWithoutAValidChecksum_isReported_whateverItsKind() throws IOException {
        EtcdRecordStore store = StoreInternals.recordStore(etcd, "/rollcall/");
        for (Kind kind : Kind.values()) {
            Map<String, String> reported = new HashMap<>();
            store.all(kind, reported::put);
            ByteString key = ByteString.copyFromUtf8("/rollcall/c/" + kind + "/alpha");
            etcd.txn(TxnRequest.newBuilder()
                    .addSuccess(Requests.put(key, ByteString.copyFromUtf8("no checksum"), 0))
                    .build());

            etcd.listeners.getLast().changed(etcd.etcd.since(key, 1));

            assertThat(reported.get("alpha")).as("%s", kind).startsWith("damaged");
        }
    }

    @Test
    void writeBetweenTheComparisonAndTheTransaction_isNotOverwritten() throws IOException {
        EtcdRecordStore other = StoreInternals.recordStore(etcd, "/rollcall/");
        EtcdRecordStore store = withFirstTransaction(request -> {
            overwrite(other, Kind.ACCOUNT, "anna", "reset");
            return etcd.txn(request);
        });
        assertThat(store.commit(CREATE)).isFalse();
        assertThat(store.get(Kind.ACCOUNT, "anna")).isEqualTo("reset");
    }

    @Test
    void writeWhoseResponseIsLost_isReportedAsApplied() throws IOException {
        EtcdRecordStore store = withFirstTransaction(request -> {
            etcd.txn(request);
            throw new IOException("the response is lost");
        });
        assertThat(store.commit(CREATE)).isTrue();
    }

    @Test
    void retryOfAWrite_doesNotUndoALaterWrite() throws IOException {
        EtcdRecordStore other = StoreInternals.recordStore(etcd, "/rollcall/");
        EtcdRecordStore store = withFirstTransaction(request -> {
            etcd.txn(request);
            overwrite(other, Kind.ACCOUNT, "anna", "reset");
            throw new IOException("the response is lost");
        });
        assertThatThrownBy(() -> store.commit(CREATE)).isInstanceOf(EtcdException.class);
        assertThat(store.get(Kind.ACCOUNT, "anna")).isEqualTo("reset");
    }

    @Test
    void writeThatFillsEtcd_isReportedAsApplied_andTheNextWriteFails() throws IOException {
        ReliableEtcd filling = new ReliableEtcd() {
            private boolean isFull;

            @Override
            public TxnResponse txn(TxnRequest request) throws EtcdException {
                if (!isFull) {
                    isFull = true;
                    super.txn(request);
                }
                throw FakeEtcd.noSpace();
            }
        };
        EtcdRecordStore store = StoreInternals.recordStore(filling, "/rollcall/");
        assertThat(store.commit(CREATE)).isTrue();
        assertThatThrownBy(() -> store.commit(List.of(new Change(Kind.ACCOUNT, "anna", "chosen", "reset"))))
                .isInstanceOf(StoreFullException.class)
                .hasMessageContaining("database space exceeded");
    }

    @Test
    void i2_aFullEtcd_stillAllowsARemoval() throws IOException {
        AtomicBoolean isFull = new AtomicBoolean();
        EtcdRecordStore store = StoreInternals.recordStore(
                new ReliableEtcd() {
                    @Override
                    public TxnResponse txn(TxnRequest request) throws EtcdException {
                        if (isFull.get() && request.getSuccessList().stream().anyMatch(RequestOp::hasRequestPut)) {
                            throw FakeEtcd.noSpace();
                        }
                        return super.txn(request);
                    }
                },
                "/rollcall/");
        assertThat(store.commit(CREATE)).isTrue();
        isFull.set(true);

        assertThatThrownBy(() -> overwrite(store, Kind.ACCOUNT, "anna", "reset"))
                .isInstanceOf(StoreFullException.class)
                .hasMessageContaining("database space exceeded");
        overwrite(store, Kind.ACCOUNT, "anna", null);
        assertThat(store.get(Kind.ACCOUNT, "anna")).isNull();
    }

    private interface Transaction {
        TxnResponse run(TxnRequest request) throws IOException;
    }

    /** Returns another gateway's store, whose first transaction is replaced with the given code. */
    private EtcdRecordStore withFirstTransaction(Transaction first) throws IOException {
        ReliableEtcd shared = etcd;
        return StoreInternals.recordStore(
                new ReliableEtcd() {
                    private int transactions;

                    @Override
                    public RangeResponse range(RangeRequest request) throws EtcdException {
                        return shared.range(request);
                    }

                    @Override
                    public TxnResponse txn(TxnRequest request) throws EtcdException {
                        try {
                            return transactions++ == 0 ? first.run(request) : shared.txn(request);
                        } catch (IOException e) {
                            throw new EtcdException("no response", false, e);
                        }
                    }
                },
                "/rollcall/");
    }
}

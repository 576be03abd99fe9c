package io.rollcall.server.store.etcd;

import static io.rollcall.server.store.etcd.EtcdCompactor.Result.DENIED;
import static io.rollcall.server.store.etcd.EtcdCompactor.Result.OK;
import static io.rollcall.server.store.etcd.EtcdCompactor.Result.SHARED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests which gateway compacts etcd, and up to which revision. Each call of {@code compact} stands for one of the
 * compaction rounds that a real gateway runs every five minutes.
 */
class EtcdCompactorTest {
    private final ReliableEtcd etcd = new ReliableEtcd();

    private EtcdCompactor gateway(String mode) {
        return new EtcdCompactor(etcd, "/rollcall/", mode);
    }

    private void change(String key) {
        etcd.etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(ByteString.copyFromUtf8(key), ByteString.EMPTY, 0))
                .build());
    }

    @Test
    void revisionsOlderThanTenMinutes_areCompacted_byOneGatewayAtATime() throws EtcdException {
        EtcdCompactor first = gateway("auto");
        EtcdCompactor second = gateway("auto");
        long tenMinutesAgo = 0;
        long fiveMinutesAgo = 0;
        for (int call = 0; call < 6; call++) {
            change("/rollcall/n");
            long now = etcd.etcd.revision() + 1; // The winner's claim is the next revision.
            assertThat(first.compact()).isEqualTo(OK);
            assertThat(second.compact()).isEqualTo(OK);
            assertThat(etcd.compactions).as("after call %d", call).allMatch(to -> to <= now);
            if (call >= 2) {
                assertThat(etcd.compactions).contains(tenMinutesAgo).doesNotContain(fiveMinutesAgo);
            }
            tenMinutesAgo = fiveMinutesAgo;
            fiveMinutesAgo = now;
        }
        assertThat(etcd.compactions).doesNotHaveDuplicates().isSorted();
    }

    @Test
    void aDeniedCompaction_isReportedInEveryRound_andNotRecordedAsDone() throws EtcdException {
        EtcdCompactor running = gateway("on");
        running.compact();
        running.compact();
        etcd.deniesCompaction = true;

        assertThat(List.of(
                        running.compact(),
                        running.compact(),
                        gateway("on").compact(),
                        gateway("auto").compact()))
                .containsOnly(DENIED);
        assertThat(gateway("off").compact()).isEqualTo(OK);
        assertThat(recordedRevision()).isZero();

        etcd.deniesCompaction = false;
        assertThat(running.compact()).isEqualTo(OK);
        assertThat(etcd.compactions).containsExactly(recordedRevision());
    }

    private long recordedRevision() throws EtcdException {
        EtcdKeys keys = new EtcdKeys("/rollcall/");
        return EtcdCompactor.compactedRevision(
                keys, etcd.range(Requests.get(keys.compacted())).getKvsList());
    }

    @Test
    void aSharedEtcd_isCompactedOnlyIfTheModeIsOn() throws EtcdException {
        change("/another/program");
        assertThat(gateway("auto").compact()).isEqualTo(SHARED);
        assertThat(gateway("off").compact()).isEqualTo(OK);
        EtcdCompactor forced = gateway("on");
        for (int call = 0; call < 3; call++) {
            assertThat(forced.compact()).isEqualTo(OK);
        }
        assertThat(etcd.compactions).hasSize(1);
    }
}

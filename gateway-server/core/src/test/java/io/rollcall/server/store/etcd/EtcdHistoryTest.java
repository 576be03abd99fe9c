package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import org.junit.jupiter.api.Test;

/** Who deletes etcd's history, and how much of it. Each call stands for five minutes. */
class EtcdHistoryTest {
    private final SteadyEtcd etcd = new SteadyEtcd();

    private EtcdHistory gateway(String whether) {
        return new EtcdHistory(etcd, "/rollcall/", whether);
    }

    private void change(String key) {
        etcd.etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(ByteString.copyFromUtf8(key), ByteString.EMPTY, 0))
                .build());
    }

    @Test
    void whatIsOlderThanTenMinutes_isDeleted_byOneGatewayAtATime() throws EtcdException {
        EtcdHistory one = gateway("auto");
        EtcdHistory other = gateway("auto");
        long tenMinutesAgo = 0;
        long fiveMinutesAgo = 0;
        for (int call = 0; call < 6; call++) {
            change("/rollcall/n");
            assertThat(one.compact()).isTrue();
            long now = etcd.etcd.revision();
            assertThat(other.compact()).isTrue();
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
    void anEtcdWithKeysOfOthers_isLeftAlone_unlessAskedFor() throws EtcdException {
        change("/another/program");
        assertThat(gateway("auto").compact()).isFalse();
        assertThat(gateway("off").compact()).isTrue();
        EtcdHistory asked = gateway("on");
        for (int call = 0; call < 3; call++) {
            assertThat(asked.compact()).isTrue();
        }
        assertThat(etcd.compactions).hasSize(1);
    }
}

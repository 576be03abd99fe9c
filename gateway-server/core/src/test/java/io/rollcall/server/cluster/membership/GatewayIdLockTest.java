package io.rollcall.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.net.HostPort;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.ReliableEtcd;
import io.rollcall.server.store.etcd.Requests;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests processes that have the same gateway id and advertise the same address. */
class GatewayIdLockTest {
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final String IN_USE = "gateway id a is in use by the running gateway at host:8090";

    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final List<Process> running = new ArrayList<>();
    private Runnable beforeNextTxn = () -> {};
    private boolean losesNextResponse;

    private final ReliableEtcd etcd = new ReliableEtcd() {
        @Override
        public TxnResponse txn(TxnRequest request) throws EtcdException {
            Runnable action = beforeNextTxn;
            beforeNextTxn = () -> {};
            action.run();
            TxnResponse response = super.txn(request);
            if (losesNextResponse) {
                losesNextResponse = false;
                throw new EtcdException("no response", false, new IOException("in a test"));
            }
            return response;
        }
    };

    private final class Process implements EtcdStore.TimeSource {
        private final GatewayLease lease;
        private final MemberPublisher publisher;

        Process(String directory) {
            lease = new GatewayLease(etcd, new GatewayIdLock(etcd, keys, "a", directory, this), TTL, TTL, this);
            publisher = new MemberPublisher(etcd, keys, "a", lease, Clock.systemUTC(), this);
            publisher.advertise("host:8090", "https://host:8443");
            publisher.advertisePeerPort(new HostPort("host", 8092), "peer");
            try {
                lease.acquire();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            running.add(this);
        }

        void tick() {
            try {
                lease.tick();
                publisher.publish(false, 0);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public long read() {
            return etcd.now;
        }

        @Override
        public void pause(Duration time) {
            etcd.advance(time);
            running.forEach(Process::tick);
        }
    }

    private long publishedLease() throws EtcdException {
        return etcd.range(Requests.get(keys.gateway("a"))).getKvsList().stream()
                .mapToLong(KeyValue::getLease)
                .sum();
    }

    private Process startAndPause(String directory) {
        Process process = new Process(directory);
        process.tick();
        running.remove(process);
        return process;
    }

    @ParameterizedTest
    @CsvSource({"original, copy", "'', ''"})
    void aCopy_isRefused_andTheOriginalKeepsItsLease(String directory, String copy) throws IOException {
        Process original = new Process(directory);
        original.tick();
        long lease = publishedLease();

        assertThatThrownBy(() -> new Process(copy)).hasMessageContainingAll(IN_USE, "empty data-dir");

        assertThat(publishedLease()).isEqualTo(lease);
        assertThat(Duration.ofNanos(etcd.now)).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void ofTwoCopiesThatStartTogether_oneIsRefused() throws IOException {
        beforeNextTxn = () -> new Process("first");

        assertThatThrownBy(() -> new Process("second")).hasMessageContaining(IN_USE);

        assertThat(publishedLease())
                .isEqualTo(running.getFirst().lease.current().id());
    }

    @Test
    void aRestartInTheSameDirectory_doesNotWait() throws IOException {
        startAndPause("original");

        assertThat(new Process("original").lease.isRenewed()).isTrue();

        assertThat(etcd.now).isZero();
        assertThat(publishedLease()).isZero();
    }

    @Test
    void anOriginalThatReturnsAfterACopyHasStarted_staysOutUntilTheCopyExits() throws IOException {
        Process original = startAndPause("original");
        Process copy = new Process("copy");
        assertThat(Duration.ofNanos(etcd.now)).as("the copy's wait").isEqualTo(TTL);

        running.add(original);
        for (int i = 0; i < 10; i++) {
            copy.pause(TTL.dividedBy(3));
        }
        assertThat(original.lease.isIdInUse()).isTrue();
        assertThat(original.lease.isRenewed()).isFalse();
        assertThat(publishedLease()).isEqualTo(copy.lease.current().id());

        copy.lease.revoke();
        original.tick();
        assertThat(original.lease.isIdInUse()).isFalse();
        assertThat(publishedLease()).isEqualTo(original.lease.current().id()).isNotZero();
    }

    @Test
    void aLockWhoseResponseWasLost_isNotMistakenForACopy() {
        Process only = startAndPause("original");
        etcd.advance(TTL);
        only.tick();
        losesNextResponse = true;
        assertThatThrownBy(only::tick).hasMessageContaining("no response");

        only.tick();

        assertThat(only.lease.isIdInUse()).isFalse();
        assertThat(only.lease.isRenewed()).isTrue();
    }
}

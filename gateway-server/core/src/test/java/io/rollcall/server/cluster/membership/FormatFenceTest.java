package io.rollcall.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.store.StorageFormat;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.FakeEtcd;
import io.rollcall.server.store.etcd.FormatKey;
import io.rollcall.server.store.etcd.FormatKey.NotRaisedException;
import io.rollcall.server.store.etcd.ReliableEtcd;
import io.rollcall.server.store.etcd.Requests;
import io.rollcall.server.testing.StoredFixtures;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a gateway that writes a newer format than the registry has. {@code FormatFenceIT} runs real gateways. */
class FormatFenceTest {
    private static final Duration DELAY = Duration.ofSeconds(30);
    private static final int OLD = StorageFormat.ETCD.newest();

    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private boolean isDown;
    private final ReliableEtcd etcd = new ReliableEtcd() {
        @Override
        public RangeResponse range(RangeRequest request) throws EtcdException {
            if (isDown) {
                throw FakeEtcd.noSpace();
            }
            return super.range(request);
        }
    };
    private final FormatFence fence = new FormatFence(etcd, keys, OLD + 1, DELAY, () -> etcd.now);

    enum Interruption {
        A_GATEWAY_RETURNS,
        ETCD_FAILS,
        THE_FORMAT_IS_WRITTEN
    }

    @BeforeEach
    void createRegistry() throws IOException {
        write(Requests.put(ByteString.copyFromUtf8("/rollcall/w/meta"), ByteString.copyFromUtf8("registry1"), 0));
        write(FormatKey.put(keys, OLD));
    }

    @Test
    void d4_whileAnOlderGatewayIsRegistered_theFormatStays_andTheMessageNamesThatGateway() throws IOException {
        register();

        for (int check = 0; check < 3; check++) {
            assertWaits("stop these older gateways: 10.0.1.1:50051 (version 0.1.0");
            etcd.advance(DELAY);
        }
    }

    @Test
    void withoutOlderGateways_theFormatRisesAfterTheDelay() throws IOException {
        assertRisesAfterTheWholeDelay();
    }

    @ParameterizedTest
    @EnumSource
    void anInterruption_beginsTheDelayAgain(Interruption interruption) throws IOException {
        assertWaits("no older gateway is registered");
        etcd.advance(DELAY);

        switch (interruption) {
            case A_GATEWAY_RETURNS -> {
                register();
                assertWaits("stop these older gateways");
                write(Requests.delete(keys.gateway("gateway1")));
            }
            case ETCD_FAILS -> {
                isDown = true;
                assertThatThrownBy(fence::pass).isInstanceOf(EtcdException.class);
                isDown = false;
            }
            case THE_FORMAT_IS_WRITTEN -> write(FormatKey.put(keys, OLD));
        }

        assertRisesAfterTheWholeDelay();
    }

    @Test
    void aGatewayWithTheRegistrysFormat_passesAtOnce_andWritesNothing() throws IOException {
        register();
        long revision = etcd.etcd.revision();

        new FormatFence(etcd, keys, OLD, DELAY, () -> etcd.now).pass();

        assertThat(etcd.etcd.revision()).isEqualTo(revision);
    }

    private void assertRisesAfterTheWholeDelay() throws IOException {
        assertWaits("If none returns within 30 s");
        etcd.advance(DELAY.minusMillis(1));
        assertWaits("no older gateway is registered");
        etcd.advance(Duration.ofMillis(1));

        fence.pass();

        assertThat(storedFormat()).isEqualTo(OLD + 1);
    }

    private void assertWaits(String reason) throws IOException {
        assertThatThrownBy(fence::pass).isInstanceOf(NotRaisedException.class).hasMessageContaining(reason);
        assertThat(storedFormat()).isEqualTo(OLD);
    }

    private int storedFormat() throws IOException {
        return Integer.parseInt(etcd.get(keys.format()).getValue().toStringUtf8());
    }

    /** Writes the record of a gateway of the first release. */
    private void register() throws IOException {
        String line = StoredFixtures.lines(StoredFixtures.formats().getFirst(), "cluster.txt").stream()
                .filter(fixture -> fixture.startsWith("gateway "))
                .findFirst()
                .orElseThrow();
        write(Requests.put(keys.gateway("gateway1"), ByteString.copyFromUtf8(line.split(" ", 2)[1]), 0));
    }

    private void write(RequestOp operation) throws IOException {
        etcd.txn(TxnRequest.newBuilder().addSuccess(operation).build());
    }
}

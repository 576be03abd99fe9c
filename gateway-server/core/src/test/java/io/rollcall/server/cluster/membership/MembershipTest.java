package io.rollcall.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.etcd.TxnRequest;
import io.rollcall.net.HostPort;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.StorageFormat;
import io.rollcall.server.store.etcd.ChecksummedValue;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.ReliableEtcd;
import io.rollcall.server.store.etcd.Requests;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the membership records that gateways publish in etcd. */
class MembershipTest {
    private final ReliableEtcd etcd = new ReliableEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final Membership gateways = new Membership(keys, "a", () -> etcd.now);

    /** The membership record of a hypothetical later gateway version, which adds one field and omits optional ones. */
    private record LaterVersionRecord(
            String id,
            String nodes,
            HostPort peers,
            String newer,
            Map<String, String> settings,
            Reachability reachability,
            Instant since,
            Instant at) {}

    private void publish(String id, Map<String, String> settings, boolean isLeaving) throws IOException {
        Member member = new Member(
                id,
                "",
                "",
                new HostPort(id, 1),
                id,
                "1",
                StorageFormat.ETCD.newest(),
                Instant.EPOCH,
                settings,
                false,
                Set.of(),
                Reachability.FULL,
                false,
                isLeaving,
                0,
                Instant.EPOCH);
        etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(keys.gateway(id), member.write(), etcd.grant(60)))
                .build());
        refresh();
    }

    private void refresh() throws IOException {
        gateways.reset(etcd.range(Requests.all(keys.gateways()).build()).getKvsList(), etcd.etcd.revision());
    }

    @Test
    void aRecordOfAnotherVersion_isReadWithItsCommonFields() throws IOException {
        Row<LaterVersionRecord> row = new Row<>("gateway", LaterVersionRecord.class);
        LaterVersionRecord later = new LaterVersionRecord(
                "b", "b:8090", new HostPort("b", 8092), "?", Map.of(), Reachability.FULL, Instant.EPOCH, Instant.EPOCH);
        etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(keys.gateway("b"), ChecksummedValue.write(row, "", 0, later), 0))
                .build());
        refresh();

        assertThat(gateways.all()).singleElement().satisfies(found -> {
            assertThat(found.id()).isEqualTo("b");
            assertThat(found.nodes()).isEqualTo("b:8090");
            assertThat(found.isLeaving()).isFalse();
            assertThat(found.settings()).isEmpty();
            assertThat(found.cannotWrite()).isFalse();
            assertThat(found.deletions()).isEmpty();
            assertThat(found.reachability()).isEqualTo(Reachability.FULL);
        });
        assertThat(gateways.differingSettings(Map.of("node-timeout", "1m"))).isEmpty();
        assertThat(gateways.candidates(Duration.ZERO)).containsExactly("b");
    }

    @Test
    void differingSettings_areListed() throws IOException {
        Map<String, String> own = Map.of("node-timeout", "1m", "audience", "x", "trust-domain", "d");
        publish("a", own, false);
        assertThat(gateways.differingSettings(own)).isEmpty();
        publish("b", Map.of("node-timeout", "2m", "audience", "x"), false);
        assertThat(gateways.differingSettings(own)).containsExactly("node-timeout");
    }

    @Test
    void candidates_haveAMinimumUptime_andAreNotLeaving() throws IOException {
        publish("a", Map.of(), false);
        publish("b", Map.of(), false);
        publish("c", Map.of(), true);
        assertThat(gateways.candidates(Duration.ZERO)).containsExactly("a", "b");
        assertThat(gateways.candidates(Duration.ofSeconds(10)))
                .as("this gateway needs no minimum uptime")
                .containsExactly("a");
        etcd.now += Duration.ofSeconds(10).toNanos();
        refresh();
        assertThat(gateways.candidates(Duration.ofSeconds(10))).containsExactly("a", "b");
    }

    /**
     * Verifies that another gateway's etcd lease is looked up by that gateway's id and address. The SPIFFE ID cannot
     * be used, because with development certificates all gateways share the same SPIFFE ID.
     */
    @Test
    void leaseOf_findsAPeersLeaseByIdAndAddress_butNeverTheOwnLease() throws IOException {
        publish("a", Map.of(), false);
        publish("b", Map.of(), false);
        assertThat(gateways.leaseOf("b", new HostPort("b", 1))).isPresent();
        assertThat(gateways.leaseOf("b", new HostPort("b", 2))).isEmpty();
        assertThat(gateways.leaseOf("c", new HostPort("b", 1))).isEmpty();
        assertThat(gateways.leaseOf("a", new HostPort("a", 1))).isEmpty();
    }
}

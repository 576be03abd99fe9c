package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.net.HostPort;
import io.rollcall.server.store.Row;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What gateways tell each other through etcd. */
class GatewaysTest {
    private final SteadyEtcd etcd = new SteadyEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final Gateways gateways = new Gateways(keys, "a", () -> etcd.now);

    /** What a gateway of a later version writes, without a field that has gone. */
    private record Later(String id, String nodes, HostPort peers, String newer, Instant since, Instant at) {}

    private void tell(String id, Map<String, String> settings, boolean isLeaving) throws IOException {
        tell(id, StoredFormat.FIRST, settings, isLeaving);
    }

    private void tell(String id, int format, Map<String, String> settings, boolean isLeaving) throws IOException {
        new Gateways(keys, id, () -> etcd.now)
                .tell(
                        etcd,
                        new Gateways.Gateway(
                                id,
                                "",
                                "",
                                new HostPort(id, 1),
                                id,
                                "1",
                                format,
                                Instant.EPOCH,
                                settings,
                                Reachability.FULL,
                                false,
                                isLeaving,
                                0,
                                Instant.EPOCH),
                        etcd.grant(60));
        hear();
    }

    private void hear() throws IOException {
        gateways.begin(etcd.range(Requests.all(keys.gateways()).build()).getKvsList());
    }

    @Test
    void aGatewayOfAnotherVersion_isKnown_withWhatBothKnow() throws IOException {
        Row<Later> row = new Row<>("gateway", Later.class);
        Later later = new Later("b", "b:8090", new HostPort("b", 8092), "?", Instant.EPOCH, Instant.EPOCH);
        etcd.txn(io.rollcall.etcd.TxnRequest.newBuilder()
                .addSuccess(Requests.put(keys.gateway("b"), Sealed.write(row, "", 0, later), 0))
                .build());
        hear();

        assertThat(gateways.find("b")).hasValueSatisfying(found -> {
            assertThat(found.nodes()).isEqualTo("b:8090");
            assertThat(found.isLeaving()).isFalse();
            assertThat(found.settings()).isNull();
            assertThat(found.reachability()).isEqualTo(Reachability.FULL);
        });
        assertThat(gateways.differingSettings(Map.of("node-timeout", "1m"))).isEmpty();
        assertThat(gateways.candidates(Duration.ZERO)).containsExactly("b");
    }

    @Test
    void settingsThatDiffer_areNamed() throws IOException {
        Map<String, String> own = Map.of("node-timeout", "1m", "audience", "x", "trust-domain", "d");
        tell("a", own, false);
        assertThat(gateways.differingSettings(own)).isEmpty();
        tell("b", Map.of("node-timeout", "2m", "audience", "x"), false);
        assertThat(gateways.differingSettings(own)).containsExactly("node-timeout");
    }

    @Test
    void whoMayDecide_hasRunForAWhile_andIsNotLeaving() throws IOException {
        tell("a", Map.of(), false);
        tell("b", Map.of(), false);
        tell("c", Map.of(), true);
        assertThat(gateways.candidates(Duration.ZERO)).containsExactly("a", "b");
        assertThat(gateways.candidates(Duration.ofSeconds(10))).as("itself").containsExactly("a");
        etcd.now += Duration.ofSeconds(10).toNanos();
        hear();
        assertThat(gateways.candidates(Duration.ofSeconds(10))).containsExactly("a", "b");
    }

    /** Development certificates give all gateways one name. */
    @Test
    void theLeaseOfAGatewayThatIsGone_isFoundByItsAddress_andNeverThisOnes() throws IOException {
        tell("a", Map.of(), false);
        tell("b", Map.of(), false);
        assertThat(gateways.leasesAt(new HostPort("b", 1))).hasSize(1);
        assertThat(gateways.leasesAt(new HostPort("a", 1))).isEmpty();
    }

    @Test
    void theCommonFormat_isTheLowest_ofThoseThatLeaveToo() throws IOException {
        tell("b", 3, Map.of(), false);
        assertThat(gateways.commonFormat()).as("off the record itself").isOne();
        tell("a", 3, Map.of(), false);
        assertThat(gateways.commonFormat()).isEqualTo(3);
        tell("c", 2, Map.of(), true);
        assertThat(gateways.commonFormat()).isEqualTo(2);
        tell("d", 0, Map.of(), false);
        assertThat(gateways.commonFormat()).as("with one that does not tell").isOne();
    }
}

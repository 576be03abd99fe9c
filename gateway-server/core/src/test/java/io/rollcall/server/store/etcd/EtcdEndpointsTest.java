package io.rollcall.server.store.etcd;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.rollcall.etcd.Member;
import io.rollcall.etcd.MemberListResponse;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.net.HostPort;
import io.rollcall.server.store.etcd.EndpointSurvey.Support;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.SharedEtcd;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the client chooses among addresses that are down, hang, or belong to another etcd cluster (a stray). */
class EtcdEndpointsTest {
    private static final HostPort DOWN = new HostPort("127.0.0.1", 1);
    private static final HostPort NAME = new HostPort("etcd.example", 2379);

    @TempDir
    private static Path files;

    private static EtcdProcess strayProcess;

    private final HostPort intended = SharedEtcd.get().addresses().getFirst();
    private final HostPort stray = strayProcess.addresses().getFirst();
    private final EtcdKeys keys = new EtcdKeys("/" + UUID.randomUUID() + "/");
    private final TxnRequest createRegistry = TxnRequest.newBuilder()
            .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8("id"), 0))
            .build();

    @BeforeAll
    static void start() throws IOException {
        strayProcess = EtcdProcess.start(files, 1);
    }

    @AfterAll
    static void stop() {
        if (strayProcess != null) {
            strayProcess.close();
        }
    }

    private static EtcdAddress at(HostPort... endpoints) {
        return new EtcdAddress(
                List.of(endpoints), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    private static InetSocketAddress socket(HostPort address) {
        return new InetSocketAddress(address.host(), address.port());
    }

    @Test
    void d3_endpointsOfDifferentClusters_areRefused() {
        assertThatThrownBy(() -> EtcdClient.open(at(stray, DOWN, intended), keys))
                .isNotInstanceOf(EtcdException.class)
                .hasMessageContainingAll(stray + " is in cluster ", intended + " is in cluster ");
    }

    @Test
    void d3_oneOfTwoEndpoints_isEnoughOnlyIfItHasARegistry() throws IOException {
        assertThatThrownBy(() -> EtcdClient.open(at(DOWN, intended), keys))
                .hasMessageContaining("too few etcd endpoints respond")
                .isInstanceOfSatisfying(
                        EtcdException.class, e -> assertThat(e.isTemporary()).isTrue());
        try (EtcdClient client = EtcdClient.open(at(intended), keys);
                EtcdClient writer = StoreInternals.client(SharedEtcd.get())) {
            writer.txn(createRegistry);
            assertThat(client.exists(keys.meta())).isTrue();
        }
        EtcdClient.open(at(DOWN, intended), keys).close();
        assertThatThrownBy(() -> EtcdClient.open(at(DOWN, new HostPort("127.0.0.1", 2), intended), keys))
                .hasMessageContaining("too few etcd endpoints respond");
    }

    @Test
    void anAddressThatIsDown_isExcused_ifItIsAMember_orOnlyItsIpVersionIsUnused() {
        MemberAddress first = new MemberAddress(NAME, new InetSocketAddress("10.0.0.1", 2379));
        MemberListResponse list = MemberListResponse.newBuilder()
                .addMembers(Member.newBuilder().addClientURLs("https://10.0.0.2:2379"))
                .build();
        Map.of("10.0.0.2", Support.MAJORITY, "::1", Support.MAJORITY, "10.0.0.3", Support.HALF)
                .forEach((ip, expected) -> {
                    MemberAddress down = new MemberAddress(NAME, new InetSocketAddress(ip, 2379));
                    EtcdException failure = new EtcdException("no response", false, new IOException());
                    assertThat(new EndpointSurvey(Map.of(first, list), Map.of(down, failure)).support())
                            .as(ip)
                            .isEqualTo(expected);
                });
    }

    /**
     * A client stays with the cluster that responds first. The first call is not {@link EtcdClient#revision}, which
     * also contacts the stray if the response takes half a second.
     */
    private EtcdClient connectToIntendedWithStray() throws EtcdException {
        EtcdClient client = StoreInternals.clientThatWaits(List.of(intended, stray));
        client.members();
        return client;
    }

    @Test
    void d3_aStrayThatAppearsLater_isReported_andReceivesNoWrite() throws Exception {
        try (EtcdClient client = connectToIntendedWithStray()) {
            // An interrupted call has an unknown outcome, so the client fails over to the next endpoint. The call
            // succeeds instead if etcd responds before the client has noticed the interrupt.
            await().pollInSameThread().untilAsserted(() -> {
                Thread.currentThread().interrupt();
                Throwable failure = catchThrowable(() -> client.revoke(1));
                assertThat(Thread.interrupted()).isTrue();
                assertThat(failure).hasMessageContaining("CANCELLED");
            });

            assertThatThrownBy(() -> client.txn(createRegistry))
                    .hasMessageContaining(stray + " belongs to another etcd cluster");
            assertThat(strayProcess.ctl("get", keys.meta().toStringUtf8())).isEmpty();
            assertThat(client.describeStrays()).contains(stray + " is in cluster ");
            assertThat(client.txn(createRegistry).getSucceeded()).isTrue();
        }
    }

    @Test
    void anUnusedStray_isFoundByThePeriodicCheck() throws IOException {
        try (EtcdClient client = connectToIntendedWithStray()) {
            assertThat(client.describeStrays()).isEmpty();
            client.checkEndpoints();
            assertThat(client.describeStrays()).contains(stray + " is in cluster ");
        }
    }

    @Test
    @Tag("e2e")
    void aNameWithSeveralAddresses_survivesAHungMember() throws IOException {
        // The socket accepts connections, but never responds.
        try (ServerSocket hung = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                EtcdClient client = new EtcdClient(
                        at(NAME), _ -> List.of((InetSocketAddress) hung.getLocalSocketAddress(), socket(intended)))) {
            assertThatThrownBy(() -> client.txn(createRegistry)).hasMessageContaining("DEADLINE_EXCEEDED");
            await().ignoreExceptions().until(() -> client.txn(createRegistry).getSucceeded());
        }
    }

    @Tag("long")
    @Tag("alone")
    @Test
    void r2_aClientOfAFollower_doesNotFailOverToAHungLeader(@TempDir Path dir) throws Exception {
        try (EtcdProcess etcd = EtcdProcess.start(dir, 3, "--election-timeout=500", "--heartbeat-interval=50")) {
            EtcdProcess.Member leader = etcd.leader();
            HostPort follower = etcd.addresses().stream()
                    .filter(address -> !address.equals(leader.address()))
                    .findFirst()
                    .orElseThrow();
            try (EtcdClient client = new EtcdClient(at(follower, leader.address()))) {
                long revision = client.revision(keys.meta());

                leader.signal("STOP");

                assertThatThrownBy(() -> client.revision(keys.meta())).hasMessageContaining("leader changed");
                assertThat(client.revision(keys.meta())).isEqualTo(revision);
            }
        }
    }

    @Tag("long")
    @Tag("alone")
    @Test
    void r2_aProbeThatTimesOut_failsOverToAMemberThatResponds() throws IOException {
        try (ServerSocket hung = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                ServerSocket alsoHung = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                EtcdClient client = new EtcdClient(at(address(hung), address(alsoHung), intended))) {
            assertThatThrownBy(() -> client.revision(keys.meta())).hasMessageContaining("DEADLINE_EXCEEDED");

            assertThat(client.revision(keys.meta())).isPositive();
        }
    }

    @Test
    void r2_duringAnElection_failoversSkipAHungMember_untilItResponds() {
        EtcdEndpoints endpoints = new EtcdEndpoints(List.of(DOWN, stray, intended), name -> List.of(socket(name)));
        endpoints.resolve();
        MemberAddress hung = endpoints.all().get(0);
        MemberAddress last = endpoints.all().get(2);

        endpoints.foundDown(hung, EtcdException.of(Status.DEADLINE_EXCEEDED.asRuntimeException()));
        assertThat(endpoints.next(last)).isEqualTo(endpoints.all().get(1));

        endpoints.responded(hung, 1);
        assertThat(endpoints.next(last)).isEqualTo(hung);
    }

    private static HostPort address(ServerSocket socket) {
        return new HostPort(socket.getInetAddress().getHostAddress(), socket.getLocalPort());
    }

    @Tag("long")
    @Test
    void aNameWhoseAddressChanges_isResolvedAgain() {
        AtomicReference<HostPort> dns = new AtomicReference<>(DOWN);
        try (EtcdClient client = new EtcdClient(at(NAME), _ -> List.of(socket(dns.get())))) {
            assertThatThrownBy(() -> client.txn(createRegistry)).hasMessageContaining("UNAVAILABLE");
            dns.set(intended);
            await().ignoreExceptions().until(() -> client.txn(createRegistry).getSucceeded());
        }
    }
}

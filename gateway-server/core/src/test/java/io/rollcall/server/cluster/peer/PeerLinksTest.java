package io.rollcall.server.cluster.peer;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.rollcall.net.HostPort;
import io.rollcall.peer.HeartbeatOutcomes;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.forward.ForwardedHeartbeatService;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a peer gateway is reported as disconnected only after an established connection has closed. A refused
 * connection attempt does not prove that the peer has exited, because a firewall can refuse connections too.
 */
class PeerLinksTest implements PeerLinks.Peers {
    private static final PeerAddress CLOSED = new PeerAddress(new HostPort("127.0.0.1", 1), "spiffe-id", "b");

    private final List<PeerAddress> broken = new CopyOnWriteArrayList<>();
    private Set<PeerAddress> running = Set.of(CLOSED);

    @Test
    void aPeerThatWasNeverReached_isReportedAsUnresponsive_notAsDisconnected() {
        TestTicker ticker = new TestTicker();
        try (PeerLinks peers = new PeerLinks(
                this,
                to -> NettyChannelBuilder.forTarget(to.address().toString())
                        .usePlaintext()
                        .build(),
                ticker)) {
            for (int second = 0; second < 11; second++) {
                peers.checkPeers();
                assertThat(peers.unresponsiveFor(Duration.ofSeconds(10))).isEmpty();
                ticker.advance(Duration.ofSeconds(1));
            }
            assertThat(peers.unresponsiveFor(Duration.ofSeconds(10))).containsExactly("127.0.0.1:1");
            running = Set.of();
            peers.checkPeers();
            assertThat(peers.unresponsiveFor(Duration.ofSeconds(10))).isEmpty();
        }
        assertThat(broken).isEmpty();
    }

    /** A stream that fails before any reply may have reached another gateway, through a wrongly advertised address. */
    @Test
    void aClosedStream_isReportedAsADisconnect_onlyIfThePeerHadReplied() {
        try (PeerLinks peers = new PeerLinks(
                this,
                to -> NettyChannelBuilder.forTarget(to.address().toString())
                        .usePlaintext()
                        .build(),
                new TestTicker())) {
            NamespaceName alpha = new NamespaceName("alpha");
            peers.link(alpha).heartbeats().onError(Status.UNAVAILABLE.asException());
            assertThat(broken).isEmpty();

            HeartbeatForwarder answered = peers.link(alpha).heartbeats();
            answered.onNext(HeartbeatOutcomes.getDefaultInstance());
            answered.onError(Status.UNAVAILABLE.asException());
            assertThat(broken).containsExactly(CLOSED);
        }
    }

    @Test
    void t4_theReplyToAPing_reportsThePeersHandshakeBacklog() throws IOException {
        AtomicBoolean hasBacklog = new AtomicBoolean();
        Server peer = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new ForwardedHeartbeatService(null, null, null, hasBacklog::get, Runnable::run))
                .build()
                .start();
        NettyChannelBuilder channel =
                NettyChannelBuilder.forAddress("127.0.0.1", peer.getPort()).usePlaintext();
        try (PeerLinks peers = new PeerLinks(this, _ -> channel.build(), new TestTicker())) {
            for (boolean expected : List.of(true, false)) {
                hasBacklog.set(expected);
                await().until(() -> {
                    peers.checkPeers();
                    return peers.all().getFirst().heartbeats().hasHandshakeBacklog() == expected;
                });
            }
        } finally {
            peer.shutdownNow();
        }
    }

    @Override
    public Optional<PeerAddress> ownerOf(NamespaceName namespace) {
        return running.stream().findFirst();
    }

    @Override
    public Set<PeerAddress> others() {
        return running;
    }

    @Override
    public void onDisconnect(PeerAddress peer) {
        broken.add(peer);
    }
}

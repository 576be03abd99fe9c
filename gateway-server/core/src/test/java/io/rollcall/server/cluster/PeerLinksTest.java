package io.rollcall.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.NettyChannelBuilder;
import io.rollcall.net.HostPort;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A firewall that refuses connections looks like a process that is gone; only a connection that was open tells them apart. */
class PeerLinksTest implements PeerLinks.Membership {
    private static final PeerAddress CLOSED = new PeerAddress(new HostPort("127.0.0.1", 1), "b");

    private final List<PeerAddress> broken = new CopyOnWriteArrayList<>();
    private Set<PeerAddress> running = Set.of(CLOSED);

    @Test
    void aGatewayThatWasNeverReached_isReportedAsSilent_notAsGone() {
        TestTicker ticker = new TestTicker();
        try (PeerLinks peers = new PeerLinks(
                this,
                to -> NettyChannelBuilder.forTarget(to.address().toString())
                        .usePlaintext()
                        .build(),
                ticker::nanos)) {
            for (int second = 0; second < 11; second++) {
                peers.look();
                assertThat(peers.silentFor(Duration.ofSeconds(10))).isEmpty();
                ticker.advance(Duration.ofSeconds(1));
            }
            assertThat(peers.silentFor(Duration.ofSeconds(10))).containsExactly("127.0.0.1:1");
            running = Set.of();
            peers.look();
            assertThat(peers.silentFor(Duration.ofSeconds(10))).isEmpty();
        }
        assertThat(broken).isEmpty();
    }

    @Override
    public Optional<PeerAddress> of(NamespaceName namespace) {
        return running.stream().findFirst();
    }

    @Override
    public Set<PeerAddress> others() {
        return running;
    }

    @Override
    public void broke(PeerAddress peer) {
        broken.add(peer);
    }
}

package io.rollcall.server.access.https;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.access.https.PendingRequest.Stage;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.testing.TestTicker;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.io.ArrayByteBufferPool;
import org.eclipse.jetty.io.ByteArrayEndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.junit.jupiter.api.Test;

/** Tests which connections are evicted when a limit is exceeded, and when connections time out. */
class ConnectionLimiterTest {
    private static final ClientLimits LIMITS = new ClientLimits(
            10, 4, 2, Duration.ofSeconds(10), Duration.ofSeconds(75), Duration.ofSeconds(5), Duration.ofSeconds(30));

    private static final Requester ADMIN = Requester.administrator("admin");

    private final TestTicker ticker = new TestTicker();
    private final ConnectionLimiter connections = new ConnectionLimiter(LIMITS, ticker);

    private void advanceAndCheck(Duration time) {
        ticker.advance(time);
        connections.closeTimedOut();
    }

    /**
     * Opens a connection from {@code address}. First advances the clock by one millisecond, so that each connection has
     * a different age.
     */
    private Socket open(String address) throws NoSuchAlgorithmException {
        ticker.advance(Duration.ofMillis(1));
        Socket socket = new Socket(address);
        connections.onOpened(socket.connection);
        return socket;
    }

    private List<Socket> open(String address, int count) throws NoSuchAlgorithmException {
        List<Socket> opened = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            opened.add(open(address));
        }
        return opened;
    }

    private static List<Boolean> areOpen(List<Socket> sockets) {
        return sockets.stream().map(socket -> socket.isOpen).toList();
    }

    @Test
    void exceedingTheNetworkLimit_evictsItsOldestConnection() throws Exception {
        Socket other = open("192.0.2.2");
        List<Socket> sockets = open("192.0.2.1", 6);
        assertThat(areOpen(sockets)).containsExactly(false, false, true, true, true, true);
        assertThat(other.isOpen).isTrue();
    }

    /**
     * Verifies that the evicted connection comes from the network with the most connections, even if another network
     * has an older connection.
     */
    @Test
    void exceedingTheTotalLimit_evictsTheOldestOfTheBusiestNetwork() throws Exception {
        Socket single = open("192.0.2.1");
        List<Socket> four = open("192.0.2.2", 4);
        List<Socket> three = open("192.0.2.3", 3);
        open("192.0.2.4", 3);
        assertThat(single.isOpen).isTrue();
        assertThat(areOpen(four)).containsExactly(false, true, true, true);
        assertThat(areOpen(three)).containsOnly(true);
    }

    /**
     * Verifies that authenticated connections are exempt from eviction. This test's limits exempt at most two
     * connections, so a third is treated as unauthenticated.
     */
    @Test
    void trustedConnections_areNotEvicted_upToTheirLimit() throws Exception {
        List<Socket> signedIn = open("192.0.2.1", 3);
        for (Socket socket : signedIn) {
            connections.begin(socket.connection, new PendingRequest(ADMIN, ticker.read()));
        }
        open("192.0.2.1", 20);
        assertThat(areOpen(signedIn)).containsExactly(true, true, false);
    }

    /**
     * Verifies that pending requests count against the limits, and that a connection with many pending requests is
     * evicted before an older, idle connection.
     */
    @Test
    void pendingRequests_count_andConnectionsWithManyAreEvictedFirst() throws Exception {
        Socket quiet = open("192.0.2.1");
        Socket busy = open("192.0.2.1");
        for (int i = 0; i < 3; i++) {
            connections.begin(busy.connection, new PendingRequest(Requester.ANONYMOUS, ticker.read()));
        }
        assertThat(quiet.isOpen)
                .as("2 connections and 3 requests exceed the limit of 4, so the oldest connection is evicted")
                .isFalse();
        assertThat(busy.isOpen).isTrue();

        ConnectionLimiter largerLimiter = new ConnectionLimiter(
                new ClientLimits(
                        100,
                        20,
                        2,
                        LIMITS.firstRequestTimeout(),
                        LIMITS.nextRequestTimeout(),
                        LIMITS.bodyTimeout(),
                        LIMITS.responseTimeout()),
                ticker);
        Socket old = new Socket("192.0.2.1");
        largerLimiter.onOpened(old.connection);
        Socket young = new Socket("192.0.2.1");
        largerLimiter.onOpened(young.connection);
        ticker.advance(Duration.ofMillis(1));
        for (int i = 0; i < 19; i++) {
            largerLimiter.begin(young.connection, new PendingRequest(Requester.ANONYMOUS, ticker.read()));
        }
        assertThat(old.isOpen).isTrue();
        assertThat(young.isOpen).isFalse();
    }

    /**
     * Verifies that a connection is neither evicted nor timed out while the server is processing a request on that
     * connection.
     */
    @Test
    void connectionBeingServed_isKeptUntilItsResponseIsReady() throws Exception {
        Socket waiting = open("192.0.2.1");
        PendingRequest request = new PendingRequest(Requester.ANONYMOUS, ticker.read());
        connections.begin(waiting.connection, request);
        connections.enter(request, Stage.HANDLING);
        open("192.0.2.1", 20);
        advanceAndCheck(Duration.ofHours(1));
        assertThat(waiting.isOpen).isTrue();

        connections.enter(request, Stage.RESPONDING);
        open("192.0.2.1", 20);
        assertThat(waiting.isOpen).isFalse();
    }

    @Test
    void i4_connectionsWithManyRequests_cannotDisplaceAProbe_byKeepingTheServerBusy() throws Exception {
        Duration timeout = Duration.ofMinutes(1);
        ConnectionLimiter limiter =
                new ConnectionLimiter(new ClientLimits(100, 20, 2, timeout, timeout, timeout, timeout), ticker);
        Socket busy = new Socket("192.0.2.1");
        limiter.onOpened(busy.connection);
        for (int i = 0; i < 19; i++) {
            PendingRequest request = new PendingRequest(Requester.ANONYMOUS, ticker.read());
            limiter.begin(busy.connection, request);
            limiter.enter(request, Stage.HANDLING);
        }
        Socket probe = new Socket("192.0.2.1");
        limiter.onOpened(probe.connection);
        assertThat(areOpen(List.of(busy, probe))).containsExactly(false, true);
    }

    @Test
    void i4_aFloodFromManyNetworks_losesItsOldestConnections_andNotAProbe() throws Exception {
        Duration timeout = Duration.ofMinutes(1);
        ConnectionLimiter limiter =
                new ConnectionLimiter(new ClientLimits(100, 60, 2, timeout, timeout, timeout, timeout), ticker);
        List<Socket> sockets = new ArrayList<>();
        for (int host = 0; host < 100; host++) {
            sockets.add(new Socket("192.0.2." + host));
            limiter.onOpened(sockets.get(host).connection);
        }
        Socket probe = sockets.get(99);
        limiter.begin(probe.connection, new PendingRequest(Requester.PROBE, ticker.read()));
        assertThat(areOpen(List.of(sockets.getFirst(), probe))).containsExactly(false, true);
    }

    @Test
    void aCompletedRequest_makesItsConnectionTheLastToBeEvicted() throws Exception {
        List<Socket> sockets = open("192.0.2.1", 2);
        ticker.advance(Duration.ofMillis(1));
        PendingRequest request = new PendingRequest(Requester.ANONYMOUS, ticker.read());
        connections.end(
                connections.begin(sockets.getFirst().connection, request).orElseThrow(), request);
        open("192.0.2.1", 3);
        assertThat(areOpen(sockets)).containsExactly(true, false);
    }

    @Test
    void i4_oneTenant_cannotTakeAllTrustedConnections() throws Exception {
        List<Socket> sockets = open("192.0.2.1", 3);
        List<Requester> callers =
                List.of(Requester.in("alpha", "ann"), Requester.in("alpha", "abe"), Requester.in("beta", "bob"));
        for (int i = 0; i < 3; i++) {
            connections.begin(sockets.get(i).connection, new PendingRequest(callers.get(i), ticker.read()));
        }
        open("192.0.2.1", 20);
        assertThat(areOpen(sockets)).containsExactly(true, false, true);
    }

    @Test
    void i4_trustedConnection_withManyUnauthenticatedRequests_isEvicted() throws Exception {
        Socket socket = open("192.0.2.1");
        connections.begin(socket.connection, new PendingRequest(ADMIN, ticker.read()));
        for (int i = 0; i < 8; i++) {
            connections.begin(socket.connection, new PendingRequest(Requester.ANONYMOUS, ticker.read()));
        }
        assertThat(socket.isOpen).isTrue();
        connections.begin(socket.connection, new PendingRequest(Requester.ANONYMOUS, ticker.read()));
        assertThat(socket.isOpen).isFalse();
    }

    @Test
    void closedConnections_noLongerCount() throws Exception {
        for (int i = 0; i < 50; i++) {
            Socket socket = open("192.0.2.1");
            PendingRequest request = new PendingRequest(Requester.ANONYMOUS, ticker.read());
            ClientConnection client =
                    connections.begin(socket.connection, request).orElseThrow();
            connections.end(client, request);
            connections.onClosed(socket.connection);
            assertThat(socket.isOpen).isTrue();
        }
        assertThat(areOpen(open("192.0.2.1", 4))).containsOnly(true);
    }

    @Test
    void connectionWithoutARequest_timesOut() throws Exception {
        Socket idle = open("192.0.2.1");
        advanceAndCheck(Duration.ofSeconds(10));
        assertThat(idle.isOpen).isTrue();
        advanceAndCheck(Duration.ofSeconds(1));
        assertThat(idle.isOpen).isFalse();
        assertThat(connections.begin(idle.connection, new PendingRequest(Requester.ANONYMOUS, ticker.read())))
                .isEmpty();
    }

    @Test
    void incompleteBody_timesOut_evenForSignedInUsers_whoAloneEarnTimeWithBytes() throws Exception {
        Socket unauthenticated = open("192.0.2.2");
        Socket user = open("192.0.2.1");
        PendingRequest anonymous = new PendingRequest(Requester.ANONYMOUS, ticker.read());
        PendingRequest signedIn = new PendingRequest(ADMIN, ticker.read());
        AtomicBoolean isRefused = new AtomicBoolean();
        signedIn.onTooSlow(() -> isRefused.set(true));
        connections.begin(unauthenticated.connection, anonymous);
        connections.begin(user.connection, signedIn);
        anonymous.received(3 * ClientLimits.MIN_BODY_RATE);
        signedIn.received(3 * ClientLimits.MIN_BODY_RATE);

        advanceAndCheck(Duration.ofSeconds(8));
        assertThat(unauthenticated.isOpen).isFalse();
        assertThat(isRefused).isFalse();
        advanceAndCheck(Duration.ofSeconds(1));
        assertThat(isRefused).isTrue();
    }

    @Test
    void unreadResponse_timesOut_exceptForSignedInUsers() throws Exception {
        Socket anonymous = open("192.0.2.1");
        Socket signedIn = open("192.0.2.1");
        for (Socket socket : List.of(anonymous, signedIn)) {
            PendingRequest request =
                    new PendingRequest(socket == signedIn ? ADMIN : Requester.ANONYMOUS, ticker.read());
            connections.begin(socket.connection, request);
            connections.enter(request, Stage.RESPONDING);
        }
        advanceAndCheck(Duration.ofSeconds(31));
        assertThat(anonymous.isOpen).isFalse();
        assertThat(signedIn.isOpen).isTrue();
    }

    @Test
    void idleConnectionBetweenRequests_hasALongerTimeout() throws Exception {
        Socket socket = open("192.0.2.1");
        PendingRequest request = new PendingRequest(Requester.ANONYMOUS, ticker.read());
        connections.end(connections.begin(socket.connection, request).orElseThrow(), request);
        advanceAndCheck(Duration.ofSeconds(75));
        assertThat(socket.isOpen).isTrue();
        advanceAndCheck(Duration.ofSeconds(1));
        assertThat(socket.isOpen).isFalse();
    }

    /** A fake TLS connection that records whether it has been closed. */
    private static final class Socket {
        final SslConnection connection;
        boolean isOpen = true;

        Socket(String address) throws NoSuchAlgorithmException {
            ByteArrayEndPoint endPoint = new ByteArrayEndPoint() {
                @Override
                public SocketAddress getRemoteSocketAddress() {
                    return new InetSocketAddress(address, 4711);
                }

                @Override
                public void doClose() {
                    super.doClose();
                    isOpen = false;
                }
            };
            connection = new SslConnection(
                    new ArrayByteBufferPool(),
                    Runnable::run,
                    new SslContextFactory.Server(),
                    endPoint,
                    SSLContext.getDefault().createSSLEngine());
        }
    }
}

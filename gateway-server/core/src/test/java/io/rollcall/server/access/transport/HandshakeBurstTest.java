package io.rollcall.server.access.transport;

import static io.rollcall.server.testing.Eventually.await;
import static io.rollcall.server.testing.TestNodePort.LOOPS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.netty.util.concurrent.EventExecutor;
import io.rollcall.server.testing.EchoService;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Tests over real sockets that many unauthenticated clients cannot delay or keep out other clients. The tests check the
 * order in which an event loop does its work, so they do not depend on the machine's speed.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "clients connect from the loopback address 127.0.0.2")
class HandshakeBurstTest extends EndpointTestBase {
    private static final String ATTACKER = "127.0.0.2";
    private static final String BYSTANDER = "127.0.0.1";
    private static final int BURST_PER_LOOP = 100;

    /** Makes each failed handshake as expensive as a real one, so that few of them fit into a slice. */
    private static final Duration HANDSHAKE_COST = Duration.ofMillis(1);

    private final List<Socket> sockets = new ArrayList<>();
    private final CountDownLatch loopsReleased = new CountDownLatch(1);
    private TestNodePort port;

    private void start(Map<String, String> options) {
        port = new TestNodePort(certs, clock, new EchoService(), options);
    }

    @AfterEach
    void closeAll() throws IOException {
        loopsReleased.countDown();
        for (Socket socket : sockets) {
            socket.close();
        }
        port.close();
    }

    private Socket connect(String from, String data) throws IOException {
        Socket socket = new Socket(BYSTANDER, port.port(), InetAddress.getByName(from), 0);
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(data.getBytes(US_ASCII));
        return socket;
    }

    private void blockLoops() {
        for (EventExecutor loop : port.sockets.eventLoops().workers()) {
            loop.execute(() -> Uninterruptibles.awaitUninterruptibly(loopsReleased));
        }
    }

    private void awaitConnectionLimit() {
        await().until(() -> port.listener.events().contains("connection limit reached"));
    }

    /**
     * Lets a burst of sockets wait for the blocked loops, followed by one socket per loop from another address. Each
     * socket sends plaintext, so its handshake fails in its first step.
     */
    private void queueBurst() throws IOException {
        start(Map.of("max-connections", Integer.toString(LOOPS * (BURST_PER_LOOP + 1))));
        blockLoops();
        for (int i = 0; i < LOOPS * (BURST_PER_LOOP + 1); i++) {
            connect(i < LOOPS * BURST_PER_LOOP ? ATTACKER : BYSTANDER, "not a TLS record");
        }
        connect(ATTACKER, ""); // Once this socket is refused, all earlier ones have been accepted.
        awaitConnectionLimit();
    }

    @Test
    void i4_aClientAtAnotherAddress_doesNotWaitForABurst() throws IOException {
        queueBurst();
        Map<Thread, List<String>> clientsByLoop = new ConcurrentHashMap<>();
        port.listener.onHandshakeFailed(failure -> {
            Uninterruptibles.sleepUninterruptibly(HANDSHAKE_COST);
            clientsByLoop
                    .computeIfAbsent(Thread.currentThread(), _ -> new CopyOnWriteArrayList<>())
                    .add(failure.address().split(":")[0]);
        });

        loopsReleased.countDown();

        await().until(() -> clientsByLoop.values().stream().mapToInt(List::size).sum() == LOOPS * (BURST_PER_LOOP + 1));
        assertThat(clientsByLoop.values())
                .allSatisfy(clients -> assertThat(clients.indexOf(BYSTANDER)).isBetween(0, BURST_PER_LOOP / 2));
    }

    /** The input of all sockets arrives together, after gRPC has set them up, so one poll reports all of it. */
    @Test
    void i4_aLoop_pollsItsSocketsBetweenHandshakes_evenIfTheClientsDisconnect() throws IOException {
        start(Map.of());
        for (int i = 0; i < LOOPS * BURST_PER_LOOP; i++) {
            connect(ATTACKER, "");
        }
        for (int i = 0; i < LOOPS; i++) {
            assertThat(connect(ATTACKER, "not a TLS record").getInputStream().readAllBytes())
                    .isEmpty();
        }
        await().until(() -> plaintextFailures() == LOOPS);
        CompletableFuture<Long> handledBeforePoll = new CompletableFuture<>();
        port.listener.onHandshakeFailed(failure -> {
            if (failure.detail().contains("plaintext")) {
                Uninterruptibles.sleepUninterruptibly(HANDSHAKE_COST);
                port.sockets.eventLoops().whenCaughtUp().thenRun(() -> handledBeforePoll.complete(plaintextFailures()));
            }
        });
        blockLoops();
        for (Socket socket : sockets.subList(0, LOOPS * BURST_PER_LOOP)) {
            socket.getOutputStream().write("not a TLS record".getBytes(US_ASCII));
            socket.close();
        }

        loopsReleased.countDown();

        assertThat(handledBeforePoll.join()).isLessThan(LOOPS * BURST_PER_LOOP / 2);
    }

    private long plaintextFailures() {
        return port.listener.events().stream()
                .filter(event -> event.startsWith("handshake PLAINTEXT"))
                .count();
    }

    @Test
    void i4_idleSocketsAtTheConnectionLimit_makeWayForAnotherAddress_butNodesDoNot() throws IOException {
        start(Map.of("max-connections", "4"));
        GatewayServiceBlockingStub established = port.stub(node);
        established.heartbeat(HEARTBEAT);
        Socket oldest = connect(ATTACKER, "");
        for (int i = 0; i < 3; i++) {
            connect(ATTACKER, "");
        }
        awaitConnectionLimit();

        port.stub(beta.node(3)).heartbeat(HEARTBEAT);

        assertThat(oldest.getInputStream().read()).isEqualTo(-1);
        assertThat(connect(ATTACKER, "").getInputStream().read()).isEqualTo(-1);
        established.heartbeat(HEARTBEAT);
        assertThat(port.connections).as("no node had to reconnect").hasValue(2);
    }

    @Test
    void i4_behindALoadBalancer_theClientWithTheMostIdleSocketsMakesWay() throws IOException {
        start(Map.of("max-connections", "3", "proxy-protocol-from", ATTACKER));
        String header = "PROXY TCP4 %s 10.9.9.9 40000 8090\r\n";
        connect(ATTACKER, header.formatted("10.0.0.1"));
        connect(ATTACKER, header.formatted("10.0.0.1"));
        connect(ATTACKER, header.formatted("10.0.0.1"));

        // The gateway attributes a socket to its client only after it has read the header.
        await().until(() -> {
            connect(ATTACKER, header.formatted("10.0.0.2"));
            return port.listener.identities().stream()
                    .anyMatch(refused -> refused.address().startsWith("10.0.0.1:"));
        });
    }

    @Test
    void stalledHandshakes_doNotBlockTheirOwnAddressUntilTheyTimeOut() throws IOException {
        start(Map.of());
        for (int i = 0; i < LOOPS * HandshakeQueue.MAX_OPEN; i++) {
            connect(BYSTANDER, "");
        }

        assertThat(connect(BYSTANDER, "not a TLS record").getInputStream().readAllBytes())
                .isEmpty();
        assertThat(port.listener.events()).noneMatch(event -> event.startsWith("handshake TIMEOUT"));
    }

    /** The TLS library reports such an error only after it has written its alert, which needs an open socket. */
    @Test
    void theError_ofAClientThatDisconnectsBeforeItsTurn_isReported() throws IOException {
        start(Map.of());
        blockLoops();
        connect(BYSTANDER, "\026\003\001\000\005\001\140\000\000\000").close(); // declares a 6 MB ClientHello

        loopsReleased.countDown();

        await().until(() -> !port.listener.events().isEmpty());
        assertThat(port.listener.events()).singleElement().asString().startsWith("handshake MESSAGE_TOO_LARGE");
    }

    @Test
    void socketsThatDisconnectInABacklog_getNoHandshake_andFreeTheirPlaces() throws IOException {
        queueBurst();
        for (Socket socket : sockets) {
            socket.close();
        }
        loopsReleased.countDown();
        port.sockets.eventLoops().whenCaughtUp().join();
        await().until(() -> !port.sockets.eventLoops().hasHandshakeBacklog());
        port.stub(node).heartbeat(HEARTBEAT);

        assertThat(port.listener.events()).hasSizeLessThan(LOOPS * BURST_PER_LOOP / 2);
        assertThat(port.sockets.shedHandshakes()).isZero();
        for (int i = 0; i < LOOPS * BURST_PER_LOOP / 2; i++) {
            connect(ATTACKER, "");
        }
        port.stub(beta.node(3)).heartbeat(HEARTBEAT);
        assertThat(port.listener.events()).containsOnlyOnce("connection limit reached");
    }

    @Test
    void socketsThatStillWait_areClosedWithThePort() throws IOException {
        queueBurst();
        port.listener.onHandshakeFailed(_ -> Uninterruptibles.sleepUninterruptibly(HANDSHAKE_COST));
        loopsReleased.countDown();

        port.close();

        for (Socket socket : sockets) {
            try {
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            } catch (SocketException reset) {
                assertThat(reset).hasMessageContaining("reset"); // Closing a socket with unread input resets it.
            }
        }
    }
}

package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.javalin.Javalin;
import io.rollcall.net.Network;
import io.rollcall.server.access.https.ClientLimits;
import io.rollcall.server.access.https.HttpsConnector;
import io.rollcall.server.access.https.HttpsServer;
import io.rollcall.server.access.https.PemIdentity;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.ssl.SniX509ExtendedKeyManager.SniSelector;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that unauthenticated clients take turns by network (I4). The work for one network blocks until the test releases
 * it, so no result depends on speed. PROXY headers supply the addresses.
 */
@Tag("e2e")
class BusyNetworkTest {
    private static final String BUSY = "192.0.2.1";
    private static final String OTHER = "192.0.2.2";
    private static final int THREADS_PER_NETWORK = 34;
    private static final int SERVER_THREADS = 48;

    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final AtomicInteger received = new AtomicInteger();
    private final AtomicInteger handled = new AtomicInteger();
    private final AtomicInteger completed = new AtomicInteger();
    private final List<Socket> sockets = new ArrayList<>();
    private Certificates certificates;
    private SslContextFactory.Server tls;
    private Javalin server;

    @BeforeEach
    void configure(@TempDir Path directory) throws Exception {
        certificates = Certificates.writeTo(directory, "EC");
        tls = HttpsConnector.tls(PemIdentity.read(certificates.chain(), certificates.key()));
        server = Javalin.create(config -> {
            new HttpsServer("localhost", 0, List.of(Network.parse("127.0.0.1")), tls, HttpVersion.HTTP_1_1)
                    .configure(config, 0, this::count, ClientLimits.defaults(), new TestTicker());
            config.jetty.threadPool = new QueuedThreadPool(SERVER_THREADS);
            config.routes.get("/", ctx -> ctx.result("ok"));
            config.routes.get("/blocking", _ -> block());
        });
    }

    private Requester count(Request request) {
        Request.addCompletionListener(request, _ -> completed.incrementAndGet());
        received.incrementAndGet();
        return Requester.ANONYMOUS;
    }

    private void block() {
        handled.incrementAndGet();
        release.join();
    }

    @AfterEach
    void stop() throws IOException {
        release.complete(true);
        for (Socket socket : sockets) {
            socket.close();
        }
        server.stop();
    }

    @Test
    void i4_requestsOfOneNetwork_doNotDelayAnother_andAreDroppedWithTheirConnections() throws IOException {
        server.start();
        for (int i = 0; i < THREADS_PER_NETWORK; i++) {
            get(BUSY, "/blocking");
        }
        await().until(() -> handled.get() == THREADS_PER_NETWORK);
        for (int i = THREADS_PER_NETWORK; i < SERVER_THREADS; i++) {
            Socket impatient = get(BUSY, "/blocking");
            impatient.shutdownOutput();
        }
        Socket patient = get(BUSY, "/");
        await().until(() -> received.get() == SERVER_THREADS + 1);
        send(patient, "GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");

        assertServed(get(OTHER, "/"));

        release.complete(true);
        assertServed(patient);
        assertThat(patient.getInputStream())
                .asString(ISO_8859_1)
                .as("the pipelined request")
                .contains("HTTP/1.1 200");
        await().until(() -> completed.get() == received.get());
        assertThat(handled).hasValue(THREADS_PER_NETWORK);
    }

    @Test
    void i4_aWaitingRequest_leavesTheQueue_whenTheServerClosesItsConnection() throws IOException {
        server.start();
        for (int i = 0; i <= THREADS_PER_NETWORK; i++) {
            get(BUSY, "/blocking");
        }
        await().until(() -> handled.get() == THREADS_PER_NETWORK && received.get() > THREADS_PER_NETWORK);

        server.jettyServer().server().getConnectors()[0].getConnectedEndPoints().forEach(EndPoint::close);

        await().until(() -> completed.get() == 1);
    }

    @Test
    void i4_handshakesOfOneNetwork_doNotDelayAnother() throws IOException {
        tls.setSniRequired(true); // Makes Jetty call the selector for every ClientHello.
        tls.setSNISelector((_, _, session, _, _) -> {
            if (BUSY.equals(session.getPeerHost())) {
                block();
            }
            return SniSelector.DELEGATE;
        });
        server.start();
        SSLEngine client = certificates.tls().createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(32 << 10);
        client.wrap(ByteBuffer.allocate(0), hello);
        for (int i = 0; i < 2 * SERVER_THREADS; i++) {
            connect(BUSY).getOutputStream().write(hello.array(), 0, hello.position());
        }
        await().until(() -> handled.get() > 0);

        assertServed(get(OTHER, "/"));
    }

    private static void assertServed(Socket socket) throws IOException {
        String status = "HTTP/1.1 200";
        assertThat(socket.getInputStream().readNBytes(status.length()))
                .asString(ISO_8859_1)
                .isEqualTo(status);
    }

    private Socket get(String address, String path) throws IOException {
        Socket socket =
                certificates.tls().getSocketFactory().createSocket(connect(address), "localhost", server.port(), true);
        sockets.add(socket); // The garbage collector may close a TLS socket that is no longer referenced.
        send(socket, "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
        return socket;
    }

    private Socket connect(String address) throws IOException {
        Socket socket = new Socket("localhost", server.port());
        sockets.add(socket);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(Math.toIntExact(Waiting.TIMEOUT.toMillis()));
        send(socket, "PROXY TCP4 " + address + " 127.0.0.1 " + socket.getLocalPort() + " 443\r\n");
        return socket;
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }
}

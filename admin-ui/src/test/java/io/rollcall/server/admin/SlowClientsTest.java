package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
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
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Tests that no server thread blocks on a slow client. The tests use more slow clients than the server has threads, and
 * freeze the clock so that no timeout can free a blocked thread. A separate system test checks the same behavior
 * against a complete gateway with a real clock.
 */
@Tag("e2e")
class SlowClientsTest {
    private static final int THREADS = 10;
    private static final int CLIENTS = THREADS + 2;
    private static final int MAX_BODY = 100_000;
    private static final String INCOMPLETE_POST =
            "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + MAX_BODY + "\r\n";

    // HTTP/2 frame types, flags and settings (RFC 9113, section 6).
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final String ZERO_WINDOW = "\0\4\0\0\0\0";

    // Each constant below is an HPACK-encoded header block (RFC 7541, appendix A) for a request to https://localhost/.
    private static final String GET = "\u0082\u0087\u0084\1\11localhost";
    private static final String POST = "\u0083\u0087\u0084\1\11localhost";

    private final TestTicker ticker = new TestTicker();
    private final AtomicInteger handled = new AtomicInteger();
    private final AtomicInteger completed = new AtomicInteger();
    private final List<Socket> sockets = new ArrayList<>();
    private Certificates certificates;
    private Javalin server;
    private volatile Requester caller = Requester.ANONYMOUS;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        certificates = Certificates.writeTo(directory, "EC");
        SslContextFactory.Server tls = HttpsConnector.tls(PemIdentity.read(certificates.chain(), certificates.key()));
        server = Javalin.create(config -> {
                    new HttpsServer("localhost", 0, List.of(Network.parse("127.0.0.1")), tls, HttpVersion.HTTP_2)
                            .configure(
                                    config,
                                    MAX_BODY,
                                    request -> {
                                        Request.addCompletionListener(request, _ -> completed.incrementAndGet());
                                        return caller;
                                    },
                                    ClientLimits.defaults(),
                                    ticker);
                    config.jetty.threadPool = new QueuedThreadPool(THREADS, THREADS);
                    config.routes.post("/", ctx -> ctx.result(ctx.body()));
                    config.routes.get("/", ctx -> {
                        handled.incrementAndGet();
                        ctx.result("x".repeat(200_000));
                    });
                })
                .start();
        assertThat(server.jettyServer().server().getThreadPool())
                .isInstanceOfSatisfying(
                        QueuedThreadPool.class,
                        pool -> assertThat(pool.getMaxThreads()).isEqualTo(THREADS));
        ServerConnector connector =
                (ServerConnector) server.jettyServer().server().getConnectors()[0];
        assertThat(Duration.ofMillis(connector.getIdleTimeout()))
                .as("Jetty's idle timeout must not cut short the time allowed between requests")
                .isGreaterThan(ClientLimits.defaults().nextRequestTimeout());
        // Disable Jetty's idle timeout. It uses the real clock, so it could free a blocked thread and hide a failure.
        connector.setIdleTimeout(0);
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        server.stop();
    }

    @Test
    void idleSocketsAndIncompleteBodies_blockNoThread() throws IOException {
        for (int i = 0; i < CLIENTS; i++) {
            connect();
            beginPost();
        }
        assertAnotherClientIsServed();
    }

    @Test
    void streamsThatNeverEnd_blockNoThread() throws IOException {
        Socket socket = connectHttp2("");
        for (int stream = 1; stream < 2 * CLIENTS; stream += 2) {
            sendFrame(socket, HEADERS, END_HEADERS, stream, POST);
            sendFrame(socket, DATA, 0, stream, "x");
        }
        sendFrame(socket, HEADERS, END_HEADERS | END_STREAM, 2 * CLIENTS + 1, GET);
        await().until(() -> handled.get() == 1);
        assertAnotherClientIsServed();
    }

    @Test
    void unreadResponses_blockNoThread() throws IOException {
        Socket socket = connectHttp2(ZERO_WINDOW);
        for (int stream = 1; stream < 2 * CLIENTS; stream += 2) {
            sendFrame(socket, HEADERS, END_HEADERS | END_STREAM, stream, GET);
        }
        await().until(() -> handled.get() == CLIENTS);
        assertAnotherClientIsServed();
    }

    @Test
    void aSlowBody_isDisconnectedAtItsDeadline_althoughBytesStillArrive() throws IOException {
        Socket socket = beginPost();
        ticker.advance(ClientLimits.defaults().bodyTimeout());
        send(socket, "x");
        assertAnotherClientIsServed();
        ticker.advance(Duration.ofSeconds(1));
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void anAuthenticatedBody_mayTakeLonger_ifItKeepsTheMinimumRate() throws IOException {
        caller = Requester.administrator("admin");
        Socket socket = beginPost();
        send(socket, "x".repeat(MAX_BODY - 2));
        Socket stalled = beginPost();
        assertAnotherClientIsServed();

        ticker.advance(ClientLimits.defaults().bodyTimeout().plusSeconds(2));

        assertThat(stalled.getInputStream().readAllBytes())
                .asString(ISO_8859_1)
                .startsWith("HTTP/1.1 408")
                .contains("more slowly than 32 KiB per second");
        send(socket, "x");
        assertThat(socket.getInputStream().readNBytes(12)).asString(ISO_8859_1).isEqualTo("HTTP/1.1 200");
    }

    @Test
    void anAuthenticatedStream_thatStalls_isAnsweredOverHttp2() throws IOException {
        caller = Requester.administrator("admin");
        Socket socket = connectHttp2("");
        sendFrame(socket, HEADERS, END_HEADERS, 1, POST);
        sendFrame(socket, DATA, 0, 1, "x");

        await().until(() -> {
            ticker.advance(Duration.ofSeconds(1));
            return completed.get() == 1;
        });

        StringBuilder received = new StringBuilder();
        while (!received.toString().contains("more slowly than")) {
            int next = socket.getInputStream().read();
            assertThat(next).as(received.toString()).isNotNegative();
            received.append((char) next);
        }
    }

    @Test
    void anIncompleteProxyHeader_isDisconnectedAtTheDeadlineForTheFirstRequest() throws IOException {
        Socket socket = connect();
        send(socket, "PROXY TCP4 ");
        assertAnotherClientIsServed();
        socket.setSoTimeout(100);
        // Advance the clock repeatedly, because the deadline starts only when the server has read the bytes.
        await().ignoreExceptionsInstanceOf(SocketTimeoutException.class).until(() -> {
            ticker.advance(ClientLimits.defaults().firstRequestTimeout());
            return socket.getInputStream().read() == -1;
        });
    }

    @Test
    void aBodyThatTimesOut_logsNoStackTrace() throws IOException {
        Logger jetty = (Logger) LoggerFactory.getLogger("org.eclipse.jetty");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        jetty.addAppender(log);
        try {
            beginPost();
            ticker.advance(ClientLimits.defaults().bodyTimeout().plusSeconds(1));
            await().until(() -> completed.get() == 1);

            assertThat(log.list).noneMatch(event -> event.getThrowableProxy() != null);
        } finally {
            jetty.detachAppender(log);
        }
    }

    private void assertAnotherClientIsServed() throws IOException {
        assertThat(new RawHttpClient(certificates, server.port())
                        .request("GET", "/")
                        .status())
                .isEqualTo(200);
    }

    /** Starts a POST whose body never completes, and returns once the server has begun to read the body. */
    private Socket beginPost() throws IOException {
        Socket socket = connectTls("http/1.1");
        send(socket, INCOMPLETE_POST + "Expect: 100-continue\r\n\r\n");
        String interim = "HTTP/1.1 100 Continue\r\n\r\n";
        assertThat(socket.getInputStream().readNBytes(interim.length()))
                .asString(ISO_8859_1)
                .isEqualTo(interim);
        send(socket, "x");
        return socket;
    }

    private Socket connectHttp2(String settings) throws IOException {
        Socket socket = connectTls("h2");
        send(socket, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        sendFrame(socket, SETTINGS, 0, 0, settings);
        return socket;
    }

    private Socket connectTls(String protocol) throws IOException {
        SSLSocket socket = (SSLSocket)
                certificates.tls().getSocketFactory().createSocket(connect(), "localhost", server.port(), true);
        sockets.add(socket); // The garbage collector may close a TLS socket that is no longer referenced.
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {protocol});
        socket.setSSLParameters(parameters);
        return socket;
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket("localhost", server.port());
        sockets.add(socket);
        socket.setSoTimeout(Math.toIntExact(Waiting.TIMEOUT.toMillis()));
        return socket;
    }

    private static void sendFrame(Socket socket, int type, int flags, int stream, String payload) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(9)
                .putInt(payload.length() << 8 | type)
                .put((byte) flags)
                .putInt(stream);
        send(socket, new String(header.array(), ISO_8859_1) + payload);
    }

    private static void send(Socket socket, String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
    }
}

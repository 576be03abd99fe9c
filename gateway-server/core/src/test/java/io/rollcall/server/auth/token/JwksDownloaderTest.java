package io.rollcall.server.auth.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests JWKS downloads against a real HTTP server. */
// Run each test on a separate thread, because a timeout cannot interrupt a blocked socket read.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JwksDownloaderTest {
    private static final String KEYS = "{\"keys\":[]}";

    private final ScheduledExecutorService watchdog = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService handlers = Executors.newCachedThreadPool();
    private final CountDownLatch testFinished = new CountDownLatch(1);
    private final JwksDownloader downloader = withTimeout(Duration.ofSeconds(30));
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress("localhost", 0), 0);
        server.setExecutor(handlers);
        server.start();
    }

    @AfterEach
    void stop() {
        testFinished.countDown();
        server.stop(0);
        handlers.shutdownNow();
        watchdog.shutdownNow();
    }

    private JwksDownloader withTimeout(Duration deadline) {
        return new JwksDownloader(deadline, watchdog, handlers, ServerTrust.JVM_DEFAULT);
    }

    private URL endpoint(String path, HttpHandler handler) throws IOException {
        server.createContext(path, handler);
        return URI.create("http://localhost:" + server.getAddress().getPort() + path)
                .toURL();
    }

    private static HttpHandler responding(int status, byte[] body) {
        return exchange -> {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        };
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void theResponseBody_isReturned() throws Exception {
        assertThat(downloader
                        .retrieveResource(endpoint("/keys", responding(200, bytes(KEYS))))
                        .getContent())
                .isEqualTo(KEYS);
    }

    @Test
    void anErrorStatus_failsTheDownload() throws Exception {
        URL broken = endpoint("/broken", responding(500, bytes(KEYS)));
        assertThatThrownBy(() -> downloader.retrieveResource(broken)).hasMessage("HTTP status 500");
    }

    @Test
    void aRedirect_isNotFollowed() throws Exception {
        URL elsewhere = endpoint("/elsewhere", responding(200, bytes(KEYS)));
        URL moved = endpoint("/moved", exchange -> {
            exchange.getResponseHeaders().set("Location", elsewhere.toString());
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
        assertThatThrownBy(() -> downloader.retrieveResource(moved)).hasMessage("HTTP status 302");
    }

    @Test
    void anOversizedResponse_isRefused() throws Exception {
        URL large = endpoint("/large", responding(200, new byte[300 << 10]));
        assertThatThrownBy(() -> downloader.retrieveResource(large)).hasMessage("the response exceeds 262144 bytes");
    }

    @Test
    void aSlowResponse_isAbortedAtTheDeadline() throws Exception {
        URL drip = endpoint("/drip", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            drip(exchange.getResponseBody());
        });
        assertThatThrownBy(() -> withTimeout(Duration.ofSeconds(1)).retrieveResource(drip))
                .hasMessage("timed out after 1 s");
    }

    /**
     * Verifies that a download times out even if connecting takes longer than the deadline, for example because DNS is
     * slow. The downloader tries to disconnect at the deadline, but that has no effect while there is no connection
     * yet.
     */
    @Test
    void aConnectionEstablishedAfterTheDeadline_isNotRead() throws Exception {
        CountDownLatch deadlinePassed = new CountDownLatch(1);
        assertTimesOut(new FakeConnection() {
            @Override
            public void connect() throws IOException {
                wait(deadlinePassed);
            }

            @Override
            public void disconnect() {
                deadlinePassed.countDown();
            }

            @Override
            public int getResponseCode() throws IOException {
                wait(testFinished); // The response headers never arrive.
                return 200;
            }
        });
    }

    /**
     * Verifies that a download times out even if disconnecting has no effect. This can happen with a real connection:
     * while bytes keep arriving, the reading thread holds the stream's lock, which blocks the thread that tries to
     * disconnect.
     */
    @Test
    void aStreamThatIgnoresDisconnects_stillTimesOut() throws Exception {
        assertTimesOut(new FakeConnection());
    }

    /** The thread that detects deadlines runs the timers of all tenants, so it must not wait for a slow server. */
    @Test
    void i4_aBlockedDisconnect_doesNotBlockTheSharedTimer() throws Exception {
        Thread reader = Thread.currentThread();
        assertTimesOut(new FakeConnection() {
            @Override
            public void disconnect() {
                if (!Thread.currentThread().equals(reader)) {
                    Uninterruptibles.awaitUninterruptibly(testFinished);
                }
            }
        });
        assertThat(watchdog.submit(() -> {})).succeedsWithin(Duration.ofSeconds(30));
    }

    private void assertTimesOut(FakeConnection connection) throws Exception {
        URL slow = new URL(null, "http://localhost/keys", new URLStreamHandler() {
            @Override
            protected URLConnection openConnection(URL address) {
                return connection;
            }
        });
        assertThatThrownBy(() -> withTimeout(Duration.ofSeconds(1)).retrieveResource(slow))
                .hasMessage("timed out after 1 s");
    }

    /** A connection that returns one byte every 100 ms and ignores disconnects. */
    private class FakeConnection extends HttpURLConnection {
        FakeConnection() throws IOException {
            super(URI.create("http://localhost/keys").toURL());
        }

        void wait(CountDownLatch latch) throws IOException {
            try {
                latch.await();
            } catch (InterruptedException e) {
                throw new InterruptedIOException();
            }
        }

        @Override
        public void connect() throws IOException {}

        @Override
        public void disconnect() {}

        @Override
        public int getResponseCode() throws IOException {
            return 200;
        }

        @Override
        public InputStream getInputStream() {
            return new InputStream() {
                @Override
                public int read() throws IOException {
                    try {
                        return testFinished.await(100, TimeUnit.MILLISECONDS) ? -1 : ' ';
                    } catch (InterruptedException e) {
                        throw new InterruptedIOException();
                    }
                }

                @Override
                public int read(byte[] into, int from, int length) throws IOException {
                    int next = read();
                    into[from] = (byte) next;
                    return next < 0 ? -1 : 1;
                }
            };
        }

        @Override
        public boolean usingProxy() {
            return false;
        }
    }

    private void drip(OutputStream body) {
        try {
            while (!testFinished.await(200, TimeUnit.MILLISECONDS)) {
                body.write('x');
                body.flush();
            }
        } catch (IOException | InterruptedException e) {
            testFinished.countDown(); // The client has disconnected.
        }
    }
}

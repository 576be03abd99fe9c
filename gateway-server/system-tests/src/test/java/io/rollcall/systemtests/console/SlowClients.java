package io.rollcall.systemtests.console;

import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a Slowloris attack on the console: unauthenticated clients send request bodies that never complete, or open
 * sockets and send nothing. Each client reconnects whenever the console disconnects it, until this object is
 * closed.
 */
final class SlowClients implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int THREADS = 16;
    private static final int BODY_BYTES = 10_000;

    private final RunningGateway gateway;
    private final ExecutorService executor = Executors.newFixedThreadPool(THREADS);
    private final AtomicInteger connectionCount = new AtomicInteger();
    private volatile boolean closed;

    /** Starts the clients, and returns after each client has made its first connection attempt. */
    SlowClients(RunningGateway gateway, List<String> addresses, int slowPosts, int idleSockets) throws Exception {
        this.gateway = gateway;
        List<List<SlowClient>> batches = new ArrayList<>();
        for (int thread = 0; thread < THREADS; thread++) {
            batches.add(new ArrayList<>());
        }
        for (int i = 0; i < slowPosts + idleSockets; i++) {
            String sourceAddress = addresses.get(i % addresses.size());
            batches.get(i % THREADS).add(i < slowPosts ? new SlowPost(sourceAddress) : new IdleSocket(sourceAddress));
        }
        List<java.util.concurrent.Future<?>> firstAttempts = new ArrayList<>();
        for (List<SlowClient> batch : batches) {
            firstAttempts.add(executor.submit(() -> batch.forEach(SlowClient::connectOrKeepAlive)));
        }
        for (java.util.concurrent.Future<?> attempt : firstAttempts) {
            attempt.get();
        }
        batches.forEach(batch -> executor.execute(() -> keepConnected(batch)));
    }

    /** Returns the number of connections opened so far, including reconnects. */
    int connectionCount() {
        return connectionCount.get();
    }

    private void keepConnected(List<SlowClient> batch) {
        try {
            while (!closed) {
                batch.forEach(SlowClient::connectOrKeepAlive);
                TimeUnit.MILLISECONDS.sleep(500);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            batch.forEach(SlowClient::disconnect);
        }
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        executor.shutdown();
        if (!executor.awaitTermination(60, TimeUnit.SECONDS)) {
            throw new AssertionError("the slow clients did not stop within 60 s");
        }
    }

    private interface SlowClient {
        /**
         * Connects if this client is not connected. Otherwise, does only what is needed to keep the connection open.
         */
        void connectOrKeepAlive();

        void disconnect();
    }

    private final class SlowPost implements SlowClient {
        private final String sourceAddress;
        private @Nullable RawHttps connection;

        SlowPost(String sourceAddress) {
            this.sourceAddress = sourceAddress;
        }

        @Override
        public void connectOrKeepAlive() {
            try {
                if (connection == null) {
                    connection = RawHttps.connect(gateway, sourceAddress, TIMEOUT);
                    connection.send(RawHttps.signInHeaders(BODY_BYTES));
                    connectionCount.incrementAndGet();
                } else {
                    connection.send("x");
                }
            } catch (IOException rejected) {
                disconnect();
            } catch (GeneralSecurityException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void disconnect() {
            try (RawHttps _ = connection) {
                connection = null;
            } catch (IOException alreadyClosed) {
                connection = null;
            }
        }
    }

    private final class IdleSocket implements SlowClient {
        private final String sourceAddress;
        private @Nullable SocketChannel socket;

        IdleSocket(String sourceAddress) {
            this.sourceAddress = sourceAddress;
        }

        @Override
        public void connectOrKeepAlive() {
            try {
                if (socket == null) {
                    socket = SocketChannel.open().bind(new InetSocketAddress(sourceAddress, 0));
                    socket.socket()
                            .connect(
                                    new InetSocketAddress(
                                            "127.0.0.1",
                                            URI.create(gateway.consoleUrl()).getPort()),
                                    Math.toIntExact(TIMEOUT.toMillis()));
                    socket.configureBlocking(false);
                    connectionCount.incrementAndGet();
                } else if (socket.read(ByteBuffer.allocate(1)) < 0) {
                    disconnect();
                }
            } catch (IOException rejected) {
                disconnect();
            }
        }

        @Override
        public void disconnect() {
            try (SocketChannel _ = socket) {
                socket = null;
            } catch (IOException alreadyClosed) {
                socket = null;
            }
        }
    }
}

package io.rollcall.systemtests.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/** A TCP proxy for a local server. A test can close the proxy or its connections while the server keeps running. */
public final class Relay implements AutoCloseable {
    private volatile IntSupplier serverPort;
    private final ChunkHook hook;
    private final ServerSocket listening = new ServerSocket();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();

    /**
     * A hook that runs before each chunk of data is forwarded, in either direction. The hook may block to delay the
     * data.
     */
    public interface ChunkHook {
        void beforeChunk() throws InterruptedException;
    }

    public Relay(int serverPort) throws IOException {
        this(serverPort, () -> {});
    }

    public Relay(int serverPort, ChunkHook hook) throws IOException {
        this.serverPort = () -> serverPort;
        this.hook = hook;
        listening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        start("relay " + listening.getLocalPort(), this::accept);
    }

    private static void start(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Forwards new connections to another port, and closes the open ones. */
    public void redirect(int port) {
        serverPort = () -> port;
        closeConnections();
    }

    /** Forwards new connections to the ports in turn, as a round-robin load balancer does. */
    public void alternate(int... ports) {
        AtomicInteger turn = new AtomicInteger();
        serverPort = () -> ports[turn.getAndIncrement() % ports.length];
    }

    public String target() {
        return "localhost:" + listening.getLocalPort();
    }

    /** Returns the number of connections that are currently open through the relay. */
    public int connections() {
        return open.size() / 2;
    }

    /** Returns the total number of connections that the relay has forwarded. */
    public int accepted() {
        return accepted.get();
    }

    private void accept() {
        try {
            while (true) {
                connect(listening.accept());
            }
        } catch (IOException _) {
            closeConnections(); // accept() fails once the relay has been closed.
        }
    }

    private void connect(Socket client) throws IOException {
        Socket server;
        try {
            server = new Socket(InetAddress.getLoopbackAddress(), serverPort.getAsInt());
        } catch (IOException _) {
            client.close(); // The server refused the connection.
            return;
        }
        open.add(client);
        open.add(server);
        accepted.incrementAndGet();
        start("relay to the server", () -> forward(client, server));
        start("relay to the client", () -> forward(server, client));
    }

    private void forward(Socket from, Socket to) {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] chunk = new byte[1 << 16];
            for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
                hook.beforeChunk();
                out.write(chunk, 0, length);
            }
        } catch (IOException _) {
            // One side disconnected. Closing both sockets propagates the disconnect to the other side.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            open.remove(from);
            open.remove(to);
        }
    }

    /** Closes the open connections. New connections are still accepted. */
    public void closeConnections() {
        for (Socket socket : open) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new AssertionError("cannot close a relayed connection", e);
            }
        }
    }

    /** Stops accepting connections and closes the open ones. */
    @Override
    public void close() throws IOException {
        listening.close();
        closeConnections();
    }
}

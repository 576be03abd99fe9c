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

/** Another address of a server on this machine, which can go away while the server stays. */
public final class Relay implements AutoCloseable {
    private final int serverPort;
    private final Gate gate;
    private final ServerSocket listening = new ServerSocket();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();

    /** Is asked before each piece of data that passes, in either direction. */
    public interface Gate {
        void beforePiece() throws InterruptedException;
    }

    public Relay(int serverPort) throws IOException {
        this(serverPort, () -> {});
    }

    public Relay(int serverPort, Gate gate) throws IOException {
        this.serverPort = serverPort;
        this.gate = gate;
        listening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        start("relay " + listening.getLocalPort(), this::accept);
    }

    private static void start(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    public String target() {
        return "localhost:" + listening.getLocalPort();
    }

    /** Returns how many connections go through it. */
    public int connections() {
        return open.size() / 2;
    }

    /** Returns how many connections it has forwarded since it started. */
    public int accepted() {
        return accepted.get();
    }

    private void accept() {
        try {
            while (true) {
                connect(listening.accept());
            }
        } catch (IOException e) {
            hangUp(); // closed
        }
    }

    private void connect(Socket client) throws IOException {
        Socket server;
        try {
            server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        } catch (IOException e) {
            client.close(); // as the server refuses it
            return;
        }
        open.add(client);
        open.add(server);
        accepted.incrementAndGet();
        start("relay to the server", () -> pass(client, server));
        start("relay to the client", () -> pass(server, client));
    }

    private void pass(Socket from, Socket to) {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] piece = new byte[1 << 16];
            for (int length = in.read(piece); length >= 0; length = in.read(piece)) {
                gate.beforePiece();
                out.write(piece, 0, length);
            }
        } catch (IOException e) {
            // One of the two has hung up, which is all that the other needs to see.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            open.remove(from);
            open.remove(to);
        }
    }

    /** Ends the open connections; new ones are taken. */
    public void hangUp() {
        for (Socket socket : open) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new AssertionError("cannot hang up", e);
            }
        }
    }

    /** Refuses connections from now on, and ends the open ones. */
    @Override
    public void close() throws IOException {
        listening.close();
        hangUp();
    }
}

package io.rollcall.server.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;

/**
 * Reserves TCP ports for servers that start later, or that restart on the same port. Thread-safe.
 *
 * <p>A port that was found by binding to port 0 can go to another socket as soon as it is released. These ports are
 * therefore below the kernel's ephemeral range. Test processes divide them into blocks, and a process owns a block
 * while it listens on the block's first port. {@code reserve_ports} in the Python tests follows the same rule.
 */
public final class TestPorts {
    // The range avoids 10080, which Chromium refuses, and the default ports of MongoDB and torchrun.
    private static final int FIRST_PORT = 11_000;
    private static final int END_PORT = 27_000;
    private static final int BLOCK_SIZE = 100;
    private static final TestPorts OF_THIS_PROCESS = new TestPorts();

    private final List<ServerSocket> claims = new ArrayList<>(); // The JDK closes sockets that become unreachable.
    private final Queue<Integer> unused = new ArrayDeque<>();

    TestPorts() {}

    /** Returns a free port that no other test receives until this JVM exits. */
    public static int reserve() {
        try {
            return OF_THIS_PROCESS.next();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized int next() throws IOException {
        while (true) {
            if (unused.isEmpty()) {
                claimBlock();
            }
            int port = unused.remove();
            if (isFree(port)) {
                return port;
            }
        }
    }

    private void claimBlock() throws IOException {
        for (int first = FIRST_PORT; first < END_PORT; first += BLOCK_SIZE) {
            if (tryClaim(first)) {
                IntStream.range(first + 1, first + BLOCK_SIZE).forEach(unused::add);
                return;
            }
        }
        throw new BindException("all blocks of test ports are taken, " + claims.size() + " of them by this process");
    }

    private boolean tryClaim(int port) throws IOException {
        try {
            claims.add(new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1")));
            return true;
        } catch (BindException taken) {
            return false;
        }
    }

    private static boolean isFree(int port) throws IOException {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(port));
            return true;
        } catch (BindException taken) {
            return false;
        }
    }
}

package io.rollcall.bench;

import com.google.protobuf.ByteString;
import io.grpc.netty.GrpcSslContexts;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.io.EOFException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/**
 * A program that opens many connections to a gateway at the same time, from the loopback address {@value #SOURCE}. It
 * prepares all ClientHello messages in advance, so that they arrive as fast as they would from many machines. It prints
 * an empty line when the burst starts. When the burst is over, it prints the number of connections that the gateway has
 * answered.
 */
final class HandshakeBurst {
    private static final String SOURCE = "127.0.0.2";
    private static final int FIRST_PORT = 10_000;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int BUFFER_BYTES = 32 << 10;

    /** The kinds of bursts. */
    enum Kind {
        /** Complete handshakes with a node's certificate. */
        AUTHENTICATED(3_000),
        /**
         * Incomplete handshakes, in which all clients send the same ClientHello. Each client disconnects when the
         * gateway has answered.
         */
        UNAUTHENTICATED(16_000);

        final int connections;

        Kind(int connections) {
            this.connections = connections;
        }
    }

    private record Client(SSLEngine engine, ByteString hello) {}

    private HandshakeBurst() {}

    /** @param arguments the certificate directory, the gateway's port, and the name of a {@link Kind} */
    public static void main(String[] arguments) throws IOException {
        Kind kind = Kind.valueOf(arguments[2]);
        List<Client> clients = prepare(Path.of(arguments[0]), kind);
        List<Socket> sockets = bind(kind.connections);
        InetSocketAddress gateway =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[1]));
        Selector selector = Selector.open();
        System.out.println();
        for (int i = 0; i < clients.size(); i++) {
            sockets.get(i).connect(gateway);
            clients.get(i).hello.writeTo(sockets.get(i).getOutputStream());
            sockets.get(i).getChannel().configureBlocking(false).register(selector, SelectionKey.OP_READ, i);
        }
        int answered = 0;
        int waiting = clients.size();
        // Read the replies in the order in which they arrive. An overloaded gateway answers the newest connections
        // first. If this loop went through the connections from oldest to newest, it would block on an old one and
        // leave the new handshakes unfinished, so the gateway would consider those clients stalled.
        while (waiting > 0 && selector.select(TIMEOUT_MILLIS) > 0) {
            for (SelectionKey ready : selector.selectedKeys()) {
                ready.cancel(); // The next select() removes the canceled key from selectedKeys().
                ready.channel().configureBlocking(true);
                int i = (Integer) ready.attachment();
                answered += isAnswered(kind, clients.get(i).engine, sockets.get(i)) ? 1 : 0;
                waiting--;
            }
        }
        System.out.println(answered);
    }

    private static List<Client> prepare(Path certs, Kind kind) throws SSLException {
        Path node = certs.resolve(Nodes.NAMESPACE).resolve("node-1");
        SslContext tls = GrpcSslContexts.forClient()
                .trustManager(certs.resolve("gateway/ca.pem").toFile())
                .keyManager(
                        node.resolve("cert.pem").toFile(),
                        node.resolve("key.pem").toFile())
                .build();
        List<Client> clients = new ArrayList<>();
        while (clients.size() < kind.connections) {
            if (kind == Kind.AUTHENTICATED || clients.isEmpty()) {
                SSLEngine engine = tls.newEngine(ByteBufAllocator.DEFAULT, "localhost", 0);
                clients.add(new Client(engine, output(engine)));
            } else {
                clients.add(clients.getFirst());
            }
        }
        return clients;
    }

    /** Binds sockets to consecutive free ports. Letting Linux choose 16,000 ports would take over ten seconds. */
    private static List<Socket> bind(int count) throws IOException {
        InetAddress source = InetAddress.getAllByName(SOURCE)[0];
        List<Socket> sockets = new ArrayList<>();
        for (int port = FIRST_PORT; sockets.size() < count; port++) {
            Socket socket = SocketChannel.open().socket();
            socket.setSoLinger(true, 0); // Otherwise, the port would stay in use after the socket closes.
            socket.setSoTimeout(TIMEOUT_MILLIS);
            try {
                socket.bind(new InetSocketAddress(source, port));
                sockets.add(socket);
            } catch (BindException inUse) {
                socket.close();
            }
        }
        return sockets;
    }

    /** Waits for the gateway's answer. Returns false if the gateway closes the connection instead. */
    private static boolean isAnswered(Kind kind, SSLEngine engine, Socket socket) {
        try {
            if (kind == Kind.AUTHENTICATED) {
                finishHandshake(engine, socket);
                return true;
            }
            try (socket) {
                return socket.getInputStream().read() >= 0;
            }
        } catch (IOException closed) {
            return false;
        }
    }

    private static void finishHandshake(SSLEngine engine, Socket socket) throws IOException {
        ByteBuffer input = ByteBuffer.allocate(BUFFER_BYTES).flip();
        ByteBuffer plaintext = ByteBuffer.allocate(BUFFER_BYTES);
        while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
            switch (engine.getHandshakeStatus()) {
                case NEED_WRAP -> output(engine).writeTo(socket.getOutputStream());
                case NEED_TASK -> engine.getDelegatedTask().run();
                default -> {
                    if (engine.unwrap(input, plaintext).getStatus() == Status.BUFFER_UNDERFLOW) {
                        readMore(socket, input);
                    }
                }
            }
        }
    }

    private static void readMore(Socket socket, ByteBuffer input) throws IOException {
        if (Channels.newChannel(socket.getInputStream()).read(input.compact()) < 0) {
            throw new EOFException();
        }
        input.flip();
    }

    private static ByteString output(SSLEngine engine) throws SSLException {
        ByteBuffer output = ByteBuffer.allocate(BUFFER_BYTES);
        engine.wrap(ByteBuffer.allocate(0), output);
        return ByteString.copyFrom(output.flip());
    }
}

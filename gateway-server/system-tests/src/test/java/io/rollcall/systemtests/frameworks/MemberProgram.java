package io.rollcall.systemtests.frameworks;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.systemtests.harness.ClientResources;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardSocketOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/**
 * A member in a process of its own, which {@link MemberProcesses} starts. It prints what it waits for, and once it is
 * ready, it executes the commands on its standard input and confirms each.
 */
final class MemberProgram implements ClientInterceptor {
    private volatile boolean isSilent;

    /** Who listens at the member's port, on all interfaces. */
    enum Server {
        NONE,
        OWN,
        CHILD
    }

    /** The arguments are the gateway's address, the credentials directory, the host, the port and the server. */
    public static void main(String[] args) throws Exception {
        int port = Integer.parseInt(args[3]);
        Server server = Server.valueOf(args[4]);
        if (server == Server.CHILD) {
            ChildServer.start(port);
        }
        MemberProgram program = new MemberProgram();
        try (ServerSocket _ = server == Server.OWN ? listen(port) : null;
                GatewayClient client = GatewayClient.builder()
                        .target(args[0])
                        .credentials(NodeCredentials.fromDirectory(Path.of(args[1])))
                        .intercept(program)
                        .build()) {
            SessionListener listener = SessionListener.onEnd(reason -> IO.println("ended: " + reason));
            becomeReady(client.join(NodeDescription.of(args[2], port), listener));
            program.obey(client);
        }
    }

    /** Listens on all interfaces, and lets other sockets do the same. */
    static ServerSocket listen(int port) throws IOException {
        ServerSocket server = new ServerSocket();
        server.setOption(StandardSocketOptions.SO_REUSEPORT, true);
        server.bind(new InetSocketAddress(port), 1_000);
        return server;
    }

    private static void becomeReady(ClusterMember member) throws InterruptedException {
        while (true) {
            try {
                ClusterStart start = member.awaitStart(Duration.ofMillis(200));
                member.reportReady(start);
                IO.println("ready in epoch " + start.epoch());
                return;
            } catch (TimeoutException e) {
                IO.println(e.getMessage());
            }
        }
    }

    private void obey(GatewayClient client) {
        for (String command = IO.readln(); command != null && !command.equals("exit"); command = IO.readln()) {
            switch (command) {
                case "silence" -> isSilent = true;
                case "close" -> client.close();
                case "threads" -> IO.println("running: " + ClientResources.threads());
                default -> throw new IllegalArgumentException(command);
            }
            IO.println("done: " + command);
        }
    }

    /** A silent member drops its heartbeats, so it neither renews its lease nor learns that the lease has expired. */
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void sendMessage(Q message) {
                if (message instanceof RegisterNodeRequest registration) {
                    IO.println("registers its process: " + registration.hasProcess());
                }
                if (!(isSilent && message instanceof HeartbeatRequest)) {
                    super.sendMessage(message);
                }
            }
        };
    }

    /** A server that outlives the member that has started it. */
    static final class ChildServer {
        private ChildServer() {}

        static void start(int port) throws IOException {
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            String classPath = System.getProperty("java.class.path");
            Process child =
                    new ProcessBuilder(List.of(java, "-cp", classPath, ChildServer.class.getName(), "" + port)).start();
            IO.println(child.inputReader().readLine());
        }

        public static void main(String[] args) throws Exception {
            try (ServerSocket _ = listen(Integer.parseInt(args[0]))) {
                IO.println("child server " + ProcessHandle.current().pid());
                Thread.sleep(Duration.ofMinutes(5));
            }
        }
    }
}

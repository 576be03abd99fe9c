import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.WatchListener;
import io.rollcall.v1.HeartbeatResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Scanner;
import java.util.stream.IntStream;

/**
 * The Java nodes of restarts.py. The class Fleet in deployment.py describes the input and output. This file is compiled
 * against the client of each build, so it uses only the public API.
 */
public final class Fleet {
    private static final int NODES_PER_WATCHER = 10;

    public static void main(String[] arguments) throws IOException {
        List<String> lines = Files.readAllLines(Path.of(arguments[0]));
        List<Node> nodes = IntStream.range(0, lines.size())
                .parallel()
                .mapToObj(number -> {
                    String[] fields = lines.get(number).split(" ", 2);
                    return new Node(fields[0], Path.of(fields[1]), number % NODES_PER_WATCHER == 0);
                })
                .toList();
        for (Scanner input = new Scanner(System.in); input.hasNextLong(); ) {
            long since = input.nextLong();
            long back = nodes.stream().filter(node -> node.isBackSince(since)).count();
            long expired = nodes.stream().filter(node -> node.expiredAt > since).count();
            System.out.println(back + " " + expired);
        }
    }

    private static final class Node implements ClientInterceptor, WatchListener {
        private volatile boolean isWatchDown;
        private volatile long acknowledgedAt;
        private volatile long expiredAt;

        Node(String targets, Path credentials, boolean watches) {
            GatewayClient client = GatewayClient.builder()
                    .targets(List.of(targets.split(",")))
                    .serverName("localhost")
                    .credentials(NodeCredentials.fromDirectory(credentials))
                    .intercept(this)
                    .build();
            client.register(NodeDescription.of(targets.split(":")[0], 7000));
            if (watches) {
                client.watch(this);
            }
        }

        boolean isBackSince(long time) {
            return acknowledgedAt > time && !isWatchDown;
        }

        @Override
        public void viewChanged(ClusterView view) {}

        @Override
        public void outage(GatewayException cause) {
            isWatchDown = true;
        }

        @Override
        public void recovered() {
            isWatchDown = false;
        }

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(recordAcknowledgments(listener), headers);
                }
            };
        }

        private <R> ClientCall.Listener<R> recordAcknowledgments(ClientCall.Listener<R> listener) {
            return new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(R message) {
                    if (message instanceof HeartbeatResponse reply) {
                        if (reply.getStatus().equals("acknowledged")) {
                            acknowledgedAt = System.nanoTime();
                        } else {
                            expiredAt = System.nanoTime();
                        }
                    }
                    super.onMessage(message);
                }
            };
        }
    }
}

package io.rollcall.systemtests.frameworks;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Scanner;

/**
 * A program that takes part in several runs: {@code LoopingNode CREDENTIALS PORT RUN...}. In each, it prints a line when
 * it is ready, and reads for how many milliseconds it stays. It repeats the run's name in its metadata, so that the check
 * of its peers does not depend on the field under test.
 */
final class LoopingNode {
    private static final Scanner INPUT = new Scanner(System.in, StandardCharsets.UTF_8);

    private LoopingNode() {}

    public static void main(String[] arguments) throws Exception {
        int port = Integer.parseInt(arguments[1]);
        try (ServerSocket _ = new ServerSocket(port, 100, InetAddress.getByName("127.0.0.1"));
                GatewayClient client = GatewayClient.builder()
                        .credentials(NodeCredentials.fromDirectory(Path.of(arguments[0])))
                        .build()) {
            for (String run : List.of(arguments).subList(2, arguments.length)) {
                takePart(client, port, run);
            }
        }
    }

    private static void takePart(GatewayClient client, int port, String run) throws InterruptedException {
        NodeDescription node = NodeDescription.of("127.0.0.1", port).run(run).metadata(Map.of("experiment", run));
        try (ClusterMember member = client.join(node)) {
            member.watch(view -> checkPeers(view.allNodes().values(), run));
            ClusterStart start = member.awaitStart();
            checkPeers(start.members(), run);
            member.reportReady(start);
            System.out.println("ready " + run + (start.bootstrap() ? " bootstrapped " : " joined ") + start.epoch());
            Thread.sleep(INPUT.nextInt());
        }
    }

    private static void checkPeers(Collection<Node> nodes, String run) {
        nodes.stream()
                .filter(node -> !run.equals(node.metadata().get("experiment")))
                .forEach(node -> System.out.println("wrong peer " + node + " in " + run));
    }
}

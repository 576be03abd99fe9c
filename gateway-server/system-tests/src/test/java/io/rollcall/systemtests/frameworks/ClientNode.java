package io.rollcall.systemtests.frameworks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.ClusterView;
import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.client.SessionListener;
import io.rollcall.systemtests.harness.DiscoveryNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * A program that uses the Java client: {@code ClientNode API TARGET CREDENTIALS}. It reads lines of the form {@code TAG
 * COMMAND [ARGUMENT]}, and prints {@code TAG REPLY} for each. It exits if the client throws an exception.
 */
final class ClientNode implements SessionListener {
    /** How a node uses its client. Only {@code client_node.py} supports {@link #AIO}. */
    enum Api {
        REGISTER,
        JOIN,
        AIO,
        LEGACY
    }

    private final Api api;
    private final GatewayClient client;
    private final DiscoveryNode legacy;
    private final AtomicInteger lostLeases = new AtomicInteger();
    private NodeSession session;
    private ClusterWatch watch;
    private ClusterMember member;
    private long epoch;

    private ClientNode(Api api, GatewayClient client) {
        this.api = api;
        this.client = client;
        legacy = new DiscoveryNode(client);
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> settings = Map.of("targets", arguments[1], "credentials", arguments[2]);
        try (GatewayClient client =
                GatewayClient.builder().settings(settings::get).build()) {
            ClientNode node = new ClientNode(Api.valueOf(arguments[0]), client);
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ", -1);
                System.out.println(words[0] + " " + node.execute(words[1], words[words.length - 1]));
            }
        }
    }

    @Override
    public void leaseLost() {
        lostLeases.incrementAndGet();
    }

    private String execute(String command, String argument) throws Exception {
        return switch (command) {
            case "start" -> start(description(argument)) ? "bootstraps" : "joins";
            case "view" -> view();
            case "state" -> state();
            default -> {
                change(command, argument);
                yield "done";
            }
        };
    }

    private boolean start(NodeDescription description) throws Exception {
        if (api == Api.JOIN) {
            member = client.join(description, this);
            ClusterStart start = member.awaitStart();
            member.reportReady(start);
            epoch = start.epoch();
            return start.bootstrap();
        }
        session = api == Api.LEGACY ? legacy.joinCluster(description, this) : client.register(description, this);
        watch = client.watch();
        epoch = session.registration().epoch();
        return session.registration().bootstrap();
    }

    private void change(String command, String argument) {
        switch (api + " " + command) {
            case "REGISTER update", "LEGACY update" -> session.update(description(argument));
            case "JOIN update" -> member.update(description(argument));
            case "JOIN ready" -> member.setReady(Boolean.parseBoolean(argument));
            case "JOIN lead" -> member.reportLeader(member.nodeId(), OptionalLong.of(1));
            case "LEGACY lead" -> legacy.reportLeader(session.nodeId(), OptionalLong.of(1));
            default -> throw new IllegalArgumentException(api + " does not support " + command);
        }
    }

    private String view() {
        Optional<ClusterView> latest = api == Api.JOIN ? member.view() : watch.view();
        return latest.map(
                        view -> describe(view.nodes().values(), view.leaderId().orElse(0)))
                .orElse("none");
    }

    private String state() {
        return (api == Api.JOIN ? member.state() : session.state()) + " epoch=" + epoch + " lost-leases=" + lostLeases;
    }

    private static NodeDescription description(String version) {
        return NodeDescription.of("127.0.0.1", 5000).metadata(Map.of("version", version));
    }

    /** Returns a text such as {@code members=1:ready:CUT,2:unready:CUT leader=1}. The leader 0 stands for none. */
    static String describe(Collection<Node> nodes, int leaderId) {
        return nodes.stream()
                .map(node -> node.id()
                        + (node.joining() || node.unready() ? ":unready:" : ":ready:")
                        + node.metadata().get("version"))
                .sorted()
                .collect(Collectors.joining(",", "members=", " leader=" + leaderId));
    }
}

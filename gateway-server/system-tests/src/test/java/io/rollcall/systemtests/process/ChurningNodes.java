package io.rollcall.systemtests.process;

import io.rollcall.client.NodeDescription;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A constant number of nodes in the namespaces "alpha" and "beta", which are continually replaced. Each node has its
 * own connection, and joins with a new certificate and token. Not thread-safe.
 */
final class ChurningNodes implements AutoCloseable {
    /** One in this many nodes also watches its namespace. The number is odd, so both namespaces have watchers. */
    private static final int WATCHER_RATIO = 99;
    /** After this many joins, one additional node registers and disconnects without leaving, like a crashed node. */
    private static final int CRASH_RATIO = 11;

    /** Longer than a node runs, and short enough for the gateway's token cache to reach a steady state early. */
    private static final Duration TOKEN_LIFETIME = Duration.ofMinutes(8);

    private final RunningGateway gateway;
    private final Path directory;
    private final int size;
    private final List<DevNamespace> namespaces;
    private final Deque<MemberNode> running = new ArrayDeque<>();
    private int joins;
    private int lostSessions;

    /** Starts {@code size} nodes, whose credentials are written to {@code directory}. */
    ChurningNodes(RunningGateway gateway, Path directory, int size) throws IOException, InterruptedException {
        this.gateway = gateway;
        this.directory = directory;
        this.size = size;
        namespaces = List.of(gateway.certs().namespace("alpha"), gateway.certs().namespace("beta"));
        while (running.size() < size) {
            join();
        }
    }

    /** Replaces the oldest nodes for the given time, at the given rate or as fast as the machine allows. */
    void churn(Duration duration, int perSecond) throws IOException, InterruptedException {
        long start = System.nanoTime();
        for (long step = 1; System.nanoTime() - start < duration.toNanos(); step++) {
            leave();
            join();
            TimeUnit.NANOSECONDS.sleep(start + TimeUnit.SECONDS.toNanos(step) / perSecond - System.nanoTime());
        }
    }

    int joins() {
        return joins;
    }

    /** Returns how often the nodes that have left had to register again while they were running. */
    int lostSessions() {
        return lostSessions;
    }

    private void join() throws IOException, InterruptedException {
        DevNamespace namespace = namespaces.get(joins % namespaces.size());
        int id = 1 + joins % size;
        MemberNode node = new MemberNode(
                List.of(gateway.target()), issue(namespace, id), NodeDescription.of(NodeCalls.address(id), 5000));
        running.add(node);
        joins++;
        if (joins % WATCHER_RATIO == 0) {
            node.client().watch();
        }
        if (joins % CRASH_RATIO == 0) {
            crash(namespace, size + id);
        }
    }

    private void leave() {
        MemberNode node = running.remove();
        lostSessions += node.registrations().size() - 1;
        node.close();
    }

    private void crash(DevNamespace namespace, int id) throws IOException, InterruptedException {
        try (MemberChannel channel = new MemberChannel(gateway, mint(namespace, id))) {
            NodeCalls.register(channel, id, joins);
        }
    }

    private static DevCredentials mint(DevNamespace namespace, int id) {
        Credential credential = namespace.issuer().certificate(namespace.nodeSpec(id));
        TokenSpec token = namespace
                .tokens()
                .specFor(credential.certificate())
                .expiresAt(Instant.now().plus(TOKEN_LIFETIME));
        return new DevCredentials(credential, namespace.tokens().token(token));
    }

    private Path issue(DevNamespace namespace, int id) throws IOException {
        DevCredentials credentials = mint(namespace, id);
        Path files = Files.createDirectories(directory.resolve("node-" + id));
        Files.writeString(files.resolve("cert.pem"), credentials.credential().certificatePem());
        Files.writeString(files.resolve("key.pem"), credentials.credential().keyPem());
        Files.writeString(files.resolve("token.jwt"), credentials.token());
        Files.writeString(
                files.resolve("ca.pem"), Files.readString(gateway.certs().dir().resolve("gateway/ca.pem")));
        return files;
    }

    @Override
    public void close() {
        running.forEach(MemberNode::close);
    }
}

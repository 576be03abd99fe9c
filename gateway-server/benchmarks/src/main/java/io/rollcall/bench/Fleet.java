package io.rollcall.bench;

import io.rollcall.bench.HeartbeatStream.ReplyCheck;
import io.rollcall.v1.HeartbeatResponse;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** Nodes that are registered with a gateway or with etcd, and that send their heartbeats on streams. */
final class Fleet implements Closeable {
    private final Nodes nodes;
    private final String method;
    private final Load.Requests heartbeats;
    private final ReplyCheck check;

    private Fleet(Nodes nodes, String method, Load.Requests heartbeats, ReplyCheck check) {
        this.nodes = nodes;
        this.method = method;
        this.heartbeats = heartbeats;
        this.check = check;
    }

    static Fleet registerWithGateway(Path certs, String namespace, int count, int port)
            throws IOException, InterruptedException {
        Nodes nodes = new Nodes(count, id -> Channels.open(certs, namespace, id, port));
        nodes.register();
        return ofGateway(nodes);
    }

    /** @param nodes nodes that the caller registers */
    static Fleet ofGateway(Nodes nodes) {
        return new Fleet(nodes, HeartbeatBenchmark.KEEP_ALIVE, Nodes::heartbeat, Fleet::isAcknowledgment);
    }

    static Fleet registerWithEtcd(Path certs, String namespace, int count, int port)
            throws IOException, InterruptedException {
        Nodes nodes = new Nodes(count, id -> Channels.openWithoutToken(certs, namespace, id, port));
        return new Fleet(nodes, Etcd.KEEP_ALIVE, Etcd.registerAll(nodes), EtcdCalls::isRenewed);
    }

    private static boolean isAcknowledgment(byte[] reply) throws IOException {
        return HeartbeatResponse.parseFrom(reply).getStatus().equals("acknowledged");
    }

    int size() {
        return nodes.channels().size();
    }

    /** Opens a stream for the node with the given zero-based index. The node connects first if it has to. */
    HeartbeatStream openStream(int node) {
        return new HeartbeatStream(nodes.channels().get(node), method, heartbeats.of(node), check);
    }

    /** Closes a node's connection once its streams have closed. */
    void disconnect(int node) {
        nodes.channels().get(node).enterIdle();
    }

    @Override
    public void close() {
        nodes.close();
    }
}

/**
 * The client library: how a node joins its cluster by a gateway, and stays.
 *
 * <p><b>1. Connect.</b> A client is one caller: the node, or the operator, whom its certificate names. The files are read
 * again when they change, so a renewal needs no restart.
 *
 * <pre>{@code
 * GatewayClient client = GatewayClient.builder()
 *         .targets(List.of("gateway-1.example:8090", "gateway-2.example:8090")) // addresses of one registry
 *         .credentials(NodeCredentials.fromDirectory(Path.of("/etc/node/rollcall")))
 *         .build();
 * }</pre>
 *
 * <p><b>2. Register.</b> One node of the cluster is told to found it; the others join those it is given. The session sends
 * heartbeats and registers again by itself.
 *
 * <pre>{@code
 * GatewayClient client = GatewayClient.builder().build();
 * NodeSession session = client.register(NodeDescription.of("10.0.0.7", 5000).capabilities("raft"));
 * if (session.isBootstrap()) {
 *     session.reportLeader(session.nodeId(), OptionalLong.of(1)); // after your own election
 * } else {
 *     List<Node> peers = session.members(); // join these
 *     session.joined();
 * }
 * }</pre>
 *
 * <p><b>3. Listen.</b> A {@link io.rollcall.client.SessionListener} hears what becomes of the node's registration, a {@link
 * io.rollcall.client.WatchListener} what becomes of the cluster. When another process registers as this node, it has to
 * stop acting as it.
 *
 * <pre>{@code
 * GatewayClient client = GatewayClient.builder().build();
 * client.register(NodeDescription.of("10.0.0.7", 5000), new SessionListener() {
 *     public void replaced() {
 *         System.exit(1);
 *     }
 * });
 * ClusterWatch watch = client.watch(new WatchListener() {
 *     public void nodeJoined(Node node) {
 *         System.out.println(node.host() + ":" + node.port() + " is a peer now");
 *     }
 *
 *     public void nodeLeft(Node node) {
 *         System.out.println("node " + node.id() + " is none any more");
 *     }
 * });
 * }</pre>
 *
 * <p><b>4. Survive an outage.</b> Without a gateway the cluster goes on with what it knows: {@link
 * io.rollcall.client.ClusterWatch#view} keeps the last view, {@link io.rollcall.client.ClusterWatch#age} says how old it
 * is, and {@link io.rollcall.client.NodeSession#disconnectedSince} how long the gateway has been away. A {@link
 * io.rollcall.client.GatewayException} names what to mend.
 *
 * <p><b>5. Leave.</b> Closing the client removes the node. {@link io.rollcall.client.testing.FakeGateway} stands in for a
 * gateway in your tests.
 *
 * <p>Inside, from the caller to the gateway:
 *
 * <pre>
 *   GatewayClient ──► RetryingCalls ──► ChannelPool ──► ServerChannel (one address) ──► gateway
 *        │              │            └─ Dialer: TLS from PEM files, replaced when they change
 *        │              └─ BearerToken: the token file, read again when it changes
 *        └─ register ──► NodeSession ──► SessionLoop (step by step, on SharedThreads: beat, register again, end)
 * </pre>
 */
@NullMarked
package io.rollcall.client;

import org.jspecify.annotations.NullMarked;

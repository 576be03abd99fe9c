/**
 * The Java client library, which registers a node with a Rollcall gateway and keeps it registered.
 *
 * <p><b>1. Connect.</b> A client acts as one identity: the node, operator or reader in the client's certificate.
 * The credential files are reloaded when they change, so renewing a certificate or token does not require a restart.
 *
 * <pre>{@code
 * GatewayClient client = GatewayClient.builder()
 *         .targets(List.of("gateway-1.example:8090", "gateway-2.example:8090")) // both serve the same registry
 *         .credentials(NodeCredentials.fromDirectory(Path.of("/etc/node/rollcall")))
 *         .build();
 * }</pre>
 *
 * <p>With a join token, the client obtains its credentials and the gateways' addresses, and renews the credentials:
 *
 * <pre>{@code
 * GatewayClient client = GatewayClient.builder().build(); // uses ROLLCALL_JOIN_TOKEN
 * }</pre>
 *
 * <p><b>2. Join.</b> The gateway chooses one node to create the cluster, and the other nodes join the members that are
 * ready. {@link io.rollcall.client.ClusterMember} shows the steps. A node that only needs to be listed registers
 * instead. In both cases, the client sends heartbeats and registers again automatically.
 *
 * <pre>{@code
 * GatewayClient client = GatewayClient.builder().build();
 * ClusterMember member = client.join(NodeDescription.of("10.0.0.7", 5000));
 * member.start(start -> System.out.println(start.bootstrap() ? "create the cluster" : "join " + start.members()));
 * }</pre>
 *
 * <p><b>3. Listen.</b> A {@link io.rollcall.client.SessionListener} receives events about this node's registration, and
 * a {@link io.rollcall.client.WatchListener} receives events about the cluster. If another process registers with the
 * same node id, this process must stop acting as that node.
 *
 * <pre>{@code
 * GatewayClient client = GatewayClient.builder().build();
 * ClusterMember member = client.join(NodeDescription.of("10.0.0.7", 5000), new SessionListener() {
 *     public void replaced() {
 *         System.exit(1);
 *     }
 * });
 * member.watch(view -> System.out.println(view.readyMembers().stream().map(Node::address).toList()));
 * }</pre>
 *
 * <p><b>4. Survive an outage.</b> While no gateway is reachable, the cluster keeps running with its last known state.
 * {@link io.rollcall.client.ClusterWatch#view} returns that state, {@link io.rollcall.client.ClusterWatch#age} returns
 * its age, and {@link io.rollcall.client.NodeSession#disconnectedSince} returns the time at which the outage began. The
 * message of a {@link io.rollcall.client.GatewayException} explains what to fix.
 *
 * <p><b>5. Leave.</b> Closing the client deregisters the node. In your tests, use
 * {@code FakeGateway}, from {@code rollcall-client-testing}, instead of a real gateway.
 *
 * <p><b>Artifacts.</b> {@code rollcall-client-shaded} contains relocated copies of gRPC, Netty and protobuf, whereas
 * {@code rollcall-client} depends on gRPC 1.86, Netty 4.2 and protobuf 4.37. Both are the module
 * {@code io.rollcall.client}. To use a framework's adapter with {@code rollcall-client}, exclude the shaded client from
 * your dependency on the adapter.
 *
 * <p><b>Compatibility.</b> The public types of this package are the API. The {@code internal} packages are not.
 * A later release may add components to the records that the client returns, so their constructors are not API.
 */
@NullMarked
package io.rollcall.client;

import org.jspecify.annotations.NullMarked;

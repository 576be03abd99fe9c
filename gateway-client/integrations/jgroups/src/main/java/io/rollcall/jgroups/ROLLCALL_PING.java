package io.rollcall.jgroups;

import io.rollcall.client.ClusterStart;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.Node;
import io.rollcall.client.internal.credentials.PeerTlsSetting;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.Version;
import org.jgroups.View;
import org.jgroups.annotations.MBean;
import org.jgroups.annotations.Property;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.BasicTCP;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.PingData;
import org.jgroups.protocols.PingHeader;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.Protocol;
import org.jgroups.util.NameCache;
import org.jgroups.util.Responses;
import org.jspecify.annotations.Nullable;

/**
 * Discovers members through a Rollcall gateway, and lets only the namespace's bootstrap node create the cluster.
 *
 * <pre>{@code
 * <io.rollcall.jgroups.ROLLCALL_PING credentials="/etc/rollcall" targets="gateway.example.org:8090"/>
 * }</pre>
 *
 * <p>Put the values in double quotes. JGroups 5.5.7 has its own XML parser, which silently gives an attribute in single
 * quotes the value of the next one in double quotes. It does not decode entities either, so pass a value with special
 * characters as a system property.
 *
 * <p>{@code JChannel.connect} blocks until the node has created or joined the cluster, or until its thread is
 * interrupted. The channel is disconnected when the node's epoch ends, or when the node is replaced or removed.
 * With {@code exit_jvm="true"}, the JVM then exits with code 1.
 */
@MBean(description = "Discovery through a Rollcall gateway")
public final class ROLLCALL_PING extends Discovery {
    /** Identifies this protocol's headers on the wire, so it must never change. */
    private static final short PROTOCOL_ID = 2090;

    private static final long MIN_WAIT_MILLIS = 100;
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    static {
        ClassConfigurator.addProtocol(PROTOCOL_ID, ROLLCALL_PING.class);
    }

    @Property(description = "The directory with the node's Rollcall credentials")
    private @Nullable String credentials;

    @Property(description = "The gateway addresses, separated by commas. Optional for an enrolled node.")
    private @Nullable String targets;

    @Property(name = "server_name", description = "The name to expect in the gateway's certificate")
    private @Nullable String serverName;

    @Property(name = "kubernetes_token_file", description = "The file with the pod's service account token")
    private @Nullable String kubernetesToken;

    @Property(name = "exit_jvm", description = "Whether the JVM exits with code 1 when the node must leave its cluster")
    private boolean exitJvm;

    /**
     * The value of {@code peer_tls}. It is a string, because JGroups would read a mistyped boolean as false, and would
     * silently turn TLS off.
     */
    @Property(name = "peer_tls", description = "Whether members use mutual TLS with each other", writable = false)
    private @Nullable String peerTls;

    /** The join token. The field is not annotated and not named after its property, so that JGroups cannot print it. */
    private @Nullable String secret;

    /** Null while the channel is disconnected. */
    private volatile @Nullable Membership membership;

    /** Sets the token with which the node enrolls if its directory has no credentials yet. */
    @Property(name = "join_token", description = "The token for enrolling the node", exposeAsManagedAttribute = false)
    public void setJoinToken(String token) {
        secret = token;
    }

    @Override
    public void init() throws Exception {
        super.init();
        if (!(getTransport() instanceof BasicTCP)) {
            throw new IllegalArgumentException("ROLLCALL_PING needs a TCP port, at which a waiting node can check"
                    + " whether this member is still running; replace "
                    + getTransport().getName() + " with TCP");
        }
        for (Protocol other : stack.getProtocols()) {
            if (other instanceof Discovery && !other.equals(this)) {
                throw new IllegalArgumentException("ROLLCALL_PING must be the only discovery protocol; remove "
                        + other.getName() + ", which would let nodes form clusters without the gateway");
            }
        }
        if (PeerTlsSetting.parse(peerTls)) {
            PeerSockets.requireSecurable(stack);
            // The transport needs its TLS sockets before the node registers, so create them with a temporary gateway
            // client. They remain usable after that client is closed, because they read the credential files
            // themselves. The client that later registers the node renews those files.
            try (GatewayClient client = clientBuilder().build()) {
                getTransport().setSocketFactory(new PeerSockets(client, getTransport()));
            }
        }
    }

    @Override
    public boolean isDynamic() {
        return true;
    }

    @Override
    public void handleConnect() {
        if (PeerTlsSetting.parse(peerTls)) {
            PeerSockets.requireInUse(stack);
        }
        // Remove the limit on join attempts. When JGroups' membership protocol (GMS) reaches that limit, it gives up
        // joining and creates a second cluster.
        stack.<GMS>findProtocol(GMS.class).setMaxJoinAttempts(0);
        IpAddress address = (IpAddress) Objects.requireNonNull(physicalAddressOf(local_addr));
        membership = new Membership(clientBuilder(), address, stack.getChannel(), exitJvm, log);
    }

    private GatewayClientBuilder clientBuilder() {
        Map<String, @Nullable String> settings = new HashMap<>();
        settings.put("credentials", credentials);
        settings.put("targets", targets);
        settings.put("server-name", serverName);
        settings.put("join-token", secret);
        settings.put("kubernetes-token-file", kubernetesToken);
        return GatewayClient.builder().settings(settings::get);
    }

    @Override
    public void stop() {
        super.stop();
        // Forget the view and its coordinator. If the channel connects again, it must not direct joining nodes to the
        // coordinator of its former cluster.
        view = null;
        current_coord = null;
        Membership ended = membership;
        membership = null;
        if (ended != null) {
            ended.close();
        }
    }

    @Override
    public @Nullable Object down(Event event) {
        try {
            // Search for the initial members on this thread. If async_discovery or num_discovery_runs is set, the
            // superclass would search on a timer thread. JGroups' membership protocol (GMS) would then stop waiting
            // before the search has finished, and would create a cluster of its own.
            if (event.getType() == Event.FIND_INITIAL_MBRS) {
                return awaitCoordinatorOrGrant(Objects.requireNonNull(membership), event.<Long>getArg());
            }
            View previous = view;
            Object result = super.down(event);
            Membership current = membership;
            if (current != null && event.getType() == Event.VIEW_CHANGE) {
                current.setCoordinator(is_coord);
                sendAddressesOfNewMembers(previous, event.getArg());
            } else if (current != null && event.getType() == Event.BECOME_SERVER) {
                current.finishConnecting();
            }
            return result;
        } catch (InterruptedException e) {
            Optional.ofNullable(membership).ifPresent(current -> current.recordFailure(e));
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while connecting to the cluster " + cluster_name, e);
        } catch (RuntimeException | Error e) {
            Optional.ofNullable(membership).ifPresent(current -> current.recordFailure(e));
            if (e instanceof Error) { // JChannel.connect stops the stack only after an Exception.
                Optional.ofNullable(membership).ifPresent(Membership::closeUnlessConnected);
            }
            throw e;
        }
    }

    /**
     * If this node is the coordinator, sends the addresses of new members to all members. A member that cannot reach
     * the gateway has no other way to learn those addresses.
     */
    private void sendAddressesOfNewMembers(@Nullable View previous, View next) {
        if (is_coord && send_cache_on_join) {
            startCacheDissemination(new ArrayList<>(next.getMembers()), null, View.newMembers(previous, next));
        }
    }

    /**
     * Waits until this node has either found the cluster's coordinator or received the bootstrap grant. JGroups'
     * membership protocol (GMS) creates a new cluster if the result is empty, so the result is empty only if this node
     * has the grant.
     */
    private Responses awaitCoordinatorOrGrant(Membership current, long joinTimeoutMillis) throws InterruptedException {
        long lastWarning = System.nanoTime();
        for (long wait = MIN_WAIT_MILLIS; !Thread.interrupted(); ) {
            ClusterStart start = current.awaitStart();
            Responses result = new Responses(true);
            if (start.bootstrap()) {
                current.actOn(start);
                return result.done();
            }
            PingData coordinator = findCoordinator(Membership.jgroupsNodes(start.members()), wait);
            if (coordinator != null) {
                current.actOn(start);
                return result.addResponse(coordinator, true);
            }
            if (System.nanoTime() - lastWarning > WARNING_INTERVAL_NANOS) {
                lastWarning = System.nanoTime();
                log.warn(
                        "%s: still waiting for the coordinator of the cluster %s; check that the ready nodes %s are"
                                + " reachable, and that they use this cluster name and JGroups %d.%d, as this node does",
                        local_addr,
                        cluster_name,
                        start.members().stream().map(Node::id).toList(),
                        Version.major,
                        Version.minor);
            }
            wait = Math.max(MIN_WAIT_MILLIS, Math.min(2 * wait, joinTimeoutMillis));
        }
        throw new InterruptedException();
    }

    private @Nullable PingData findCoordinator(List<Node> nodes, long waitMillis) {
        Responses responses = new Responses(true);
        addResponse(responses);
        sendRequests(nodes, null, true);
        if (!responses.waitFor(waitMillis) && !responses.isEmpty()) {
            // Some members have replied, but the coordinator has not, perhaps because the gateway no longer lists it
            // and so it got no request. The replies include the coordinator's address, so send the request again to the
            // addresses that they name.
            for (PingData member : responses) {
                if (member.isServer() && member.getPhysicalAddr() != null) {
                    sendRequest(member.getPhysicalAddr(), null, true);
                }
            }
            responses.waitFor(waitMillis);
        }
        responses.done();
        weedOutCompletedDiscoveryResponses();
        for (PingData response : responses) {
            if (response.isCoord() && response.getPhysicalAddr() != null) {
                return response;
            }
        }
        return null;
    }

    /**
     * Handles a discovery response, but accepts a member as the coordinator only if the response comes from that member
     * itself. Another member may also name the coordinator, but only a direct response proves that the coordinator
     * knows this node's address. If a coordinator admits a node whose address it does not know, it can lose track of
     * the connection to that node ({@code BaseServer.retainAll} in JGroups 5.5.7).
     */
    @Override
    protected void handleDiscoveryResponse(@Nullable PingData response, Address sender) {
        if (response != null && !sender.equals(response.getAddress())) {
            response.coord(false);
        }
        super.handleDiscoveryResponse(response, sender);
    }

    /**
     * Sends discovery requests when JGroups merges partitions or looks up an address. The recipients are the nodes that
     * the gateway listed most recently, so this method does not block, and works while the gateway is down.
     */
    @Override
    protected void findMembers(@Nullable List<Address> members, boolean isInitial, Responses responses) {
        Membership current = membership;
        if (current != null) {
            sendRequests(current.knownNodes(), members, isInitial);
        }
    }

    /**
     * Tells the sender of a discovery request who the coordinator is, because the gateway may no longer list the
     * coordinator. Even a sender that is already in the JGroups view gets this reply, because it may have missed the
     * response to its join request and may still be trying to join.
     */
    @Override
    public void discoveryRequestReceived(Address sender, String name, PhysicalAddress address) {
        View currentView = view;
        if (currentView != null && !is_coord && !sender.equals(currentView.getCoord())) {
            Address coordinator = currentView.getCoord();
            sendDiscoveryResponse(
                    coordinator, physicalAddressOf(coordinator), NameCache.get(coordinator), sender, true);
        }
    }

    private void sendRequests(List<Node> nodes, @Nullable List<Address> wanted, boolean isInitial) {
        for (Node node : nodes) {
            try {
                sendRequest(new IpAddress(node.host(), node.port()), wanted, isInitial);
            } catch (UnknownHostException _) {
                log.warn("%s: cannot resolve the host %s of node %d", local_addr, node.host(), node.id());
            }
        }
    }

    private void sendRequest(PhysicalAddress destination, @Nullable List<Address> wanted, boolean isInitial) {
        PhysicalAddress own = physicalAddressOf(local_addr);
        if (destination.equals(own)) {
            return;
        }
        PingData sender = new PingData(local_addr, false, NameCache.get(local_addr), own);
        if (wanted != null && wanted.size() <= max_members_in_discovery_request) {
            sender.mbrs(wanted);
        }
        PingHeader header = new PingHeader(PingHeader.GET_MBRS_REQ)
                .clusterName(cluster_name)
                .initialDiscovery(isInitial);
        down_prot.down(new BytesMessage(destination, marshal(sender))
                .setFlag(Message.Flag.OOB, Message.Flag.DONT_BUNDLE)
                .setFlag(Message.TransientFlag.DONT_BLOCK)
                .putHeader(id, header));
    }

    private @Nullable PhysicalAddress physicalAddressOf(Address member) {
        return (PhysicalAddress) down_prot.down(new Event(Event.GET_PHYSICAL_ADDRESS, member));
    }
}

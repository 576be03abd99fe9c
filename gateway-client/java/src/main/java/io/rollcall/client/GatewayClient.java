package io.rollcall.client;

import io.grpc.Channel;
import io.grpc.Status;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.concurrent.SystemScheduler;
import io.rollcall.client.internal.connection.BackgroundCalls;
import io.rollcall.client.internal.connection.CallLimits;
import io.rollcall.client.internal.connection.ChannelPool;
import io.rollcall.client.internal.connection.ClientContext;
import io.rollcall.client.internal.connection.CredentialSource;
import io.rollcall.client.internal.connection.DefaultAddress;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.connection.Reads;
import io.rollcall.client.internal.connection.Replies;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.internal.connection.Target;
import io.rollcall.client.internal.credentials.SpiffeId;
import io.rollcall.client.internal.session.Crashes;
import io.rollcall.client.internal.session.RegisteredSession;
import io.rollcall.client.internal.session.SessionLoop;
import io.rollcall.client.internal.watch.WatchLoop;
import io.rollcall.net.Host;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.ResetBootstrapRequest;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client for a Rollcall gateway. The client acts as the node, operator or reader in its certificate.
 *
 * <pre>{@code
 * Thread.setDefaultUncaughtExceptionHandler(GatewayClient::exitWithFailure);
 * GatewayClient client = GatewayClient.builder()
 *         .target("gateway.example:8090")
 *         .credentials(NodeCredentials.fromDirectory(Path.of("/etc/node/rollcall")))
 *         .build();
 * Runtime.getRuntime().addShutdownHook(new Thread(client::close));
 *
 * ClusterMember member = client.join(NodeDescription.of("10.0.0.7", 5000));
 * member.start(start -> System.out.println(start.bootstrap() ? "create the cluster" : "join " + start.members()));
 * member.awaitEnd();
 * }</pre>
 *
 * <p>A read includes every change that this client has already seen, even at another gateway (R1). A gateway that has
 * lost contact with etcd may have outdated state, so the client then moves to a gateway whose state is more recent. If
 * there is none, each result says how old the gateway's state is (R2).
 *
 * <p>This class is thread-safe. Methods that call the gateway block for at most the configured deadline, and throw
 * {@link GatewayException} if the gateway refuses the call or is unreachable. Interrupting the calling thread cancels
 * the call. All clients in a JVM share the same background threads, including gRPC's. These are daemon threads that
 * terminate when the last client is {@linkplain #close closed}, and its members have deregistered.
 */
public final class GatewayClient implements AutoCloseable {

    private final SpiffeId identity;
    private final ChannelPool pool;
    private final RetryingCalls calls;
    private final ClientContext context;
    private final Reads reads;
    private final Function<GatewayClient, PeerTls> peerTls;
    private final CopyOnWriteArrayList<ClusterMember> members = new CopyOnWriteArrayList<>();
    private final CopyOnWriteArrayList<WatchLoop> watches = new CopyOnWriteArrayList<>();

    GatewayClient(SpiffeId identity, ChannelPool pool, CallLimits limits) {
        this(identity, pool, limits, CredentialSource.NONE, _ -> {
            throw new IllegalStateException("peer TLS needs credentials, but this client connects in plain text");
        });
    }

    GatewayClient(
            SpiffeId identity,
            ChannelPool pool,
            CallLimits limits,
            CredentialSource credentials,
            Function<GatewayClient, PeerTls> peerTls) {
        this.peerTls = peerTls;
        this.identity = identity;
        this.pool = pool;
        this.calls = new RetryingCalls(pool, limits);
        this.context = new ClientContext(calls, new BackgroundCalls(pool, credentials), identity);
        this.reads = new Reads(calls, pool);
    }

    /** Returns a new builder. It needs either a join token, or credentials and a gateway address. */
    public static GatewayClientBuilder builder() {
        return new GatewayClientBuilder(System::getenv);
    }

    /** Returns the namespace that is named in the client's certificate. */
    public String namespace() {
        return identity.namespace();
    }

    /** Returns the node id in the client's certificate, or empty for an operator or a reader. */
    public OptionalInt nodeId() {
        return identity.nodeId();
    }

    /**
     * Returns the mutual TLS configuration for direct connections between this process and the nodes of its namespace.
     * The namespace's CAs are read from {@code bundle.pem}, in the same directory as the client's certificate, or
     * come from {@link KeyStoreCredentials#withPeerCas}. In an
     * enrolled client, the first call waits up to two seconds for the gateway's current list of revoked keys.
     *
     * @throws CredentialsException if the namespace's CAs cannot be used, or if this client is a node whose certificate
     *     does not permit use by a TLS server
     */
    public PeerTls peerTls() {
        return peerTls.apply(this);
    }

    /**
     * Returns the local IP address that this machine uses to connect to the gateways, or to their proxy. Unless there
     * is NAT, other nodes can usually reach this machine at that address. If the routes to the gateways use different
     * local addresses, a loopback or link-local address is chosen only if there is no other kind. Blocks for DNS
     * lookups.
     *
     * <p>If the gateway's name is this machine's own and resolves only to loopback addresses, as on Debian, and no proxy
     * is used, the result is the address of the default route, if there is one. For {@code localhost} or a loopback
     * address, the result is a loopback address.
     *
     * @throws GatewayException if no gateway address can be resolved and routed to. This failure is transient.
     */
    public String localAddress() {
        return new DefaultAddress()
                .choose(pool.targets().stream().map(Target::route).toList())
                .map(Host::of)
                .orElseThrow(() -> Failures.from(
                        Status.UNAVAILABLE.withDescription("cannot resolve or find a route to " + pool.targets())));
    }

    /** Like {@link #register(NodeDescription, SessionListener)}, but without a listener for session events. */
    public NodeSession register(NodeDescription description) {
        return register(description, new SessionListener() {});
    }

    /** Like {@link #register(NodeDescription, SessionListener, Duration)}, with a timeout of 30 s. */
    public NodeSession register(NodeDescription description, SessionListener listener) {
        return register(description, listener, RegisteredSession.DEFAULT_TIMEOUT);
    }

    /**
     * Registers the node that is named in the client's certificate, and keeps it in the namespace's node list until the
     * session is closed. The node is not leader-eligible, so it never receives or confirms a bootstrap grant (B8); to
     * form a cluster, use {@link #join}. If the node is already registered, this registration replaces the earlier
     * session.
     *
     * @param timeout how long to keep retrying while the gateway is unavailable or overloaded. Each attempt gets at
     *     least one second, even if that exceeds the timeout.
     * @throws GatewayException immediately if the gateway refuses the registration, or after {@code timeout} if the
     *     gateway is still unavailable
     * @throws IllegalStateException if the client's certificate does not belong to a node
     */
    public NodeSession register(NodeDescription description, SessionListener listener, Duration timeout) {
        NodeDescription ineligible = description.notLeaderEligible();
        return register(
                ineligible, listener, timeout, new SystemScheduler(), new SecureRandom(), RegisteredSession::new);
    }

    <S extends NodeSession> S register(
            NodeDescription description,
            SessionListener listener,
            Duration timeout,
            SessionScheduler scheduler,
            RandomGenerator random,
            BiFunction<RetryingCalls, SessionLoop, S> newSession) {
        return RegisteredSession.register(context, description, listener, timeout, scheduler, random, newSession);
    }

    /** Like {@link #join(NodeDescription, SessionListener)}, but without a listener for session events. */
    public ClusterMember join(NodeDescription description) {
        return join(description, new SessionListener() {});
    }

    /**
     * Starts to register this node as a joining member of a cluster that keeps its state in memory. Returns
     * immediately. The namespace should have {@code bootstrap-policy: when-empty}.
     *
     * @throws IllegalStateException if the client's certificate does not belong to a node
     */
    public ClusterMember join(NodeDescription description, SessionListener listener) {
        return startMember(description, null, listener);
    }

    /**
     * Starts to register this node as a joining member of a cluster that keeps its state on disk. Returns immediately.
     * The namespace must have {@code bootstrap-policy: once}. Build the client with
     * {@link GatewayClientBuilder#hasDisk}.
     *
     * @throws IllegalArgumentException if the description names a run
     * @throws UncheckedIOException if the epoch file is unreadable or damaged
     * @throws IllegalStateException if the client's certificate does not belong to a node, or belongs to an ephemeral
     *     one (E6)
     */
    public ClusterMember join(NodeDescription description, EpochFile epochFile, SessionListener listener) {
        return startMember(description, epochFile, listener);
    }

    private ClusterMember startMember(NodeDescription node, @Nullable EpochFile epochFile, SessionListener listener) {
        pool.requireOpen();
        var member = new ClusterMember(context, node, epochFile, listener, members::remove);
        members.add(member);
        member.register();
        return member;
    }

    /** Like {@link #watch(WatchListener)}, but without a listener. */
    public ClusterWatch watch() {
        return watch(_ -> {});
    }

    /**
     * Opens a watch of the namespace, which runs until it is closed. Returns immediately. If the gateway is
     * unavailable, the watch retries in the background. If this process has a {@link ClusterMember}, call
     * {@link ClusterMember#watch} instead, which reuses the member's stream.
     */
    public ClusterWatch watch(WatchListener listener) {
        return watch(listener, new SystemScheduler(), new SecureRandom());
    }

    ClusterWatch watch(WatchListener listener, SessionScheduler scheduler, RandomGenerator random) {
        pool.requireOpen();
        WatchLoop loop = new WatchLoop(calls, scheduler, random);
        ClusterWatch watch = new ClusterWatch(loop, listener, loop::close);
        watches.removeIf(WatchLoop::isClosed);
        watches.add(loop);
        loop.start();
        return watch;
    }

    /** Returns the namespace's nodes, including the caller. Failed nodes are omitted. */
    public NodeList nodes() {
        return Replies.nodeList(
                reads.read(GatewayServiceGrpc.getGetNodesMethod(), GetNodesRequest.getDefaultInstance()));
    }

    /** Returns the cluster's leader, as reported to the gateway by the cluster's nodes. */
    public Leadership leader() {
        return Replies.leadership(
                reads.read(GatewayServiceGrpc.getGetLeaderMethod(), GetLeaderRequest.getDefaultInstance()));
    }

    /** Returns statistics for the namespace. */
    public Stats stats() {
        return Replies.stats(reads.read(GatewayServiceGrpc.getGetStatsMethod(), GetStatsRequest.getDefaultInstance()));
    }

    /** Returns the gateway's health. This call needs only the client certificate, so the token is not sent. */
    public Health health() {
        return Replies.health(
                reads.read(GatewayServiceGrpc.getHealthCheckMethod(), HealthCheckRequest.getDefaultInstance()));
    }

    /**
     * Evicts a node, regardless of which session registered it. An operator may evict any node of the namespace. A
     * node may evict only itself.
     *
     * @return whether the node existed
     */
    public boolean evict(int nodeId) {
        RemoveNodeRequest.Builder request =
                RemoveNodeRequest.newBuilder().setNodeId(nodeId).setExplicitNodeId(nodeId);
        if (identity.nodeId().isPresent()) {
            // A node that removes itself must send the id of its current session (the incarnation). An operator may
            // omit that id.
            nodes().find(nodeId).ifPresent(node -> request.setIncarnation(node.incarnation()));
        }
        return calls.call(GatewayServiceGrpc.getRemoveNodeMethod(), request.build())
                .getStatus()
                .equals("removed");
    }

    /**
     * Resets the namespace's bootstrap state and increments its epoch, so that a new cluster can be bootstrapped.
     * Requires an operator certificate. If a gateway's reply is lost, the client may repeat the request at another
     * gateway address. That cannot reset the namespace twice, because the request names the epoch to end. If that epoch
     * has already ended, the call fails with the reason {@code EPOCH_MISMATCH}.
     *
     * @param reason the reason to record in the audit log, 1 to 512 characters
     * @param force whether to reset even if nodes are still running. Members then leave their cluster, and
     *     other nodes register again.
     * @param epoch the epoch to end, such as that of a {@link ClusterView}
     * @return the namespace's revision after the reset, which includes the new epoch
     */
    public Revision resetBootstrap(String reason, boolean force, long epoch) {
        ResetBootstrapRequest request = ResetBootstrapRequest.newBuilder()
                .setReason(reason)
                .setForce(force)
                .setEpoch(epoch)
                .build();
        return Replies.revision(calls.call(GatewayServiceGrpc.getResetBootstrapMethod(), request));
    }

    /**
     * Returns a gRPC channel for calling the gateway's other services, such as Envoy's discovery service (xDS). Calls
     * on the channel use this client's certificate and token, and are canceled when the client is closed. Failed calls
     * are not retried, but after an UNAVAILABLE error, the following call goes to the next gateway address. When the
     * client moves to another connection, after a renewal or a failover, open streams fail with UNAVAILABLE.
     */
    public Channel channel() {
        return new GatewayChannel(context);
    }

    /**
     * A handler for uncaught exceptions, which prints the stack trace and makes the JVM exit with code 1. If a shutdown
     * hook then closes a client or an adapter, its node is listed as failed, as with {@link ClusterMember#fail}. If the
     * JVM is already shutting down, this method only prints the exception.
     *
     * <pre>{@code
     * Thread.setDefaultUncaughtExceptionHandler(GatewayClient::exitWithFailure);
     * }</pre>
     *
     * <p>Close the client or the adapter in a shutdown hook. A try-with-resources statement would close it before the
     * handler runs, and so report an orderly stop. A call of {@link System#exit} also counts as an orderly stop.
     */
    public static void exitWithFailure(Thread thread, Throwable cause) {
        Crashes.exit(thread, cause);
    }

    /**
     * Like {@link #close}, but each open member and session reports {@code cause} as its node's failure, so that the
     * gateway lists the node as failed. See {@link ClusterMember#fail}.
     */
    public void fail(Throwable cause) {
        context.setFailure(Crashes.describe(cause));
        close();
    }

    /**
     * Closes the members, watches and sessions one after another, and then the connections, which cancels the calls that
     * are still in flight. Never throws. Afterward, methods that need the gateway throw {@link IllegalStateException}.
     *
     * <p>This normally takes one round trip for each member or session. If the gateway does not respond, each takes up
     * to five seconds, and each watch whose listener is blocked takes one. Closing the last open client also waits up to
     * three seconds until the shared threads have terminated, unless the caller is one of those threads, as in a
     * listener.
     *
     * <p>If a member's deregistration {@linkplain ClusterMember#close continues in the background}, this method does
     * not wait for it. Until it has ended, the credentials are still renewed, and the token supplier and the
     * interceptors are still called.
     */
    @Override
    public void close() {
        List.copyOf(members).forEach(ClusterMember::close);
        List.copyOf(watches).forEach(WatchLoop::close);
        context.close();
        pool.close();
    }
}

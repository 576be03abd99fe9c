package io.rollcall.server.store.etcd;

import com.google.common.base.Ticker;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.rollcall.etcd.ClusterGrpc;
import io.rollcall.etcd.CompactionRequest;
import io.rollcall.etcd.KVGrpc;
import io.rollcall.etcd.LeaseGrantRequest;
import io.rollcall.etcd.LeaseGrpc;
import io.rollcall.etcd.LeaseKeepAliveRequest;
import io.rollcall.etcd.LeaseRevokeRequest;
import io.rollcall.etcd.MaintenanceGrpc;
import io.rollcall.etcd.MemberListRequest;
import io.rollcall.etcd.MemberListResponse;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.StatusRequest;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.access.transport.EtcdTransport;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.base.threads.SharedTimer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC client for etcd. It retries reads but not transactions, because only the caller knows whether a transaction is
 * safe to resend. The client stays with one etcd cluster: it checks the cluster id before it uses a connection, and in
 * every response. Thread-safe.
 *
 * <p>Rollcall does not use jetcd, the usual Java client, because it needs this control over retries. The version of
 * jetcd that was evaluated also needed another version of Netty, and permanently closed its watch after a brief loss of
 * quorum.
 */
public final class EtcdClient implements Etcd {
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(5);
    // These two times let the client fail over quickly. If a read of etcd's revision is still running after SLOW_PROBE,
    // the client contacts all etcd members to find those that hang, and waits up to QUICK_SURVEY_TIMEOUT for their
    // responses. The read itself times out after CALL_TIMEOUT, which is longer than both times together. By then, the
    // client already knows which member to fail over to.
    private static final Duration SLOW_PROBE = Duration.ofMillis(500);
    private static final Duration QUICK_SURVEY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(30);
    private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(5);
    private static final int READ_ATTEMPTS = 3;

    private final EtcdAddress address;
    private final Duration callTimeout;
    private final EtcdEndpoints endpoints;
    private final EtcdChannels channels;
    private final ScheduledExecutorService watches = new SharedTimer("etcd-watches");
    private final ScheduledExecutorService endpointChecks = new SharedTimer("etcd-endpoints");
    private final ExecutorService surveys = SharedExecutors.forBlockingTasks("etcd-survey");
    private final Optional<EtcdLogin> login;
    private volatile Function<String, Runnable> requestTimer = _ -> () -> {};
    /** The connection whose cluster id has been checked, or null if there is none. */
    private volatile @Nullable ManagedChannel checked;

    private volatile Future<?> quickSurvey = CompletableFuture.completedFuture(null);
    private final ConnectionBackoff surveyBackoff = new ConnectionBackoff(Ticker.systemTicker());
    private volatile boolean isFull;

    /**
     * Creates a client that uses the etcd cluster of whichever endpoint responds first. Unlike {@link #open}, this
     * constructor does not check that all endpoints belong to the same etcd cluster.
     */
    public EtcdClient(EtcdAddress address) {
        this(address, EtcdEndpoints.Resolver.DNS);
    }

    EtcdClient(EtcdAddress address, EtcdEndpoints.Resolver resolver) {
        this(address, resolver, CALL_TIMEOUT);
    }

    /** @param callTimeout how long a member may take to respond to a short call, or to a watch's progress request */
    EtcdClient(EtcdAddress address, EtcdEndpoints.Resolver resolver, Duration callTimeout) {
        this.address = address;
        this.callTimeout = callTimeout;
        this.login = address.login().map(EtcdLogin::new);
        this.endpoints = new EtcdEndpoints(address.members(), resolver);
        this.channels = new EtcdChannels(address, endpoints);
        repeat(endpoints::resolve, LOOKUP_INTERVAL);
        repeat(this::checkEndpoints, SURVEY_INTERVAL);
    }

    private void repeat(Runnable task, Duration interval) {
        endpointChecks.scheduleWithFixedDelay(task, interval.toSeconds(), interval.toSeconds(), TimeUnit.SECONDS);
    }

    /**
     * Creates a client after checking that the endpoints belong to one etcd cluster. Writes nothing, and blocks for a
     * few seconds if a member hangs.
     *
     * <p>A misconfigured endpoint may lead to the wrong etcd cluster, and could be the only one to respond while the
     * correct endpoints are down. This method therefore accepts an etcd cluster only if a majority of the endpoints
     * respond from it or appear in its member list. Exactly half of the endpoints are enough if that etcd cluster
     * already holds a Rollcall registry.
     *
     * @throws EtcdException if too few endpoints respond
     * @throws IOException if the endpoints belong to different clusters
     */
    public static EtcdClient open(EtcdAddress address, EtcdKeys keys) throws IOException {
        EtcdClient client = new EtcdClient(address);
        try {
            client.selectCluster(keys);
            return client;
        } catch (IOException | RuntimeException e) {
            client.close();
            throw e;
        }
    }

    /** Opens a client for the configured endpoints and prefix. */
    public static EtcdClient open(GatewayConfig config) throws IOException {
        return open(EtcdAddress.of(config), new EtcdKeys(config.get(Setting.ETCD_PREFIX)));
    }

    private void selectCluster(EtcdKeys keys) throws IOException {
        checkCredentialFiles();
        endpoints.resolve();
        EndpointSurvey survey = checkEndpoints();
        survey.requireOneCluster();
        boolean isConfirmed = switch (survey.support()) {
            case MAJORITY -> true;
            case HALF -> exists(keys.meta());
            case MINORITY -> false;
        };
        if (!isConfirmed) {
            throw survey.unconfirmed();
        }
    }

    /**
     * Contacts every etcd address, and records which ones respond and which ones belong to the wrong etcd cluster. A
     * later failover uses these results to choose an address.
     */
    EndpointSurvey checkEndpoints() {
        return checkEndpoints(SURVEY_TIMEOUT);
    }

    private EndpointSurvey checkEndpoints(Duration timeout) {
        EndpointSurvey survey = EndpointSurvey.of(endpoints.all(), member -> survey(member, timeout), surveys);
        survey.responses()
                .forEach((member, list) ->
                        endpoints.responded(member, list.getHeader().getClusterId()));
        survey.failures().forEach(endpoints::foundDown);
        return survey;
    }

    private MemberListResponse survey(MemberAddress member, Duration timeout) throws EtcdException {
        ManagedChannel channel =
                channels.builder(member).intercept(EtcdWatch.REQUIRE_LEADER).build();
        try {
            return memberList(channel, timeout);
        } catch (StatusRuntimeException e) {
            EtcdException failure = EtcdException.of(e);
            throw failure.isDenied()
                    ? failure.withMessage(
                            failure.getMessage() + " for the member list, which only root may read in etcd"
                                    + " 3.5.28 and 3.6.9; upgrade etcd")
                    : failure;
        } finally {
            channel.shutdownNow();
        }
    }

    /**
     * Requests the member list. The response includes the etcd cluster's ID, which reveals whether the address belongs
     * to the wrong cluster. The gateway's user may not exist in such a cluster, so logging in first could fail and hide
     * the real problem. This method therefore first tries without logging in. It logs in and tries again only if etcd
     * refuses that attempt, as recent versions do.
     */
    private MemberListResponse memberList(Channel member, Duration timeout) throws EtcdException {
        var method = ClusterGrpc.getMemberListMethod();
        MemberListRequest request = MemberListRequest.getDefaultInstance();
        try {
            return ClientCalls.blockingUnaryCall(member, method, within(timeout), request);
        } catch (StatusRuntimeException e) {
            if (login.isEmpty() || !EtcdException.of(e).isDefinite()) {
                throw e;
            }
            Channel loggedIn = login.get().withSeparateToken(member);
            return ClientCalls.blockingUnaryCall(loggedIn, method, within(timeout), request);
        }
    }

    static CallOptions within(Duration timeout) {
        return CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Describes the endpoints that belong to another etcd cluster. Returns an empty string if there are none. */
    public String describeStrays() {
        return endpoints.describeStrays();
    }

    /**
     * Sets the timer that measures the duration of each request from now on. Watches are not measured.
     *
     * @param timer receives a method name such as {@code Txn} when a request starts, and returns the action to run when
     *     the request has completed or failed
     */
    public void timeRequests(Function<String, Runnable> timer) {
        requestTimer = timer;
    }

    @Override
    public RangeResponse range(RangeRequest request) throws EtcdException {
        return Requests.retry(
                READ_ATTEMPTS, e -> !e.isDefinite(), () -> call(KVGrpc.getRangeMethod(), request, READ_TIMEOUT));
    }

    /**
     * Reads etcd's current revision. Unlike {@link #range}, this method makes one attempt with a short timeout, so that
     * a hung member is noticed quickly.
     *
     * <p>A slow or failed call does not prove that this member is hung, because it may only be waiting for a hung
     * leader. Failing over to that leader would cost another timeout, during which the gateway's copy of the registry
     * would become stale (R2). After a slow or failed call, the client therefore contacts all members, so that it can
     * fail over to one that responds.
     */
    @Override
    public long revision(ByteString key) throws EtcdException {
        if (quickSurvey.isDone()) {
            quickSurvey = CompletableFuture.runAsync(
                    this::checkEndpointsQuickly,
                    CompletableFuture.delayedExecutor(SLOW_PROBE.toMillis(), TimeUnit.MILLISECONDS, surveys));
        }
        RangeResponse response = call(KVGrpc.getRangeMethod(), Requests.get(key), callTimeout);
        quickSurvey.cancel(false);
        return response.getHeader().getRevision();
    }

    private void checkEndpointsQuickly() {
        if (surveyBackoff.tryAttempt()) {
            checkEndpoints(QUICK_SURVEY_TIMEOUT);
        }
    }

    /** Reads the revision of the connected member, which may lag. The member responds without asking its leader. */
    long memberRevision(ByteString key) throws EtcdException {
        RangeRequest local = Requests.get(key).toBuilder().setSerializable(true).build();
        return call(KVGrpc.getRangeMethod(), local, callTimeout).getHeader().getRevision();
    }

    @Override
    public TxnResponse txn(TxnRequest request) throws EtcdException {
        TxnResponse response = call(KVGrpc.getTxnMethod(), request, callTimeout);
        if (isFull && request.getSuccessList().stream().anyMatch(RequestOp::hasRequestPut)) {
            isFull = false;
        }
        return response;
    }

    @Override
    public boolean isFull() {
        return isFull;
    }

    @Override
    public void compact(long revision) throws EtcdException {
        var request = CompactionRequest.newBuilder().setRevision(revision).build();
        call(KVGrpc.getCompactMethod(), request, READ_TIMEOUT);
    }

    @Override
    public long grant(long seconds) throws EtcdException {
        var request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
        return call(LeaseGrpc.getLeaseGrantMethod(), request, callTimeout).getID();
    }

    /** Opens a new stream for each keepalive, which is cheap enough because keepalives are seconds apart. */
    @Override
    public long keepAlive(long lease) throws EtcdException {
        var method = LeaseGrpc.getLeaseKeepAliveMethod().toBuilder()
                .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                .build();
        var request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        return call(
                method,
                member -> ClientCalls.blockingServerStreamingCall(member, method, within(callTimeout), request)
                        .next()
                        .getTTL());
    }

    @Override
    public void revoke(long lease) throws EtcdException {
        try {
            var request = LeaseRevokeRequest.newBuilder().setID(lease).build();
            call(LeaseGrpc.getLeaseRevokeMethod(), request, callTimeout);
        } catch (EtcdException e) {
            if (!e.isDefinite() || !e.hasCode(Status.Code.NOT_FOUND)) {
                throw e; // only NOT_FOUND is ignored: the lease has already expired
            }
        }
    }

    /** Returns the number of members in the etcd cluster. */
    public int members() throws EtcdException {
        return call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance(), callTimeout)
                .getMembersCount();
    }

    /**
     * Returns the version of the connected member, or empty if the gateway's user may not ask for it. Only root may do
     * so in etcd 3.4.42 to 3.4.45, 3.5.28 to 3.5.31, and 3.6.0 to 3.6.11.
     */
    public Optional<String> version() throws EtcdException {
        try {
            return Optional.of(call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), callTimeout)
                    .getVersion());
        } catch (EtcdException e) {
            if (e.isDenied()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public WatchHandle watch(ByteString prefix, long from, Listener listener) {
        EtcdWatch watch = new EtcdWatch(this, channels, prefix, from, listener, watches, surveys, callTimeout);
        watches.execute(watch::connect);
        return watch;
    }

    private <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Duration deadline) throws EtcdException {
        return call(method, member -> ClientCalls.blockingUnaryCall(member, method, within(deadline), request));
    }

    private <A> A call(MethodDescriptor<?, ?> method, Function<Channel, A> send) throws EtcdException {
        ManagedChannel member = channels.current();
        Runnable stopTimer = requestTimer.apply(String.valueOf(method.getBareMethodName()));
        try {
            return send.apply(authenticated(member));
        } catch (StatusRuntimeException e) {
            EtcdException failure = EtcdException.of(e);
            if (failure.isNoSpace()) {
                isFull = true;
            }
            login.ifPresent(used -> used.callFailed(e.getStatus()));
            if (failure.needsFailover()) {
                channels.failOver(member);
            }
            throw failure;
        } finally {
            stopTimer.run();
        }
    }

    /**
     * Returns the channel on which to call a member. Checks the member's cluster id first if the connection is new, and
     * attaches this gateway's auth token if password authentication is configured.
     */
    Channel authenticated(ManagedChannel member) throws EtcdException {
        try {
            // Check the cluster ID again if the channel is not ready. Such a channel is about to reconnect, and a
            // member of a different etcd cluster may now be listening at the same address.
            if (!Objects.equals(member, checked) || member.getState(false) != ConnectivityState.READY) {
                checked = null;
                memberList(member, callTimeout);
                checked = member;
            }
            return login.isEmpty() ? member : login.get().withToken(member);
        } catch (StatusRuntimeException e) {
            channels.failOver(member);
            throw EtcdException.of(e);
        }
    }

    /** Reads the configured certificate, key and login files without contacting etcd. */
    private void checkCredentialFiles() throws EtcdException {
        channels.builder(new MemberAddress(
                address.members().getFirst(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
        if (login.isPresent()) {
            login.get().readCredentials();
        }
    }

    /**
     * Checks the certificate, key and login files without contacting etcd. Adds an entry to {@code problems} for each
     * file that would make {@link #open} fail.
     */
    public void checkCredentialFiles(Problems problems) {
        EtcdTransport.checkFiles(address.ca(), address.certificate(), address.key(), problems);
        problems.check(this::checkCredentialFiles);
        login.ifPresent(file -> problems.check(file::readCredentials));
    }

    @Override
    public void close() {
        List.of(watches, endpointChecks, surveys).forEach(ExecutorService::shutdownNow);
        channels.close();
    }
}

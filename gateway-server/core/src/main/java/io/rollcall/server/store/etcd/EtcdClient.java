package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.rollcall.etcd.AuthGrpc;
import io.rollcall.etcd.AuthenticateRequest;
import io.rollcall.etcd.ClusterGrpc;
import io.rollcall.etcd.CompactionRequest;
import io.rollcall.etcd.KVGrpc;
import io.rollcall.etcd.LeaseGrantRequest;
import io.rollcall.etcd.LeaseGrpc;
import io.rollcall.etcd.LeaseKeepAliveRequest;
import io.rollcall.etcd.LeaseRevokeRequest;
import io.rollcall.etcd.MaintenanceGrpc;
import io.rollcall.etcd.MemberListRequest;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.StatusRequest;
import io.rollcall.etcd.StatusResponse;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.ops.watchdog.SharedTimer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC client for etcd. It retries reads but not transactions, because only the caller knows whether a transaction is
 * safe to resend. Thread-safe.
 */
public final class EtcdClient implements Etcd {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final int READ_ATTEMPTS = 3;
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * The status codes after which the auth token is discarded. etcd returns them when the token has expired, or when
     * etcd's user accounts have changed since the token was issued ("revision of auth store is old").
     */
    private static final Set<Status.Code> STALE_TOKEN_CODES =
            EnumSet.of(Status.Code.UNAUTHENTICATED, Status.Code.INVALID_ARGUMENT);

    private final EtcdAddress address;
    private final EtcdChannels channels;
    private final ScheduledExecutorService watches = new SharedTimer("etcd-watches");
    private volatile @Nullable String token;

    public EtcdClient(EtcdAddress address) {
        this.address = address;
        this.channels = new EtcdChannels(address);
    }

    @Override
    public RangeResponse range(RangeRequest request) throws EtcdException {
        for (int attempt = 1; ; attempt++) {
            try {
                return call(KVGrpc.getRangeMethod(), request, READ_TIMEOUT);
            } catch (EtcdException e) {
                if (e.isDefinite() || attempt == READ_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Unlike {@link #range}, makes one attempt with a short timeout, so that a hung member is noticed quickly. */
    @Override
    public long revision(ByteString key) throws EtcdException {
        return call(KVGrpc.getRangeMethod(), Requests.get(key), CALL_TIMEOUT)
                .getHeader()
                .getRevision();
    }

    @Override
    public TxnResponse txn(TxnRequest request) throws EtcdException {
        return call(KVGrpc.getTxnMethod(), request, CALL_TIMEOUT);
    }

    @Override
    public void compact(long revision) throws EtcdException {
        call(
                KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(revision).build(),
                READ_TIMEOUT);
    }

    @Override
    public long grant(long seconds) throws EtcdException {
        return call(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder().setTTL(seconds).build(),
                        CALL_TIMEOUT)
                .getID();
    }

    /** Opens a new stream for each keepalive, which is cheap enough because keepalives are seconds apart. */
    @Override
    public long keepAlive(long lease) throws EtcdException {
        ManagedChannel member = channels.current();
        try {
            return ClientCalls.blockingServerStreamingCall(
                            authenticated(member),
                            LeaseGrpc.getLeaseKeepAliveMethod().toBuilder()
                                    .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                                    .build(),
                            CallOptions.DEFAULT.withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
                            LeaseKeepAliveRequest.newBuilder().setID(lease).build())
                    .next()
                    .getTTL();
        } catch (StatusRuntimeException e) {
            throw handleFailure(member, e);
        }
    }

    @Override
    public void revoke(long lease) throws EtcdException {
        try {
            call(
                    LeaseGrpc.getLeaseRevokeMethod(),
                    LeaseRevokeRequest.newBuilder().setID(lease).build(),
                    CALL_TIMEOUT);
        } catch (EtcdException e) {
            if (!e.isDefinite() || !e.hasCode(Status.Code.NOT_FOUND)) {
                throw e; // only NOT_FOUND is ignored: the lease has already expired
            }
        }
    }

    /** Returns the number of members in the etcd cluster. */
    public int members() throws EtcdException {
        return call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance(), CALL_TIMEOUT)
                .getMembersCount();
    }

    /** Returns the version and database size of the currently connected member. */
    public StatusResponse status() throws EtcdException {
        return call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), CALL_TIMEOUT);
    }

    @Override
    public WatchHandle watch(ByteString prefix, long from, Listener listener) {
        EtcdWatch watch = new EtcdWatch(this, channels, prefix, from, listener, watches);
        watch.start();
        return watch;
    }

    private <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Duration deadline) throws EtcdException {
        ManagedChannel member = channels.current();
        try {
            return ClientCalls.blockingUnaryCall(
                    authenticated(member),
                    method,
                    CallOptions.DEFAULT.withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS),
                    request);
        } catch (StatusRuntimeException e) {
            throw handleFailure(member, e);
        }
    }

    /** Attaches this gateway's auth token to the channel if password authentication is configured. */
    Channel authenticated(ManagedChannel member) throws EtcdException {
        if (address.login().isEmpty()) {
            return member;
        }
        String currentToken = token;
        if (currentToken == null) {
            currentToken = logIn(member, address.login().get());
            token = currentToken;
        }
        Metadata headers = new Metadata();
        headers.put(TOKEN, currentToken);
        return ClientInterceptors.intercept(member, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Reads the configured certificate, key and login files without contacting etcd. */
    public void checkCredentialFiles() throws EtcdException {
        var unusedChannel = channels.current();
        if (address.login().isPresent()) {
            var unusedLogin = readLogin(address.login().get());
        }
    }

    /** Returns the user name and the password. */
    private static String[] readLogin(Path login) throws EtcdException {
        try {
            String[] parts = Files.readString(login).strip().split(":", 2);
            if (parts.length < 2) {
                throw new IOException(login + " does not contain credentials in the form \"user:password\"");
            }
            return parts;
        } catch (IOException e) {
            throw new EtcdException("etcd-login cannot be read (" + e.getMessage() + ")", true, e);
        }
    }

    private String logIn(ManagedChannel member, Path login) throws EtcdException {
        try {
            String[] parts = readLogin(login);
            return ClientCalls.blockingUnaryCall(
                            member,
                            AuthGrpc.getAuthenticateMethod(),
                            CallOptions.DEFAULT.withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
                            AuthenticateRequest.newBuilder()
                                    .setName(parts[0])
                                    .setPassword(parts[1])
                                    .build())
                    .getToken();
        } catch (StatusRuntimeException e) {
            throw handleFailure(member, e);
        }
    }

    private EtcdException handleFailure(ManagedChannel member, StatusRuntimeException e) {
        EtcdException failure = EtcdException.of(e);
        if (STALE_TOKEN_CODES.contains(e.getStatus().getCode())) {
            token = null; // the next call authenticates again
        }
        if (failure.mayBeInFlight()) {
            channels.failOver(member);
        }
        return failure;
    }

    @Override
    public void close() {
        watches.shutdownNow();
        channels.close();
    }
}

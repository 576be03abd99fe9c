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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Calls etcd over gRPC. Repeats nothing but reads: whether a transaction may be sent again only its sender knows.
 * Thread-safe.
 */
public final class EtcdClient implements Etcd {
    private static final Duration CALL = Duration.ofSeconds(2);
    private static final Duration READ = Duration.ofSeconds(10);
    private static final int READS = 3;
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** With these etcd says that it has not done what was asked. */
    private static final Set<Status.Code> CERTAIN = EnumSet.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.PERMISSION_DENIED,
            Status.Code.UNAUTHENTICATED,
            Status.Code.OUT_OF_RANGE,
            Status.Code.NOT_FOUND,
            Status.Code.UNIMPLEMENTED);

    /** The token has ended, or etcd's users have changed since ("revision of auth store is old"). */
    private static final Set<Status.Code> DOUBTS_TOKEN =
            EnumSet.of(Status.Code.UNAUTHENTICATED, Status.Code.INVALID_ARGUMENT);

    private final EtcdAddress address;
    private final EtcdChannels channels;
    private final ScheduledExecutorService watches = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "etcd-watches");
        thread.setDaemon(true);
        return thread;
    });
    private volatile @Nullable String token;

    public EtcdClient(EtcdAddress address) {
        this.address = address;
        this.channels = new EtcdChannels(address);
    }

    @Override
    public RangeResponse range(RangeRequest request) throws EtcdException {
        for (int attempt = 1; ; attempt++) {
            try {
                return call(KVGrpc.getRangeMethod(), request, READ);
            } catch (EtcdException e) {
                if (e.isCertain() || attempt == READS) {
                    throw e;
                }
            }
        }
    }

    @Override
    public TxnResponse txn(TxnRequest request) throws EtcdException {
        return call(KVGrpc.getTxnMethod(), request, CALL);
    }

    @Override
    public void compact(long revision) throws EtcdException {
        call(
                KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(revision).build(),
                READ);
    }

    @Override
    public long grant(long seconds) throws EtcdException {
        return call(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder().setTTL(seconds).build(),
                        CALL)
                .getID();
    }

    /** One message on a stream of its own: there is one every few seconds. */
    @Override
    public long keepAlive(long lease) throws EtcdException {
        ManagedChannel member = channels.present();
        try {
            return ClientCalls.blockingServerStreamingCall(
                            authenticated(member),
                            LeaseGrpc.getLeaseKeepAliveMethod().toBuilder()
                                    .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                                    .build(),
                            CallOptions.DEFAULT.withDeadlineAfter(CALL.toMillis(), TimeUnit.MILLISECONDS),
                            LeaseKeepAliveRequest.newBuilder().setID(lease).build())
                    .next()
                    .getTTL();
        } catch (StatusRuntimeException e) {
            throw failed(member, e);
        }
    }

    @Override
    public void revoke(long lease) throws EtcdException {
        try {
            call(
                    LeaseGrpc.getLeaseRevokeMethod(),
                    LeaseRevokeRequest.newBuilder().setID(lease).build(),
                    CALL);
        } catch (EtcdException e) {
            if (!(e.getCause() instanceof StatusRuntimeException status)
                    || status.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw e; // otherwise it had ended
            }
        }
    }

    /** Returns how many members etcd has. */
    public int members() throws EtcdException {
        return call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance(), CALL)
                .getMembersCount();
    }

    /** Returns the version and size of the member that is asked at the moment. */
    public StatusResponse status() throws EtcdException {
        return call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), CALL);
    }

    @Override
    public Watching watch(ByteString prefix, long from, Listener listener) {
        EtcdWatch watch = new EtcdWatch(this, prefix, from, listener, watches);
        watch.begin();
        return watch;
    }

    private <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Duration deadline) throws EtcdException {
        ManagedChannel member = channels.present();
        try {
            return ClientCalls.blockingUnaryCall(
                    authenticated(member),
                    method,
                    CallOptions.DEFAULT.withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS),
                    request);
        } catch (StatusRuntimeException e) {
            throw failed(member, e);
        }
    }

    /** Returns the present member, for a watch. */
    ManagedChannel member() throws EtcdException {
        return channels.present();
    }

    /** Has everybody use another member than this one, which does not answer. */
    void leave(ManagedChannel member) {
        channels.leave(member);
    }

    /** Adds this gateway's token, if etcd asks for a password. */
    Channel authenticated(ManagedChannel member) throws EtcdException {
        if (address.login().isEmpty()) {
            return member;
        }
        String present = token;
        if (present == null) {
            present = logIn(member, address.login().get());
            token = present;
        }
        Metadata headers = new Metadata();
        headers.put(TOKEN, present);
        return ClientInterceptors.intercept(member, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private String logIn(ManagedChannel member, Path login) throws EtcdException {
        try {
            String[] parts = Files.readString(login).strip().split(":", 2);
            if (parts.length < 2) {
                throw new IOException(login + " has no user:password");
            }
            return ClientCalls.blockingUnaryCall(
                            member,
                            AuthGrpc.getAuthenticateMethod(),
                            CallOptions.DEFAULT.withDeadlineAfter(CALL.toMillis(), TimeUnit.MILLISECONDS),
                            AuthenticateRequest.newBuilder()
                                    .setName(parts[0])
                                    .setPassword(parts[1])
                                    .build())
                    .getToken();
        } catch (StatusRuntimeException e) {
            throw failed(member, e);
        } catch (IOException e) {
            throw new EtcdException("etcd-login cannot be read (" + e.getMessage() + ")", true, e);
        }
    }

    private EtcdException failed(ManagedChannel member, StatusRuntimeException e) {
        Status status = e.getStatus();
        boolean isCertain = CERTAIN.contains(status.getCode());
        if (DOUBTS_TOKEN.contains(status.getCode())) {
            token = null; // the next call asks for another
        }
        if (!isCertain) {
            channels.leave(member);
        }
        return new EtcdException(
                "etcd: " + status.getCode() + (status.getDescription() == null ? "" : " " + status.getDescription()),
                isCertain,
                e);
    }

    @Override
    public void close() {
        watches.shutdownNow();
        channels.close();
    }
}

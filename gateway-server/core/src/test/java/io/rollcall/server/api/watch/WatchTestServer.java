package io.rollcall.server.api.watch;

import static io.grpc.stub.ServerCalls.asyncServerStreamingCall;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.api.registry.EncodedReplies;
import io.rollcall.server.api.registry.EncodedReply;
import io.rollcall.server.api.registry.NodeLists;
import io.rollcall.server.api.registry.RegistryMessages;
import io.rollcall.server.api.registry.ReplyEnvelope;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.LostBranchDetector;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.registry.watch.Feed;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.server.registry.watch.WatchThreads;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.WatchChange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Serves watches on a real registry over a plaintext socket. Records the committed changes and the bytes sent on each
 * stream.
 */
final class WatchTestServer implements AutoCloseable {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    private final ScheduledExecutorService pool = Executors.newScheduledThreadPool(2);
    private final Leases leases = new Leases(System::nanoTime);
    private final RegistryMessages messages = new RegistryMessages(leases, Clock.systemUTC());
    private final ChangeRecorder recorder = new ChangeRecorder();
    private final List<AtomicLong> bytesByStream = new CopyOnWriteArrayList<>();
    private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
    private final Feed feed;
    private final Registry registry;
    private final Server server;

    /**
     * Records the changes that the registry commits, so that tests can compare them with the changes that watchers
     * receive.
     */
    private static final class ChangeRecorder implements RegistryListener {
        private final List<Change> changes = new ArrayList<>();

        @Override
        public synchronized void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
            entries.forEach(entry -> changes.add(entry.change()));
        }

        synchronized List<Change> changes() {
            return List.copyOf(changes);
        }
    }

    WatchTestServer(int historySize) throws IOException {
        feed = new Feed(
                historySize,
                Long.MAX_VALUE,
                _ -> 100,
                new Tenants(),
                Duration.ofSeconds(15),
                new WatchThreads(pool, pool, System::nanoTime));
        registry = Registry.open(
                new InMemoryStore(new SecureRandom()),
                new DiscardingAuditSink(),
                List.of(ALPHA),
                List.of(leases, recorder, feed),
                Clock.systemUTC(),
                System::nanoTime);
        WatchService service = new WatchService(
                registry,
                feed,
                new LostBranchDetector(new Alarms(Clock.systemUTC(), _ -> {}), System::nanoTime),
                new NodeLists(new RegistryMessages(leases, Clock.systemUTC()), System::nanoTime),
                new ChangeMessages(new RegistryMessages(leases, Clock.systemUTC()), System::nanoTime),
                new ReplyEnvelope(registry.id(), registry.freshness()));
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .addService(new EncodedReplies(GatewayServiceGrpc.getServiceDescriptor())
                        .encoded(
                                GatewayServiceGrpc.getWatchNodesMethod(), asyncServerStreamingCall(service::watchNodes))
                        .build())
                .intercept(new ByteCountingInterceptor())
                .build()
                .start();
    }

    /** Identifies every caller as an operator, and counts the bytes sent on each stream. */
    private final class ByteCountingInterceptor implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            AtomicLong bytes = new AtomicLong();
            bytesByStream.add(bytes);
            ServerCall<Q, R> counted = new SimpleForwardingServerCall<>(call) {
                @Override
                public void sendMessage(R message) {
                    bytes.addAndGet(((EncodedReply) message).available());
                    super.sendMessage(message);
                }
            };
            Caller caller = new Caller.OperatorCaller(ALPHA, "admin");
            Context identified = Context.current().withValue(CurrentCall.KEY, new CallIdentity(caller, "", "", "", ""));
            return Contexts.interceptCall(identified, counted, headers, next);
        }
    }

    /** Opens a channel with its own connection. */
    ManagedChannel channel() {
        ManagedChannel channel = NettyChannelBuilder.forAddress("localhost", server.getPort())
                .usePlaintext()
                .directExecutor()
                .build();
        channels.add(channel);
        return channel;
    }

    NamespaceRegistry namespace() {
        return registry.of(ALPHA);
    }

    /** Returns the number of bytes sent on each stream, in the order in which the streams were opened. */
    List<Long> sentBytes() {
        return bytesByStream.stream().map(AtomicLong::get).toList();
    }

    /** Returns all committed changes, in the form in which a watcher should receive them. */
    List<WatchChange> history() {
        return recorder.changes().stream()
                .map(change -> Replay.withoutLastSeen(messages.change(ALPHA, change)))
                .toList();
    }

    /** Returns the state that a watcher should have once it has caught up. */
    List<Object> view() {
        NamespaceState state = namespace().state();
        return List.of(
                state.revision(),
                state.nodes().values().stream()
                        .map(node -> Replay.withoutLastSeen(messages.node(ALPHA, node)))
                        .toList(),
                messages.leader(state.leader()),
                messages.bootstrap(state.bootstrap()));
    }

    @Override
    public void close() throws InterruptedException {
        channels.forEach(ManagedChannel::shutdownNow);
        feed.close();
        server.shutdownNow().awaitTermination();
        registry.close();
        pool.shutdown();
    }
}

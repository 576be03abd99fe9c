package io.rollcall.server.api.registry;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.LeaderClaims;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.LeaseVerdict.Kind;
import io.rollcall.server.registry.LostBranchDetector;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.SplitDetector;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.registry.liveness.TestLease;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.TestTicker;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A test fixture that serves one namespace, named alpha. Tests call its gRPC service methods directly, without a
 * network.
 */
final class ServedNamespace implements AutoCloseable {
    static final NamespaceName ALPHA = new NamespaceName("alpha");
    static final Caller OPERATOR = new Caller.OperatorCaller(ALPHA, "admin");
    private static final Settings SETTINGS = TestSettings.DEFAULTS
            .with(Setting.HEARTBEAT_INTERVAL, Duration.ofSeconds(10))
            .with(Setting.NODE_TIMEOUT, Duration.ofSeconds(60))
            .with(Setting.FAILED_RETENTION, Duration.ofHours(1));

    final TestClock clock = new TestClock(Instant.EPOCH);
    final TestTicker ticker = new TestTicker();
    final Leases leases = new Leases(ticker);
    final LeaderClaims claims = new LeaderClaims();
    final SplitDetector splits = new SplitDetector(ticker);
    final Alarms alarms = new Alarms(Clock.systemUTC(), _ -> {});
    /** The number of node lists that were built on the list executor instead of the calling thread. */
    final AtomicInteger offloadedLists = new AtomicInteger();

    final Registry registry;
    final RegistryService service;
    final DepartureService departures;
    final LeaderService leaders;

    ServedNamespace() throws IOException {
        registry = Registry.open(
                new InMemoryStore(new SecureRandom()),
                new DiscardingAuditSink(),
                List.of(ALPHA),
                List.of(leases, splits, claims),
                clock,
                System::nanoTime);
        NamespaceQuotas quotas = TestQuotas.of(Map.of(
                ALPHA,
                SETTINGS.with(Setting.QUOTA_NODES, Integer.MAX_VALUE)
                        .with(Setting.QUOTA_NODE_IDS, Integer.MAX_VALUE)
                        .with(Setting.QUOTA_METADATA, Long.MAX_VALUE)));
        Relaunches relaunches = new Relaunches(registry, leases, clock);
        departures = new DepartureService(
                registry, quotas, relaunches, new ReplyEnvelope(registry.id(), registry.freshness()), clock);
        service = new RegistryService(
                registry,
                TestLease.renewer(leases),
                SETTINGS.leases(_ -> Optional.empty()),
                quotas,
                new LostBranchDetector(alarms, System::nanoTime),
                relaunches,
                task -> {
                    offloadedLists.incrementAndGet();
                    task.run();
                },
                new NodeLists(new RegistryMessages(leases, clock), ticker),
                new ReplyEnvelope(registry.id(), registry.freshness()),
                clock,
                clock.instant());
        leaders = new LeaderService(
                registry,
                claims,
                splits,
                new RegistryMessages(leases, clock),
                new ReplyEnvelope(registry.id(), registry.freshness()),
                Runnable::run,
                clock);
    }

    NamespaceRegistry namespace() {
        return registry.of(ALPHA);
    }

    static Caller node(int id) {
        return new Caller.NodeCaller(ALPHA, NodeId.of(id));
    }

    void applyVerdict(Kind kind, int node) {
        Session session =
                namespace().state().node(NodeId.of(node)).orElseThrow().session();
        namespace()
                .submit(new ApplyLeaseVerdicts(List.of(new LeaseVerdict(session, kind)), Instant.EPOCH))
                .join();
    }

    RegisterNodeResponse registerNode(Caller caller, RegisterNodeRequest request) {
        EncodedReply reply = invoke(caller, observer -> service.registerNode(request, observer));
        return parsed(RegisterNodeResponse.parser(), reply);
    }

    GetNodesResponse getNodes(Caller caller, GetNodesRequest request) {
        EncodedReply reply = invoke(caller, observer -> service.getNodes(request, observer));
        return parsed(GetNodesResponse.parser(), reply);
    }

    private static <M> M parsed(Parser<M> parser, EncodedReply reply) {
        try {
            return parser.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("the reply is not a valid protobuf message", e);
        }
    }

    /**
     * Makes a unary call, waits for it to complete, and returns its reply.
     *
     * @throws RefusedException if the call was refused
     */
    <M> M invoke(Caller caller, Consumer<StreamObserver<M>> call) {
        UnaryObserver<M> reply = new UnaryObserver<>();
        Context.current()
                .withValue(CurrentCall.KEY, new CallIdentity(caller, "", "", "", ""))
                .run(() -> call.accept(reply));
        try {
            return reply.result.orTimeout(1, TimeUnit.MINUTES).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RefusedException refused) {
                throw refused;
            }
            throw e;
        }
    }

    @Override
    public void close() {
        registry.close();
    }

    private static final class UnaryObserver<M> implements StreamObserver<M> {
        private final List<M> received = new ArrayList<>();
        private final CompletableFuture<M> result = new CompletableFuture<>();

        @Override
        public void onNext(M message) {
            received.add(message);
        }

        @Override
        public void onError(Throwable failure) {
            result.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            if (received.size() == 1) {
                result.complete(received.getFirst());
            } else {
                result.completeExceptionally(new AssertionError(received.size() + " replies (expected: 1)"));
            }
        }
    }
}

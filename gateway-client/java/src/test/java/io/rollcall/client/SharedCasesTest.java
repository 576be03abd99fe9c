package io.rollcall.client;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.client.internal.concurrent.SharedThreads;
import io.rollcall.client.internal.connection.CallLimits;
import io.rollcall.client.internal.connection.ChannelPool;
import io.rollcall.client.internal.connection.Dialer;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.connection.PlaintextDialer;
import io.rollcall.client.internal.connection.Replies;
import io.rollcall.client.internal.connection.Target;
import io.rollcall.client.internal.credentials.SpiffeId;
import io.rollcall.client.internal.session.RegisteredSession;
import io.rollcall.client.internal.watch.ViewAssembler;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.net.HostPort;
import io.rollcall.v1.GetStatsResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.ResetBootstrapRequest;
import io.rollcall.v1.UpdateLeaderResponse;
import io.rollcall.v1.WatchChange;
import io.rollcall.v1.WatchChanges;
import io.rollcall.v1.WatchNodesResponse;
import io.rollcall.v1.WatchProgress;
import io.rollcall.v1.WatchSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;

/** Runs the cases in {@code client-cases.txt}, which explains each table. The Python tests run them too. */
class SharedCasesTest {
    private static final NodeDescription NODE = NodeDescription.of("10.0.0.7", 5000);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final ManualScheduler scheduler = new ManualScheduler();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    private GatewayClient interceptedClient(FakeGateway gateway, ClientInterceptor interceptor) {
        return closeLater(GatewayClient.builder()
                .target(gateway.target())
                .plaintextForTests(7)
                .intercept(interceptor)
                .build());
    }

    private NodeSession register(GatewayClient client, SessionListener listener) {
        return client.register(
                NODE.notLeaderEligible(), listener, Duration.ZERO, scheduler, new Random(1), RegisteredSession::new);
    }

    @SuppressWarnings("unchecked") // The cast hides a checked exception from the compiler, as Kotlin or Lombok would.
    private static <T extends Throwable> void raise(String kind) throws T {
        throw (T)
                switch (kind) {
                    case "exception" -> new IllegalStateException("a bug in a callback");
                    case "undeclared" -> new IOException("a bug in a callback");
                    case "fatal" -> new AssertionError("a bug in a callback");
                    default -> throw new IllegalArgumentException(kind);
                };
    }

    @ParameterizedTest
    @SharedCases("session-listeners")
    void session_whoseListenerThrows_continuesOrEnds(String event, String thrown, String state) {
        FakeGateway gateway = closeLater(FakeGateway.start());
        NodeSession session = register(closeLater(gateway.client(7)), new SessionListener() {
            @Override
            public void registered(Registration registration) {
                raise(thrown);
            }

            @Override
            public void leaseLost() {
                raise(thrown);
            }

            @Override
            public void outage(GatewayException cause) {
                raise(thrown);
            }

            @Override
            public void recovered() {
                raise(thrown);
            }

            @Override
            public void replaced() {
                raise(thrown);
            }

            @Override
            public void evicted() {
                raise(thrown);
            }
        });
        switch (event) {
            case "expired" -> gateway.expire(7);
            case "outage" -> gateway.fail();
            case "replaced" -> gateway.replace(7);
            case "removed" -> gateway.evict(7);
            default -> throw new IllegalArgumentException(event);
        }

        scheduler.runNext();

        gateway.recover();
        if (!session.state().isTerminal()) {
            scheduler.runNext();
            scheduler.runNext();
            assertThat(gateway.heartbeatCount(7)).isEqualTo(2);
        }
        assertThat(session.state()).hasToString(state.toUpperCase(Locale.ROOT));
    }

    @ParameterizedTest
    @SharedCases("watch-listeners")
    void watch_whoseListenerThrows_deliversTheNextChange(String thrown) {
        FakeGateway gateway = closeLater(FakeGateway.start());
        GatewayClient client = closeLater(gateway.client(7));
        List<String> callbacks = new CopyOnWriteArrayList<>();
        client.watch(new WatchListener() {
            @Override
            public void viewChanged(ClusterView view) {
                callbacks.add(view.nodes().isEmpty() ? "snapshot" : "joined");
                raise(thrown);
            }

            @Override
            public void outage(GatewayException cause) {
                callbacks.add("outage");
            }
        });
        await().until(() -> callbacks.contains("snapshot"));

        register(client, new SessionListener() {});

        await().until(() -> callbacks.size() > 1);
        assertThat(callbacks).containsExactly("snapshot", "joined");
    }

    /** Interceptors exist only in Java, but they can throw the same things as a listener. */
    @ParameterizedTest
    @SharedCases("watch-listeners")
    void sessionAndWatch_whoseInterceptorThrows_retry(String thrown) {
        FakeGateway gateway = closeLater(FakeGateway.start());
        AtomicBoolean isBroken = new AtomicBoolean();
        GatewayClient client = interceptedClient(gateway, new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                if (isBroken.getAndSet(false)) {
                    raise(thrown);
                }
                return next.newCall(method, options);
            }
        });
        NodeSession session = register(client, new SessionListener() {});
        isBroken.set(true);
        scheduler.runNext();
        scheduler.runNext();
        assertThat(gateway.heartbeatCount(7)).isEqualTo(1);

        isBroken.set(true);
        session.close();

        isBroken.set(true);
        ClusterWatch watch = client.watch(_ -> {}, new ImmediateScheduler(), new Random(1));
        await().until(() -> watch.view().isPresent());
    }

    @Test
    @Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void call_whoseInterceptorThrowsOnClose_completes() {
        GatewayClient client = interceptedClient(closeLater(FakeGateway.start()), new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(ClientCall.Listener<R> listener, Metadata headers) {
                        super.start(
                                new SimpleForwardingClientCallListener<>(listener) {
                                    @Override
                                    public void onClose(Status status, Metadata trailers) {
                                        raise("exception");
                                    }
                                },
                                headers);
                    }
                };
            }
        });

        assertThat(client.stats().totalNodes()).isZero();
    }

    @ParameterizedTest
    @Tag("e2e")
    @SharedCases("unresponsive-addresses")
    void firstOperation_withAnUnresponsiveAddress_succeeds(String operation, String addresses) throws IOException {
        // A short deadline keeps the test fast. If the machine is too slow for it, a new client gets a longer one.
        for (Duration deadline = Duration.ofMillis(200); ; deadline = deadline.multipliedBy(3)) {
            try (GatewayClient client = clientOf(hosts(addresses, deadline), deadline, operation.equals("write"))) {
                perform(operation, client);
                return;
            } catch (GatewayException e) {
                if (deadline.toSeconds() > 10) {
                    throw e;
                }
            }
        }
    }

    private Map<Target, List<Target>> hosts(String addresses, Duration deadline) throws IOException {
        Map<Target, List<Target>> hosts = new LinkedHashMap<>();
        for (String host : addresses.split(", ", -1)) {
            List<HostPort> endpoints = new ArrayList<>();
            for (String kind : host.split(" \\+ ", -1)) {
                endpoints.add(new HostPort("127.0.0.1", listen(kind, deadline)));
            }
            // The addresses differ in their ports, because not every system has several loopback addresses. The name
            // leads gRPC to the first address.
            HostPort name = new HostPort("localhost", endpoints.getFirst().port());
            hosts.put(
                    new Target(name),
                    endpoints.stream().map(ip -> new Target(name, ip)).toList());
        }
        return hosts;
    }

    private int listen(String kind, Duration deadline) throws IOException {
        if (kind.equals("silent")) {
            return closeLater(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()))
                    .getLocalPort();
        }
        FakeGateway gateway = closeLater(FakeGateway.start());
        switch (kind) {
            case "stalled" -> gateway.stall();
            case "refusing" -> gateway.fail();
            case "slow" -> gateway.delay(deadline.multipliedBy(7).dividedBy(10));
            default -> assertThat(kind).isEqualTo("ok");
        }
        return gateway.port();
    }

    /** @param isOperator whether the client is an operator, which removes a node without reading the node list first */
    private static GatewayClient clientOf(Map<Target, List<Target>> hosts, Duration deadline, boolean isOperator) {
        CallLimits limits = new CallLimits(deadline, CallLimits.DEFAULT.maxMessageBytes());
        Dialer dialer = new PlaintextDialer(limits, List.of());
        ChannelPool pool = new ChannelPool(
                List.copyOf(hosts.keySet()),
                () -> dialer,
                List::of,
                new Random(1),
                System::nanoTime,
                hosts::get,
                SharedThreads.INSTANCE);
        return new GatewayClient(
                new SpiffeId("spiffe://test", "test", isOperator ? OptionalInt.empty() : OptionalInt.of(7), false),
                pool,
                limits);
    }

    private void perform(String operation, GatewayClient client) {
        switch (operation) {
            case "read" -> client.nodes();
            case "write" -> client.evict(8);
            case "register" -> register(client, new SessionListener() {});
            case "watch" -> {
                ClusterWatch watch = client.watch(_ -> {}, new ImmediateScheduler(), new Random(1));
                await().until(() -> watch.view().isPresent());
            }
            default -> throw new IllegalArgumentException(operation);
        }
    }

    /** A reset is repeated at the next address like any other write, so the request must not apply to a later epoch. */
    @Test
    void reset_namesTheEpochThatItEnds() {
        FakeGateway gateway = closeLater(FakeGateway.start());
        gateway.incrementEpoch();
        List<Object> requests = new ArrayList<>();
        GatewayClient client = interceptedClient(gateway, new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void sendMessage(Q request) {
                        requests.add(request);
                        super.sendMessage(request);
                    }
                };
            }
        });

        GatewayException refusal = catchThrowableOfType(
                GatewayException.class,
                () -> client.resetBootstrap(
                        "test", false, client.stats().revision().epoch()));

        assertThat(refusal.code())
                .as("the fake gateway does not support resets")
                .isEqualTo("UNIMPLEMENTED");
        assertThat(requests)
                .contains(ResetBootstrapRequest.newBuilder()
                        .setReason("test")
                        .setEpoch(2)
                        .build());
    }

    @ParameterizedTest
    @SharedCases("failed-updates")
    void session_whoseUpdateFailed_registersAgain(String updateRefusal, String registrationRefusal, String details) {
        FakeGateway gateway = closeLater(FakeGateway.start());
        GatewayClient client = closeLater(gateway.client(7));
        RecordingSessionListener listener = new RecordingSessionListener();
        NodeSession session = register(client, listener);
        gateway.expire(7);
        gateway.loseRegistrationReplies(1);
        scheduler.runNext();
        assertThat(session.state()).isEqualTo(SessionState.REJOINING);

        refuse(gateway, updateRefusal);
        session.update(NodeDescription.of("10.0.0.7", 9000));
        scheduler.runNext();
        if (registrationRefusal != null) {
            refuse(gateway, registrationRefusal);
            scheduler.runNext();
        }
        gateway.recover();
        while (session.state() != SessionState.REGISTERED) {
            scheduler.runNext();
        }

        assertThat(client.nodes().find(7)).map(Node::port).contains(details.equals("old") ? 5000 : 9000);
        assertThat(listener.callbacks).filteredOn("update refused"::equals).hasSize(details.equals("old") ? 1 : 0);
    }

    @ParameterizedTest
    @SharedCases("invalid-details")
    void description_refusesWhatTheGatewayWould(String field, String value, String outcome) {
        if (outcome.equals("valid")) {
            assertThat(describe(field, value)).isNotEqualTo(NODE);
        } else {
            assertThatThrownBy(() -> describe(field, value))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageMatching("(host|capabilities|metadata).*expected.*");
        }
    }

    private static NodeDescription describe(String field, String value) {
        String[] parts = value.split("\\*", 2);
        String unit =
                parts[0].startsWith("U+") ? Character.toString(Integer.parseInt(parts[0].substring(2), 16)) : parts[0];
        String text = parts.length == 1 ? unit : unit.repeat(Integer.parseInt(parts[1]));
        return switch (field) {
            case "host" -> NodeDescription.of(text, 5000);
            case "capability" -> NODE.capabilities(text);
            case "key" -> NODE.metadata(Map.of(text, ""));
            case "value" -> NODE.metadata(Map.of("key", text));
            case "capabilities" ->
                NODE.capabilities(
                        metadata(Integer.parseInt(text), 1000).keySet().toArray(String[]::new));
            case "entries" -> NODE.metadata(metadata(Integer.parseInt(text), 1000));
            case "bytes" -> NODE.metadata(metadata(32, Integer.parseInt(text)));
            default -> throw new AssertionError(field);
        };
    }

    private static Map<String, String> metadata(int entries, int bytes) {
        return IntStream.range(0, entries)
                .boxed()
                .collect(Collectors.toMap(i -> Integer.toString(100 + i), i -> "v".repeat((bytes + i) / entries - 3)));
    }

    private static void refuse(FakeGateway gateway, String codeAndReason) {
        String[] parts = codeAndReason.split(" ", 2);
        gateway.refuse(Status.Code.valueOf(parts[0]), parts[1]);
    }

    @ParameterizedTest
    @SharedCases("lost-first-replies")
    void firstRegistration_whoseSessionEndsBeforeTheRetry(String event, int addresses, String outcome) {
        FakeGateway gateway = closeLater(FakeGateway.start());
        gateway.loseRegistrationReplies(1);
        Map<String, IntConsumer> events =
                Map.of("expired", gateway::expire, "replaced", gateway::replace, "removed", gateway::evict);
        AtomicInteger calls = new AtomicInteger();
        GatewayClient client = closeLater(GatewayClient.builder()
                .targets(List.of("127.0.0.1:" + gateway.port(), "localhost:" + gateway.port())
                        .subList(0, addresses))
                .plaintextForTests(7)
                .intercept(new ClientInterceptor() {
                    @Override
                    public <Q, R> ClientCall<Q, R> interceptCall(
                            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                        if (calls.incrementAndGet() == 2) {
                            events.get(event).accept(7);
                        }
                        return next.newCall(method, options);
                    }
                })
                .build());

        GatewayException refusal = catchThrowableOfType(
                GatewayException.class,
                () -> client.register(
                        NODE.notLeaderEligible(),
                        new SessionListener() {},
                        Duration.ofSeconds(30),
                        scheduler,
                        new Random(1),
                        RegisteredSession::new));

        assertThat(refusal == null ? "registered" : refusal.code()).isEqualTo(outcome);
        assertThat(Set.copyOf(gateway.incarnations(7))).hasSize(refusal == null ? 2 : 1);
    }

    @ParameterizedTest
    @SharedCases("serialized-errors")
    void error_survivesSerialization(Status.Code code, String reason, long seconds) throws Exception {
        FakeGateway gateway = closeLater(FakeGateway.start());
        gateway.refuse(code, reason, Duration.ofSeconds(seconds));
        GatewayException error = catchThrowableOfType(GatewayException.class, closeLater(gateway.client(7))::nodes);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(error);
        }

        GatewayException copy =
                (GatewayException) new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject();

        assertThat(copy).hasMessage(error.getMessage());
        assertThat(copy.getStackTrace()).isEqualTo(error.getStackTrace());
        assertThat(copy.code()).isEqualTo(code.name());
        assertThat(copy.reason()).contains(reason);
        assertThat(copy.retryAfter()).contains(Duration.ofSeconds(seconds));
        assertThat(copy.isTransient()).isEqualTo(error.isTransient());
    }

    @ParameterizedTest
    @SharedCases("retry-delays")
    void refusal_isRetriedWithinTheRange(
            String caller, int lease, Status.Code code, Integer requested, double min, double max) {
        FakeGateway gateway = closeLater(FakeGateway.start());
        gateway.heartbeatInterval(Duration.ofSeconds(lease).dividedBy(10)); // The fake's lease is ten intervals.
        // A heartbeat times out after one interval, which a short lease makes too short for a busy machine.
        GatewayClient client =
                closeLater(lease < 100 ? WithoutTimeouts.client(gateway, 7).build() : gateway.client(7));
        if (caller.equals("session")) {
            register(client, new SessionListener() {});
        } else {
            client.watch(_ -> {}, scheduler, new Random(1));
        }
        refuse(gateway, code, requested);
        scheduler.runNext();
        long refusedAt = scheduler.nanoTime();

        for (int refusals = gateway.refusalCount(); gateway.refusalCount() == refusals; ) {
            scheduler.runNext();
        }

        assertThat((scheduler.nanoTime() - refusedAt) / 1e9).isBetween(min, max);
    }

    @ParameterizedTest
    @SharedCases("changed-timing")
    void session_followsAChangedTiming(String heartbeats, int lease, double min, double max) {
        FakeGateway gateway = closeLater(FakeGateway.start());
        gateway.serveStreams(heartbeats.equals("stream"));
        NodeSession session = register(closeLater(gateway.client(7)), new SessionListener() {});
        scheduler.runNext();

        gateway.heartbeatInterval(Duration.ofSeconds(lease).dividedBy(10));
        scheduler.runNext();
        long learnedAt = scheduler.nanoTime();
        scheduler.runNext();

        assertThat((scheduler.nanoTime() - learnedAt) / 1e9).isBetween(min, max);
        assertThat(session.registration().nodeTimeout()).hasSeconds(lease);
        assertThat(gateway.openStreamCount()).isEqualTo(heartbeats.equals("stream") ? 1 : 0);
    }

    private static void refuse(FakeGateway gateway, Status.Code code, Integer requestedSeconds) {
        if (requestedSeconds == null) {
            gateway.refuse(code, "REFUSED");
        } else {
            gateway.refuse(code, "REFUSED", Duration.ofSeconds(requestedSeconds));
        }
    }

    @ParameterizedTest
    @SharedCases("combined-delays")
    void call_thatFailsEverywhere_reportsTheLongestDelay(Integer first, Integer second, int reported) {
        Map<Target, List<Target>> hosts = new LinkedHashMap<>();
        Stream.of(first, second).forEach(requested -> {
            FakeGateway gateway = closeLater(FakeGateway.start());
            refuse(gateway, Status.Code.UNAVAILABLE, requested);
            hosts.put(Target.parse(gateway.target()), List.of());
        });
        GatewayClient client = closeLater(clientOf(hosts, Eventually.TIMEOUT, false));

        assertThat(catchThrowableOfType(GatewayException.class, client::stats).retryAfter())
                .hasValue(Duration.ofSeconds(reported));
    }

    @ParameterizedTest
    @SharedCases("malformed-details")
    void refusal_withMalformedDetails_keepsItsCode(String hex) {
        Metadata trailers = new Metadata();
        trailers.put(
                Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER),
                HexFormat.of().parseHex(hex));

        GatewayException refusal =
                Failures.of(Status.ABORTED.asRuntimeException(trailers), Target.parse("localhost"), Optional.empty());

        assertThat(refusal.code()).isEqualTo("ABORTED");
        assertThat(refusal.reason()).isEmpty();
    }

    @ParameterizedTest
    @SharedCases("views")
    void view_offersLiveNodesByDefault(String snapshot, String change, String live, String all) {
        ViewAssembler assembler = new ViewAssembler(_ -> true);
        assembler.begin(false);
        WatchSnapshot.Builder nodes = WatchSnapshot.newBuilder().setComplete(true);
        Stream.of(snapshot.split(", ")).forEach(node -> nodes.addNodes(node(node)));
        WatchChanges.Builder changes = WatchChanges.newBuilder()
                .addChanges(WatchChange.newBuilder().setRevision(1).setNode(node(change)));

        assembler.apply(WatchNodesResponse.newBuilder().setSnapshot(nodes).build());
        assembler.apply(WatchNodesResponse.newBuilder()
                .setRevision(1)
                .setChanges(changes)
                .build());

        ClusterView view = assembler.view();
        assertThat(view.nodes().keySet()).hasToString("[" + live + "]");
        assertThat(view.allNodes().keySet()).hasToString("[" + all + "]");
        assertThat(view.allNodes().keySet().stream().filter(id -> view.find(id).isPresent()))
                .containsExactlyElementsOf(view.nodes().keySet());
    }

    @ParameterizedTest
    @SharedCases("unknown-changes")
    void unknownChange_isSkipped_andAdvancesTheRevision(String messages, String delivered) {
        List<Long> revisions = new ArrayList<>();
        ViewAssembler assembler = new ViewAssembler(_ -> true);
        assembler.begin(false);
        assembler.apply(WatchNodesResponse.newBuilder()
                .setSnapshot(WatchSnapshot.newBuilder().setComplete(true))
                .build());

        long revision = 0;
        for (String message : messages.split(", ", -1)) {
            WatchChanges.Builder changes = WatchChanges.newBuilder();
            for (String kind : message.split(" \\+ ", -1)) {
                WatchChange.Builder change = WatchChange.newBuilder().setRevision(++revision);
                changes.addChanges(kind.equals("node") ? change.setNode(node("1=active")) : change);
            }
            assembler.apply(WatchNodesResponse.newBuilder()
                    .setRevision(revision)
                    .setChanges(changes)
                    .build());
            revisions.add(assembler.view().revision().number());
        }

        assertThat(revisions).hasToString("[" + delivered + "]");
    }

    @ParameterizedTest
    @SharedCases("other-branches")
    void progressOnAnotherBranch_isAGap_unlessTheNamespaceIsEmpty(long revision, boolean needsSnapshot) {
        WatchNodesResponse.Builder message = WatchNodesResponse.newBuilder().setRevision(revision);
        ViewAssembler assembler = new ViewAssembler(_ -> true);
        assembler.begin(false);
        message.setBranch(1).getSnapshotBuilder().setComplete(true);
        assembler.apply(message.build());
        message.setBranch(2).setProgress(WatchProgress.getDefaultInstance());

        if (needsSnapshot) {
            assertThatThrownBy(() -> assembler.apply(message.build()))
                    .hasMessageContaining("the watch has reached revision");
        } else {
            assembler.apply(message.build());
            assertThat(assembler.view().revision().number()).isZero();
        }
    }

    @ParameterizedTest
    @SharedCases("leader-ids")
    void leaderId_distinguishesNodeZeroFromNoLeader(int legacyId, Integer explicitId, Integer leader) {
        GetStatsResponse.Builder stats = GetStatsResponse.newBuilder().setLeaderId(legacyId);
        UpdateLeaderResponse.Builder report = UpdateLeaderResponse.newBuilder().setLeaderId(legacyId);
        if (explicitId != null) {
            stats.setLeaderNodeId(explicitId);
            report.setLeaderNodeId(explicitId);
        }

        OptionalInt expected = leader == null ? OptionalInt.empty() : OptionalInt.of(leader);
        assertThat(Replies.stats(stats.build()).leaderId()).isEqualTo(expected);
        assertThat(Replies.leaderReport(report.build()).leaderId()).isEqualTo(expected);
    }

    private static NodeInfo node(String idAndStatus) {
        String[] parts = idAndStatus.split("=", -1);
        return NodeInfo.newBuilder()
                .setNodeId(Integer.parseInt(parts[0]))
                .setStatus(parts[1])
                .build();
    }
}

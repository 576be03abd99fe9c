package io.rollcall.server.registry;

import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.testing.DiscardingAuditSink;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.jetbrains.lincheck.datastructures.StressOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs registrations, leader reports, removals and reads concurrently against the real registry, and checks that the
 * results are linearizable with respect to {@link RegistryModel}. This covers B1, L2 and the visibility of acknowledged
 * changes. The test uses Lincheck's stress mode instead of model checking, because the registry commits changes on its
 * own writer thread.
 */
@Tag("lincheck")
@Tag("long") // Takes at least 20 s, because Lincheck retransforms every loaded class twice.
@Param(name = "node", gen = IntGen.class, conf = "1:2")
@Param(name = "incarnation", gen = IntGen.class, conf = "0:3")
@Param(name = "term", gen = IntGen.class, conf = "0:2")
public class RegistryLincheckTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final RegistryWriter writer = new RegistryWriter(
            new InMemoryStore(new SecureRandom()),
            new DiscardingAuditSink(),
            List.of(),
            Clock.systemUTC(),
            System::nanoTime);

    private final NamespaceRegistry alpha = new NamespaceRegistry(
            ALPHA, NamespaceState.empty(Instant.EPOCH), writer::wake, ReadBarrier.Timeout.THREE_SECONDS);

    public RegistryLincheckTest() {
        alpha.setOwnership(Ownership.PERMANENT);
    }

    @BeforeAll
    static void startWriting() {
        writer.start();
    }

    @AfterAll
    static void stopWriting() {
        writer.close();
    }

    @Operation
    public String register(@Param(name = "node") int node, @Param(name = "incarnation") int incarnation) {
        NodeDetails details = new NodeDetails("10.0.0." + node, 5000, List.of(), Map.of());
        try {
            RegisterNode.Registration registration = execute(Registrations.command(node, incarnation, details));
            return (registration.isNew() ? "registered" : "updated")
                    + (registration.isBootstrapNode() ? ", bootstrap" : ", join");
        } catch (CompletionException e) {
            return ((RefusedException) e.getCause()).refusal().name();
        }
    }

    @Operation
    public String remove(@Param(name = "node") int node, @Param(name = "incarnation") int incarnation) {
        return execute(new RemoveNode(NodeId.of(node), incarnation, RemoveNode.Kind.STOP, "", Instant.EPOCH))
                        .found()
                ? "removed"
                : "not_found";
    }

    @Operation
    public String report(
            @Param(name = "node") int reporter,
            @Param(name = "incarnation") int incarnation,
            @Param(name = "node") int leader,
            @Param(name = "term") int term) {
        return execute(new ReportLeader(
                                NodeId.of(reporter), incarnation, NodeId.of(leader), term, Instant.EPOCH, false))
                        .accepted()
                ? "accepted"
                : "failed";
    }

    @Operation
    public String read() {
        return RegistryView.of(alpha.state());
    }

    private <R> R execute(Command<R> command) {
        return alpha.submit(command).join();
    }

    @Test
    void b1_l2_concurrentOperations_areLinearizable() {
        new StressOptions()
                .sequentialSpecification(SequentialRegistry.class)
                .threads(3)
                .actorsPerThread(3)
                .actorsBefore(1)
                .actorsAfter(1)
                .iterations(25)
                .invocationsPerIteration(250)
                .check(RegistryLincheckTest.class);
    }

    /** The single-threaded reference implementation with which Lincheck compares the concurrent results. */
    public static class SequentialRegistry {
        private final RegistryModel model = new RegistryModel();

        public String register(int node, int incarnation) {
            return model.register(new ModelCommand.Register(node, 5000, incarnation, 0, false, true, false), 0);
        }

        public String remove(int node, int incarnation) {
            return model.remove(node, incarnation, false);
        }

        public String report(int reporter, int incarnation, int leader, int term) {
            return model.report(reporter, incarnation, leader, term, false);
        }

        public String read() {
            return model.view();
        }
    }
}

package io.rollcall.systemtests.frameworks;

import io.rollcall.systemtests.frameworks.ClientNode.Api;
import io.rollcall.systemtests.frameworks.ClientSubject.OnlyLegacyNode;
import io.rollcall.systemtests.frameworks.FaultSubject.Fault;
import io.rollcall.systemtests.frameworks.SideBySide.Scenario;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a fault of 40 seconds does no lasting harm to any client or adapter with the default timeouts. All
 * subjects run at the same time, each in its own namespace. Their processes are started once and go through all faults,
 * so investigate a subject's first failure first.
 *
 * <p>For a new client or adapter, add a {@link FaultSubject} here, a program to {@link Programs}, and a row to
 * {@code EndingsIT.PROGRAMS}, which tests what happens when the program ends.
 */
@Tag("long")
@Tag("alone")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FaultMatrixIT {
    @TempDir
    private static Path dir;

    private final List<FaultSubject> subjects = new ArrayList<>();
    private final SideBySide scenarios = new SideBySide();
    private GatewayBuilder builder;
    private EnrollingGateway gateway;

    @BeforeAll
    void start() throws Throwable {
        builder = GatewayBuilder.in(dir).port(TestPorts.reserve()).options("--enroll-port=" + TestPorts.reserve());
        gateway = EnrollingGateway.start(builder);
        TorchrunJob.requireTorch();
        Path python = PythonClient.install(dir);

        addClients("java", Optional.empty());
        addClients("python", Optional.of(python));
        subjects.add(new ClientSubject(namespace("python-aio", "when-empty"), Api.AIO, Optional.of(python)));
        subjects.add(new AdapterSubject(namespace("ratis", "once"), new RatisFramework()));
        subjects.add(new AdapterSubject(namespace("jgroups", "when-empty"), new JGroups()));
        subjects.add(new AdapterSubject(namespace("hazelcast", "when-empty"), new HazelcastFramework()));
        subjects.add(new AdapterSubject(namespace("pekko", "when-empty"), new PekkoFramework()));
        subjects.add(new TorchrunSubject(namespace("torchrun", "once"), python));

        // Starting all JVMs at the same time would starve the frameworks' failure detectors on a small machine.
        for (FaultSubject subject : subjects) {
            subject.start();
        }
        for (DynamicTest agreement : startAll(subject -> subject::awaitAgreement)) {
            agreement.getExecutable().execute();
        }
    }

    private void addClients(String language, Optional<Path> python) throws Exception {
        subjects.add(new ClientSubject(namespace(language + "-register", "once"), Api.REGISTER, python));
        subjects.add(new ClientSubject(namespace(language + "-join", "once"), Api.JOIN, python));
        subjects.add(new ClientSubject(namespace(language + "-legacy", "once"), Api.LEGACY, python));
        subjects.add(new OnlyLegacyNode(namespace(language + "-legacy-alone", "once"), python));
    }

    private ManagedNamespace namespace(String name, String policy) throws Exception {
        return new ManagedNamespace(gateway, dir, name, policy);
    }

    @AfterAll
    void stop() throws IOException {
        scenarios.close();
        for (FaultSubject subject : subjects) {
            subject.close();
        }
        gateway.close();
    }

    @TestFactory
    @Order(1)
    List<DynamicTest> t4_afterARestart_theGatewayAgreesWithThePrograms() throws Exception {
        CompletableFuture<Void> restarted = new CompletableFuture<>();
        gateway.close();
        List<DynamicTest> cells = startAll(subject -> () -> subject.surviveRestart(restarted));
        TimeUnit.SECONDS.sleep(ManagedNamespace.FAULT.toSeconds());
        gateway = EnrollingGateway.start(builder);
        restarted.complete(null);
        return cells;
    }

    @TestFactory
    @Order(2)
    List<DynamicTest> afterACut_theGatewayAgreesWithThePrograms() {
        return startAll(subject -> () -> subject.surviveExpiry(Fault.CUT));
    }

    /** Runs last, because it changes the members of some subjects. */
    @TestFactory
    @Order(3)
    List<DynamicTest> afterAPause_theGatewayAgreesWithThePrograms() {
        return startAll(subject -> () -> subject.surviveExpiry(Fault.PAUSE));
    }

    private List<DynamicTest> startAll(Function<FaultSubject, Scenario> scenario) {
        return subjects.stream()
                .map(subject -> scenarios.start(subject.namespace.name, scenario.apply(subject)))
                .toList();
    }
}

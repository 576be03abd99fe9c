package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.ClassPrepareRequest;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayJvm;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Kills the unmodified {@code rollcall-gateway} at an exact point, at which the JDK's debugger interface stops it. */
final class Breakpoint {
    private static final int TIMEOUT_MILLIS = 120_000;

    private Breakpoint() {}

    /**
     * Runs a command, and sends it SIGKILL at the start of a method. Fails if the command exits earlier.
     *
     * @param step the class, the method and the number of the call, as in "EtcdRestore.commit#2"
     * @param scratch receives the temporary files that the process leaves behind
     */
    static void killAt(String step, List<String> arguments, Path scratch) throws Exception {
        ListeningConnector connector = Bootstrap.virtualMachineManager().listeningConnectors().stream()
                .filter(candidate -> candidate.transport().name().equals("dt_socket"))
                .findFirst()
                .orElseThrow();
        Map<String, Connector.Argument> settings = connector.defaultArguments();
        settings.get("localAddress").setValue("127.0.0.1");
        settings.get("timeout").setValue(Integer.toString(TIMEOUT_MILLIS));
        List<String> options = List.of(
                "-agentlib:jdwp=transport=dt_socket,address=" + connector.startListening(settings),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + scratch);
        try (ChildProcess process = new GatewayJvm().options(options).command(arguments.toArray(String[]::new))) {
            String[] parts = step.split("[.#]", -1);
            runTo(connector.accept(settings), parts[0], parts[1], Integer.parseInt(parts[2]));
            process.kill();
            assertThat(process.exitCode()).as(step).isEqualTo(128 + 9);
        } finally {
            connector.stopListening(settings);
        }
    }

    private static void runTo(VirtualMachine jvm, String type, String method, int call) throws InterruptedException {
        ClassPrepareRequest loading = jvm.eventRequestManager().createClassPrepareRequest();
        loading.addClassFilter("*." + type);
        loading.enable();
        while (true) {
            EventSet events = Objects.requireNonNull(jvm.eventQueue().remove(TIMEOUT_MILLIS), "the command hangs");
            for (Event event : events) {
                if (event instanceof BreakpointEvent) {
                    return;
                }
                if (event instanceof ClassPrepareEvent loaded) {
                    BreakpointRequest breakpoint = jvm.eventRequestManager()
                            .createBreakpointRequest(loaded.referenceType()
                                    .methodsByName(method)
                                    .getFirst()
                                    .location());
                    breakpoint.addCountFilter(call);
                    breakpoint.enable();
                }
            }
            events.resume();
        }
    }
}

package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.frameworks.ClientNode.Api;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Programs that use a client library directly. Node 3 starts first, and is never cut off or paused. Node 1 leads, if
 * the API permits that. With the ready step, node 2 changes its readiness during each fault. Nodes 1 and 2 also change
 * their metadata then; a paused program does so as it resumes.
 */
class ClientSubject extends FaultSubject {
    private static final Path SCRIPT = Checkout.path("gateway-server/system-tests/src/test/resources/client_node.py");

    private final Api api;
    private final Optional<Path> python;
    private final Map<Integer, String> versions = new TreeMap<>();
    private boolean isNode2Ready = true;
    private int expiries;
    private int commands;

    /** @param python the interpreter, or empty to use the Java client */
    ClientSubject(ManagedNamespace namespace, Api api, Optional<Path> python) {
        super(namespace);
        this.api = api;
        this.python = python;
    }

    @Override
    void start() throws IOException {
        launch(3);
        assertThat(register(3)).isEqualTo(api == Api.REGISTER ? "joins" : "bootstraps");
        for (int id : victims()) {
            launch(id);
            assertThat(register(id)).isEqualTo("joins");
        }
        if (api != Api.REGISTER) {
            call(1, "lead");
        }
    }

    @Override
    List<Integer> victims() {
        return api == Api.JOIN || api == Api.AIO ? List.of(1, 2) : List.of(1);
    }

    @Override
    void duringFault(Fault fault) throws IOException {
        for (int id : victims()) {
            send(id, "update superseded");
            send(id, "update " + fault);
            versions.put(id, fault.name());
        }
        if (victims().contains(2)) {
            isNode2Ready = !isNode2Ready;
            send(2, "ready " + isNode2Ready);
        }
    }

    @Override
    void whileExpired(Fault fault, List<Integer> victims) throws IOException {
        expiries++;
    }

    @Override
    void assertAgreement() throws IOException {
        String expected = versions.keySet().stream()
                .map(id -> id + (id != 2 || isNode2Ready ? ":ready:" : ":unready:") + versions.get(id))
                .collect(Collectors.joining(",", "members=", " leader=" + (api == Api.REGISTER ? 0 : 1)));
        assertThat(ClientNode.describe(namespace.nodes(), namespace.leaderId().orElse(0)))
                .as("the gateway")
                .isEqualTo(expected);
        for (int id : versions.keySet()) {
            assertThat(call(id, "view")).as("the view of node %d", id).isEqualTo(expected);
            assertThat(call(id, "state")).as("the state of node %d", id).isEqualTo(expectedState(id));
        }
    }

    private String expectedState(int id) {
        if (api == Api.LEGACY && python.isPresent()) {
            return "REGISTERED"; // This interface has neither epochs nor leases.
        }
        return "REGISTERED epoch=1 lost-leases=" + (victims().contains(id) ? expiries : 0);
    }

    final void launch(int id) throws IOException {
        List<String> arguments =
                List.of(api.name(), newRelay(id), namespace.credentials(id).toString());
        if (python.isPresent()) {
            List<String> command = new ArrayList<>(List.of(python.get().toString(), SCRIPT.toString()));
            command.addAll(arguments);
            processes.put(id, ChildProcess.command(command, Map.of()));
        } else {
            processes.put(
                    id,
                    ChildProcess.java(System.getProperty("java.class.path"), ClientNode.class.getName(), arguments));
        }
    }

    /** Returns "bootstraps" or "joins". */
    final String register(int id) throws IOException {
        versions.put(id, "first");
        return call(id, "start first");
    }

    private String call(int id, String command) throws IOException {
        String tag = send(id, command);
        return processes.get(id).awaitLine(tag).substring(tag.length());
    }

    private String send(int id, String command) throws IOException {
        String tag = namespace.name + "#" + commands++ + " ";
        processes.get(id).type(tag + command);
        return tag;
    }

    /** A legacy node that is alone, and makes no call after its registration. The next node arrives during the pause. */
    static final class OnlyLegacyNode extends ClientSubject {
        OnlyLegacyNode(ManagedNamespace namespace, Optional<Path> python) {
            super(namespace, Api.LEGACY, python);
        }

        @Override
        void start() throws IOException {
            launch(1);
            launch(2);
            assertThat(register(1)).isEqualTo("bootstraps");
        }

        @Override
        void duringFault(Fault fault) {}

        @Override
        void whileExpired(Fault fault, List<Integer> victims) throws IOException {
            super.whileExpired(fault, victims);
            if (fault == Fault.PAUSE) {
                assertThat(register(2)).as("the next node").isEqualTo("joins");
            }
        }
    }
}

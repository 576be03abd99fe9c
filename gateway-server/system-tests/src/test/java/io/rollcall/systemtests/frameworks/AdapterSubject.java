package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.Node;
import io.rollcall.systemtests.frameworks.MemberProcess.Status;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Three members of a framework, whose current leader is cut off or paused. */
final class AdapterSubject extends FaultSubject {
    private final Framework framework;
    private final Map<Integer, MemberProcess> members = new HashMap<>();
    private final Map<Integer, Map<String, String>> metadata = new HashMap<>();
    private String clusterId;

    AdapterSubject(ManagedNamespace namespace, Framework framework) {
        super(namespace);
        this.framework = framework;
    }

    @Override
    void start() throws IOException {
        for (int id = 1; id <= 3; id++) {
            Map<String, String> settings =
                    Map.of("credentials", namespace.credentials(id).toString(), "targets", newRelay(id));
            MemberProcess member =
                    new MemberProcess(framework, id, settings, namespace.dir.resolve("storage-" + id), false);
            members.put(id, member);
            processes.put(id, member.process());
        }
        FrameworkScenarios.awaitOneCluster(List.copyOf(members.values()));
        clusterId = members.get(1).status().orElseThrow().clusterId();
        namespace.nodes().forEach(node -> metadata.put(node.id(), node.metadata()));
    }

    @Override
    void whileExpired(Fault fault, List<Integer> victims) {
        if (fault == Fault.CUT) {
            awaitProgress(); // The gateway is not in the data path.
        } else if (framework instanceof PekkoFramework) {
            victims.forEach(members::remove); // Pekko downs an unreachable member, which must exit when it resumes.
        }
    }

    @Override
    void awaitProgress() {
        FrameworkScenarios.awaitServing(List.copyOf(members.values()));
    }

    @Override
    void assertAgreement() {
        processes.forEach((id, process) ->
                assertThat(process.isAlive()).as("whether node %d runs", id).isEqualTo(members.containsKey(id)));
        List<Node> nodes = namespace.nodes();
        assertThat(nodes).extracting(Node::id).containsExactlyInAnyOrderElementsOf(members.keySet());
        assertThat(nodes).noneMatch(node -> node.joining() || node.unready());
        int leaderId = namespace.leaderId().orElseThrow(() -> new AssertionError("the gateway shows no leader"));
        for (Node node : nodes) {
            Status status = members.get(node.id()).status().orElseThrow();
            assertThat(status)
                    .as("node %d", node.id())
                    .isEqualTo(new Status(clusterId, nodes.size(), node.id() == leaderId, status.served()));
            assertThat(node.metadata()).isEqualTo(metadata.get(node.id()));
        }
    }
}

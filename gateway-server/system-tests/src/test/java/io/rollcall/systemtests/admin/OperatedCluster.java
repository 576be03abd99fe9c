package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.protocol.JoinToken;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.AdminCli.Result;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A managed namespace with enrolled nodes 1 to 4, and the command line of its administrator and of an operator. */
final class OperatedCluster implements AutoCloseable {

    final String name;
    final AdminCli admin;
    final Path operator;

    private final List<MemberChannel> nodes = new ArrayList<>();

    OperatedCluster(InProcessGateway gateway, Path dir) throws Exception {
        EnrollingGateway backend = new EnrollingGateway(gateway);
        name = backend.newNamespace();
        admin = AdminCli.at(gateway);
        operator = dir.resolve(name);
        Result enrolled =
                asOperator("enroll " + backend.token(name, "operator/ana").format());
        assertThat(enrolled.exitCode()).as(enrolled.err()).isZero();
        JoinToken token = backend.token(name, 4);
        while (nodes.size() < 4) {
            nodes.add(new EnrollmentClient(name).enroll(gateway, token).connect(gateway));
        }
    }

    /** Configures a gateway on which a node is suspected after 5 minutes, and fails after 10. */
    static GatewayBuilder configure(GatewayBuilder builder) {
        return builder.enrollment().options(AdminCli.TOKEN_OPTION, "--heartbeat-interval=2m", "--node-timeout=10m");
    }

    MemberChannel node(int id) {
        return nodes.get(id - 1);
    }

    /** Registers a member with a disk, which runs under {@code rollcall run}. */
    void startMember(int id) {
        NodeCalls.join(
                node(id),
                id,
                request -> request.setJoining(false)
                        .setMemberOfEpoch(1)
                        .setHasDisk(true)
                        .putMetadata("rollcall.recovery", "majority")
                        .putMetadata("rollcall.role", "restart"));
    }

    /** @param command the arguments, in which NAMESPACE stands for the name */
    Result asAdministrator(String command) {
        return admin.run(command.replace("NAMESPACE", name));
    }

    /** @param command the arguments, from which NAMESPACE is omitted */
    Result asOperator(String command) {
        return AdminCli.run(command.replace(" NAMESPACE", ""), "--credentials=" + operator, "--timeout=1m");
    }

    void awaitNodes(String state, int count) {
        await().until(() -> asAdministrator("node list NAMESPACE --json --state " + state)
                        .json()
                        .size()
                == count);
    }

    @Override
    public void close() throws Exception {
        for (MemberChannel node : nodes) {
            node.close();
        }
    }
}

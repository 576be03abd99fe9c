package io.rollcall.systemtests.enrollment;

import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.reportLeader;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.StatusRuntimeException;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.util.Iterator;

/** A managed namespace in which one enrolled node is registered as the leader of term 7, and has an open watch. */
final class Tenant implements AutoCloseable {
    private static final int NODE = 3;

    final String name;
    final Reply credentials;
    private final EnrollmentClient key;
    private final MemberChannel channel;
    private final Iterator<WatchNodesResponse> watch;

    /** Creates the namespace, and asserts that its first node finds no trace of an earlier one. */
    Tenant(InProcessGateway gateway, String name) throws Exception {
        this.name = name;
        EnrollingGateway admin = new EnrollingGateway(gateway);
        admin.createNamespace(name, NamespaceSettings.NONE);
        key = new EnrollmentClient(name);
        credentials = key.enroll(gateway, admin.token(name, "node/" + NODE));
        channel = credentials.connect(gateway);
        assertThat(listed(channel)).isEmpty();
        assertThat(stub(channel)
                        .getLeader(GetLeaderRequest.getDefaultInstance())
                        .getTerm())
                .isZero();
        // In a gateway cluster, the owner may not have received the new namespace yet.
        RegisterNodeResponse first = await().ignoreException(StatusRuntimeException.class)
                .until(() -> register(channel, NODE, 11), _ -> true);
        assertThat(first.getIsBootstrap()).isTrue();
        assertThat(first.getEpoch()).isOne();
        reportLeader(channel, NODE, 11, 7);
        watch = stub(channel).watchNodes(WatchNodesRequest.getDefaultInstance());
        watch.next();
    }

    void assertUndisturbed() {
        assertThat(heartbeat(channel, NODE, 11).getStatus()).isEqualTo("acknowledged");
        assertThat(stub(channel)
                        .getLeader(GetLeaderRequest.getDefaultInstance())
                        .getTerm())
                .isEqualTo(7);
    }

    void awaitDisconnected() {
        assertThatThrownBy(() -> watch.forEachRemaining(_ -> {})).hasMessageNotContaining("DEADLINE_EXCEEDED");
        await("the connection to close").until(() -> channel.channel().getState(false) != ConnectivityState.READY);
    }

    /** Asserts that the node can neither connect nor renew its credentials. */
    void assertLockedOut(RunningGateway gateway) throws Exception {
        try (MemberChannel again = credentials.connect(gateway)) {
            assertThatThrownBy(() -> listed(again)).hasMessageContaining("UNAVAILABLE");
        }
        assertThat(new AuditLines(gateway.dataDir()).awaitRefusalOf(credentials.certificate()))
                .isEqualTo("CERTIFICATE_UNTRUSTED");
        assertThat(key.renew(gateway, credentials.identity()).error()).isEqualTo("not_enrolled");
    }

    @Override
    public void close() throws InterruptedException {
        channel.close();
    }
}

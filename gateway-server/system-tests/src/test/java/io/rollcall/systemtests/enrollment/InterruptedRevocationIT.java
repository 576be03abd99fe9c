package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.sqlite.SqliteRecordStore;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterruptedRevocationIT {
    @TempDir
    private Path dir;

    @Test
    void e4_aNodeWhoseRevocationWasInterrupted_leavesTheList() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options("--store", "sqlite", "--node-timeout=1d");
        EnrollmentClient.Reply observer;
        try (EnrollingGateway admin = EnrollingGateway.start(builder)) {
            admin.createNamespace("shop", NamespaceSettings.NONE);
            observer = register(admin, 1, 1);
            register(admin, 2, 2);
            register(admin, 3, 0);
        }
        storeOnlyTheRevocations();

        try (InProcessGateway gateway = builder.start();
                MemberChannel channel = observer.connect(gateway)) {
            gateway.maintainEnrollment();
            await().untilAsserted(() -> assertThat(NodeCalls.listed(channel)).containsExactly(1));
        }
    }

    private static EnrollmentClient.Reply register(EnrollingGateway admin, int id, long incarnation) throws Exception {
        EnrollmentClient.Reply reply = new EnrollmentClient("shop").enroll(admin.gateway(), admin.token("shop", 1));
        try (MemberChannel node = reply.connect(admin.gateway())) {
            NodeCalls.register(node, id, incarnation);
        }
        return reply;
    }

    /** Leaves the store as a gateway does that crashes after the first step of revoking every node but node 1. */
    private void storeOnlyTheRevocations() throws Exception {
        try (SqliteRecordStore store = SqliteRecordStore.open(dir.resolve("data"))) {
            StoredRecords<EnrolledIdentity> identities =
                    new StoredRecords<>(store, Kind.ENROLLED_IDENTITY, EnrolledIdentity.class);
            Revocation revocation = new Revocation("admin", Instant.now(), "stolen");
            for (Map.Entry<String, EnrolledIdentity> node : identities
                    .matching(identity -> identity.name().nodeId().orElseThrow() > 1)
                    .entrySet()) {
                identities.replace(
                        node.getKey(), node.getValue(), node.getValue().revoked(revocation), List.of());
            }
        }
    }
}

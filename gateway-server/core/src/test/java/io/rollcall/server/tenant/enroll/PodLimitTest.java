package io.rollcall.server.tenant.enroll;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.tenant.identity.EnrolledIdentity.Pod;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class PodLimitTest {
    @Test
    void aDeletedPodsAttempts_areLimited_butNotAtTheExpenseOfItsSuccessor() throws Exception {
        EnrollmentLimits limits = new EnrollmentLimits(
                _ -> {
                    throw new AssertionError("the attempts must not count against the namespace's quotas");
                },
                new Tenants(),
                () -> 0);
        Ref namespace = new Ref("alpha", "id");
        Pod deleted = new Pod("web-0", "a", Instant.EPOCH);
        for (int attempt = 0; attempt < 20; attempt++) {
            limits.countPodEnrollment(namespace, deleted);
        }

        assertThatThrownBy(() -> limits.countPodEnrollment(namespace, deleted)).hasMessageContaining("too often");
        limits.countPodEnrollment(namespace, new Pod("web-0", "b", Instant.EPOCH));
    }
}

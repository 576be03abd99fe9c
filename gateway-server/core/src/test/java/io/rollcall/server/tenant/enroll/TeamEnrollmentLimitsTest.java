package io.rollcall.server.tenant.enroll;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.access.https.limits.FairPool.Permit;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TeamEnrollmentLimitsTest {
    private final Tenants tenants = new Tenants();
    private final EnrollmentLimits limits =
            new EnrollmentLimits(_ -> Quotas.from(TestSettings.DEFAULTS), tenants, () -> 0);

    /** Sends 20 concurrent requests, and returns the permits of those that are admitted. */
    private List<Permit> flood(String namespace, String team) {
        tenants.put(namespace, team);
        List<Permit> permits = new ArrayList<>();
        for (int request = 0; request < 20; request++) {
            try {
                permits.add(limits.startWrite(new Ref(namespace, "id")));
            } catch (EnrollmentRefusedException e) {
                assertThat(e).hasMessageContaining("too many nodes are enrolling");
            }
        }
        return permits;
    }

    private List<Permit> floodTwentyNamespaces() {
        return IntStream.range(0, 20)
                .boxed()
                .flatMap(number -> flood("ci-" + number, "ci").stream())
                .toList();
    }

    @Test
    void i4_twentyNamespaces_getTheWritersOfOneTenant() {
        assertThat(floodTwentyNamespaces()).hasSize(16);
        assertThat(flood("web-db", "web")).hasSizeGreaterThanOrEqualTo(6);
    }

    @Test
    void i4_aLastingFlood_leavesWritersToTheTeamsOtherNamespaces() {
        floodTwentyNamespaces().forEach(Permit::close);

        assertThat(floodTwentyNamespaces()).hasSize(12);
        assertThat(flood("ci-db", "ci")).hasSize(3);
    }

    @Test
    void i4_aTeamsNamespaces_shareTheDeletionsOfASweep() {
        tenants.put("ci-a", "ci");
        tenants.put("ci-b", "ci");
        Map<String, List<Integer>> unused =
                Map.of("ci-a", List.of(1, 2, 3), "ci-b", List.of(4, 5), "beta", List.of(7, 8, 9));

        assertThat(limits.limitPerTenant(unused, 2)).containsExactlyInAnyOrder(1, 4, 7, 8);
    }
}

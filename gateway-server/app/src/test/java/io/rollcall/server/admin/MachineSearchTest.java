package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests the search for a machine that is in several clusters. */
class MachineSearchTest extends GatewayConsoleTest {
    private static final Pattern ROW = Pattern.compile("<tr data-namespace=\"([^\"]+)\"");

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @Test
    void i1_aSearchForAMachine_listsAllOfItsClusters_thatTheUserMayView() throws IOException {
        enroll("orders", "node/1");
        enroll("stock", "node/1");
        enroll("other", "node/10");
        advertise("alpha", 7, "host-1");
        advertise("beta", 7, "host-10");
        advertise("beta", 8, "fd00::1");
        advertise("stock", 1, "fd00::1");
        Browser admin = fixture.signedIn();

        assertThat(found(admin, "HOST-1")).containsExactlyInAnyOrder("alpha", "orders", "stock");
        assertThat(found(admin, "fd00::1")).containsExactlyInAnyOrder("beta", "stock");
        assertThat(found(admin, "host")).isEmpty();
        assertThat(admin.get(target(admin, "host-1")).body()).contains("href=\"/namespaces/stock?text=host-1\"");
        assertThat(admin.get("/api/v1/namespaces?text=host-1").body())
                .contains("\"alpha\"", "\"orders\"", "\"stock\"")
                .doesNotContain("\"other\"");

        assertThat(found(fixture.signedIn("two", "viewer", "orders", "stock", "beta"), "host-1"))
                .containsExactlyInAnyOrder("orders", "stock");
        assertThat(target(fixture.signedIn("one", "viewer", "stock"), "host-1"))
                .isEqualTo("/namespaces/stock?text=host-1");
    }

    /** The machine of node N has the name host-N. */
    private void enroll(String namespace, String node) throws IOException {
        TestEnrollment enrollment = new TestEnrollment(fixture);
        enrollment.create(namespace);
        enrollment.enroll(enrollment.addToken(namespace, "token", 1, Duration.ZERO), node, Duration.ZERO);
    }

    private void advertise(String namespace, int id, String host) {
        NodeDetails details = new NodeDetails(host, 5_000, List.of(), Map.of());
        fixture.join(namespace, new TestNode(id, details, NodeRole.INELIGIBLE, false, false));
    }

    private static List<String> found(Browser user, String text) {
        return ROW.matcher(user.get(target(user, text)).body())
                .results()
                .map(row -> row.group(1))
                .toList();
    }

    private static String target(Browser user, String text) {
        return user.get("/search?q=" + text).headers().firstValue("Location").orElseThrow();
    }
}

package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.blocklist.MemberCertificate;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Tests that administrators can block certificates and that other users can only view the blocks.
 */
class AdmissionPagesTest extends GatewayConsoleTest {
    private static final String BLOCK = "/certificates/block";
    private static final String UNBLOCK = "/certificates/unblock?member=alpha%2Fnode%2F2&serial=1f2e3d4c5b6a";

    private Browser admin;

    @BeforeEach
    void createTwoTenants() throws IOException {
        fixture.register("alpha", 7, List.of(TestNode.leader(1), TestNode.node(2)));
        fixture.register("beta", 1, List.of(TestNode.node(1)));
        admin = fixture.signedIn();
    }

    @Test
    void certificate_canBeBlockedAndUnblocked_withAReason() throws IOException {
        String serial = fixture.connect("alpha", 2);
        String unblock = UNBLOCK.replace("1f2e3d4c5b6a", serial);
        assertThat(admin.get("/namespaces/alpha/nodes/2").body())
                .contains("/namespaces/alpha/revoke-nodes?node=2", serial);
        assertThat(admin.get(BLOCK + "?member=alpha/node/2&serial=1f2e").body())
                .contains("value=\"alpha/node/2\"", "value=\"1f2e\"", "The block does not cover renewed certificates");

        assertThat(block(admin, "alpha/node/2", serial.toUpperCase(Locale.ROOT), "stolen")
                        .statusCode())
                .isEqualTo(303);
        assertThat(fixture.audit.entries())
                .last()
                .asString()
                .endsWith("block-certificate certificate " + serial + " of alpha/node/2: stolen");
        assertThat(admin.get("/namespaces/alpha/nodes/2").body()).contains("data-serial=\"" + serial + "\"", "stolen");
        JsonNode listed = new ObjectMapper()
                .readTree(admin.get("/api/v1/security").body())
                .get("blocks");
        assertThat(listed).hasSize(1);
        assertThat(listed.get(0).get("certificate").get("member").asString()).isEqualTo("alpha/node/2");
        assertThat(listed.get(0).get("reason").asString()).isEqualTo("stolen");

        assertThat(admin.get(unblock).body()).contains("admin blocked this certificate at ", ": stolen");
        assertThat(act(admin, unblock, "").statusCode()).isEqualTo(422);
        assertThat(act(admin, unblock, "found again").statusCode()).isEqualTo(303);
        assertThat(fixture.records(RecordStore.Kind.CERTIFICATE_BLOCK)).isEmpty();
        assertThat(admin.get(unblock).statusCode()).isEqualTo(404);
    }

    @Test
    void invalidBlockForm_keepsTheInput_andIsNotAudited() {
        HttpResponse<String> refused = block(admin, "node 2", "1f2e", "stolen");
        assertThat(refused.statusCode()).isEqualTo(422);
        assertThat(refused.body())
                .contains(
                        "(expected: a name like alpha/node/7",
                        "value=\"node 2\"",
                        "value=\"1f2e\"",
                        "value=\"stolen\"");
        assertThat(block(admin, "alpha/node/2", "4096 (0x1000)", "stolen").body())
                .contains("(expected: hex digits");
        assertThat(fixture.audit.entries()).noneMatch(entry -> entry.contains("block-certificate"));
    }

    @Test
    void aRefusedCaller_whoseCertificateWasAccepted_canBeBlocked() throws IOException {
        String serial = fixture.callWithExpiredToken("alpha", 2);
        fixture.callWithUntrustedCertificate("alpha", 3);
        String link = "Block certificate…";
        assertThat(admin.get("/security").body())
                .containsOnlyOnce(link)
                .contains("?member=alpha%2Fnode%2F2&amp;serial=" + serial);
        assertThat(block(admin, "alpha/node/2", serial, "stolen").statusCode()).isEqualTo(303);
        assertThat(admin.get("/security").body()).doesNotContain(link);
    }

    @Test
    void blocking_requiresAdministratorOfTheNamespace() throws IOException {
        Browser tenantAdmin = fixture.signedIn("anna", "administrator", "alpha");
        Browser operator = fixture.signedIn("otto", "operator");
        Browser other = fixture.signedIn("bea", "administrator", "beta");
        for (Browser refused : List.of(operator, other)) {
            assertThat(block(refused, "alpha/node/2", "1f2e", "mine").body())
                    .contains("Nothing was changed: this action requires the administrator role in alpha.");
        }
        assertThat(fixture.records(RecordStore.Kind.CERTIFICATE_BLOCK)).isEmpty();

        assertThat(block(tenantAdmin, "alpha/node/2", "1f2e3d4c5b6a", "stolen").statusCode())
                .isEqualTo(303);
        assertThat(operator.get("/security").body()).contains("1f2e3d4c5b6a").doesNotContain("Unblock…");
        assertThat(other.get("/security").body()).doesNotContain("1f2e3d4c5b6a");
        assertThat(act(operator, UNBLOCK, "mine").statusCode()).isEqualTo(403);
        assertThat(act(other, UNBLOCK, "mine").statusCode()).isEqualTo(404);
        assertThat(fixture.records(RecordStore.Kind.CERTIFICATE_BLOCK)).hasSize(1);
    }

    @Test
    void serialNumbers_areNormalized() {
        MemberCertificate certificate = new MemberCertificate("alpha/operator/ana", "00:AF:01");
        assertThat(certificate).isEqualTo(new MemberCertificate("alpha/operator/ana", "af01"));
        assertThat(certificate.namespace()).isEqualTo("alpha");
        for (String bad : List.of("", "alpha", "alpha/node/00", "alpha/node/7/x", "Alpha/node/7")) {
            assertThatThrownBy(() -> new MemberCertificate(bad, "af01"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("member: ");
        }
    }

    private static HttpResponse<String> block(Browser browser, String member, String serial, String reason) {
        return submit(browser, BLOCK, Map.of("member", member, "serial", serial, "reason", reason));
    }

    private static HttpResponse<String> act(Browser browser, String path, String reason) {
        return submit(browser, path, Map.of("reason", reason));
    }

    private static HttpResponse<String> submit(Browser browser, String path, Map<String, String> fields) {
        Map<String, String> form = new HashMap<>(fields);
        form.put("csrf", browser.csrf());
        return browser.post(path, form);
    }
}

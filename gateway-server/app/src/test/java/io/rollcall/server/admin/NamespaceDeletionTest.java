package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NamespaceName;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the deletion of a managed namespace through the API. */
@Tag("e2e")
class NamespaceDeletionTest extends GatewayConsoleTest {
    private String token;

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @BeforeEach
    void createNamespace() throws IOException {
        new TestEnrollment(fixture).create("old");
        token = fixture.createToken("job", "administrator");
    }

    @Test
    void i1_aNamespaceThatIsCreatedAgain_inheritsNoRuntimeState() throws IOException {
        counter("old").set(7);
        counter("alpha").set(7);

        assertThat(delete()).isEqualTo("200 {\"namespace\":\"old\",\"complete\":true}");
        new TestEnrollment(fixture).create("old");

        assertThat(counter("old")).hasValue(0);
        assertThat(counter("alpha")).hasValue(7);
    }

    /** The gateway waits ten seconds of real time before it responds. */
    @Test
    @Tag("long")
    void aSlowDeletion_returns202_andContinuesInTheBackground() throws IOException {
        Browser admin = fixture.signedIn();
        // Use the token once now. Its first use is written to the store, which would trigger the failure too early.
        fixture.newBrowser().get("/api/v1/namespaces", "Authorization", "Bearer " + token);
        store.afterNextCommit(() -> store.setFailing(true));

        assertThat(delete()).isEqualTo("202 {\"namespace\":\"old\",\"complete\":false}");
        assertThat(admin.get("/api/v1/namespaces").body()).contains("\"old\"", "deleting");

        store.setFailing(false);
        Waiting.await()
                .untilAsserted(() -> assertThat(admin.get("/api/v1/namespaces").body())
                        .contains("\"alpha\"")
                        .doesNotContain("\"old\""));
    }

    private AtomicInteger counter(String namespace) {
        return fixture.gateway
                .registry
                .runtime(new NamespaceName(namespace))
                .get(AtomicInteger.class, AtomicInteger::new);
    }

    private String delete() {
        HttpResponse<String> response = fixture.newBrowser()
                .sendJson(
                        "DELETE",
                        "/api/v1/namespaces/old",
                        "{\"confirm\": \"old\"}",
                        "Authorization",
                        "Bearer " + token);
        return response.statusCode() + " " + response.body().strip();
    }
}

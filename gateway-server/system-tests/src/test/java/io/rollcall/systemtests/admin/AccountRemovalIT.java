package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.protocol.JoinToken;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what the pages for accounts show before and after access is taken away. */
@Tag("e2e")
class AccountRemovalIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    private static final String REASON = "{'reason': 'a test'}";
    private static ConsoleHttp console;
    private static ApiClient api;

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway backend = new EnrollingGateway(gateway);

    @BeforeAll
    static void signIn() throws Exception {
        InProcessGateway gateway = EXTENSION.gateway();
        console = new ConsoleHttp(gateway);
        console.signIn("admin", gateway.consolePassword());
        api = new ApiClient(
                ConsoleHttp.client(gateway), gateway.consoleUrl(), console.addToken("first", "administrator"));
    }

    @Test
    void theRemovalPage_listsTheValidCredentialsThatTheUserIssued_alsoThroughApiTokens() throws Exception {
        String namespace = backend.newNamespace();
        String path = "/namespaces/" + namespace;
        console.addAccount("bystander", "administrator", "elsewhere");
        console.addAccount("colleague", "administrator", namespace);
        ApiClient second = api.withNewToken("second", "administrator", namespace);
        String usable =
                second.ok("POST " + path + "/join-tokens", "{}").get("id").asString();
        for (String identity : List.of("operator/kept", "reader/kept", "operator/revoked")) {
            String page = console.submit(
                            "/connect",
                            Map.of("namespace", namespace, "identity", identity, "uses", "1", "lifetime", "1h"))
                    .body();
            JoinToken token = JoinToken.parse(page.replaceFirst("(?s).*ROLLCALL_JOIN_TOKEN=([\\w.-]+).*", "$1"));
            assertThat(new EnrollmentClient(namespace).enroll(gateway, token).identity())
                    .isEqualTo(identity);
        }
        api.ok("POST " + path + "/revoke-nodes", "{'nodes': ['operator/revoked'], 'reason': 'a test'}");

        assertThat(console.page("/accounts/admin"))
                .contains(path + "/revoke-nodes?node=operator/kept", path + "/revoke-nodes?node=reader/kept")
                .containsSubsequence("Join token " + usable, "API token second", "API token first")
                .containsOnlyOnce("Join token ")
                .doesNotContain("operator/revoked");
        assertThat(console.page("/accounts/colleague"))
                .contains("Join token " + usable, "API token second")
                .doesNotContain("API token first", "operator/kept");
        assertThat(console.page("/accounts/bystander"))
                .contains("No usable credential")
                .doesNotContain("/revoke");

        api.ok("POST /api-tokens/second/revoke", "{'keep_credentials': true}");
        assertThat(console.page("/accounts/admin"))
                .contains("Join token " + usable)
                .doesNotContain("API token second");
    }

    @Test
    void anAccountWhoseOnlyNamespaceWasDeleted_canBeEdited_andItsUserGetsNoServerError() throws Exception {
        String namespace = backend.newNamespace();
        String password = console.addAccount("anna", "administrator", namespace);
        api.ok("DELETE /namespaces/" + namespace, "{'confirm': '" + namespace + "'}");
        await().until(() -> console.page("/accounts").contains("no role"));

        assertThat(console.page("/accounts/anna")).contains("Remove anna");
        ConsoleHttp anna = new ConsoleHttp(gateway);
        anna.signIn("anna", password);
        for (String path : List.of("/", "/namespaces", "/events", "/security", "/connect", "/account")) {
            assertThat(anna.get(path, BodyHandlers.discarding(), "Accept", "text/html")
                            .statusCode())
                    .as(path)
                    .isEqualTo(200);
        }
    }

    @Test
    void theAccountsPage_statesThatAdministratorsCanIssueCredentials() throws Exception {
        assertThat(console.page("/accounts"))
                .contains(
                        "join tokens",
                        "remove enrolled nodes",
                        "rotate the CA",
                        "delete any namespace",
                        "clear the leader");
    }
}

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import tools.jackson.databind.DeserializationFeature;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;
import org.openapitools.client.model.Error;

/** Calls the administration API through a generated client. OpenApiIT generates the client and compiles this file. */
public class GeneratedClientCalls {
    /** A managed namespace in which node 1 is registered. */
    private static final String NAME = "generated";

    public static void run(SSLContext tls, int port, String token) throws Exception {
        ApiClient client = new ApiClient()
                .setHttpClientBuilder(HttpClient.newBuilder().sslContext(tls))
                .setRequestInterceptor(request -> request.header("Authorization", "Bearer " + token));
        client.updateBaseUri("https://localhost:" + port + "/api/v1");
        client.setObjectMapper(client.getObjectMapper().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES));

        joinTokens(new EnrollmentApi(client));
        teams(new TeamsApi(client));
        apiTokens(new AccountsApi(client));
        namespaces(new NamespacesApi(client));
        documents(new EnrollmentApi(client), new NamespacesApi(client));
        assertThat(new NodesApi(client).getNode(NAME, 1).getHeartbeatAge()).matches("[0-9]+m?s");
        assertThat(new NodesApi(client).listTargets(NAME, null, null)).hasSize(1);
        assertThat(new GatewayApi(client).listGateways().getGateways()).isNotEmpty();
        OffsetDateTime from = OffsetDateTime.parse("2020-01-01T00:00:00+02:00");
        EventList events = new SecurityApi(client).listAuditEvents(NAME, null, null, null, null, from, null, null, null, null, null, null, null);
        assertThat(events.getEvents()).isNotEmpty();

        ApiException refusal = catchThrowableOfType(ApiException.class, () -> new TeamsApi(client).getTeam("none", null));
        assertThat(client.getObjectMapper().readValue(refusal.getResponseBody(), Error.class).getError())
                .isEqualTo("not_found");
    }

    private static void joinTokens(EnrollmentApi api) throws ApiException {
        CreatedJoinToken named = api.createJoinToken(NAME, new NewJoinToken().identity("reader/prom").lifetime("10m"));
        assertThat(named.getIdentity()).isEqualTo("reader/prom");
        assertThat(Duration.between(named.getCreatedAt(), named.getExpiresAt())).hasMinutes(10);
        assertThat(api.createJoinToken(NAME, new NewJoinToken()).getNodeIds()).isEqualTo("1-2147483647");

        api.revokeJoinToken(NAME, named.getId(), new Reason().reason("a test"));
        assertThat(api.listJoinTokens(NAME).getJoinTokens())
                .map(JoinToken::getState)
                .containsExactlyInAnyOrder(JoinToken.StateEnum.USABLE, JoinToken.StateEnum.REVOKED);
    }

    private static void teams(TeamsApi api) throws ApiException {
        api.createTeam(new NewTeam().name("clients").maxNamespaces(3));
        assertThat(api.createTeam(new NewTeam().name("clients")).getChanged()).isFalse();
        assertThat(api.getTeam("clients", null).getMaxNamespaces()).isEqualTo(3);
    }

    private static void apiTokens(AccountsApi api) throws ApiException {
        api.createApiToken(new NewApiToken().name(NAME).role(Role.VIEWER).namespaces(List.of(NAME)).lifetime("36h"));
        assertThat(api.listApiTokens().getApiTokens())
                .filteredOn(token -> token.getName().equals(NAME))
                .map(token -> Duration.between(token.getCreatedAt(), token.getExpiresAt()))
                .containsExactly(Duration.ofHours(36));
    }

    private static void namespaces(NamespacesApi api) throws ApiException {
        Mute mute = api.muteCluster(NAME, new NewMute().duration("2h").reason("a test"));
        assertThat(api.getStatus(NAME).getMute()).isEqualTo(mute);
        assertThat(api.getNamespace(NAME).getManaged()).isTrue();
        assertThat(api.getHistory(NAME).getInterval()).isEqualTo("10s");
        assertThat(api.listNamespaces(NAME, null, null, "name").getNamespaces()).hasSize(1);
    }

    private static void documents(EnrollmentApi enrollment, NamespacesApi api) throws ApiException {
        String name = "documented";
        NamespaceDocumentKubernetesAnyOf rule = new NamespaceDocumentKubernetesAnyOf()
                .namespace("db").serviceAccount("a").statefulSet("a").nodeIds("1-5")
                .issuer("pods").jwks("https://localhost:1");
        NamespaceDocument document =
                new NamespaceDocument().credentialLifetime("2h").kubernetes(new NamespaceDocumentKubernetes(rule));
        NamespaceChangeResult created = enrollment.createNamespace(new NewNamespace().name(name).document(document), null);
        assertThat(created.getResult()).isEqualTo(NamespaceChangeResult.ResultEnum.CREATED);
        assertThat(created.getSettings().getKubernetes().getActualInstance()).isEqualTo(rule);

        NamespaceDocument update = new NamespaceDocument().quotaNodes("7").kubernetes(new NamespaceDocumentKubernetes("default"));
        NamespaceChange change = new NamespaceChange().document(update);
        assertThat(api.configureNamespace(name, change, true).getChanges()).containsExactly("kubernetes", "quota-nodes");
        assertThat(api.configureNamespace(name, change, null).getResult())
                .isEqualTo(NamespaceChangeResult.ResultEnum.UPDATED);

        NamespaceDocument shown = api.getNamespace(name).getDocument();
        assertThat(shown.getCredentialLifetime()).isEqualTo("2h");
        assertThat(shown.getQuotaNodes()).isEqualTo("7");
        assertThat(api.applyNamespace(name, new NamespaceChange().document(shown), null, null).getResult())
                .isEqualTo(NamespaceChangeResult.ResultEnum.UNCHANGED);
    }
}

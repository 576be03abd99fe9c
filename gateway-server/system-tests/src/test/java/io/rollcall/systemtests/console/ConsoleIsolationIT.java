package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests tenant isolation (I1) against a real gateway by sending a GET and a POST to every console route. */
@Tag("e2e")
class ConsoleIsolationIT {
    private static final String OTHER_NAMESPACE = "tenant-canary";
    private static final String MANAGED_NAMESPACE = "managed-canary";
    /**
     * A node id that belongs to the other tenant. The test searches responses for this id, so the id must be long
     * enough not to appear by chance in a hash or timestamp.
     */
    private static final int OTHER_NODE_ID = 777_000_777;

    private static final Pattern EVENT_ID = Pattern.compile("\"id\":\"([^\"]+)");

    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(builder -> builder.nodes(
                    List.of(NodeRange.of("alpha", 1, 1), NodeRange.of(OTHER_NAMESPACE, OTHER_NODE_ID, OTHER_NODE_ID)))
            .enrollment()
            .options("--heartbeat-interval", "1h", "--node-timeout", "1d"));

    @Test
    void i1_aTenantAdministrator_cannotReadOrChangeAnotherTenant_onAnyRoute(InProcessGateway gateway, @TempDir Path dir)
            throws Exception {
        register(gateway, "alpha", 1, "own");
        register(gateway, OTHER_NAMESPACE, OTHER_NODE_ID, "canary");
        EnrollingGateway enrolling = new EnrollingGateway(gateway);
        enrolling.createNamespace(MANAGED_NAMESPACE, NamespaceSettings.NONE);
        new EnrollmentClient(MANAGED_NAMESPACE)
                .enroll(gateway, enrolling.token(MANAGED_NAMESPACE, "node/" + OTHER_NODE_ID));
        ConsoleHttp admin = new ConsoleHttp(gateway);
        admin.signIn("admin", gateway.consolePassword());
        assertThat(admin.page("/namespaces/" + OTHER_NAMESPACE))
                .contains("canary", "data-node-id=\"" + OTHER_NODE_ID + "\"");
        assertThat(admin.page("/namespaces/" + MANAGED_NAMESPACE))
                .contains("data-identity=\"node/" + OTHER_NODE_ID + "\"");
        Matcher id = await("an event of the other tenant")
                .until(() -> EVENT_ID.matcher(admin.page("/api/v1/audit?namespace=" + OTHER_NAMESPACE)), Matcher::find);
        String event = id.group(1);
        String before = admin.page("/api/v1/namespaces/" + OTHER_NAMESPACE);
        ConsoleHttp anna = new ConsoleHttp(gateway);
        anna.signIn("anna", admin.addAccount("anna", "administrator", "alpha"));

        for (String route : ConsoleRoutes.all(dir)) {
            if (ConsoleRoutes.NON_TENANT_ROUTES.contains(route) || route.contains("*")) {
                continue;
            }
            for (String namespace : Set.of(OTHER_NAMESPACE, MANAGED_NAMESPACE, "alpha")) {
                String path = ConsoleRoutes.path(route, namespace, OTHER_NODE_ID, event);
                for (String[] headers : new String[][] {{"Accept", "text/html"}, {"Rollcall-Refresh", "true"}}) {
                    assertThat(content(anna, path, headers)
                                    .replace(path, "")
                                    .replace("node/" + OTHER_NODE_ID + " is not listed in alpha.", ""))
                            .as(path)
                            .doesNotContain("canary", Integer.toString(OTHER_NODE_ID));
                }
            }
            for (String namespace : Set.of(OTHER_NAMESPACE, MANAGED_NAMESPACE)) {
                String path = ConsoleRoutes.path(route, namespace, OTHER_NODE_ID, event);
                int status = submit(anna, path, namespace).statusCode();
                // Changes through the API require a token, and AdminApiIT tests their isolation.
                assertThat(status).as("POST " + path).isIn(path.startsWith("/api/") ? List.of(401) : List.of(403, 404));
            }
        }
        assertThat(admin.page("/api/v1/namespaces/" + OTHER_NAMESPACE)).isEqualTo(before);

        // The same requests succeed in the administrator's own namespace.
        assertThat(content(anna, "/namespaces/alpha", "Accept", "text/html")).contains("data-node-id=\"1\"");
        assertThat(submit(anna, "/namespaces/alpha/evict-nodes?node=1", "alpha").statusCode())
                .isEqualTo(303);
        assertThat(submit(anna, "/certificates/block", "alpha").statusCode()).isEqualTo(303);
        assertThat(submit(anna, "/certificates/unblock", "alpha").statusCode()).isEqualTo(303);
    }

    /** Submits a form with the fields that any route needs to reach its access check. */
    private static HttpResponse<String> submit(ConsoleHttp user, String path, String namespace) throws Exception {
        String member = namespace + "/node/1";
        return user.submit(
                path + (path.contains("?") ? "&" : "?") + "serial=1f&member=" + member,
                Map.ofEntries(
                        Map.entry("reason", "a test"),
                        Map.entry("confirmed", "yes"),
                        Map.entry("role", "viewer"),
                        Map.entry("member", member),
                        Map.entry("serial", "1f"),
                        Map.entry("namespace", namespace),
                        Map.entry("name", namespace),
                        Map.entry("lifetime", "1h"),
                        Map.entry("bootstrap-policy", "once")));
    }

    /**
     * Registers a node and reports it as the leader, so that no warning about a missing leader appears during the test.
     */
    private static void register(InProcessGateway gateway, String namespace, int id, String note) throws Exception {
        try (MemberChannel channel =
                new MemberChannel(gateway, gateway.certs().namespace(namespace).node(id))) {
            NodeCalls.stub(channel)
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(id)
                            .setIpAddress("10.0.0.1")
                            .setPort(5000)
                            .setIncarnation(1)
                            .putMetadata("note", note)
                            .build());
            NodeCalls.reportLeader(channel, id, 1, 1);
        }
    }

    /**
     * Returns the response body. A server-sent event stream stays open, so in that case only the first event is
     * returned.
     */
    private static String content(ConsoleHttp user, String path, String... headers)
            throws IOException, InterruptedException {
        HttpResponse<InputStream> response = user.get(path, BodyHandlers.ofInputStream(), headers);
        String type = response.headers().firstValue("Content-Type").orElse("");
        try (BufferedReader body = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            return type.startsWith("text/event-stream")
                    ? body.readLine() + body.readLine()
                    : String.join("\n", body.lines().toList());
        }
    }
}

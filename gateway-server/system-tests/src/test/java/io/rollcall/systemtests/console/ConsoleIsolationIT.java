package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.harness.ConsoleHttp;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** I1 with the real gateway: a GET and a POST to every route that the console serves. */
class ConsoleIsolationIT {
    private static final String OTHER = "tenant-marked";
    /** So long that no hash and no time contains it by chance. */
    private static final int OTHERS_NODE = 777_000_777;

    private static final Pattern LINE = Pattern.compile("\"line\":(\\d+)");

    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(builder -> builder.nodes(
                    List.of(NodeRange.of("alpha", 1, 1), NodeRange.of(OTHER, OTHERS_NODE, OTHERS_NODE)))
            .options("--heartbeat-interval", "1h", "--node-timeout", "1d"));

    @Test
    void i1_oneTenantsAdministrator_learnsAndChangesNothingOfAnother_onAnyRoute(
            InProcessGateway gateway, @TempDir Path dir) throws Exception {
        register(gateway, "alpha", 1, "own");
        register(gateway, OTHER, OTHERS_NODE, "marked");
        ConsoleHttp admin = new ConsoleHttp(gateway);
        admin.signIn("admin", gateway.consolePassword());
        assertThat(admin.page("/namespaces/" + OTHER)).contains("marked", "data-node-id=\"" + OTHERS_NODE + "\"");
        Matcher line = await("an event of the other tenant")
                .until(() -> LINE.matcher(admin.page("/api/v1/audit?namespace=" + OTHER)), Matcher::find);
        String event = line.group(1);
        String before = admin.page("/api/v1/namespaces/" + OTHER);
        ConsoleHttp anna = new ConsoleHttp(gateway);
        anna.signIn("anna", admin.addAccount("anna", "administrator", "alpha"));

        for (String route : ConsoleRoutes.all(gateway, dir)) {
            if (ConsoleRoutes.NOBODYS.contains(route) || route.contains("*")) {
                continue;
            }
            for (String namespace : Set.of(OTHER, "alpha")) {
                String path = ConsoleRoutes.path(route, namespace, OTHERS_NODE, event);
                for (String[] headers : new String[][] {{"Accept", "text/html"}, {"HX-Request", "true"}}) {
                    assertThat(content(anna, path, headers).replace(path, ""))
                            .as(path)
                            .doesNotContain("marked", Integer.toString(OTHERS_NODE));
                }
            }
            String path = ConsoleRoutes.path(route, OTHER, OTHERS_NODE, event);
            int status = anna.submit(path, Map.of("because", "to see", "confirmed", "yes", "role", "viewer"))
                    .statusCode();
            assertThat(status).as("POST " + path).isGreaterThanOrEqualTo(400);
        }
        assertThat(admin.page("/api/v1/namespaces/" + OTHER)).isEqualTo(before);
    }

    /** The node becomes the leader, so that no warning about a missing leader appears during the test. */
    private static void register(InProcessGateway gateway, String namespace, int id, String note) throws Exception {
        try (MemberChannel channel =
                new MemberChannel(gateway, gateway.certs().namespace(namespace).node(id))) {
            var unused = NodeCalls.stub(channel)
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(id)
                            .setIpAddress("10.0.0.1")
                            .setPort(5000)
                            .setIncarnation(1)
                            .putMetadata("note", note)
                            .build());
            NodeCalls.lead(channel, id, 1, 1);
        }
    }

    /** The whole answer, or the greeting of a stream, which has the revision. */
    private static String content(ConsoleHttp user, String path, String... headers)
            throws IOException, InterruptedException {
        HttpResponse<InputStream> answer = user.get(path, BodyHandlers.ofInputStream(), headers);
        String type = answer.headers().firstValue("Content-Type").orElse("");
        try (BufferedReader body = new BufferedReader(new InputStreamReader(answer.body(), StandardCharsets.UTF_8))) {
            return type.startsWith("text/event-stream")
                    ? body.readLine() + body.readLine()
                    : String.join("\n", body.lines().toList());
        }
    }
}

package io.rollcall.systemtests.harness;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;

/** Requests the targets of one namespace as Prometheus does. */
public final class TargetsClient {
    private final HttpClient http;
    private final HttpRequest request;

    public TargetsClient(RunningGateway gateway, String namespace, String token)
            throws IOException, GeneralSecurityException {
        http = ConsoleHttp.client(gateway);
        request = HttpRequest.newBuilder(
                        URI.create(gateway.consoleUrl() + "/api/v1/namespaces/" + namespace + "/targets"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", "Bearer " + token)
                .timeout(JvmSetup.TIMEOUT)
                .build();
    }

    /** Signs in as the administrator, and returns a new API token with the viewer role in the namespace. */
    public static String viewerToken(RunningGateway gateway, String namespace) throws Exception {
        ConsoleHttp admin = new ConsoleHttp(gateway);
        admin.signIn("admin", gateway.consolePassword());
        return admin.addToken("prometheus-" + namespace, "viewer", namespace);
    }

    public HttpResponse<String> get() throws IOException, InterruptedException {
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }
}

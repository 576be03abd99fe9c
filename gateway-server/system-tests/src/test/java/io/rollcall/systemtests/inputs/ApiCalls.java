package io.rollcall.systemtests.inputs;

import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.RunningGateway;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Sends arbitrary bytes to the administration API of a gateway that has {@link AdminCli#TOKEN_OPTION}. */
final class ApiCalls {
    private ApiCalls() {}

    static HttpResponse<String> put(RunningGateway gateway, String path, byte[] body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(gateway.consoleUrl() + "/api/v1" + path))
                .headers("Authorization", "Bearer " + AdminCli.TOKEN.secret(), "Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        return ConsoleHttp.client(gateway).send(request, HttpResponse.BodyHandlers.ofString());
    }
}

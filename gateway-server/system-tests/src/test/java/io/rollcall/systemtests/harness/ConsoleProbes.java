package io.rollcall.systemtests.harness;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;

/**
 * Sends liveness and readiness probes to the console, as a load balancer would. Each result is a string that contains
 * the HTTP status and the response body, such as {@code 200 ok}.
 */
public final class ConsoleProbes {
    private final HttpClient http;
    private final String consoleUrl;

    public ConsoleProbes(RunningGateway gateway) throws IOException, GeneralSecurityException {
        this.http = ConsoleHttp.client(gateway);
        this.consoleUrl = gateway.consoleUrl();
    }

    public String live() throws IOException, InterruptedException {
        return probe("/livez");
    }

    public String ready() throws IOException, InterruptedException {
        return probe("/readyz");
    }

    public String readyOrStale() throws IOException, InterruptedException {
        return probe("/readyz?allow-stale");
    }

    private String probe(String path) throws IOException, InterruptedException {
        var response =
                http.send(HttpRequest.newBuilder(URI.create(consoleUrl + path)).build(), BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }
}

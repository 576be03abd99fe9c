#!/usr/bin/env bash
# This script tests how Javalin 7.2.3 responds to a HEAD request for a path that has only a GET handler.
#
# Expected: HEAD gets the same response as GET, without the body (RFC 9110 §9.3.2). If a health check returns 503 for
# GET, it also returns 503 for HEAD. A 405 response would be acceptable too, because the path has no HEAD handler.
# Observed: the GET handler is not called, and HEAD always gets 200. A load balancer that probes with HEAD therefore
# sends traffic to a server that is not ready. Handlers that are registered with before() do run.
# Workaround: register the same handler for HEAD too.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars io.javalin:javalin:7.2.3 org.slf4j:slf4j-nop:2.0.17

cat >Seen.java <<'END'
import io.javalin.Javalin;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;

public class Seen {
    public static void main(String[] args) throws Exception {
        Javalin server = Javalin.create(config -> {
            config.startup.showJavalinBanner = false;
            config.routes.get("/ready", ctx -> {
                System.out.println("handler called for " + ctx.method());
                ctx.status(503).result("not ready");
            });
        }).start("127.0.0.1", 0);
        for (String method : new String[] {"GET", "HEAD"}) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/ready"))
                    .method(method, HttpRequest.BodyPublishers.noBody())
                    .build();
            System.out.println(method + ": " + HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).statusCode());
        }
        server.stop();
    }
}
END
expect "$(java -cp 'lib/*' Seen.java)" <<'END'
handler called for GET
GET: 503
HEAD: 200
END

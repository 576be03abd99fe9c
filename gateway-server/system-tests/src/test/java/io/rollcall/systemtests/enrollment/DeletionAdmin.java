package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.RunningGateway;
import java.util.List;
import java.util.concurrent.FutureTask;

/** The first administrator of a gateway, with a console session and an API token. */
record DeletionAdmin(ConsoleHttp console, ApiClient api) {

    static DeletionAdmin signIn(RunningGateway gateway) throws Exception {
        ConsoleHttp console = new ConsoleHttp(gateway);
        assertThat(console.signIn("admin", gateway.consolePassword())).isEqualTo(303);
        String token = console.addToken("deletion", "administrator");
        return new DeletionAdmin(console, new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), token));
    }

    /** Returns the same administrator at another or a restarted gateway. */
    DeletionAdmin at(RunningGateway gateway) throws Exception {
        ConsoleHttp other = new ConsoleHttp(gateway);
        other.setCookie(console.cookie());
        return new DeletionAdmin(other, new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), api.token()));
    }

    ApiClient.Response tryDelete(String name) throws Exception {
        return api.send("DELETE /namespaces/" + name, "{'confirm': '" + name + "'}");
    }

    void delete(String name) throws Exception {
        if (tryDelete(name).status() != 200) { // A slow machine may need more time than the request waits.
            await().until(() -> unserved().stream().noneMatch(row -> row.equals(name + " deleting")));
            assertThat(api.send("GET /namespaces/" + name, "").status()).isEqualTo(404);
        }
    }

    /** Starts a deletion that cannot complete, and returns once the gateway lists it. */
    void startDeleting(String name) {
        new Thread(new FutureTask<>(() -> tryDelete(name)), "deletion-request").start();
        await().until(() -> unserved().contains(name + " deleting"));
    }

    /** Returns the name and the cause of each namespace that has data but is not served. */
    List<String> unserved() throws Exception {
        return api.ok("GET /namespaces")
                .get("unserved")
                .valueStream()
                .map(row -> row.get("name").asString() + " " + row.get("cause").asString())
                .toList();
    }
}

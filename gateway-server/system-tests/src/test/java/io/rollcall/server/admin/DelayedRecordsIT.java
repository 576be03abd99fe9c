package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.systemtests.admin.ApiClient;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests two gateways on a real etcd, each of which receives the other's records only when the test delivers them. */
@Tag("e2e")
class DelayedRecordsIT {
    private static final NamespaceName SHOP = new NamespaceName("shop");

    private final FakeRecordStore records = GatewayFixture.withAdministrator(new FakeRecordStore());
    private final Map<String, String> options = GatewayFixture.clusterOptions();
    private GatewayFixture owner;
    private GatewayFixture standby;

    @BeforeEach
    void start(@TempDir Path first, @TempDir Path second) throws Exception {
        options.putAll(TestEnrollment.options(first));
        options.put("cluster-lease-ttl", "60s"); // This delays the rebalancing until the test has ended.
        owner = startIn(first);
        Waiting.await().until(() -> owner.gateway.registry.owns(SHOP));
        standby = startIn(second);
        Browser admin = owner.signedIn();
        Waiting.await().until(() -> admin.get("/gateways").body().contains(standby.gateway.address()));
    }

    private GatewayFixture startIn(Path directory) throws Exception {
        return new GatewayFixture(
                directory, GatewayFixture.changesOnlyTimings(200), records, new TestClock(), List.of("alpha"), options);
    }

    @AfterEach
    void stop() {
        standby.close();
        owner.close();
    }

    private static ApiClient api(GatewayFixture gateway) throws IOException {
        HttpClient http = HttpClient.newBuilder()
                .sslContext(gateway.certificates.anonymous())
                .build();
        return new ApiClient(
                http, "https://localhost:" + gateway.console.port(), gateway.createToken("job", "administrator"));
    }

    /** The client also checks the 202 response against the OpenAPI document. */
    @Test
    void i1_aNamespace_isErasedOnlyOnceAllGatewaysHaveSeenItsDeletion() throws Exception {
        ApiClient api = api(owner);
        api.ok("POST /namespaces", "{'name': 'shop'}");
        owner.join("shop", TestNode.node(1));
        records.notifyListeners();

        assertThat(api.send("DELETE /namespaces/shop", "{'confirm': 'shop'}").status())
                .isEqualTo(202);
        assertThat(owner.gateway.registry.withData()).containsKey(SHOP);

        records.notifyListeners();
        Waiting.await().until(() -> api.ok("GET /namespaces").get("unserved").isEmpty());
        assertThat(owner.gateway.registry.withData()).doesNotContainKey(SHOP);
    }

    @Test
    @Tag("long")
    void anAction_isRetried_untilANewNamespaceHasReachedItsOwner() throws Exception {
        ApiClient api = api(standby);
        api.ok("POST /namespaces", "{'name': 'shop'}");

        assertThat(api.send("POST /namespaces/shop/reset", "{'epoch': 7, 'reason': 'a test'}")
                        .message())
                .as("the standby retries until its deadline")
                .contains("did not respond in time");

        records.notifyListeners();
        Waiting.await().until(() -> owner.gateway.registry.find(SHOP).isPresent());
        owner.join("shop", TestNode.node(1));
        Waiting.await().until(() -> standby.state("shop").nodes().size() == 1);
        api.ok("POST /namespaces/shop/reset", "{'epoch': 1, 'force': true, 'reason': 'a test'}");
    }
}

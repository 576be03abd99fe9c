package io.rollcall.systemtests.durability;

import static io.rollcall.systemtests.harness.BackupCommands.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.testing.TestPorts;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Takes access away in every way after a backup, restores that backup, and tries each credential. */
@Tag("e2e")
class RestoredAccessIT {
    private static final String ISSUER = "https://localhost:" + TestPorts.reserve();

    @TempDir
    private Path dir;

    private final List<Way> ways = new ArrayList<>();

    /** The access that nobody takes away, or that returns with a deleted namespace. */
    private final Map<String, Callable<Boolean>> controls = new LinkedHashMap<>();

    private TenantFiles files;
    private InProcessGateway gateway;

    /** @param reported what the restore prints about this way */
    private record Way(String reported, Callable<Boolean> hasAccess, Executable takeAway) {}

    @Test
    void i6_aRestore_bringsBackNoAccessThatWasTakenAway() throws Throwable {
        restore("sqlite", "sqlite", "default");
    }

    /** The rows with "none" show that each credential would work again without the previous store. */
    @ParameterizedTest
    @CsvSource({
        "etcd,etcd,default",
        "sqlite,etcd,default",
        "sqlite,sqlite,named",
        "etcd,etcd,named",
        "sqlite,sqlite,none",
        "etcd,etcd,none"
    })
    void i6_everyStore_canBeThePreviousOne(String from, String to, String previous) throws Throwable {
        restore(from, to, previous);
    }

    private void restore(String from, String to, String previous) throws Throwable {
        files = new TenantFiles(dir);
        files.certs.issue(NodeRange.parse("gamma:1-1"), NodeRange.parse("delta:1-1"));
        String oldPrefix = "/" + UUID.randomUUID() + "/";
        GatewayBuilder source = builder(from, oldPrefix);
        String backup = dir.resolve("backup.zip").toString();
        try (InProcessGateway before = source.start()) {
            gateway = before;
            addIdentities();
            addExternalTrust();
            addAccountsAndTokens();
            addWhatWillBeDeleted();
            assertAccess(true);
            run(0, source, "backup", backup);
            for (Way way : ways) {
                way.takeAway().execute();
            }
            cli().ok("namespace configure shop --set credential-lifetime=3d");
            cli().ok("namespace delete gone --force --yes");
            cli().ok("team delete ml --yes");
        }

        GatewayBuilder target = builder(to, "/" + UUID.randomUUID() + "/");
        List<String> command = new ArrayList<>(List.of("restore", backup));
        if (previous.equals("named")) {
            Path moved = Files.move(dir.resolve("data"), dir.resolve("moved"));
            command.add("--previous=" + (from.equals("etcd") ? oldPrefix : moved));
        } else if (previous.equals("none")) {
            command.add("--previous=none");
        }
        String report = run(0, target, command.toArray(String[]::new));

        try (InProcessGateway after = target.start()) {
            gateway = after;
            assertAccess(previous.equals("none"));
            if (previous.equals("none")) {
                assertThat(report).contains("No previous store was read", "may be valid again");
                return;
            }
            assertThat(report)
                    .contains(ways.stream().map(Way::reported).toList())
                    .contains("were deleted after the backup", "\n  namespace gone\n  team ml\n")
                    .doesNotContain("may be valid again", "may therefore");
            assertThat(api("GET", "/security", Map.of()).path("credentials"))
                    .filteredOn(ca -> ca.path("namespace").asString().equals("beta"))
                    .as("the CAs of beta, which has got another one after the backup")
                    .singleElement()
                    .asString()
                    .contains("CA kept");
            Instant now = gateway.clock().instant();
            assertThat(admin().admin().managed("shop").orElseThrow().lastExpiry(now))
                    .as("the time until which peers refuse a revoked key")
                    .isAfter(now.plus(Duration.ofDays(2)));
            assertThatTheRevokedNodeLeavesTheList();
        }
    }

    private GatewayBuilder builder(String store, String prefix) {
        GatewayBuilder builder = GatewayBuilder.in(dir)
                .certs(files.certs)
                .enrollment()
                .options(TenantFiles.importNothing(files.certs), AdminCli.TOKEN_OPTION, "--node-timeout=1d");
        return store.equals("etcd")
                ? builder.onEtcd().options("--etcd-prefix=" + prefix)
                : builder.options("--store", store);
    }

    private void assertAccess(boolean expected) throws Exception {
        for (Map.Entry<String, Callable<Boolean>> control : controls.entrySet()) {
            await(control.getKey()).until(control.getValue());
        }
        Map<String, Boolean> found = new LinkedHashMap<>();
        for (Way way : ways) {
            found.put(way.reported(), way.hasAccess().call());
        }
        assertThat(found).doesNotContainValue(!expected);
    }

    private void addIdentities() throws Exception {
        admin().createNamespace("shop", NamespaceSettings.NONE);
        ways.add(new Way("shop/node/1 stays revoked", enrolled("shop", 1), () -> admin().revoke("shop", node(1))));
        ways.add(new Way("shop/node/2: its revoked key stays blocked", enrolled("shop", 2), () -> {
            admin().revoke("shop", node(2));
            admin().forget("shop", node(2));
        }));
        ways.add(
                new Way("shop/node/3: its replaced key stays blocked", enrolled("shop", 3), () -> enrolled("shop", 3)));
        ways.add(new Way("shop/node/4 stays removed", enrolled("shop", 4), () -> admin().forget("shop", node(4))));
        controls.put("a node", enrolled("shop", 5));

        KubernetesRule rule = podsOf("db");
        NamespaceSettings pods = NamespaceSettings.NONE.with(NamespaceKey.KUBERNETES, rule);
        for (String name : List.of("pods", "no-pods", "other-pods")) {
            admin().createNamespace(name, pods);
        }
        controls.put("a Kubernetes rule", admitsPods("pods", rule));
        ways.add(new Way(
                "no-pods: its Kubernetes rule was changed or removed",
                admitsPods("no-pods", rule),
                () -> admin().configure("no-pods", NamespaceSettings.NONE, NamespaceKey.KUBERNETES)));
        KubernetesRule other = podsOf("other");
        ways.add(new Way(
                "other-pods: its Kubernetes rule was changed or removed",
                admitsPods("other-pods", rule),
                () -> admin().configure("other-pods", pods.with(NamespaceKey.KUBERNETES, other))));

        admin().createNamespace("rotated", NamespaceSettings.NONE);
        EnrollmentClient.Reply old = new EnrollmentClient("rotated").enroll(gateway, admin().token("rotated", 1));
        ways.add(new Way("rotated: its CA stays rotated", () -> isServed(old.connect(gateway)), () -> {
            cli().ok("namespace rotate-ca rotated --immediately --yes");
            cli().ok("namespace rotate-ca rotated --force --yes");
        }));
    }

    private static KubernetesRule podsOf(String serviceAccount) {
        return new KubernetesRule("db", serviceAccount, "db", NodeIdRange.parse("1-5"), ISSUER, ISSUER + "/keys", "");
    }

    private Callable<Boolean> admitsPods(String namespace, KubernetesRule rule) {
        return () ->
                rule.equals(admin().admin().managed(namespace).orElseThrow().kubernetes());
    }

    private Callable<Boolean> enrolled(String namespace, int id) throws Exception {
        EnrollmentClient.Reply reply =
                new EnrollmentClient(namespace).enroll(gateway, admin().token(namespace, "node/" + id));
        if (id == 1) {
            try (MemberChannel node = reply.connect(gateway)) {
                NodeCalls.register(node, id, 1);
            }
        }
        return () -> isServed(reply.connect(gateway));
    }

    private void assertThatTheRevokedNodeLeavesTheList() throws Exception {
        try (MemberChannel observer = new EnrollmentClient("shop")
                .enroll(gateway, admin().token("shop", "node/9"))
                .connect(gateway)) {
            await().until(() -> {
                gateway.maintainEnrollment();
                return NodeCalls.listed(observer).isEmpty();
            });
        }
    }

    private void addExternalTrust() throws Exception {
        Path certs = files.certs.dir();
        String kept = TenantFiles.newAuthority("kept").credential().certificatePem();
        JWK otherKey = files.alpha.tokens().publicKey();
        Files.writeString(files.betaBundle, files.original(files.betaBundle) + kept);
        Files.writeString(
                certs.resolve("gamma/jwks.json"),
                new JWKSet(List.of(files.certs.namespace("gamma").tokens().publicKey(), otherKey)).toString());
        Files.writeString(
                files.yaml,
                Files.readString(files.certs.configuration())
                        .replace("  alpha:\n", "  alpha:\n    crl: alpha/crl.pem\n"));
        cli().apply(files.yaml);

        String serial =
                files.alpha.node(1).credential().certificate().getSerialNumber().toString(16);
        ways.add(new Way(
                "alpha/node/1: its certificate " + serial + " stays blocked",
                external("alpha", 1),
                () -> api(
                        "POST",
                        "/certificates/block",
                        Map.of("member", "alpha/node/1", "serial", serial, "reason", "stolen"))));
        String crl = TestCrls.of(
                files.alpha.issuer(), files.alpha.node(2).credential().certificate());
        ways.add(new Way("alpha: its newer CRL stays in effect", external("alpha", 2), () -> apply(files.crl, crl)));
        controls.put("a node of an external CA", external("alpha", 3));
        String added = TenantFiles.newAuthority("added").credential().certificatePem();
        ways.add(new Way("beta: the CA '", external("beta", 1), () -> apply(files.betaBundle, kept + added)));
        ways.add(new Way(
                "gamma: the removed token signing keys stay removed",
                external("gamma", 1),
                () -> apply(certs.resolve("gamma/jwks.json"), new JWKSet(otherKey).toString())));
        ways.add(new Way(
                "None of the backup's CAs remains in delta",
                external("delta", 1),
                () -> apply(certs.resolve("delta/ca.pem"), added)));
    }

    private Callable<Boolean> external(String namespace, int id) {
        return () -> isServed(
                new MemberChannel(gateway, files.certs.namespace(namespace).node(id)));
    }

    private void apply(Path file, String content) throws Exception {
        TenantFiles.write(file, content);
        cli().apply(files.yaml);
    }

    private void addAccountsAndTokens() throws Exception {
        ways.add(new Way(
                "the API token job stays revoked",
                token("job", "alpha"),
                () -> cli().ok("api-token revoke job --yes")));
        controls.put("an API token", token("other-job", "alpha"));
        ways.add(new Way(
                "the account anna stays removed",
                account("anna", "alpha", "alpha"),
                () -> api("DELETE", "/accounts/anna", Map.of())));
        ways.add(new Way(
                "the password of ben has changed, and is disabled",
                account("ben", "alpha", "alpha"),
                () -> api("POST", "/accounts/ben/password", Map.of())));
        ways.add(new Way(
                "the account cleo keeps its reduced roles: viewer of alpha",
                account("cleo", "beta", "alpha", "beta"),
                () -> api(
                        "PUT",
                        "/accounts/cleo/access",
                        Map.of("role", "viewer", "namespaces", List.of("alpha", "gamma")))));
        controls.put("a remaining role", () -> canView("cleo", "alpha"));
        controls.put("no role from after the backup", () -> !canView("cleo", "gamma"));
    }

    private void addWhatWillBeDeleted() throws Exception {
        admin().createNamespace("gone", NamespaceSettings.NONE);
        cli().ok("team create ml");
        controls.put("a node of a deleted namespace", enrolled("gone", 2));
        controls.put("a role in a deleted namespace", account("dana", "gone", "gone"));
    }

    private Callable<Boolean> token(String name, String namespace) throws Exception {
        String secret = api(
                        "POST", "/api-tokens", Map.of("name", name, "role", "viewer", "namespaces", List.of(namespace)))
                .path("secret")
                .asString();
        return () -> new ConsoleHttp(gateway)
                        .get("/api/v1/namespaces", BodyHandlers.discarding(), "Authorization", "Bearer " + secret)
                        .statusCode()
                == 200;
    }

    /** Creates an account that can view the namespaces, and returns whether it can still view {@code tried}. */
    private Callable<Boolean> account(String user, String tried, String... namespaces) throws Exception {
        JsonNode added = api("POST", "/accounts", Map.of("user", user, "role", "viewer", "namespaces", namespaces));
        new ConsoleHttp(gateway).signIn(user, added.path("secret").asString());
        return () -> canView(user, tried);
    }

    private boolean canView(String user, String namespace) throws Exception {
        ConsoleHttp console = new ConsoleHttp(gateway);
        return console.signIn(user, ConsoleHttp.PASSWORD) == 303
                && console.get("/namespaces/" + namespace, BodyHandlers.discarding(), "Accept", "text/html")
                                .statusCode()
                        == 200;
    }

    private JsonNode api(String method, String path, Map<String, ?> body) throws Exception {
        ObjectMapper json = new ObjectMapper();
        HttpRequest request = HttpRequest.newBuilder(URI.create(gateway.consoleUrl() + "/api/v1" + path))
                .headers("Authorization", "Bearer " + AdminCli.TOKEN.secret(), "Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json.writeValueAsString(body)))
                .build();
        HttpResponse<String> response = ConsoleHttp.client(gateway).send(request, BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isBetween(200, 299);
        return json.readTree(response.body());
    }

    private static boolean isServed(MemberChannel channel) throws InterruptedException {
        try (channel) {
            return StatsCalls.refusal(channel.channel()).isEmpty();
        }
    }

    private static IdentityName node(int id) {
        return IdentityName.node(id);
    }

    private EnrollingGateway admin() {
        return new EnrollingGateway(gateway);
    }

    private AdminCli cli() {
        return AdminCli.at(gateway);
    }
}

package io.rollcall.systemtests.distribution.helm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.Script.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Follows docs/guides/identity.md, and the operations in kubernetes.md, with both forms of the chart. The
 * {@link Cluster} enforces the "restricted" level.
 */
@Tag("long")
class KubernetesGuideIT {
    /** The values that the guide does not use. */
    private static final String OTHER_VALUES = """
            imagePullSecrets: [name: registry]
            persistence: {size: 10Gi, storageClass: local}
            service: {type: LoadBalancer, annotations: {example.org/internal: "true"}}
            podSecurityContext: {runAsUser: 1000640000, runAsGroup: 1000640000, fsGroup: 1000650000}
            podAnnotations: {example.org/team: platform}
            podLabels: {team: platform}
            priorityClassName: system-cluster-critical
            nodeSelector: {kubernetes.io/os: linux}
            tolerations: [{key: system, operator: Exists}]
            affinity: {podAntiAffinity: {}}
            """;

    /** Stands in for the Prometheus Operator's definition, and accepts any content. */
    private static final String SERVICE_MONITORS = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: servicemonitors.monitoring.coreos.com}
            spec:
              group: monitoring.coreos.com
              scope: Namespaced
              names: {kind: ServiceMonitor, plural: servicemonitors}
              versions:
                - name: v1
                  served: true
                  storage: true
                  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
            """;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    @TempDir
    private Path dir;

    private Shell shell;
    private Cluster cluster;
    private Credentials credentials;
    private String values = "";

    @BeforeEach
    void prepareTheInstallation() throws Exception {
        shell = new Shell(dir);
        cluster = closeLater(new Cluster(shell, Cluster.releasedImage()));
        shell.run("kubectl create -f - <<END\n" + SERVICE_MONITORS + "END\n"
                + "kubectl wait --for=condition=Established --timeout=80s crd --all");
        credentials = new Credentials(dir);
    }

    private void createSecretsAndValues() throws Exception {
        follow("Install the chart", 0);
        follow("Install the chart", 1);
        values = Guide.ENROLLMENT.blocks("Monitor and restrict access").getFirst()
                + Guide.OWN_CA.blocks("Install the chart").get(2);
    }

    @AfterEach
    void closeResources() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void oneGateway() throws Exception {
        createSecretsAndValues();
        // The default resources must fit three namespaces, including the one that is added below.
        values += Guide.OWN_CA
                .blocks("Add a tenant on Kubernetes")
                .getFirst()
                .replace("beta-", "alpha-")
                .replace("beta", "gamma");
        assertThatTheRestrictedLevelIsEnforced();
        assertThat(follow("Install the chart", 3)).contains(Credentials.SERVICE_HOST + ":8090");
        Pod pod = gateway(0);
        Node node = credentials.node("alpha", "alpha", 1);
        assertThat(node.register(pod)).isEqualTo("registered");
        assertThatTheConsoleWorksUnderEachName(pod);
        assertThatTheServiceMonitorCanScrape(pod);
        run("kubectl -n rollcall wait --for=jsonpath={.status.disruptionsAllowed}=1 --timeout=80s pdb/rollcall");
        assertThat(pod.log())
                .as("until the release's first upgrade, the only warning asks for that upgrade")
                .anyMatch(line -> line.startsWith("{") && line.contains("\"INFO\""))
                .filteredOn(KubernetesGuideIT::isWarning)
                .singleElement()
                .asString()
                .contains("expect-store", "helm upgrade");

        addATenant(pod);
        revokeANode(pod, node);
        node = rotateTheCa(pod, node);
        assertThat(gateway(0)).as("changed files restart no pod").isSameAs(pod);
        assertThat(pod.restarts()).isZero();

        pod = backUpAndRestore(node, credentials.node("alpha", "alpha/new", 9));
        pod.awaitLog("Gateway ready");
        assertThat(pod.log()).as("a start with three namespaces").noneMatch(KubernetesGuideIT::isWarning);

        run("kubectl -n rollcall exec rollcall-0 -- rollcall-gateway reset-admin-password"
                + " --config /etc/rollcall/gateway.yaml > new-password");
        assertThat(Https.signIn(pod, "localhost", read("new-password"))).startsWith("HTTP/1.1 303");
    }

    @Test
    void d3_afterTheFirstUpgrade_aLostStoreIsRefused_untilTheOperatorAsksForAnEmptyOne() throws Exception {
        createSecretsAndValues();
        follow("Install the chart", 3);
        Pod first = gateway(0);
        follow(Guide.ENROLLMENT, "If the volume is lost", 0);
        assertThat(gateway(0)).isSameAs(first);

        run("""
                kubectl -n rollcall scale statefulset/rollcall --replicas=0
                kubectl -n rollcall wait --for=delete --timeout=80s pod/rollcall-0
                kubectl -n rollcall delete pvc/data-rollcall-0
                kubectl -n rollcall scale statefulset/rollcall --replicas=1
                """);
        await().untilAsserted(() -> assertThat(
                        shell.attempt("kubectl -n rollcall logs rollcall-0").output())
                .contains("the configuration expects a store"));

        follow(Guide.ENROLLMENT, "If the volume is lost", 1);
        gateway(0).awaitLog("created the store");
    }

    /** Installs the chart with two gateways, and returns their etcd. */
    private EtcdProcess installOnEtcd() throws Exception {
        credentials.addLocalhost();
        createSecretsAndValues();
        EtcdProcess etcd = closeLater(EtcdProcess.startAt(
                Cluster.HOST_ADDRESS, Files.createDirectory(dir.resolve("etcd-data")), credentials.etcd()));
        follow("Run several gateways", 0);
        values = Guide.OWN_CA
                        .blocks("Run several gateways")
                        .get(1)
                        .replace("replicas: 3", "replicas: 2")
                        .replaceFirst("\\[.*]", "[" + etcd.endpoints() + "]")
                + OTHER_VALUES
                + values.replaceFirst("files:\n.*\n", "").replaceFirst("(?s)  namespaces:.*", "")
                + "  cluster-grace: 1s\n  admin-token-sha256: " + AdminCli.TOKEN.sha256() + "\n";
        assertThatTheRestrictedLevelIsEnforced();
        follow("Install the chart", 3);
        applyTheTenants();
        return etcd;
    }

    /** The Kubernetes of these tests is older than 1.34, so it ignores {@code minReadySeconds}. */
    @Test
    void aFullRestart_expiresNoLease_andABadUpgrade_stopsAfterOneGateway() throws Exception {
        installOnEtcd();
        Node node = credentials.node("alpha", "alpha", 1);
        assertThat(node.register(gateway(0))).isEqualTo("registered");
        run("""
                kubectl -n rollcall delete pod rollcall-0 rollcall-1
                kubectl -n rollcall rollout status --timeout=170s statefulset/rollcall
                """);
        assertThat(node.renewsLease(gateway(0))).isTrue();
        assertThat(node.renewsLease(gateway(1))).isTrue();

        Pod untouched = gateway(0);
        Pod replaced = gateway(1);
        run("""
                kubectl -n rollcall patch statefulset/rollcall --type=json -p '[{"op": "add",
                  "path": "/spec/template/spec/containers/0/args/-", "value": "--advertise-ports=peer=1"}]'
                """);
        await().until(() -> gateway(1) != replaced);
        gateway(1).awaitLog("Gateway ready");
        await().during(Duration.ofSeconds(30)).pollInterval(Pod.POLL_INTERVAL).until(() -> gateway(0) == untouched);
        assertThat(gateway(1).passes("readinessProbe")).isFalse();
        assertThat(untouched.passes("readinessProbe")).isTrue();
    }

    @Test
    void severalGateways() throws Exception {
        EtcdProcess etcd = installOnEtcd();
        Node node = credentials.node("alpha", "alpha", 1);
        assertThatEachGatewayAcceptsAWrite(node, credentials.node("alpha", "alpha", 2));
        List<Pod> first = List.of(gateway(0), gateway(1));
        for (Pod pod : first) {
            assertThatTheServiceMonitorCanScrape(pod);
        }
        assertThatNoGatewayWarned();

        values = values.replace("config:\n", "config:\n  node-timeout: 10m\n");
        follow(Guide.ENROLLMENT, "Upgrade", 0);
        assertThat(first).as("node-timeout needs a restart").doesNotContain(gateway(0), gateway(1));
        assertThatEachGatewayAcceptsAWrite(
                credentials.node("alpha", "alpha", 3), credentials.node("alpha", "alpha", 4));
        assertThat(node.renewsLease(gateway(1))).isTrue();
        assertThat(cluster.seenPods()).flatMap(Pod::log).noneMatch(line -> line.contains("stepped down"));

        List<Pod> second = List.of(gateway(0), gateway(1));
        follow(Guide.ENROLLMENT, "Upgrade to a new storage format", 0);
        assertThat(second).doesNotContain(gateway(0), gateway(1));
        assertThat(node.renewsLease(gateway(1))).isTrue();

        backUpAndRestore(node, credentials.node("alpha", "alpha", 9));
        assertThatTheProbesAllowForAnEtcdOutage(etcd, node);
    }

    private void applyTheTenants() throws Exception {
        List<String> blocks = Guide.OWN_CA.blocks("Run several gateways");
        Files.writeString(dir.resolve("trust/namespaces.yaml"), blocks.get(2));
        AdminCli cli =
                AdminCli.create(dir, "https://localhost:8443", dir.resolve("gateway/ca.pem"), AdminCli.TOKEN.secret());
        Files.move(cli.adminFile(), dir.resolve("admin.json"));
        assertThat(cluster.administer(blocks.get(3))).contains("namespace alpha created");
    }

    private void assertThatTheRestrictedLevelIsEnforced() throws Exception {
        String render = "helm template rollcall chart -n rollcall -f values.yaml | ";
        String apply = "kubectl apply --server-side --dry-run=server --warnings-as-errors -f -";
        run(render + apply);
        Result privileged = shell.attempt(render + "sed 's/Escalation: false/Escalation: true/' | " + apply);
        assertThat(privileged.exit()).isNotZero();
        assertThat(privileged.output()).contains("would violate PodSecurity \"restricted");
    }

    /** With {@code kubectl port-forward}, the browser uses the name localhost, which the certificate lacks. */
    private void assertThatTheConsoleWorksUnderEachName(Pod pod) throws IOException {
        for (String host : List.of("localhost", "rollcall-console.rollcall.svc")) {
            assertThat(Https.signIn(pod, host, read("admin-password")))
                    .startsWith("HTTP/1.1 303")
                    .contains("Set-Cookie");
        }
    }

    private void assertThatTheServiceMonitorCanScrape(Pod pod) throws Exception {
        JsonNode monitor = cluster.get("rollcall", "servicemonitor/rollcall").get("spec");
        String selector = monitor.at("/selector/matchLabels")
                .toString()
                .replaceAll("[{}\"]", "")
                .replace(":", "=");
        JsonNode services = cluster.get("rollcall", "services -l " + selector).get("items");
        assertThat(services).as("each pod is scraped once").hasSize(1);
        assertThat(services.at("/0/metadata/labels")
                        .path(monitor.get("jobLabel").asString())
                        .asString())
                .isEqualTo("rollcall");
        JsonNode endpoint = monitor.at("/endpoints/0");
        assertThat(services.at("/0/spec/ports").findValues("name")).contains(endpoint.get("port"));
        assertThat(pod.port(endpoint.get("port"))).isEqualTo(8443);
        assertThat(endpoint.path("honorLabels").asBoolean()).isTrue();
        Path ca = Files.writeString(dir.resolve("scrape-ca.pem"), secret(endpoint.at("/tlsConfig/ca/secret")));
        String serverName = endpoint.at("/tlsConfig/serverName").asString();
        assertThat(Https.scrape(pod, ca, serverName, secret(endpoint.at("/authorization/credentials"))))
                .contains("namespace=\"alpha\"");
    }

    private String secret(JsonNode selector) throws Exception {
        JsonNode data = cluster.get(
                        "rollcall", "secrets/" + selector.get("name").asString())
                .get("data");
        return new String(data.get(selector.get("key").asString()).binaryValue(), UTF_8);
    }

    private void assertThatNoGatewayWarned() {
        for (Pod pod : cluster.seenPods()) {
            pod.awaitLog("Gateway ready");
            assertThat(pod.log())
                    .anyMatch(line -> line.startsWith("{") && line.contains("\"INFO\""))
                    .noneMatch(KubernetesGuideIT::isWarning);
        }
    }

    /** Ignores the warning about a bug in Debian's old etcd, which is unrelated to the chart. */
    private static boolean isWarning(String line) {
        return (line.contains("WARN") || line.contains("ERROR")) && !line.contains("may revoke unexpired leases");
    }

    private void addATenant(Pod pod) throws Exception {
        Node node = credentials.node("beta", "beta", 1);
        assertThat(node.isAdmitted(pod)).isFalse();
        values += Guide.OWN_CA.blocks("Add a tenant on Kubernetes").getFirst();
        follow("Add a tenant on Kubernetes", 1);
        await().until(() -> node.isAdmitted(pod));
        assertThat(follow("Add a tenant on Kubernetes", 2)).doesNotContainIgnoringCase("warning");
    }

    private void revokeANode(Pod pod, Node bystander) throws Exception {
        Node revoked = credentials.node("alpha", "alpha", 2);
        assertThat(revoked.isAdmitted(pod)).isTrue();
        credentials.revokeInAlpha(revoked);
        follow("Revoke a node on Kubernetes", 0);
        await().until(() -> !revoked.isAdmitted(pod));
        assertThat(bystander.renewsLease(pod)).isTrue();
    }

    /** Returns the same node with a certificate from the new CA. */
    private Node rotateTheCa(Pod pod, Node old) throws Exception {
        Node renewed = credentials.node("alpha", "alpha/new", old.id());
        follow("Rotate a CA on Kubernetes", 0);
        await().until(() -> renewed.isAdmitted(pod));
        assertThat(old.renewsLease(pod)).isTrue();
        follow("Rotate a CA on Kubernetes", 1);
        await().until(() -> !old.isAdmitted(pod));
        assertThat(renewed.renewsLease(pod)).isTrue();
        return renewed;
    }

    /** Returns the first gateway's new pod. */
    private Pod backUpAndRestore(Node registered, Node later) throws Exception {
        follow(Guide.ENROLLMENT, "Back up", 0);
        later.register(gateway(0));
        List<String> blocks = Guide.ENROLLMENT.blocks("Restore");
        String abandoned = values;
        String revision = run("helm -n rollcall get metadata rollcall | sed -n 's/^REVISION: //p'");
        values = values.contains("endpoints:") ? values.replace("config:\n", blocks.get(1)) : blocks.get(0) + values;
        String previous = values.contains("endpoints:") ? "/rollcall/" : "/var/lib/rollcall/data";
        assertThat(run(Guide.function() + blocks.get(2).replace("PREVIOUS", previous)))
                .contains("has no revocations that the backup lacks");
        follow(Guide.ENROLLMENT, "Restore", 3);
        Pod pod = gateway(0);
        assertThatTheAbandonedStoreStaysClosed(abandoned, revision);
        assertThat(gateway(0)).isSameAs(pod);
        assertThat(registered.list(pod)).contains(registered.id()).doesNotContain(later.id());
        await().until(() -> registered.renewsLease(pod));
        return pod;
    }

    private void assertThatTheAbandonedStoreStaysClosed(String oldValues, String oldRevision) throws Exception {
        Files.writeString(dir.resolve("old.yaml"), Cluster.adapt(oldValues));
        JsonNode current = cluster.get("rollcall", "configmap/rollcall").get("data");
        for (String command : List.of("upgrade rollcall ./chart -f old.yaml", "rollback rollcall " + oldRevision)) {
            Result refused = shell.attempt("helm -n rollcall " + command);
            assertThat(refused.exit()).as(command).isNotZero();
            assertThat(refused.output()).contains("a restore has replaced it");
            assertThat(cluster.get("rollcall", "configmap/rollcall").get("data"))
                    .isEqualTo(current);
        }
        // After a refused rollback, Helm blocks upgrades. Run the guide's command that unblocks them, and then upgrade.
        follow(Guide.ENROLLMENT, "Upgrade", 1);
        follow(Guide.ENROLLMENT, "Upgrade", 0);
    }

    /** Only one gateway owns the namespace, so the other gateway must forward its write. */
    private void assertThatEachGatewayAcceptsAWrite(Node first, Node second) throws Exception {
        List<Pod> pods = List.of(gateway(0), gateway(1));
        for (Pod pod : pods) {
            await().until(() -> scrape(pod).contains("rollcall_cluster_peers{status=\"reachable\"} 1"));
        }
        assertThat(first.register(pods.get(0))).isEqualTo("registered");
        assertThat(second.register(pods.get(1))).isEqualTo("registered");
        first.register(pods.get(0)); // The first gateway may have handed the namespace over between the two writes.
        assertThat(scrape(pods.get(0)) + scrape(pods.get(1)))
                .containsPattern("rollcall_cluster_forwarded_calls_total\\{type=\"write\"} [1-9]");
    }

    private void assertThatTheProbesAllowForAnEtcdOutage(EtcdProcess etcd, Node node) throws Exception {
        etcd.members().getFirst().kill();
        Pod running = gateway(0);
        await().until(() -> !Https.probe("https://" + running.address() + ":8443/readyz"));

        run("kubectl -n rollcall delete pod rollcall-1");
        Pod waiting = gateway(1);
        assertThat(waiting.passes("livenessProbe")).isTrue();
        assertThat(waiting.passes("readinessProbe")).isFalse();
        assertThat(running.passes("readinessProbe"))
                .as("a running gateway stays in the Service")
                .isTrue();
        assertThat(node.list(running)).contains(node.id());

        etcd.members().getFirst().start();
        run("kubectl -n rollcall wait --for=condition=Ready --timeout=170s pod/rollcall-1");
        assertThat(waiting.restarts()).isZero();
    }

    private Pod gateway(int ordinal) throws Exception {
        return cluster.pod("rollcall", "rollcall-" + ordinal);
    }

    private String scrape(Pod pod) throws Exception {
        return Https.scrape(pod, dir.resolve("gateway/ca.pem"), Credentials.SERVICE_HOST, read("metrics-token"));
    }

    private String follow(String heading, int block) throws Exception {
        return follow(Guide.OWN_CA, heading, block);
    }

    private String follow(Guide guide, String heading, int block) throws Exception {
        return run(Guide.function() + guide.blocks(heading).get(block));
    }

    private String run(String script) throws Exception {
        Files.writeString(dir.resolve("values.yaml"), Cluster.adapt(values));
        return shell.run(script);
    }

    private String read(String file) throws IOException {
        return Files.readString(dir.resolve(file)).strip();
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }
}

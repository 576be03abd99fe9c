package io.rollcall.systemtests.distribution.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.distribution.OciImage;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.Script.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Follows docs/guides/kubernetes.md in a real {@link Cluster}, from {@code rollcall-gateway init} to the examples. */
@Tag("long")
class KubernetesEnrollmentIT {
    private static final String RULE = "Enroll the pods of a StatefulSet";
    private static final String EXAMPLE = "Form a cluster";
    private static final String AUDIENCE = "rollcall/prod.example.org/alpha";
    private static final String IMAGE = "localhost/counter:1";

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Incrementer counter = new Incrementer();

    @TempDir
    private Path dir;

    private Shell shell;
    private Cluster cluster;
    private String variables = "PATH=%s:%s/bin:$PATH\nexport IMAGE=%s\n"
            .formatted(Distribution.tree().resolve("bin"), System.getProperty("java.home"), IMAGE);

    @BeforeEach
    void prepareTheInstallation() throws Exception {
        shell = new Shell(dir);
        cluster = closeLater(new Cluster(shell, Cluster.releasedImage(), buildTheExamplesImage()));
        run(block("Install", 0) + block("Install", 1));
        Files.writeString(dir.resolve("values.yaml"), Cluster.adapt(Files.readString(dir.resolve("values.yaml"))));
        variables += "export ROLLCALL_ADMIN=keys/admin.json\n";
    }

    /** The demo has the libraries that the guide lists, but its logger would print debug messages by default. */
    private Path buildTheExamplesImage() throws Exception {
        Files.createSymbolicLink(dir.resolve("lib"), Checkout.path("gateway-client/examples/demo/target/lib"));
        run(block(EXAMPLE, 0));
        Files.writeString(dir.resolve("app/logback.xml"), """
                <configuration>
                  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%date %level %logger{0}: %message%n%exception{1}</pattern></encoder>
                  </appender>
                  <logger name="io.rollcall" level="INFO"/>
                  <root level="WARN"><appender-ref ref="out"/></root>
                </configuration>
                """);
        Path archive = dir.resolve("counter.tar");
        // MaxRAM stands in for the memory limit, which this cluster does not enforce.
        String options = "JAVA_TOOL_OPTIONS=-XX:MaxRAM=512m -XX:TieredStopAtLevel=1";
        OciImage.extract(Cluster.releasedImage(), dir.resolve("image"))
                .saveExtended(archive, IMAGE, dir.resolve("app"), options);
        return archive;
    }

    @AfterEach
    void closeResources() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void theExamplesCluster_losesNoWrite_inARollingUpdate_orWhileTheGatewayIsDown() throws Exception {
        run(block("Install", 2));
        createTheNamespace(block(RULE, 0));
        assertThat(administer(block(EXAMPLE, 1)))
                .containsPattern("(?s)\n1 +raft-0 .*\n2 +raft-1 .*\n3 +raft-2 ")
                .doesNotContain("Warning");
        List<Pod> formed = members();
        counter.incrementAtEach(formed);
        assertThat(run(block(EXAMPLE, 2))).containsOnlyDigits();

        rollWhileWriting();
        assertThat(members()).doesNotContainAnyElementsOf(formed);
        counter.incrementAtEach(members());

        assertThatAnInvalidSettingIsRefused();
        replaceAMajorityWhileTheGatewayIsDown();
        assertThat(counter.acknowledged()).isSorted().doesNotHaveDuplicates();
    }

    private void rollWhileWriting() throws Exception {
        int before = counter.acknowledged().size();
        try (ChildProcess roll = shell.start(
                "kubectl -n demo rollout restart statefulset/raft; kubectl -n demo rollout status statefulset/raft")) {
            await("the rolling update")
                    .atMost(Shell.TIMEOUT)
                    .pollInterval(Pod.POLL_INTERVAL)
                    .until(() -> {
                        for (String address : run("kubectl -n demo get pods -o jsonpath={..podIP}")
                                .split(" ", -1)) {
                            if (!address.isEmpty()) {
                                counter.tryAt(address);
                            }
                        }
                        return !roll.isAlive();
                    });
            assertThat(roll.exitCode()).isZero();
        }
        assertThat(counter.acknowledged()).hasSizeGreaterThan(before);
    }

    /**
     * Tests the chart's check before upgrades. A change of a quota restarts no pod, so without the check, an upgrade
     * with an invalid quota would succeed unnoticed.
     */
    private void assertThatAnInvalidSettingIsRefused() throws Exception {
        String upgrade = "helm upgrade rollcall ./chart -n rollcall -f values.yaml --set config.quota-metadata=";
        JsonNode before = cluster.get("rollcall", "configmap/rollcall");

        Result refused = shell.attempt(upgrade + "64MB");
        assertThat(refused.exit()).isNotZero();
        assertThat(refused.output()).contains("quota-metadata", "expected a size");
        assertThat(cluster.get("rollcall", "configmap/rollcall")).isEqualTo(before);

        run(upgrade + "64Mi");
        assertThat(cluster.get("rollcall", "configmap/rollcall").toString()).contains("quota-metadata: 64Mi");

        // Without a revision, Helm returns to the previous one, which is the refused upgrade.
        Result rollback = shell.attempt("helm rollback rollcall -n rollcall");
        assertThat(rollback.exit()).isNotZero();
        assertThat(rollback.output()).contains("expected a size");
    }

    /** Two of three members are replaced, so the next write needs the vote of at least one new pod. */
    private void replaceAMajorityWhileTheGatewayIsDown() throws Exception {
        Path key = cluster.volume("demo", "data-raft-1").resolve("credentials/key.pem");
        String original = Files.readString(key);
        run("kubectl -n rollcall scale statefulset/rollcall --replicas=0\n"
                + "kubectl -n rollcall wait --for=delete --timeout=170s pod/rollcall-0");
        List<Pod> before = members();
        counter.incrementAtEach(before);

        run("kubectl -n demo delete pod raft-1 raft-2");
        List<Pod> after = members();
        assertThat(after).containsOnlyOnce(before.get(0)).doesNotContain(before.get(1), before.get(2));
        counter.incrementAtEach(after);
        after.get(1).awaitLog("unverified node/2");
        assertThat(key).hasContent(original);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-r-----");

        // The gateway also starts with the setting that the check has accepted.
        run("kubectl -n rollcall scale statefulset/rollcall --replicas=1\n"
                + "kubectl -n rollcall rollout status statefulset/rollcall");
        administer("rollcall status alpha --wait 5m --nodes 3");
        for (Pod member : after) {
            assertThat(member.restarts()).isZero();
        }
        counter.incrementAtEach(after);
    }

    private List<Pod> members() throws Exception {
        return List.of(cluster.pod("demo", "raft-0"), cluster.pod("demo", "raft-1"), cluster.pod("demo", "raft-2"));
    }

    @Test
    void severalGateways_enrollAndRenewPods_andAcceptNoOtherToken() throws Exception {
        List<Pod> gateways = installTwoGateways();
        createTheNamespace(block(RULE, 0).replace("--set credential-lifetime=3d", "--set credential-lifetime=1m"));
        administer(block(EXAMPLE, 1).replace("| kubectl", "| sed 's/replicas: 3/replicas: 1/' | kubectl"));
        Pod pod = cluster.pod("demo", "raft-0");

        assertThatOtherTokensAreRefused();
        pod.awaitLog("renewed node/1");
        assertThat(pod.log()).noneMatch(line -> line.contains("cannot renew"));

        createToken("former", "demo", "raft", "raft-0", "--audience " + AUDIENCE);
        run("kubectl -n demo delete pod raft-0");
        cluster.pod("demo", "raft-0").awaitLog("already enrolled node/1");
        assertRefused("former", "belongs to a deleted pod");

        administer(block("Enroll the pods of a Deployment or a Job", 0));
        await("both workers")
                .pollInterval(Pod.POLL_INTERVAL.multipliedBy(5))
                .untilAsserted(() -> assertThat(administer("rollcall node list workers"))
                        .containsPattern("(?s)\n1 +workers-.*\n2 +workers-"));
        assertThat(gateways)
                .flatMap(Pod::log)
                .noneMatch(line -> line.contains("kubernetes_keys") || line.contains("ERROR"));
    }

    /** The gateways issue their own peer certificates. */
    private List<Pod> installTwoGateways() throws Exception {
        EtcdProcess etcd = closeLater(EtcdProcess.startAt(
                Cluster.HOST_ADDRESS, Files.createDirectory(dir.resolve("etcd-data")), new Credentials(dir).etcd()));
        String values = "  cluster-grace: 1s\nmetricsTokenSecret: metrics\n"
                + block("Run several gateways", 1)
                        .replace("replicas: 3", "replicas: 2")
                        .replaceFirst("\\[.*]", "[" + etcd.endpoints() + "]");
        Files.writeString(dir.resolve("values.yaml"), values, StandardOpenOption.APPEND);
        String metricsToken = UUID.randomUUID().toString();
        run("kubectl -n rollcall create secret generic metrics --from-literal=token=" + metricsToken);

        run(block("Run several gateways", 0) + block("Install", 2));
        List<Pod> gateways = List.of(cluster.pod("rollcall", "rollcall-0"), cluster.pod("rollcall", "rollcall-1"));
        for (Pod gateway : gateways) {
            await().pollInterval(Pod.POLL_INTERVAL)
                    .until(() -> Https.scrape(gateway, dir.resolve("keys/ca.pem"), "localhost", metricsToken)
                            .contains("rollcall_cluster_peers{status=\"reachable\"} 1"));
        }
        return gateways;
    }

    /** Runs the guide's command, and copies the two values from its output as the reader does. */
    private void createTheNamespace(String command) throws Exception {
        String output = administer(command);
        assertThat(output).contains(AUDIENCE);
        String joinToken = Pattern.compile("rollcall1\\.\\S+")
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        variables += "export AUDIENCE=" + AUDIENCE + " JOIN_TOKEN=" + joinToken + "\n";
    }

    private void assertThatOtherTokensAreRefused() throws Exception {
        run("kubectl create namespace other && kubectl label namespace demo pod-security.kubernetes.io/enforce-");
        for (String pod : List.of("demo intruder raft-1", "other raft raft-0", "demo raft raft-extra-0")) {
            run("""
                    set -- %s
                    kubectl -n $1 get serviceaccount $2 || kubectl -n $1 create serviceaccount $2
                    kubectl -n $1 run $3 --image=image --overrides='{"spec": {"serviceAccountName": "'$2'",
                      "schedulerName": "none"}}'
                    """.formatted(pod));
        }
        String audience = "--audience " + AUDIENCE;
        createToken("account", "demo", "intruder", "raft-1", audience);
        createToken("namespace", "other", "raft", "raft-0", audience);
        createToken("statefulset", "demo", "raft", "raft-extra-0", audience);
        createToken("audience", "demo", "raft", "raft-0", "");
        createToken("staging", "demo", "raft", "raft-0", audience.replace("prod.", "staging."));
        createToken("long-lived", "demo", "raft", "raft-0", audience + " --duration 2h");
        run("kubectl -n demo create token raft " + audience + " > unbound.jwt");

        assertRefused("account", "the service account 'system:serviceaccount:demo:intruder' does not match");
        assertRefused("namespace", "the service account 'system:serviceaccount:other:raft' does not match");
        assertRefused("statefulset", "the pod 'raft-extra-0' does not match");
        assertRefused("audience", "lacks the audience " + AUDIENCE);
        assertRefused("staging", "lacks the audience " + AUDIENCE);
        assertRefused("long-lived", "lifetime is too long");
        assertRefused("unbound", "not bound to a pod");
    }

    private void createToken(String file, String namespace, String account, String pod, String options)
            throws Exception {
        run("kubectl -n %s create token %s --bound-object-kind Pod --bound-object-name %s %s > %s.jwt"
                .formatted(namespace, account, pod, options, file));
    }

    private void assertRefused(String file, String message) throws Exception {
        String enroll = "cat > /tmp/jwt; rollcall enroll $0 --credentials /tmp/$1 --kubernetes-token-file /tmp/jwt";
        String exec = "kubectl -n demo exec -i raft-0 -c enroll -- sh -c '%s' $JOIN_TOKEN %s < %2$s.jwt";
        assertThat(run(exec.formatted(enroll, file) + " || echo refused"))
                .contains(message)
                .endsWith("refused");
    }

    private static String block(String heading, int index) throws Exception {
        return Guide.ENROLLMENT.blocks(heading).get(index);
    }

    private String run(String script) throws Exception {
        return shell.run(variables + script);
    }

    private String administer(String script) throws Exception {
        return cluster.administer(variables + script);
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }
}

package io.rollcall.systemtests.distribution.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.TestNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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

/**
 * Follows docs/guides/kubernetes.md from {@code rollcall-gateway init} to a registered pod. A real API server issues
 * the tokens and serves its keys, and a {@link FakeKubelet} runs the gateways and the example workload.
 */
@Tag("long")
class KubernetesEnrollmentIT {
    private static final String WORKLOAD = "Enroll the pods of a StatefulSet";

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    @TempDir
    private Path dir;

    private Shell shell;
    private TestNetwork network;
    private FakeKubelet kubelet;
    private String variables = "PATH=" + Distribution.tree().resolve("bin") + ":$PATH\n";

    @BeforeEach
    void prepareTheInstallation() throws Exception {
        shell = new Shell(dir);
        network = closeLater(new TestNetwork());
        kubelet = closeLater(
                new FakeKubelet(closeLater(new ControlPlane(shell, network)), network, dir.resolve("machine")));
        run(block("Install", 0) + block("Install", 1));
    }

    @AfterEach
    void closeResources() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void aPodEnrolls_registersAndRenews_andNoOtherTokenIsAccepted() throws Exception {
        run(block("Install", 2));
        Pod pod = startTheWorkload(kubelet.pod("rollcall-0"), kubelet.pod("rollcall-0"));

        assertThatOtherTokensAreRefused();
        kubelet.until(() -> pod.log().stream().anyMatch(line -> line.contains("renewed node/1")));
        assertThat(pod.log()).noneMatch(line -> line.contains("cannot renew") || line.contains("WARN"));

        createToken("former", "demo", "raft", "raft-0", "--audience rollcall/alpha");
        run("kubectl -n demo delete pod raft-0 && kubectl -n demo wait --for=create pod/raft-0");
        assertThat(kubelet.pod("raft-0")).isNotSameAs(pod);
        awaitRegistration(kubelet.pod("raft-0"));
        assertRefused("former", "belongs to a deleted pod");
        assertThat(kubelet.pod("rollcall-0").log())
                .noneMatch(line -> line.contains("kubernetes_keys") || line.contains("ERROR"));
    }

    @Test
    void severalGateways_issueTheirOwnPeerCertificates_andShareTheRule() throws Exception {
        EtcdProcess etcd = closeLater(EtcdProcess.startAt(
                network.etcdAddress(), Files.createDirectory(dir.resolve("etcd-data")), new Credentials(dir).etcd()));
        String endpoint = FakeKubelet.ETCD_HOST + ":" + etcd.addresses().get(0).port();
        String values = "  cluster-grace: 1s\nmetricsTokenSecret: metrics\n"
                + block("Run several gateways", 1)
                        .replace("replicas: 3", "replicas: 2")
                        .replaceFirst("\\[.*]", "[" + endpoint + "]");
        Files.writeString(dir.resolve("values.yaml"), values, StandardOpenOption.APPEND);
        String metricsToken = UUID.randomUUID().toString();
        run("kubectl -n rollcall create secret generic metrics --from-literal=token=" + metricsToken);

        run(block("Run several gateways", 0) + block("Install", 2));
        for (Pod gateway : kubelet.started()) {
            kubelet.until(() -> Https.scrape(gateway, dir.resolve("keys/ca.pem"), "localhost", metricsToken)
                    .contains("rollcall_cluster_peers{status=\"reachable\"} 1"));
        }
        startTheWorkload(kubelet.pod("rollcall-0"), kubelet.pod("rollcall-1"));
    }

    /** Starts one pod of the example, with the shortest credential lifetime, and waits until it has registered. */
    private Pod startTheWorkload(Pod administered, Pod behindTheService) throws Exception {
        kubelet.resolve(Credentials.SERVICE_HOST, behindTheService);
        // As with "kubectl port-forward", localhost leads to the gateway's pod.
        variables += "rollcall() { " + String.join(" ", administered.host().exec()) + " rollcall \"$@\"; }\n";
        String created = run(block(WORKLOAD, 0).strip() + " --credential-lifetime 30s");
        String joinToken = Pattern.compile("rollcall1\\.\\S+")
                .matcher(created)
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        variables += "export ROLLCALL_ADMIN=keys/admin.json IMAGE=image JOIN_TOKEN=" + joinToken + "\n";

        String output = run(block(WORKLOAD, 1).replace("| kubectl", "| sed 's/replicas: 3/replicas: 1/' | kubectl"));
        assertThat(output).containsPattern("\n1 +raft-0 ").doesNotContain("Warning");
        awaitRegistration(kubelet.pod("raft-0"));
        return kubelet.pod("raft-0");
    }

    private void awaitRegistration(Pod pod) {
        kubelet.until(() -> pod.log().stream().anyMatch(line -> line.contains("registered")));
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
        String audience = "--audience rollcall/alpha";
        createToken("account", "demo", "intruder", "raft-1", audience);
        createToken("namespace", "other", "raft", "raft-0", audience);
        createToken("statefulset", "demo", "raft", "raft-extra-0", audience);
        createToken("audience", "demo", "raft", "raft-0", "");
        createToken("long-lived", "demo", "raft", "raft-0", audience + " --duration 2h");
        run("kubectl -n demo create token raft " + audience + " > unbound.jwt");

        assertRefused("account", "the service account 'system:serviceaccount:demo:intruder' does not match");
        assertRefused("namespace", "the service account 'system:serviceaccount:other:raft' does not match");
        assertRefused("statefulset", "the pod 'raft-extra-0' does not match");
        assertRefused("audience", "lacks the audience rollcall/alpha");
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
        assertThat(run("kubectl -n demo exec -i raft-0 -- sh -c '%s' $JOIN_TOKEN %s < %2$s.jwt || echo refused"
                        .formatted(enroll, file)))
                .contains(message)
                .endsWith("refused");
    }

    private static String block(String heading, int index) throws Exception {
        return Guide.ENROLLMENT.blocks(heading).get(index);
    }

    private String run(String script) throws Exception {
        return kubelet.during(() -> shell.run(kubelet.execFunction() + variables + script));
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }
}

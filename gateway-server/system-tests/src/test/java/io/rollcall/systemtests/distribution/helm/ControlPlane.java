package io.rollcall.systemtests.distribution.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.io.Closer;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.TestNetwork;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A real Kubernetes API server and controller manager, without a scheduler or any machine to run pods on. */
final class ControlPlane implements AutoCloseable {
    /** The Kubernetes namespace that the guide uses. */
    static final String NAMESPACE = "rollcall";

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

    private final Closer closer = Closer.create();
    private final String token = UUID.randomUUID().toString();
    private final String url;
    private final HttpClient http;

    /** Starts the servers, and configures the shell's kubectl and Helm to use them. Pods can reach the API server. */
    ControlPlane(Shell shell, TestNetwork network) throws Exception {
        Path dir = Files.createDirectory(shell.directory().resolve("control-plane"));
        String address = network.balancerAddress();
        int port = TestPorts.reserve();
        url = "https://" + address + ":" + port;
        shell.run("""
                cd control-plane
                %s req -x509 -newkey rsa:2048 -noenc -subj /CN=api -addext subjectAltName=IP:%4$s \
                  -keyout key.pem -out cert.pem 2>/dev/null
                echo %s,admin,admin,system:masters > tokens.csv
                kubectl config set-cluster test --server=%s --certificate-authority=cert.pem --embed-certs
                kubectl config set-credentials admin --token=%2$s
                kubectl config set-context test --cluster=test --user=admin
                kubectl config use-context test
                """.formatted(Tool.OPENSSL.path(), token, url, address));
        http = HttpClient.newBuilder()
                .sslContext(ConsoleHttp.trusting(dir.resolve("cert.pem")))
                .build();
        try {
            EtcdProcess etcd = EtcdProcess.start(dir, 1);
            closer.register(etcd::close);
            ChildProcess server = start(dir, """
                    kube-apiserver --etcd-servers=http://%s --secure-port=%d --bind-address=%3$s \
                      --advertise-address=%3$s --endpoint-reconciler-type=none --tls-cert-file=cert.pem \
                      --tls-private-key-file=key.pem --token-auth-file=tokens.csv --authorization-mode=RBAC \
                      --service-cluster-ip-range=10.96.0.0/24 --service-account-issuer=https://kubernetes.example \
                      --service-account-key-file=key.pem --service-account-signing-key-file=key.pem
                    """.formatted(etcd.endpoints(), port, address));
            await("the API server")
                    .failFast(() -> !server.isAlive())
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> send(request("/readyz")).statusCode() == 200);
            start(dir, """
                    kube-controller-manager --kubeconfig=../kubeconfig --secure-port=0 --leader-elect=false \
                      --root-ca-file=cert.pem --controllers=statefulset,serviceaccount,disruption,root-ca-cert-publisher
                    """);
            shell.run("kubectl create -f - <<END\n" + SERVICE_MONITORS + "END\n"
                    + "kubectl wait --for=condition=Established --timeout=80s crd --all");
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    private ChildProcess start(Path dir, String command) throws IOException {
        ChildProcess process = ChildProcess.command(
                List.of("sh", "-c", "cd \"$0\" && exec \"$1\"/" + command, dir.toString(), Shell.PROGRAMS.toString()),
                Map.of());
        closer.register(process::close);
        return process;
    }

    /** Returns a resource of the core API in the guide's namespace, such as {@code pods} or {@code secrets/NAME}. */
    JsonNode get(String resource) throws IOException, InterruptedException {
        return get(NAMESPACE, resource);
    }

    JsonNode get(String namespace, String resource) throws IOException, InterruptedException {
        return json(request("/api/v1/namespaces/" + namespace + "/" + resource), 200);
    }

    /** Returns the pods of all namespaces, except for those that name another scheduler and therefore never run. */
    JsonNode scheduledPods() throws IOException, InterruptedException {
        return json(request("/api/v1/pods?fieldSelector=spec.schedulerName%3Ddefault-scheduler"), 200)
                .get("items");
    }

    /** Returns the variables in which the kubelet gives each container the API server's address. */
    Map<String, String> serviceVariables() {
        URI server = URI.create(url);
        return Map.of("KUBERNETES_SERVICE_HOST", server.getHost(), "KUBERNETES_SERVICE_PORT", "" + server.getPort());
    }

    /** Requests a token for a projected volume's {@code serviceAccountToken} source, as the kubelet does. */
    String podToken(JsonNode pod, JsonNode source) throws IOException, InterruptedException {
        String body = """
                {"spec": {"audiences": [%s], "expirationSeconds": %s,
                  "boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": %s, "uid": %s}}}
                """.formatted(
                        source.path("audience"),
                        source.get("expirationSeconds"),
                        pod.at("/metadata/name"),
                        pod.at("/metadata/uid"));
        String path = "/api/v1/namespaces/%s/serviceaccounts/%s/token"
                .formatted(
                        pod.at("/metadata/namespace").asText(),
                        pod.at("/spec/serviceAccountName").asText());
        HttpRequest.Builder request =
                request(path).header("Content-Type", "application/json").POST(BodyPublishers.ofString(body));
        return json(request, 201).at("/status/token").asText();
    }

    private JsonNode json(HttpRequest.Builder request, int status) throws IOException, InterruptedException {
        HttpResponse<String> response = send(request);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return new JsonMapper().readTree(response.body());
    }

    /** Reports a pod as running. The transition is backdated, so that tests do not wait for minReadySeconds. */
    void reportStatus(JsonNode pod, boolean isReady) throws IOException, InterruptedException {
        String patch = """
                {"metadata": {"uid": %s}, "status": {"phase": "Running", "conditions":
                  [{"type": "Ready", "status": "%s", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}}
                """.formatted(pod.at("/metadata/uid"), isReady ? "True" : "False");
        String name = pod.at("/metadata/name").asText();
        String namespace = pod.at("/metadata/namespace").asText();
        HttpResponse<String> response = send(request("/api/v1/namespaces/" + namespace + "/pods/" + name + "/status")
                .header("Content-Type", "application/merge-patch+json")
                .method("PATCH", BodyPublishers.ofString(patch)));
        // The request fails with one of the other codes if the pod has just been deleted or replaced.
        assertThat(response.statusCode()).as(response.body()).isIn(200, 404, 409, 422);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path)).header("Authorization", "Bearer " + token);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), BodyHandlers.ofString());
    }

    @Override
    public void close() throws IOException {
        closer.close();
    }
}

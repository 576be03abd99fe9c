package io.rollcall.systemtests.distribution.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.Script.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Tests what Helm renders from the chart, and which values the chart refuses. */
@Tag("long")
class ChartIT {
    private static final String REQUIRED =
            " --set image.repository=image,tlsSecret=tls,config.trust-domain=example.org";
    private static final String ETCD =
            "{etcd: {endpoints: ['etcd:2379'], tlsSecret: etcd}, peerTlsSecret: peer, replicas: 3}";

    private Shell shell;

    @BeforeEach
    void openShell(@TempDir Path dir) throws IOException {
        shell = new Shell(dir);
    }

    @Test
    void bothForms_passLint_andHaveTheProjectsVersion() throws Exception {
        for (String values : List.of("{}", ETCD)) {
            shell.run("helm lint --strict chart" + options(values));
        }
        assertThat(render("StatefulSet", "{}").findPath("image").asString()).isEqualTo("image:" + Distribution.VERSION);
        assertThat(shell.run("helm show chart chart").lines()).contains("version: " + Distribution.VERSION);
    }

    @Test
    void severalErrors_areReportedTogether() throws Exception {
        Result result = shell.attempt("helm template my.release chart");
        assertThat(result.exit()).isNotZero();
        assertThat(result.output())
                .contains("The release's name must")
                .contains("image.repository is required", "tlsSecret is required", "config.trust-domain is required");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {replicaCount: 2}                              | 'replicaCount' not allowed
            {etcd: {endpoint: a}}                          | 'endpoint' not allowed
            {resources: {limits: {memory: null}}}          | missing property 'memory'
            {config: {etcd-compact: on}}                   | value must be one of 'auto', 'on', 'off'
            {config: {oidc-roles: [a, b]}}                 | /config/oidc-roles
            {replicas: 2}                                  | More than one replica requires etcd.endpoints
            {peerTlsSecret: peer}                          | require etcd.endpoints
            {etcd: {endpoints: [a], tlsSecret: etcd}}      | requires peerTlsSecret
            {etcd: {endpoints: [a]}, peerTlsSecret: peer}  | requires etcd.tlsSecret or config.etcd-ca
            {etcd: {endpoints: [a]}, config: {namespaces: {a: {}}}} | rollcall namespace apply
            {serviceMonitor: {enabled: true}}              | requires metricsTokenSecret
            {config: {store: memory}}                      | config.store is managed by the chart
            {config: {advertise-host: a}}                  | config.advertise-host is managed by the chart
            {config: {node-timeot: 60s}}                   | config.node-timeot is not a setting
            {config: {master-key-file: a}}                      | config.master-key-file is managed by the chart
            {service: {ports: {node: 0}}}                  | /service/ports/node
            {extraEnv: [{name: JAVA_OPTS, value: a}]}      | extraEnv must not set JAVA_OPTS
            {commonLabels: {app.kubernetes.io/component: a}} | commonLabels must not set
            """, quoteCharacter = '"')
    void invalidValues_areRefused(String values, String message) throws Exception {
        Result result = shell.attempt("helm template rollcall chart" + options(values));
        assertThat(result.exit()).isNotZero();
        assertThat(result.output()).contains(message);
    }

    @Test
    void settings_reachTheConfigurationFileUnchanged() throws Exception {
        String settings = "{config: {quota-nodes: 1000000, peer-ca: both.pem, etcd-compact: 'off', log-format: text}}";
        assertThat(render("ConfigMap", ETCD, settings)
                        .at("/data/gateway.yaml")
                        .asString()
                        .lines())
                .contains("quota-nodes: 1000000", "peer-ca: both.pem", "etcd-compact: \"off\"", "log-format: text")
                .noneMatch(line -> line.startsWith("namespaces"));
        String tenant = "{config: {namespaces: {alpha: {require-token-binding: false, quota-node-ids: 100000000}}}}";
        assertThat(render("ConfigMap", tenant)
                        .at("/data/gateway.yaml")
                        .asString()
                        .lines()
                        .map(String::strip))
                .contains("quota-node-ids: 100000000", "require-token-binding: false");
    }

    @Test
    void onlySettingsThatNeedARestart_changeThePods() throws Exception {
        JsonNode before = render("StatefulSet", "{}");
        assertThat(render("StatefulSet", "{config: {log-level: debug, quota-nodes: 5, namespaces: {beta: {}}}}"))
                .isEqualTo(before);
        assertThat(render("StatefulSet", "{config: {node-timeout: 60s}}").at("/spec/template"))
                .isNotEqualTo(before.at("/spec/template"));
    }

    @Test
    void theCheck_hasTheGatewaysFilesAndHeap_butIsNotInTheirServices() throws Exception {
        String values = "{files: [secret: {name: a}], javaOptions: -Da=b, podLabels: {app.kubernetes.io/name: a}}";
        JsonNode gateway = render("StatefulSet", ETCD, values).at("/spec/template");
        JsonNode check = render("Job", ETCD, values).at("/spec/template");

        assertThat(check.findValues("secret")).isNotEmpty().isEqualTo(gateway.findValues("secret"));
        assertThat(check.findValue("limits")).isEqualTo(gateway.findValue("limits"));
        assertThat(check.findValue("env")).containsAll(gateway.findValue("env"));
        assertThat(check.findValue("app.kubernetes.io/name").asString()).isEqualTo("rollcall-check");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            false | {persistence: {directory: data-2}}    | false
            false | {config: {etcd-prefix: /other/}}      | true
            true  | {config: {etcd-prefix: /other/}}      | false
            true  | {config: {etcd-prefix: /rollcall/}}   | true
            true  | {persistence: {directory: data-2}}    | true
            true  | {etcd: {endpoints: ['moved:2379']}}   | true
            """)
    void onlyTheValueThatARestoreChanges_selectsAnotherStore(boolean isOnEtcd, String change, boolean isSame)
            throws Exception {
        String form = isOnEtcd ? ETCD : "{}";
        JsonNode before = render("ConfigMap", form).at("/data/store");
        assertThat(render("ConfigMap", form, change).at("/data/store").equals(before))
                .isEqualTo(isSame);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --set maintenance=false            | 0
            --is-upgrade                       | 1
            --set persistence.expectStore=true | 1
            """)
    void d3_aStoreIsExpected_afterAnUpgradeOrOnRequest_butNeverByTheCheck(String option, int configMaps)
            throws Exception {
        assertThat(shell.run("helm template rollcall chart " + option + options())
                        .lines())
                .filteredOn(line -> line.startsWith("  expect-store:"))
                .hasSize(configMaps);
    }

    @Test
    void d3_anUpgradeWithoutAReadyPod_neitherAddsNorRemovesTheExpectation() throws Exception {
        // No image is loaded, so no pod becomes ready, and the check's Job could not run.
        String upgrade = "helm upgrade --install rollcall chart --no-hooks" + options();
        try (Cluster _ = new Cluster(shell)) {
            assertThat(shell.run(upgrade)).contains("run \"helm upgrade\" once");
            shell.run(upgrade);
            assertThat(get("configmap/rollcall", "{.data}")).doesNotContain("expect-store");

            shell.run(upgrade + " --set persistence.expectStore=true");
            assertThat(shell.run(upgrade)).doesNotContain("run \"helm upgrade\" once");
            assertThat(get("configmap/rollcall", "{.data}")).contains("expect-store");
            assertThat(get("statefulset/rollcall", "{.metadata.generation}"))
                    .as("no restart")
                    .isEqualTo("1");
        }
    }

    @Test
    void theCheck_acceptsValuesThatAreNull() throws Exception {
        assertThat(render("Job", "{affinity: null, resources: null}").at("/spec/template/spec/containers"))
                .hasSize(1);
    }

    @Test
    void nodeService_keepsAnUnreadyGateway_onlyIfThereIsNoOther() throws Exception {
        assertThat(render("Service", "{}").at("/spec/publishNotReadyAddresses")).hasToString("true");
        assertThat(render("Service", ETCD).at("/spec/publishNotReadyAddresses")).hasToString("false");
    }

    @Test
    void networkPolicy_admitsOnlyGatewaysToThePeerPort() throws Exception {
        String values = "{networkPolicy: {enabled: true, consolePortFrom: [podSelector: {}]}}";
        JsonNode gateways = render("StatefulSet", ETCD).at("/spec/selector");
        assertThat(render("NetworkPolicy", ETCD, values).at("/spec/ingress"))
                .isEqualTo(new YAMLMapper().readTree("""
                        - {ports: [port: 8090]}
                        - {ports: [port: 8443], from: [podSelector: {}]}
                        - {ports: [port: 8092], from: [podSelector: %s]}
                        """.formatted(gateways)));
    }

    @Test
    void enrollment_opensItsPort_andMountsATokenOnlyForLocalPods() throws Exception {
        String enrollment = "{enrollment: {secret: keys}, networkPolicy: {enabled: true}}";
        String token = "/spec/template/spec/automountServiceAccountToken";

        assertThat(render("Service", enrollment).at("/spec/ports/1/port").asInt())
                .isEqualTo(8091);
        assertThat(render("NetworkPolicy", enrollment)
                        .at("/spec/ingress/0/ports/1/port")
                        .asInt())
                .isEqualTo(8091);
        assertThat(render("StatefulSet", enrollment).findValues("containerPort"))
                .map(JsonNode::asInt)
                .contains(8091);
        assertThat(render("StatefulSet", enrollment).at(token)).hasToString("true");
        assertThat(render("StatefulSet", enrollment, "{enrollment: {localPods: false}}")
                        .at(token))
                .hasToString("false");
        assertThat(render("StatefulSet", "{}").at(token)).hasToString("false");
    }

    @Test
    void enrollment_withAnOwnServerCertificate_needsOnlyTheMasterKey() throws Exception {
        String values = "{enrollment: {secret: keys}, config: {public-addresses: gateway.example.org}}";

        assertThat(render("ConfigMap", values).at("/data/gateway.yaml").asString())
                .contains("tls-ca: tls/ca.crt", "public-addresses: gateway.example.org")
                .doesNotContain("tls-ca-key-file");
        assertThat(render("StatefulSet", values)
                        .at("/spec/template/spec/volumes")
                        .findValuesAsString("path"))
                .containsExactly(
                        "gateway.yaml",
                        "expect-store",
                        "enrollment/master.key",
                        "tls/ca.crt",
                        "tls/tls.crt",
                        "tls/tls.key");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {}                                                | rollcall.default.svc:443 | rollcall.default.svc:444
            {public-addresses: 'a, b:1, b:2, [::1]'}          | a:443,b:1,b:2,[::1]:443  | a:444,b:444,[::1]:444
            {public-addresses: a, enroll-addresses: 'b,c:1'}  | a:443                    | b:444,c:1
            """)
    void enrolledNodes_receiveThePortsOfTheService(String config, String targets, String enroll) throws Exception {
        String values = "{enrollment: {secret: keys}, service: {ports: {node: 443, enroll: 444}}, config: %s}";

        JsonNode settings = new YAMLMapper()
                .readTree(render("ConfigMap", values.formatted(config))
                        .at("/data/gateway.yaml")
                        .asString());

        assertThat(settings.path("public-addresses").asString()).isEqualTo(targets);
        assertThat(settings.path("enroll-addresses").asString()).isEqualTo(enroll);
    }

    @Test
    void theUsualValues_reachTheObjectsInTheApiServer() throws Exception {
        String values = """
                enabled: true
                enrollment: {secret: keys}
                fullnameOverride: discovery
                commonLabels: {team: platform, app.kubernetes.io/name: ignored}
                extraEnv: [{name: TZ, value: UTC}]
                extraEnvFrom: [secretRef: {name: proxy}]
                extraVolumes: [{name: dumps, emptyDir: {}}]
                extraVolumeMounts: [{name: dumps, mountPath: /dumps}]
                topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: ScheduleAnyway, labelSelector: {}}]
                serviceAccount: {name: gateways, annotations: {role: none}}
                service:
                  type: LoadBalancer
                  labels: {exposed: "true"}
                  ports: {node: 443, enroll: 444, console: 445}
                  nodePorts: {node: 30090, enroll: 30091}
                  externalTrafficPolicy: Local
                  loadBalancerClass: example.org/internal
                  loadBalancerSourceRanges: [192.0.2.0/24]
                """;
        try (Cluster _ = new Cluster(shell)) {
            shell.run("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted");
            shell.run("helm install rollcall chart" + options(values));
            shell.run("kubectl wait --for=create --timeout=80s pod/discovery-0");

            assertThat(get("service/discovery", "{..port} {..nodePort} {..targetPort}"))
                    .isEqualTo("443 444 30090 30091 node enroll");
            assertThat(
                            get(
                                    "service/discovery",
                                    "{..exposed} {..externalTrafficPolicy} {..loadBalancerClass} {..loadBalancerSourceRanges[0]}"))
                    .isEqualTo("true Local example.org/internal 192.0.2.0/24");
            assertThat(get("service/discovery-console", "{..port} {..team}")).isEqualTo("445 platform");
            assertThat(get("serviceaccount/gateways", "{..role}")).isEqualTo("none");
            assertThat(get("pod/discovery-0", "{..env[*].name} {..secretRef.name} {.spec..volumeMounts[3].mountPath}"))
                    .isEqualTo("POD_IP JAVA_OPTS TZ proxy /dumps");
            assertThat(get(
                            "pod/discovery-0",
                            "{..team} {..serviceAccountName} {..topologySpreadConstraints[0].topologyKey}"))
                    .isEqualTo("platform gateways rack");
        }
    }

    @Test
    void anExistingServiceAccount_isUsedButNotCreated() throws Exception {
        String values = "{nameOverride: other, serviceAccount: {create: false, name: existing}}";

        assertThat(shell.run("helm template my chart" + options(values)))
                .contains("name: my-other", "serviceAccountName: \"existing\"")
                .doesNotContain("kind: ServiceAccount");
    }

    private String get(String object, String jsonPath) throws Exception {
        return shell.run("kubectl get %s -o 'jsonpath=%s'".formatted(object, jsonPath));
    }

    /** Returns the first rendered object of the given kind. */
    private JsonNode render(String kind, String... values) throws Exception {
        String manifests = shell.run("helm template rollcall chart" + options(values));
        return new YAMLMapper()
                .readerFor(JsonNode.class).<JsonNode>readValues(manifests).readAll().stream()
                        .filter(object -> object.path("kind").asString().equals(kind))
                        .findFirst()
                        .orElseThrow();
    }

    /** Passes the values in files, because Helm reads the numbers in a file as floating-point numbers. */
    private String options(String... values) throws IOException {
        StringBuilder options = new StringBuilder(REQUIRED);
        for (String text : values) {
            options.append(" -f ")
                    .append(Files.writeString(Files.createTempFile(shell.directory(), "", ".yaml"), text));
        }
        return options.toString();
    }
}

package io.rollcall.server.admin.api;

import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.actions.KubernetesRuleFields;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.view.LeaderView;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.Samples;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.tenant.state.Authority;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.Mute;
import io.rollcall.server.tenant.state.NamespaceRecord;
import io.rollcall.server.tenant.state.Team;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts a namespace to JSON. */
final class NamespaceJson {
    static final String BOTH = "both";
    static final String CERTIFICATE = "certificate";

    private NamespaceJson() {}

    static JsonObject summary(NamespaceSummary namespace, EnrollmentFacade enrollment) {
        boolean isImported = enrollment
                .record(namespace.name())
                .filter(record -> record.source() == NamespaceRecord.Source.FILE)
                .isPresent();
        JsonObject json = new JsonObject()
                .put("name", namespace.name())
                .put("team", enrollment.teamOf(namespace.name()).map(Team::name))
                .put("managed", enrollment.namespace(namespace.name()).isPresent())
                .put("imported", isImported)
                .put("throwaway", namespace.isThrowaway())
                .put("faults_muted", namespace.areFaultsMuted());
        return withCluster(json, namespace)
                .put("leader_since", namespace.leader().map(LeaderView::since));
    }

    /**
     * Returns a cluster's status as JSON. {@code rollcall status} can also get the status from the gateway's gRPC port
     * for nodes. It then builds the same JSON itself, without the field {@code mute}, so keep its code and this method
     * in sync.
     */
    static JsonObject status(NamespaceSummary namespace, AdminFacade facade) {
        return withCluster(new JsonObject().put("namespace", namespace.name()), namespace)
                .put("registry_id", facade.registryId())
                .put("gateway_uptime", facade.gateway().uptime().withNanos(0));
    }

    private static JsonObject withCluster(JsonObject json, NamespaceSummary namespace) {
        ClusterHealth cluster = namespace.cluster();
        return json.put("health", cluster.health().label())
                .put("since", cluster.since())
                .put("mute", namespace.mute().map(NamespaceJson::mute))
                .put("expected", cluster.expected())
                .put("software", cluster.software())
                .put("revision", namespace.revision())
                .put("epoch", namespace.epoch())
                .put("run", namespace.run().orElse(null))
                .put("bootstrap", Parameters.enumValue(namespace.bootstrap()))
                .put("bootstrap_policy", namespace.bootstrapPolicy())
                .put("term", namespace.term())
                .put("leader", namespace.leader().map(node -> new Leader(node.nodeId(), node.host(), node.port())))
                .put("conflict", namespace.conflict())
                .put("nodes", cluster.counts())
                .put("issues", namespace.issues());
    }

    static JsonObject mute(Mute mute) {
        return new JsonObject()
                .put("by", mute.by())
                .put("reason", mute.reason())
                .put("until", mute.until());
    }

    /**
     * Returns the namespace's effective settings by JSON field name, with values written as in the configuration file.
     */
    static Map<String, String> settings(String name, EnrollmentFacade enrollment) {
        Settings all = enrollment
                .record(name)
                .orElseThrow(Viewer::noSuchNamespace)
                .settings()
                .over(enrollment.defaults());
        Map<String, String> fields = new LinkedHashMap<>();
        Setting.ofNamespaces().forEach(setting -> fields.put(setting.field(), all.text(setting)));
        return fields;
    }

    /** Describes a managed namespace, without its encrypted keys. */
    static JsonObject managed(ManagedNamespace namespace, EnrollmentFacade enrollment, Instant now) {
        IssuanceRules settings = namespace.settings();
        KubernetesRule rule = settings.kubernetes();
        List<EnrolledIdentity> identities = enrollment.identities(namespace.name());
        List<JsonObject> cas = namespace.trusted(now).stream()
                .map(ca -> authority(ca, namespace.signing(now)))
                .toList();
        long enrolled = identities.stream()
                .filter(identity -> identity.state(now) == EnrolledIdentity.State.ENROLLED)
                .count();
        long outdated = identities.stream()
                .filter(enrollment.outdated(namespace.name(), now))
                .count();
        return new JsonObject()
                .put("name", namespace.name())
                .put("team", enrollment.teamOf(namespace.name()).map(Team::name))
                .put("created_by", namespace.createdBy())
                .put("created_at", namespace.createdAt())
                .put("delete_when_idle", namespace.idleTime().map(Duration::toSeconds))
                .put("credential_lifetime", settings.credentialLifetime().toSeconds())
                .put("pod_credential_lifetime", settings.podLifetime().toSeconds())
                .put("discovery_credentials", settings.certificateOnlyDiscovery() ? CERTIFICATE : BOTH)
                .put("settings", settings(namespace.name(), enrollment))
                .put("kubernetes", rule == null ? null : KubernetesRuleFields.of(rule))
                .put(
                        "kubernetes_join_token",
                        enrollment.kubernetesJoinToken(namespace.name()).map(JoinToken::format))
                .put("kubernetes_audience", enrollment.kubernetesAudience(namespace.name()))
                .put("cas", cas)
                .put("identities", enrolled)
                .put("outdated_identities", outdated);
    }

    private static JsonObject authority(Authority ca, Authority signing) {
        String notSigning = ca.generation() < signing.generation() ? "retiring" : "pending";
        return new JsonObject()
                .put("generation", ca.generation())
                .put("state", ca.equals(signing) ? "signing" : notSigning)
                .put("certificate", ca.certificate())
                .put("signs_from", ca.signsFrom())
                .put("retires_at", ca.retiresAt());
    }

    static JsonObject history(NamespaceHistory history, Duration interval) {
        return new JsonObject()
                .put("interval", interval)
                .put("sampled_at", history.sampledAt())
                .put(
                        "leaders",
                        history.leaders().stream().map(NamespaceJson::leader).toList())
                .put("heartbeats", history.heartbeats().stream().toArray())
                .put("heartbeat_age", durations(history.heartbeatAgeMillis()))
                .put("joined", history.joined().stream().toArray())
                .put("left", history.left().stream().toArray());
    }

    private static List<@Nullable Duration> durations(Samples millis) {
        return millis.stream()
                .<@Nullable Duration>mapToObj(sample -> sample < 0 ? null : Duration.ofMillis(sample))
                .toList();
    }

    private static JsonObject leader(LeaderSpan span) {
        return new JsonObject()
                .put("since", span.since())
                .put("node_id", span.node().isPresent() ? span.node().getAsInt() : null)
                .put("term", span.term());
    }

    record Leader(int nodeId, String host, int port) {}
}

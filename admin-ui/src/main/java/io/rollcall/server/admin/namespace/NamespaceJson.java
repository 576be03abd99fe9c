package io.rollcall.server.admin.namespace;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.incident.MuteApi;
import io.rollcall.server.admin.view.LeaderView;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.json.JsonObject;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.team.Team;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Converts a namespace to JSON. */
final class NamespaceJson {

    private NamespaceJson() {}

    static JsonObject summary(NamespaceSummary namespace, AdminFacade facade) {
        JsonObject json = withKind(new JsonObject(), namespace.name(), facade)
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
                .put("gateway_uptime", facade.gateway().uptime().truncatedTo(ChronoUnit.SECONDS));
    }

    private static JsonObject withCluster(JsonObject json, NamespaceSummary namespace) {
        ClusterHealth cluster = namespace.cluster();
        return json.put("health", cluster.health().label())
                .put("since", cluster.since())
                .put("mute", namespace.mute().map(MuteApi::json))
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

    private static JsonObject withKind(JsonObject json, String name, AdminFacade facade) {
        Optional<NamespaceRecord> record = facade.record(name);
        return json.put("name", name)
                .put("team", facade.teamOf(name).map(Team::name))
                .put("managed", record.map(NamespaceRecord::issued).isPresent())
                .put("imported", record.map(NamespaceRecord::source).equals(Optional.of(NamespaceRecord.Source.FILE)));
    }

    /** Adds a namespace's kind and settings. For a managed namespace, also adds its document and its CAs. */
    static JsonObject withConfiguration(JsonObject json, String name, Viewer viewer, Instant now) {
        AdminFacade facade = viewer.facade();
        NamespaceRecord record = viewer.record(name);
        Optional<ManagedNamespace> managed = Optional.ofNullable(record.managed());
        return withKind(json, name, facade)
                .put("settings", facade.namespaces().effectiveSettings(record).toJson())
                .put("document", managed.map(any -> document(record, facade.namespaces())))
                .put("enrollment", managed.map(namespace -> enrollment(namespace, facade, now)));
    }

    /** Returns the explicitly set keys that the user may set, so that applying them changes nothing. */
    private static JsonNode document(NamespaceRecord managed, NamespaceFacade namespaces) {
        return JsonNodeFactory.instance
                .objectNode()
                .put(NamespaceKey.IS_MANAGED.name(), true)
                .setAll(managed.settings()
                        .only(key -> namespaces.maySet(managed, key))
                        .toJson());
    }

    /** Describes a managed namespace, without its encrypted keys. */
    private static JsonObject enrollment(ManagedNamespace namespace, AdminFacade facade, Instant now) {
        List<EnrolledIdentity> identities = facade.identities().all(namespace.name());
        List<JsonObject> cas = namespace.trusted(now).stream()
                .map(ca -> authority(ca, namespace.signing(now)))
                .toList();
        long enrolled = identities.stream()
                .filter(identity -> identity.state(now) == EnrolledIdentity.State.ENROLLED)
                .count();
        long outdated = identities.stream()
                .filter(facade.identities().outdated(namespace.name(), now))
                .count();
        return new JsonObject()
                .put("created_by", namespace.issuance().createdBy())
                .put("created_at", namespace.issuance().createdAt())
                .put("pod_credential_lifetime", Durations.format(namespace.podLifetime()))
                .put(
                        "kubernetes_join_token",
                        facade.joinTokens()
                                .kubernetesJoinToken(namespace.name())
                                .map(JoinToken::format))
                .put("kubernetes_audience", facade.joinTokens().kubernetesAudience(namespace.name()))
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
                .put("joined", history.joined().stream().toArray())
                .put("left", history.left().stream().toArray());
    }

    private static JsonObject leader(LeaderSpan span) {
        return new JsonObject()
                .put("since", span.since())
                .put("node_id", span.node().isPresent() ? span.node().getAsInt() : null)
                .put("term", span.term());
    }

    record Leader(int nodeId, String host, int port) {}
}

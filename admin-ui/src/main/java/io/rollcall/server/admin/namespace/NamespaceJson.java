package io.rollcall.server.admin.namespace;

import io.rollcall.admin.ClusterTypes;
import io.rollcall.admin.ClusterTypes.Cluster;
import io.rollcall.admin.ClusterTypes.History;
import io.rollcall.admin.ClusterTypes.Leader;
import io.rollcall.admin.ClusterTypes.NodeCounts;
import io.rollcall.admin.ClusterTypes.Status;
import io.rollcall.admin.NamespaceTypes;
import io.rollcall.admin.NamespaceTypes.Ca;
import io.rollcall.admin.NamespaceTypes.Configuration;
import io.rollcall.admin.NamespaceTypes.NamespaceEnrollment;
import io.rollcall.admin.NamespaceTypes.Origin;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.incident.MuteApi;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.admin.view.LeaderView;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.registry.advice.Issue;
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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Converts a namespace to the API's records. */
final class NamespaceJson {

    private NamespaceJson() {}

    static NamespaceTypes.NamespaceSummary summary(NamespaceSummary namespace, AdminFacade facade) {
        return new NamespaceTypes.NamespaceSummary(
                namespace.name(),
                origin(namespace.name(), facade),
                namespace.isThrowaway(),
                namespace.areFaultsMuted(),
                cluster(namespace),
                namespace.leader().map(LeaderView::since).orElse(null));
    }

    static Status status(NamespaceSummary namespace, AdminFacade facade) {
        Duration uptime = facade.gateway().uptime().truncatedTo(ChronoUnit.SECONDS);
        return new Status(namespace.name(), cluster(namespace), facade.registryId(), Durations.format(uptime));
    }

    private static Cluster cluster(NamespaceSummary namespace) {
        ClusterHealth cluster = namespace.cluster();
        return new Cluster(
                cluster.health().label(),
                cluster.since().orElse(null),
                namespace.mute().map(MuteApi::json).orElse(null),
                cluster.expected(),
                cluster.software(),
                namespace.revision(),
                namespace.epoch(),
                namespace.run().orElse(null),
                Parameters.enumValue(namespace.bootstrap()),
                namespace.bootstrapPolicy(),
                namespace.term(),
                namespace
                        .leader()
                        .map(node -> new Leader(node.nodeId(), node.host(), node.port()))
                        .orElse(null),
                namespace.conflict().orElse(null),
                NodeCounts.of(cluster.counts()),
                namespace.issues().stream().map(NamespaceJson::issue).toList());
    }

    static ClusterTypes.Issue issue(Issue issue) {
        return new ClusterTypes.Issue(
                Parameters.enumValue(issue.severity()),
                issue.cause(),
                issue.summary(),
                issue.since(),
                issue.consequence(),
                issue.remedy(),
                issue.lastResort(),
                issue.nodes(),
                issue.message());
    }

    static Origin origin(String name, AdminFacade facade) {
        Optional<NamespaceRecord> record = facade.record(name);
        return new Origin(
                facade.teamOf(name).map(Team::name).orElse(null),
                record.map(NamespaceRecord::issued).isPresent(),
                record.map(NamespaceRecord::source).equals(Optional.of(NamespaceRecord.Source.FILE)));
    }

    static Configuration configuration(String name, Viewer viewer, Instant now) {
        AdminFacade facade = viewer.facade();
        NamespaceRecord record = viewer.record(name);
        ManagedNamespace managed = record.managed();
        return new Configuration(
                new NamespaceFacade(facade).effectiveSettings(record).toJson(),
                managed == null ? null : document(record, new NamespaceFacade(facade)),
                managed == null ? null : enrollment(managed, facade, now),
                new NamespaceFacade(facade).diskWarnings(name).ofDeletion().orElse(null));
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
    private static NamespaceEnrollment enrollment(ManagedNamespace namespace, AdminFacade facade, Instant now) {
        List<EnrolledIdentity> identities = new IdentityFacade(facade).all(namespace.name());
        List<Ca> cas = namespace.trusted(now).stream()
                .map(ca -> authority(ca, namespace.signing(now)))
                .toList();
        long enrolled = identities.stream()
                .filter(identity -> identity.state(now) == EnrolledIdentity.State.ENROLLED)
                .count();
        long outdated = identities.stream()
                .filter(new IdentityFacade(facade).outdated(namespace.name(), now))
                .count();
        return new NamespaceEnrollment(
                namespace.issuance().createdBy(),
                namespace.issuance().createdAt(),
                Durations.format(namespace.podLifetime()),
                new JoinTokenFacade(facade)
                        .kubernetesJoinToken(namespace.name())
                        .map(JoinToken::format)
                        .orElse(null),
                new JoinTokenFacade(facade).kubernetesAudience(namespace.name()),
                cas,
                (int) enrolled,
                (int) outdated);
    }

    private static Ca authority(Authority ca, Authority signing) {
        String notSigning = ca.generation() < signing.generation() ? "retiring" : "pending";
        return new Ca(
                ca.generation(),
                ca.equals(signing) ? "signing" : notSigning,
                ca.certificate(),
                ca.signsFrom(),
                ca.retiresAt());
    }

    static History history(NamespaceHistory history, Duration interval) {
        return new History(
                Durations.format(interval),
                history.sampledAt(),
                history.leaders().stream().map(NamespaceJson::leader).toList(),
                history.joined().values().asList(),
                history.left().values().asList(),
                history.counts().ready().values().asList(),
                history.counts().failed().values().asList());
    }

    private static ClusterTypes.LeaderSpan leader(LeaderSpan span) {
        return new ClusterTypes.LeaderSpan(
                span.since(), span.node().isPresent() ? span.node().getAsInt() : null, span.term());
    }
}

package io.rollcall.server.admin.node;

import io.rollcall.net.HostPort;
import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.server.access.expiry.LikelyCause;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.FoldedEvents;
import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.IdentityRow;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.NodeReport;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.ShellCommand;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Silence;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.tenant.blocklist.CertificateBlock;
import io.rollcall.text.Durations;
import io.rollcall.text.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The model of a node's page.
 *
 * @param report the node's details, or empty if the node appears in events but is not in the registry
 * @param isManaged whether the gateway issues the namespace's credentials
 * @param row the node's entry in the node list, or empty if the node is neither registered nor enrolled
 * @param problem the reason why the node is not working, if any
 * @param issues the cluster's issues that concern this node
 * @param isClustered whether this gateway is part of a gateway cluster. If so, the page notes that it does not show the
 *     node's refusals at other gateways.
 * @param events the node's events, newest first
 * @param blocks the node's blocked certificates, most recently blocked first
 * @param access the signed-in user's roles
 * @param now the time of rendering
 */
public record NodeModel(
        String namespace,
        NamespaceSummary cluster,
        int id,
        Optional<NodeReport> report,
        boolean isManaged,
        Optional<NodeRow> row,
        Optional<Problem> problem,
        List<Issue> issues,
        boolean isClustered,
        FoldedEvents events,
        List<CertificateBlock> blocks,
        RoleBindings access,
        GatewayView gateway,
        Instant now) {

    public Optional<IdentityRow> enrollment() {
        return row.flatMap(NodeRow::enrollment);
    }

    /** Returns whether the node has failed, has stopped or is silent. Its page then starts with what happened to it. */
    public boolean isAbsent() {
        return row.flatMap(NodeRow::notReady)
                .filter(node -> node.reason().isAbsence())
                .isPresent();
    }

    public boolean mayEvict() {
        return access.allows(Role.OPERATOR, namespace);
    }

    public boolean mayRemove() {
        return access.allows(enrollment().isPresent() ? Role.ADMINISTRATOR : Role.OPERATOR, namespace);
    }

    public boolean mayAdminister() {
        return access.allows(Role.ADMINISTRATOR, namespace);
    }

    /** Returns whether the gateway knows what to revoke. It learns an external certificate only from a connection. */
    public boolean hasKnownCredentials() {
        return isManaged || report.filter(node -> !node.connections().isEmpty()).isPresent();
    }

    /** Returns a node's name as it appears in events, such as {@code alpha/node/7}. */
    static String member(String namespace, int id) {
        return namespace + "/node/" + id;
    }

    /** Returns a short explanation of the node's state and of what happens next. */
    public String stateExplanation() {
        if (row.filter(it -> !it.holdsLease())
                .flatMap(NodeRow::health)
                .filter(it -> it.reason() == NodeHealth.Reason.REPORTED_FAILURE)
                .isPresent()) {
            return "This node reported a failure. Other nodes no longer see it.";
        }
        if (report.isEmpty() && row.flatMap(NodeRow::health).isPresent()) {
            return "This member has a disk, so its cluster waits for it until it returns, or you revoke or remove it.";
        }
        if (report.isEmpty()) {
            return "This node is not registered. It has not started yet, has stopped, or was evicted.";
        }
        NodeReport details = report.get();
        NodeView node = details.node();
        Silence silence = node.entry().silence();
        if (silence != null && silence.wasKilled()) {
            return "Another node on the same machine found that this node's process had been killed. Other nodes no"
                    + " longer see it.";
        }
        String heartbeatAge = Formats.age(node.heartbeatAge());
        String timeout = Durations.describe(details.nodeTimeout());
        boolean hasFailedSinceStart =
                node.status() == NodeStatus.FAILED && node.entry().statusSince().isAfter(gateway.startedAt());
        if (!node.hasHeartbeatSince(gateway.startedAt()) && !hasFailedSinceStart) {
            return "No heartbeat since the gateway started " + Durations.ago(gateway.startedAt(), now)
                    + (node.status() == NodeStatus.FAILED
                            ? ". The node had already failed when the gateway started."
                            : ". The node's lease will expire if no heartbeat arrives within " + timeout
                                    + " of gateway startup.");
        }
        return switch (node.status()) {
            case ACTIVE ->
                "Last heartbeat " + heartbeatAge + " ago. The lease will expire if the node sends no heartbeat for "
                        + timeout + ".";
            case SUSPECTED ->
                "No heartbeat for " + heartbeatAge + ". The node's lease will expire " + timeout
                        + " after its last heartbeat or a failover of the gateway. If a heartbeat arrives first, the"
                        + " node keeps its lease.";
            case FAILED ->
                "This node sent no heartbeat for " + timeout + ", so its lease expired. Other nodes no longer see it.";
        };
    }

    /** Returns a phrase such as "token expired" if the node's credentials explain why it is not active. */
    public Optional<String> likelyCause() {
        return report.flatMap(details -> details.node().likelyCause()).map(LikelyCause::label);
    }

    /**
     * Returns the host from which the node now connects to this gateway, if that differs from the host from which it
     * registered. Returns empty if the node has no connection here, or still has one from the original host.
     */
    public Optional<String> changedSource() {
        NodeReport details = report.orElseThrow();
        List<String> hosts = details.connections().stream()
                .map(connection -> HostPort.parse(connection.address(), 1).host())
                .toList();
        return hosts.isEmpty() || hosts.contains(details.node().details().sourceAddress())
                ? Optional.empty()
                : Optional.of(hosts.getLast());
    }

    /**
     * Returns the metadata ordered by key. The status that {@code rollcall run} reports is put in quotation marks, so
     * that a node's text cannot be mistaken for a message from the gateway.
     */
    public TreeMap<String, String> metadata() {
        TreeMap<String, String> metadata =
                new TreeMap<>(report.orElseThrow().node().details().metadata());
        metadata.replaceAll(
                (key, value) -> key.startsWith(SupervisorStatus.PREFIX) ? Printable.quotation(value) : value);
        return metadata;
    }

    public Duration until(Instant time) {
        return Duration.between(now, time);
    }

    /**
     * Returns the API path that serves this node's details, and a {@code rollcall doctor} command that tests the
     * connection with the node's credentials.
     */
    ApiEquivalent api() {
        return new ApiEquivalent(
                "/api/v1/namespaces/" + namespace + "/nodes/" + id,
                ShellCommand.ofNode("doctor", gateway.address(), namespace, id));
    }

    public String title() {
        return "Node " + id
                + row.flatMap(NodeRow::name).map(name -> ": " + name).orElse("");
    }
}

package io.rollcall.admin;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The nodes of a namespace, and the requests that evict, revoke and remove them. */
public final class NodeTypes {
    private NodeTypes() {}

    /** @param matched The number of matching nodes on all pages. */
    public record NodeList(String namespace, long revision, int matched, List<Node> nodes) {}

    /**
     * The optional fields are present while the node is registered. Every node has node_id, and a missing member also
     * has address.
     *
     * @param identity For example, node/3, operator/ana or reader/prometheus.
     * @param name The pod's name, or the unverified name that the machine reported when it enrolled.
     * @param state An offline node has stopped in an orderly way, or is enrolled but not registered. Operators and
     *     readers never register.
     * @param reason Why a registered node or a missing member is not ready. Otherwise empty.
     * @param message The node's own explanation, truncated after 200 characters, or an empty string. A node can send any
     *     text, so show it only as a quotation.
     * @param since The time since which the node has not been ready. Null if the reason is empty.
     * @param address The node's last host and port.
     * @param certificateExpiresAt Null unless the node has an external CA and is connected to this gateway.
     */
    public record Node(
            String identity,
            @JsonView(AdminPort.class) @Nullable String name,
            @JsonInclude(NON_NULL) @Nullable Integer nodeId,

            @Schema(values = {"ready", "joining", "unready", "suspected", "failed", "offline", "operator", "reader"})
            String state,

            @Schema(
                    values = {
                        "",
                        "creating_the_cluster",
                        "waiting_for_the_bootstrap",
                        "waiting_for_another_run",
                        "starting",
                        "earlier_epoch",
                        "reported_failure",
                        "no_heartbeats",
                        "stopped",
                        "cluster_reset",
                        "cannot_start",
                        "cannot_serve",
                        "rejoining",
                        "no_ready_member"
                    })
            String reason,

            String message,
            @Nullable Instant since,
            @JsonInclude(NON_NULL) @Nullable String address,
            @JsonUnwrapped @Nullable Registration registration,
            @JsonView(AdminPort.class) @Nullable NodeEnrollment enrollment,
            @JsonView(AdminPort.class) @Nullable Instant certificateExpiresAt) {
        public Node {
            // Jackson 2.23 creates an unwrapped record even if all of its fields are absent.
            registration = registration == null || registration.host() == null ? null : registration;
        }
    }

    /**
     * @param sourceAddress The IP address from which the node began its session or last changed its details. It differs
     *     from host behind NAT or a proxy, which alone is no fault.
     * @param epoch The epoch in which the node registered.
     * @param run The name of the node's run, or null if it has none.
     * @param clientVersion Null if the client did not send its Rollcall version.
     * @param likelyCause An error reason such as TOKEN_EXPIRED, if it explains why the node sends no heartbeats.
     */
    public record Registration(
            String host,
            int port,
            @JsonView(AdminPort.class) @Nullable String sourceAddress,
            List<String> capabilities,
            Instant lastSeen,
            Instant joinedAt,
            long epoch,
            @Nullable String run,
            Map<String, String> metadata,
            @Nullable String clientVersion,
            boolean leader,
            boolean bootstrapNode,
            @JsonView(AdminPort.class) @Nullable ClaimView leaderClaim,
            @JsonView(AdminPort.class) @Nullable String likelyCause,
            boolean leaderEligible) {}

    /**
     * A node's last report of the leader.
     *
     * @param term The reported term, or 0 if the report had none.
     * @param matchesRegistry Whether the gateway has recorded the same leader and term.
     * @param refusal The error that the node received, or empty if the report was accepted.
     * @param superseded Whether the node reported itself without a term, and another node has since taken over. Such a
     *     former leader only stops reporting, so it does not dispute the new one.
     */
    public record ClaimView(
            int leaderId, long term, Instant at, boolean matchesRegistry, String refusal, boolean superseded) {}

    /**
     * @param state An expired identity has not renewed for 30 days, and needs a new join token.
     * @param keyFingerprint The SHA-256 hash of the public key, in base64url.
     * @param pod The name of the pod that enrolled the key.
     * @param renewedAt The last renewal. After a restart, or if another gateway renewed the identity, this time can be
     *     up to ten minutes behind.
     * @param caGeneration The CA that issued the last certificate.
     * @param outdated Whether the identity can renew, but has not installed the current gateway addresses and CAs.
     */
    public record NodeEnrollment(
            @Schema(values = {"enrolled", "expired", "revoked"})
            String state,

            boolean ephemeral,
            String keyFingerprint,
            @Nullable String joinTokenId,
            @Nullable String pod,
            Instant enrolledAt,
            Instant renewedAt,
            int caGeneration,
            boolean outdated,
            @Nullable Revocation revocation) {}

    public record Revocation(String by, Instant at, String reason) {}

    public record NodeDetails(
            @JsonUnwrapped Node node,
            String namespace,
            @JsonUnwrapped @Nullable Session session) {}

    /** @param incarnation An unsigned 64-bit number. It is a string, because JavaScript's numbers cannot hold it. */
    public record Session(
            @Schema(ref = "Duration") String heartbeatAge,
            long revision,
            String incarnation,
            List<Connection> connections) {}

    public record Connection(
            String from, Certificate certificate, @Nullable NodeToken token) {}

    public record Certificate(
            String spiffeId,
            String subject,
            String issuer,
            String serial,
            String fingerprint,
            Instant validFrom,
            Instant expiresAt) {}

    public record NodeToken(String id, Instant expiresAt) {}

    public record JoinProgress(boolean connected, List<JoinStep> steps) {}

    public record JoinStep(
            String name,
            @Schema(values = {"waiting", "done", "failed"}) String state,
            String detail,
            String remedy,
            @Nullable LastRefusal refusal) {}

    /**
     * @param address Empty if no CA of the namespace has signed the certificate.
     * @param verified False for a failed handshake, in which any client can claim to be the node.
     */
    public record LastRefusal(String reason, Instant time, String address, boolean verified) {}

    // Prometheus 2.42 keeps its previous targets if it finds an unknown field, so further data must go into the labels.
    /**
     * An entry of Prometheus's HTTP service discovery, which rejects a list that has any other field.
     *
     * @param targets The node's address, as host:port.
     */
    public record TargetGroup(List<String> targets, Map<String, String> labels) {}

    /**
     * Nothing is changed unless all nodes are listed and the caller may change them. The nodes are then changed in
     * order, until one fails or 20 seconds have passed. The error then names the nodes that were changed.
     *
     * @param nodes Each is a node id, node/ID, operator/NAME or reader/NAME.
     * @param reason The reason for the audit log.
     * @param dryRun Whether to only check and describe the change.
     * @param version The version of a dry run. The request is refused if a node has changed since.
     */
    public record NodeSelection(
            @Schema(min = 1, max = 100) List<String> nodes,
            @Schema(min = 1, max = 200) String reason,
            boolean dryRun,
            @Nullable String version)
            implements Request {}

    /**
     * @param nodes Empty after a dry run.
     * @param question The question with which to ask a user for confirmation.
     * @param consequences Sentences that describe the change to a user.
     * @param version Identifies the state of the nodes before the change.
     */
    public record ChangedNodes(List<ChangedNode> nodes, String question, List<String> consequences, String version) {}

    /**
     * @param revokedJoinTokenId A revoked node's join token, if it was still usable. It is revoked too, because the node
     *     could use it to enroll under another id.
     */
    public record ChangedNode(String identity, @Nullable String revokedJoinTokenId) {}
}

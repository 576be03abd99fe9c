package io.rollcall.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.rollcall.admin.ClusterTypes.Cluster;
import io.rollcall.admin.ClusterTypes.Issue;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Namespaces, with their settings, quotas and CAs. */
public final class NamespaceTypes {
    private NamespaceTypes() {}

    /**
     * @param unserved The namespaces that have data but are not served. Empty without a role in all namespaces.
     * @param gatewayIssues The issues that concern no served namespace. Empty without a role in all namespaces.
     */
    public record NamespaceList(
            List<NamespaceSummary> namespaces, List<UnservedNamespace> unserved, List<Issue> gatewayIssues) {}

    /** @param nodes The number of stored nodes, or 0 if the data is damaged. */
    public record UnservedNamespace(
            String name,

            @Schema(values = {"unconfigured", "damaged", "deleting"})
            String cause,

            int nodes) {}

    /**
     * @param team The team that owns the namespace.
     * @param managed False if the namespace has an external CA.
     * @param imported Whether the configuration file defines the namespace.
     */
    public record Origin(@Nullable String team, boolean managed, boolean imported) {}

    /**
     * @param throwaway Whether the gateway deletes the namespace when it is idle.
     * @param faultsMuted Whether the cluster needs no attention even if it is degraded or down. True for a muted or
     *     throwaway namespace, unless two nodes claim to lead.
     */
    public record NamespaceSummary(
            String name,
            @JsonUnwrapped Origin origin,
            boolean throwaway,
            boolean faultsMuted,
            @JsonUnwrapped Cluster cluster,
            @Nullable Instant leaderSince) {}

    /**
     * @param settings The settings in effect.
     * @param document The explicitly set keys that the caller may set. Null unless the namespace is managed.
     * @param enrollment Null unless the namespace is managed.
     * @param deletionWarning Names the members with disks that a deletion would lock out. Absent if there are none.
     */
    public record Configuration(
            @Schema(ref = "NamespaceDocument") JsonNode settings,
            @Schema(ref = "NamespaceDocument") @Nullable JsonNode document,
            @Nullable NamespaceEnrollment enrollment,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String deletionWarning) {}

    public record Namespace(
            @JsonUnwrapped NamespaceSummary summary,
            @JsonUnwrapped Configuration configuration,
            Xds xds) {}

    public record NamespaceConfiguration(
            String name,
            @JsonUnwrapped Origin origin,
            @JsonUnwrapped Configuration configuration) {}

    /**
     * The result of a dry run has only the required fields.
     *
     * @param changes The keys that differ, such as crl or quota-nodes.
     * @param resets Those of the changes that come from reset_omitted. Absent if there are none.
     * @param warnings What the caller should know about the changes. Absent if there is nothing.
     */
    public record NamespaceChangeResult(
            String name,

            @Schema(values = {"created", "updated", "unchanged"})
            String result,

            List<String> changes,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> resets,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings,
            @JsonUnwrapped @Nullable Origin origin,
            @JsonUnwrapped @Nullable Configuration configuration) {
        public NamespaceChangeResult {
            resets = Objects.requireNonNullElse(resets, List.of());
            warnings = Objects.requireNonNullElse(warnings, List.of());
        }
    }

    /**
     * @param kubernetesJoinToken The join token for pods, which contains no secret.
     * @param kubernetesAudience The audience that a pod's service account token needs.
     * @param cas The trusted CAs, oldest first.
     * @param identities The number of identities in the state enrolled.
     * @param outdatedIdentities The number of those identities that have not installed the current gateway addresses
     *     and CAs.
     */
    public record NamespaceEnrollment(
            String createdBy,
            Instant createdAt,
            @Schema(ref = "Duration") String podCredentialLifetime,
            @Nullable String kubernetesJoinToken,
            String kubernetesAudience,
            List<Ca> cas,
            int identities,
            int outdatedIdentities) {}

    /**
     * @param certificate In PEM format.
     * @param retiresAt Null if the CA has no successor.
     */
    public record Ca(
            int generation,

            @Schema(values = {"pending", "signing", "retiring"})
            String state,

            String certificate,
            Instant signsFrom,
            @Nullable Instant retiresAt) {}

    /** @param nacks The number of responses that xDS clients have rejected since the gateway started. */
    public record Xds(
            int streams,
            List<ExcludedNode> excludedNodes,
            long nacks,
            @Nullable XdsNack lastNack) {}

    /** A node that xDS responses omit. */
    public record ExcludedNode(int nodeId, String reason) {}

    /** An xDS client's rejection of a response. */
    public record XdsNack(Instant at, String client, String resources, String message) {}

    public record QuotaList(String namespace, List<Quota> quotas) {}

    /**
     * @param resource What is limited, such as live nodes or watches.
     * @param quota The setting that determines the limit.
     * @param used Null for a rate limit.
     * @param value The limit in effect. Sizes are in bytes.
     */
    public record Quota(
            String resource, String quota, @Nullable Long used, long value) {}

    /** @param name 1 to 63 lowercase letters, digits and hyphens. */
    public record NewNamespace(String name, @JsonUnwrapped NamespaceChange change) implements Request {}

    /** @param resetOmitted Whether the documents would be applied with this field. */
    public record NamespaceComparison(List<DeclaredNamespace> namespaces, boolean resetOmitted) implements Request {}

    public record DeclaredNamespace(
            String name, @Schema(ref = "NamespaceDocument") JsonNode document) implements Request {}

    /** @param unchanged The names of the namespaces for which applying the document would have no effect. */
    public record ComparisonResult(List<String> unchanged) {}

    /**
     * @param files The content of each file of an external CA in base64, by its path as the document writes it.
     * @param reason The reason for the audit log.
     * @param resetOmitted Only for PUT without trust_only. Resets each key that the last such request named and this
     *     document omits, if the key still has that value and the caller may change it. A document with only an
     *     external CA resets nothing.
     */
    public record NamespaceChange(
            @Schema(ref = "NamespaceDocument") @Nullable JsonNode document,
            @Nullable Map<String, String> files,
            @Schema(min = 1, max = 200) @Nullable String reason,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean resetOmitted)
            implements Request {}

    /**
     * @param immediately Whether the new CA signs without waiting until all nodes trust it. Requires an administrator of
     *     all namespaces.
     * @param force Whether to take the next step of the current rotation now, instead of starting a rotation.
     */
    public record CaRotation(
            boolean immediately,
            boolean force,
            @Schema(min = 1, max = 200) @Nullable String reason) implements Request {}

    /**
     * @param confirm The namespace's name.
     * @param force Deletes a team's namespace even if it expects members with disks. Otherwise, the request is refused
     *     with {@code members_expected}, and the message names them.
     * @param reason The reason for the audit log.
     */
    public record NamespaceDeletion(
            String confirm,
            boolean force,
            @Schema(min = 1, max = 200) @Nullable String reason) implements Request {}

    public record DeletionResult(String namespace, boolean complete) {}
}

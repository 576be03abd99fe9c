package io.rollcall.admin;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.rollcall.admin.NodeTypes.Revocation;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Join tokens, with which nodes enroll. */
public final class JoinTokenTypes {
    private JoinTokenTypes() {}

    public record JoinTokenList(List<JoinToken> joinTokens) {}

    /** @param lastEnrolled The identity that the token enrolled last. */
    public record JoinToken(
            String id,

            @Schema(values = {"usable", "used", "expired", "revoked"})
            String state,

            @Nullable String identity,
            @Nullable String nodeIds,
            boolean ephemeral,
            String description,
            int uses,
            int maxUses,
            @Nullable String lastEnrolled,
            String createdBy,
            Instant createdAt,
            Instant expiresAt,
            @Nullable Revocation revocation) {}

    /** @param token The argument for {@code rollcall enroll}, which cannot be retrieved again. */
    public record CreatedJoinToken(@JsonUnwrapped JoinToken details, String token) {
        /** Omits the secret, so that it cannot end up in a log. */
        @Override
        public String toString() {
            return details.toString();
        }
    }

    /**
     * @param identity The one identity that the token enrolls, such as node/3, operator/ana or reader/prometheus. If
     *     that identity is already enrolled, its key is replaced. Cannot be combined with node_ids.
     * @param nodeIds The range from which each node gets the lowest free id. Without identity, the default is
     *     1-2147483647.
     * @param maxUses The default is 1.
     * @param lifetime From 1s to 366d. The default is 1h.
     * @param ephemeral Whether each identity is forgotten once its node is gone and its last certificate has expired.
     *     Cannot be combined with identity.
     */
    public record NewJoinToken(
            @Nullable String identity,
            @Nullable String nodeIds,
            @Schema(min = 1, max = 10_000) @Nullable Integer maxUses,
            @Schema(ref = "Duration") @Nullable String lifetime,
            boolean ephemeral,
            @Schema(max = 200) @Nullable String description)
            implements Request {}
}

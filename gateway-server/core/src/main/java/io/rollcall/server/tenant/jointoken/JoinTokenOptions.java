package io.rollcall.server.tenant.jointoken;

import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.text.Durations;
import io.rollcall.text.Printable;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The permissions and limits of a join token. Exactly one of {@code identity} and {@code nodeIds} is null.
 *
 * @param identity the one identity that the token enrolls. If that identity is already enrolled, its key is replaced.
 * @param nodeIds the range from which each key gets the lowest free node id
 * @param maxUses the number of keys that may enroll, from 1 to 10,000; always 1 with an {@code identity}
 * @param lifetime how long the token can be used, from 1 s to 366 days
 * @param ephemeral whether the token enrolls ephemeral identities, which requires {@code nodeIds}
 * @param description the token's purpose, in at most 200 printable characters; may be empty
 */
public record JoinTokenOptions(
        @Nullable IdentityName identity,
        @Nullable NodeIdRange nodeIds,
        int maxUses,
        Duration lifetime,
        boolean ephemeral,
        String description) {
    public static final int MAX_USES = 10_000;
    private static final int MAX_DESCRIPTION_LENGTH = 200;
    private static final Duration MAX_LIFETIME = Duration.ofDays(366);
    public static final JoinTokenOptions DEFAULT =
            new JoinTokenOptions(null, NodeIdRange.DEFAULT, 1, Duration.ofHours(1), false, "");

    /** @throws IllegalArgumentException if a value or their combination is invalid; the message explains why */
    public JoinTokenOptions {
        if ((identity == null) == (nodeIds == null)) {
            throw new IllegalArgumentException("a join token has either one identity or a range of node ids");
        }
        if (maxUses < 1 || maxUses > MAX_USES) {
            throw new IllegalArgumentException("invalid number of uses (expected: 1 to " + MAX_USES + ")");
        }
        if (identity != null && maxUses > 1) {
            throw new IllegalArgumentException("a join token for " + identity + " can be used only once, because an"
                    + " identity has one key; to enroll several nodes, give a range of node ids");
        }
        if (lifetime.toSeconds() < 1 || lifetime.compareTo(MAX_LIFETIME) > 0) {
            throw new IllegalArgumentException("invalid token lifetime (expected: 1s to 366d)");
        }
        if (ephemeral && identity != null) {
            throw new IllegalArgumentException("an ephemeral join token enrolls only nodes with free ids; give a range"
                    + " of node ids instead of " + identity);
        }
        if (description.codePointCount(0, description.length()) > MAX_DESCRIPTION_LENGTH
                || !Printable.line(description).equals(description)) {
            throw new IllegalArgumentException(
                    "invalid description (expected: at most " + MAX_DESCRIPTION_LENGTH + " printable characters)");
        }
    }

    /** @throws IllegalArgumentException if the text is not a valid lifetime; the message gives the range */
    public static Duration parseLifetime(String text) {
        return Durations.parse(text, "1s", Durations.format(MAX_LIFETIME));
    }

    /** Returns whether the token could enroll this identity. */
    public boolean permits(IdentityName candidate) {
        return nodeIds == null ? candidate.equals(identity) : nodeIds.contains(candidate);
    }

    /** Returns whether the token names neither an identity nor a range, and so is not meant for particular IDs. */
    public boolean isForAnyId() {
        return NodeIdRange.DEFAULT.equals(nodeIds);
    }

    /** Returns a description such as {@code reader/prometheus} or {@code nodes 0-7}. */
    public String describe() {
        if (nodeIds == null) {
            return String.valueOf(identity);
        }
        String ids = isForAnyId() ? "the next free node id" : "nodes " + nodeIds;
        return ephemeral ? ids + " (ephemeral)" : ids;
    }

    /**
     * Returns the options with which {@code rollcall join-token create} makes such a token, each after a space. Omits the
     * defaults, and the description, which the token's holder may not read.
     */
    public String asArguments() {
        StringBuilder arguments = new StringBuilder();
        if (identity != null) {
            arguments
                    .append(
                            identity.nodeId().isPresent()
                                    ? " --node-id "
                                    : " --" + identity.kind().label() + " ")
                    .append(identity.name());
        } else if (!isForAnyId()) {
            arguments.append(" --node-ids ").append(nodeIds);
        }
        if (maxUses != DEFAULT.maxUses) {
            arguments.append(" --uses ").append(maxUses);
        }
        if (!lifetime.equals(DEFAULT.lifetime)) {
            arguments.append(" --lifetime ").append(Durations.format(lifetime));
        }
        return arguments + (ephemeral ? " --ephemeral" : "");
    }
}

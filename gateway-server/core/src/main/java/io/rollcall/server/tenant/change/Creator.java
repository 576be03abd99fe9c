package io.rollcall.server.tenant.change;

import io.rollcall.server.store.records.AddedField;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who created a credential. When that caller loses its access, this leads to what it has left behind (I2). The whole
 * origin is copied into each credential, because a thief could delete the accounts and tokens in between. This record
 * is stored as JSON, so renaming a component changes the stored format.
 *
 * @param tokenId the ID of the caller's API token, or null if the caller used none. Unlike a token's name, its ID is
 *     never reused.
 * @param user the person who is the caller, or who created its API token, directly or with other tokens. Null if no
 *     person did.
 * @param userDisplayName the readable name of that person if it is an OIDC user, or else null
 * @param userId the ID of that person's account, which a later account of the same name does not have. Null for an OIDC
 *     user, and for an account without an ID
 * @param via the names of the API tokens that have granted the caller's access, directly or through other tokens and
 *     accounts; at most 16
 */
public record Creator(
        String name,
        @Nullable String tokenId,
        @Nullable String user,
        @Nullable String userDisplayName,
        @AddedField @Nullable String userId,
        List<String> via) {
    private static final int MAX_VIA = 16;

    public Creator {
        via = via.stream().distinct().limit(MAX_VIA).toList();
    }

    /** Describes a caller that is neither a person nor a token, such as the gateway itself. */
    public Creator(String name) {
        this(name, null, null, null, null, List.of());
    }

    /** @param grantors those who gave the user's account its password and its roles */
    public static Creator ofUser(
            String name, @Nullable String id, @Nullable String displayName, Stream<Creator> grantors) {
        return new Creator(
                name,
                null,
                name,
                displayName,
                id,
                grantors.flatMap(Creator::tokens).toList());
    }

    /**
     * Returns a caller's name for people to read, such as {@code anna (oidc/4711)}. It includes the ID, because users
     * may be able to choose their display name.
     */
    public static String label(String name, @Nullable String displayName) {
        return displayName == null ? name : displayName + " (" + name + ")";
    }

    /** Returns the {@linkplain #label(String, String) label} of this caller. */
    public String label() {
        return label(name, user != null && (name.equals(user) || name.startsWith(user + "#")) ? userDisplayName : null);
    }

    /** Returns an API token that this caller has created, as a caller of its own. */
    public Creator token(String tokenName, String id) {
        return new Creator(tokenName, id, user, userDisplayName, userId, tokens().toList());
    }

    /** Returns whether this caller is the given person, or an API token that the person has created. */
    public boolean comesFromUser(String otherUser, @Nullable String otherId) {
        return otherUser.equals(user) && Objects.equals(otherId, userId);
    }

    /** Returns whether this caller is the named API token, or may have its access from it. */
    public boolean mayComeFrom(String token) {
        // A full list may have lost the name.
        return via.size() == MAX_VIA || tokens().anyMatch(token::equals);
    }

    private Stream<String> tokens() {
        return tokenId == null ? via.stream() : Stream.concat(via.stream(), Stream.of(name));
    }
}

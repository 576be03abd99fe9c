package io.rollcall.server.tenant.change;

import org.jspecify.annotations.Nullable;

/**
 * Who created a credential. When that caller loses its access, this leads to what it has left behind (I2). This record
 * is stored as JSON, so renaming a component changes the stored format.
 *
 * @param tokenId the ID of the caller's API token, or null if the caller used none. Unlike a token's name, its ID is
 *     never reused.
 * @param displayName see {@link Administrator#displayName}
 */
public record Creator(
        String name, @Nullable String tokenId, @Nullable String displayName) {
    public Creator(String name) {
        this(name, null, null);
    }
}

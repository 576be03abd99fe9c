package io.rollcall.adminui.oidc;

import java.util.List;

/**
 * A user whom the OIDC provider has authenticated.
 *
 * @param name the ID token's {@code preferred_username} claim, or its {@code sub} claim if there is no preferred user
 *     name
 */
public record OidcUser(String name, List<String> groups) {
    public OidcUser {
        groups = List.copyOf(groups);
    }
}

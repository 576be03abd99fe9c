package io.rollcall.server.admin.auth.oidc;

import io.rollcall.text.Printable;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A user whom the OIDC provider has authenticated.
 *
 * @param subject the {@code sub} claim, which is the only stable and unique identifier of a user (OpenID Connect Core
 *     §5.7). Unusual characters are percent-encoded, so the value is safe to log and still unique.
 * @param displayName a name for people to read. Do not use it to identify the user, because many providers let users
 *     choose it.
 * @param signOutUri the URI that ends the user's session at the provider, or empty if the provider has none. The URI
 *     contains the ID token.
 */
public record OidcUser(String subject, String displayName, Groups groups, Optional<URI> signOutUri) {

    private static final int MAX_SUBJECT_LENGTH = 255;
    private static final int MAX_NAME_LENGTH = 64;
    private static final Pattern UNUSUAL_IN_SUBJECT = Pattern.compile("[^A-Za-z0-9._@+|:=,/-]");

    static OidcUser of(String subject, Map<String, Object> claims, Groups groups, Optional<URI> signOutUri)
            throws OidcSignInException {
        if (subject.length() > MAX_SUBJECT_LENGTH) { // OpenID Connect Core §2
            throw new OidcSignInException("the sub claim is longer than " + MAX_SUBJECT_LENGTH + " characters");
        }
        String encoded = UNUSUAL_IN_SUBJECT
                .matcher(subject)
                .replaceAll(match ->
                        HexFormat.of().withPrefix("%").formatHex(match.group().getBytes(StandardCharsets.UTF_8)));
        String name = Stream.of("preferred_username", "email", "name")
                .map(claim -> claims.get(claim) instanceof String text ? text : "")
                .filter(text -> !text.isBlank())
                .findFirst()
                .orElse(subject);
        return new OidcUser(encoded, Printable.line(name, MAX_NAME_LENGTH), groups, signOutUri);
    }

    /** Omits the sign-out URI, so that the ID token cannot end up in a log. */
    @Override
    public String toString() {
        return "OidcUser[" + subject + "]";
    }
}

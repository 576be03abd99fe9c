package io.rollcall.server.admin.auth.oidc;

import com.nimbusds.oauth2.sdk.ErrorObject;
import io.rollcall.text.Printable;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the OIDC provider refuses a sign-in or its response cannot be trusted. The message is meant for the log,
 * not for the user.
 */
public final class OidcSignInException extends Exception {

    private static final Pattern ERROR_CODE = Pattern.compile("[a-z_]{1,40}");
    private static final int MAX_DESCRIPTION_LENGTH = 400;

    OidcSignInException(String message) {
        super(message);
    }

    OidcSignInException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Creates the exception for an OAuth error response. Anyone can put arbitrary text into the {@code error} parameter
     * of a callback URL. The exception's message therefore includes the error code only if it looks like a standard
     * code, such as {@code invalid_scope}.
     */
    static OidcSignInException ofError(String source, @Nullable String code) {
        return new OidcSignInException(source + " returned " + describe(code));
    }

    /**
     * Creates the exception for an error that the token endpoint has sent directly to the gateway. Its description is
     * included, because Entra ID says only there that the client secret has expired.
     *
     * @param sent the confidential values of the request, which a provider might repeat in the description
     */
    static OidcSignInException ofTokenError(int status, ErrorObject error, List<String> sent) {
        String text = Objects.requireNonNullElse(error.getDescription(), "");
        for (String secret : sent) {
            text = secret.isEmpty() ? text : text.replace(secret, "[redacted]");
        }
        return new OidcSignInException(
                "the token endpoint (HTTP status " + status + ") returned " + describe(error.getCode())
                        + (text.isBlank() ? "" : ": " + Printable.line(text, MAX_DESCRIPTION_LENGTH)));
    }

    private static String describe(@Nullable String code) {
        return code != null && ERROR_CODE.matcher(code).matches() ? "the error " + code : "an error";
    }
}

package io.rollcall.server.admin.web;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates the {@code next} parameter, which names the page to open after sign-in. Anything other than a page of this
 * console is replaced with the overview page, which prevents open redirects.
 */
public final class NextPage {
    public static final String SIGN_IN = "/signin";
    public static final String SIGN_OUT = "/signout";
    public static final String PASSWORD = "/password";

    private static final String OVERVIEW = "/";

    /**
     * Matches a local path with an optional query. The pattern rejects a leading {@code //}, which browsers interpret
     * as the start of a host name. The pattern also rejects backslashes, which browsers treat as slashes.
     */
    private static final Pattern LOCAL_PATH =
            Pattern.compile("/(?!/)[A-Za-z0-9._~%/-]{0,200}(\\?[A-Za-z0-9._~%/=&+:@-]{0,500})?");

    private NextPage() {}

    public static String sanitize(@Nullable String requested) {
        if (requested == null || !LOCAL_PATH.matcher(requested).matches()) {
            return OVERVIEW;
        }
        String path = requested.split("\\?", 2)[0];
        boolean isPage = !path.startsWith("/api/")
                && !path.startsWith(SIGN_IN)
                && !path.equals(SIGN_OUT)
                && !path.equals(PASSWORD);
        return isPage ? requested : OVERVIEW;
    }

    /** Returns the URL of {@code page} with a {@code next} query parameter, which names the page to open afterwards. */
    public static String withNext(String page, String next) {
        return page + "?next=" + URLEncoder.encode(sanitize(next), StandardCharsets.UTF_8);
    }
}

package io.rollcall.server.admin.enrollment;

import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.page.QueryString;
import java.util.Optional;

/**
 * The query parameters of the Enrollment page.
 *
 * @param text text that an identity's name, join token or pod must contain
 * @param show the identities to list, or empty for all
 * @param page the page of the identities, from 1
 * @param showsAllTokens whether to list all join tokens instead of the first few
 */
public record EnrollmentQuery(String text, Optional<Show> show, int page, boolean showsAllTokens) {

    public enum Show {
        ENROLLED("enrolled"),
        OUTDATED("outdated"),
        EXPIRED("expired"),
        REVOKED("revoked");

        private final String label;

        Show(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }

        boolean includes(IdentityRow row) {
            return this == OUTDATED ? row.isOutdated() : row.state().label().equals(label);
        }
    }

    static EnrollmentQuery of(Parameters parameters) {
        return new EnrollmentQuery(
                parameters.text("text"),
                parameters.enumValue("show", Show.class),
                parameters.number("page", 1, 1, Integer.MAX_VALUE),
                parameters.flag("all_tokens"));
    }

    boolean matches(IdentityRow row) {
        return show.stream().allMatch(selected -> selected.includes(row))
                && (row.identity().name().toString().contains(text)
                        || row.origin().contains(text));
    }

    public EnrollmentQuery onPage(int other) {
        return new EnrollmentQuery(text, show, other, showsAllTokens);
    }

    public EnrollmentQuery withAllTokens() {
        return new EnrollmentQuery(text, show, page, true);
    }

    public String queryString() {
        return new QueryString()
                .with("text", text)
                .with("show", show.map(Parameters::enumValue).orElse(""))
                .with("page", page == 1 ? "" : Integer.toString(page))
                .with("all_tokens", showsAllTokens ? "true" : "")
                .toString();
    }
}

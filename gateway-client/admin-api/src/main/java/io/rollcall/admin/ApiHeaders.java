package io.rollcall.admin;

/** The headers with which a caller of the administration API learns what its change applies to, and what it did. */
public final class ApiHeaders {
    /**
     * In a response, identifies the namespace, team or account of the request's path. A change that repeats the value
     * is refused if that one has been deleted, even if another has its name.
     */
    public static final String SUBJECT = "Rollcall-Subject";

    /** Has the value {@code true} in the response to an action that found nothing to change. */
    public static final String UNCHANGED = "Rollcall-Unchanged";

    private ApiHeaders() {}
}

package io.rollcall.server.admin.web;

import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;

/** Builds the URLs of the pages of a managed namespace. */
public final class EnrollmentLinks {

    private EnrollmentLinks() {}

    public static String settings(String namespace) {
        return "/namespaces/" + namespace + "/settings";
    }

    public static String tokens(String namespace) {
        return "/namespaces/" + namespace + "/join-tokens";
    }

    public static String revoke(EnrolledIdentity identity) {
        return "/namespaces/" + identity.namespace().name() + "/revoke-nodes?node=" + identity.name();
    }

    public static String revoke(JoinTokenRecord token) {
        return "/namespaces/" + token.namespace().name() + "/join-tokens/" + token.id() + "/revoke";
    }

    /**
     * Returns the URL of the page that shows how far the node that uses this join token has progressed in connecting.
     * The URL contains only the token's ID, which is not secret.
     */
    public static String progress(JoinTokenRecord token) {
        return "/connect?namespace=" + token.namespace().name() + "&token=" + token.id();
    }
}

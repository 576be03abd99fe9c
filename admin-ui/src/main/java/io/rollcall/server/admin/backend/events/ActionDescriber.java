package io.rollcall.server.admin.backend.events;

import static java.util.Map.entry;

import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.store.audit.FailureCause;
import java.util.Map;

/**
 * Turns the audit record of a user's action into a sentence, such as "sam muted the cluster for 2h: new disks".
 *
 * @param name the action's identifier, such as {@code mute-cluster}, or the method and path of a refused request
 * @param namespace the namespace under which the event is listed, or an empty string
 * @param details the record's details, which name the object of the action and end with the user's reason
 */
record ActionDescriber(String name, String namespace, String details) {
    /** Ends the object of an action whose details begin with the name of its namespace. */
    private static final String OF_NAMESPACE = " of NAMESPACE";

    private static final Map<String, Phrase> PHRASES = Map.ofEntries(
            entry("mute-cluster", new Phrase("mute", "muted", "the cluster" + OF_NAMESPACE)),
            entry("unmute-cluster", new Phrase("unmute", "unmuted", "the cluster" + OF_NAMESPACE)),
            entry("reset-cluster", new Phrase("reset", "reset", "the cluster" + OF_NAMESPACE)),
            entry("clear-leader", new Phrase("clear", "cleared", "the leader" + OF_NAMESPACE)),
            entry("rotate-ca", new Phrase("rotate", "rotated", "the CA" + OF_NAMESPACE)),
            entry("configure-namespace", new Phrase("change", "changed", "the settings" + OF_NAMESPACE)),
            entry("create-namespace", new Phrase("create", "created", "the namespace")),
            entry("delete-namespace", new Phrase("delete", "deleted", "the namespace")),
            entry("evict-node", new Phrase("evict", "evicted", "")),
            entry("revoke-node", new Phrase("revoke", "revoked", "")),
            entry("remove-node", new Phrase("remove", "removed", "")),
            entry("create-join-token", new Phrase("create", "created", "a join token for")),
            entry("revoke-join-token", new Phrase("revoke", "revoked", "")),
            entry("block-certificate", new Phrase("block", "blocked", "")),
            entry("unblock-certificate", new Phrase("unblock", "unblocked", "")),
            entry("dismiss-gateway", new Phrase("dismiss", "dismissed", "")),
            entry("add-account", new Phrase("add", "added", "the account")),
            entry("change-account", new Phrase("change", "changed", "the roles of")),
            entry("remove-account", new Phrase("remove", "removed", "the account")),
            entry("reset-password", new Phrase("reset", "reset", "the password of")),
            entry("change-password", new Phrase("change", "changed", "their password")),
            entry("sign-out-user", new Phrase("sign out", "signed out", "")),
            entry("create-team", new Phrase("create", "created", "the team")),
            entry("configure-team", new Phrase("change", "changed", "the team")),
            entry("delete-team", new Phrase("delete", "deleted", "the team")),
            entry("create-api-token", new Phrase("create", "created", "the API token")),
            entry("create-own-token", new Phrase("create", "created", "the API token")),
            entry("revoke-api-token", new Phrase("revoke", "revoked", "the API token")),
            entry("revoke-own-token", new Phrase("revoke", "revoked", "the API token")));

    /** @param object the words between the verb and the details */
    private record Phrase(String verb, String pastTense, String object) {}

    /** Returns whether the details of this action contain a serial number, which its sentence omits. */
    static boolean hasSerialNumber(String name) {
        return name.endsWith("block-certificate");
    }

    /**
     * @param user the user's name, or an empty string if the request was not authenticated
     * @param refusal the name of a {@link RefusalReason}, or an empty string if the action was permitted
     * @param cause the name of a {@link FailureCause}, or an empty string
     */
    String sentence(String user, String refusal, String cause) {
        Phrase phrase = PHRASES.getOrDefault(name, new Phrase("request", "requested", name));
        String subject = user.isEmpty() ? "an unknown caller" : user;
        String object = objectAndDetails(phrase.object());
        if (FailureCause.isInDoubt(cause)) {
            return subject + " tried to " + phrase.verb() + " " + object + " (outcome unknown)";
        }
        String verb = refusal.isEmpty()
                ? phrase.pastTense()
                : (refusal.equals(RefusalReason.FAILED.name()) ? "failed to " : "was not allowed to ") + phrase.verb();
        return subject + " " + verb + " " + object;
    }

    private String objectAndDetails(String object) {
        if (hasSerialNumber(name)) {
            return details.replaceFirst("^certificate \\w+", "a certificate");
        }
        if (object.endsWith(OF_NAMESPACE) && !namespace.isEmpty() && details.startsWith(namespace)) {
            // The event is listed with its namespace, so the sentence does not repeat that name.
            return object.replace(OF_NAMESPACE, "") + details.substring(namespace.length());
        }
        return (object.replace(OF_NAMESPACE, " of") + " " + details).strip();
    }
}

package io.rollcall.server.admin.view;

import io.rollcall.server.registry.advice.Severity;
import io.rollcall.server.store.audit.FailureCause;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * An event from the audit log, or from the replicated state of a gateway cluster.
 *
 * @param line the sequence number of the event's audit record, or empty if there is no such record or the console user
 *     may not see that number
 * @param namespace the namespace whose users may see the event, or empty if only users with access to all namespaces
 *     may see it
 * @param summary a summary of the whole event, in one sentence without a final period
 * @param descriptions one sentence for each registry change in the event, or a single sentence for other kinds of
 *     events
 * @param caller a SPIFFE ID, a console user such as {@code console/admin}, or {@code gateway}; for a rejected
 *     certificate, the identity that the certificate claims; empty if unknown
 * @param address the caller's address, or empty if the gateway itself caused the event
 * @param certificate the serial number of the caller's certificate in hex, or empty if there is none
 * @param method the name of the call or action, or empty if there is none
 * @param reason the machine-readable error reason of a refusal, or empty if nothing was refused
 * @param cause the specific cause of a refusal if its reason has several causes, such as {@code
 *     CERTIFICATE_BLOCKED} for {@code CREDENTIAL_REVOKED}; otherwise equal to {@code reason}
 * @param message human-readable details
 * @param remedy how to fix the cause of a refusal, or empty if there is no advice
 * @param nodes the IDs of all nodes that the event concerns, in ascending order
 * @param severity how serious the event is, or empty if it is routine
 * @param epoch the epoch of a change to the registry, or empty for any other event
 * @param actionId the ID that the records of one user action share, or empty
 * @param isOfDeletedNamespace whether the event's namespace has been deleted. Another one may have its name now.
 */
public record GatewayEvent(
        EventId id,
        OptionalLong line,
        Instant time,
        EventKind kind,
        String namespace,
        String summary,
        List<String> descriptions,
        String caller,
        String address,
        String certificate,
        String method,
        String reason,
        String cause,
        String message,
        String remedy,
        List<Integer> nodes,
        EventOrigin origin,
        Optional<Severity> severity,
        Optional<EpochMark> epoch,
        String actionId,
        boolean isOfDeletedNamespace) {
    private static final Pattern HOST_AND_PORT = Pattern.compile("^(\\[.*]|[^:]*):\\d+$");

    /**
     * What one change to the registry reveals about its epoch.
     *
     * @param run the name of the epoch's run, or empty if the change does not name one
     * @param isStart whether a node began to create the epoch's cluster with this change
     */
    public record EpochMark(long number, Optional<String> run, boolean isStart) {}

    /** Returns the caller's address without its port, which differs for each connection. */
    public String host() {
        return HOST_AND_PORT.matcher(address).replaceFirst("$1");
    }

    /**
     * Returns a copy for a user who may not view all namespaces. The copy omits the IP address of a console user. It
     * also omits the number of the event's audit record, because that number may reveal how many events other tenants
     * have.
     */
    public GatewayEvent redacted() {
        boolean isFromConsole = kind == EventKind.CONSOLE || kind == EventKind.ACTION || caller.startsWith("console/");
        return new GatewayEvent(
                id,
                OptionalLong.empty(),
                time,
                kind,
                namespace,
                summary,
                descriptions,
                caller,
                isFromConsole ? "" : address,
                certificate,
                method,
                reason,
                cause,
                message,
                remedy,
                nodes,
                origin,
                severity,
                epoch,
                actionId,
                isOfDeletedNamespace);
    }

    /** Returns whether the gateway refused the request. An action whose outcome is unknown was not refused. */
    public boolean isRefused() {
        return !reason.isEmpty() && !FailureCause.isInDoubt(cause);
    }

    /** Returns the path of the event's page. */
    public String path() {
        return "/events/" + id;
    }

    /**
     * Returns whether the caller's name comes from a certificate that the gateway rejected. Such a name may be
     * forged.
     */
    public boolean isCallerUnverified() {
        boolean isFailedHandshake = (reason.startsWith("CERTIFICATE_") && !reason.equals("CERTIFICATE_REQUIRED"))
                || reason.equals("KEY_REVOKED")
                || reason.equals("KEY_SUPERSEDED")
                || reason.equals("KEY_NOT_ENROLLED");
        return kind == EventKind.REFUSAL && (namespace.isEmpty() || isFailedHandshake) && !caller.isEmpty();
    }
}

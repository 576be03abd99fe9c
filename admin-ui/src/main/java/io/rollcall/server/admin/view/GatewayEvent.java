package io.rollcall.server.admin.view;

import io.rollcall.server.registry.ChangeCause;
import io.rollcall.server.registry.advice.Severity;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.FailureCause;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * An event from the audit log, or from the replicated state of a gateway cluster.
 *
 * @param summary a summary of the whole event, in one sentence without a final period
 * @param change what is known about a change to the registry, or empty for any other event
 */
public record GatewayEvent(
        EventId id,
        Instant time,
        EventKind kind,
        Source source,
        String summary,
        Details details,
        Request request,
        Failure failure,
        Optional<Change> change) {

    /**
     * Where the event is stored.
     *
     * @param line the sequence number of the event's audit record, or empty if there is no such record or the user may
     *     not see that number
     * @param isOfDeletedNamespace whether the event's namespace has been deleted. Another one may have its name now.
     * @param isTimeKnown false if an earlier release has stored the event without a time. It then happened before the
     *     event's {@code time}.
     */
    public record Source(EventOrigin origin, OptionalLong line, boolean isOfDeletedNamespace, boolean isTimeKnown) {}

    /**
     * @param descriptions one sentence for each registry change in the event, or a single sentence for other events
     * @param message the details that the sentences leave out, or empty
     * @param nodes the IDs of all nodes that the event concerns, in ascending order
     * @param severity how serious the event is, or empty if it is routine
     */
    public record Details(
            List<String> descriptions, String message, List<Integer> nodes, Optional<Severity> severity) {}

    /**
     * The request that caused the event. Each component is empty if it is unknown or does not apply.
     *
     * @param caller a SPIFFE ID, a console user such as {@code console/admin}, or {@code gateway}; for a rejected
     *     certificate, the identity that the certificate claims
     * @param certificate the serial number of the caller's certificate in hex
     * @param method the name of the call or action
     * @param actionId the ID that the records of one user action share
     */
    public record Request(String caller, String address, String certificate, String method, String actionId) {
        public static final Request NONE = new Request("", "", "", "", "");

        private static final Pattern HOST_AND_PORT = Pattern.compile("^(\\[.*]|[^:]*):\\d+$");

        /** Returns the caller's address without its port, which differs for each connection. */
        public String host() {
            return HOST_AND_PORT.matcher(address).replaceFirst("$1");
        }

        private Request withoutAddress() {
            return new Request(caller, "", certificate, method, actionId);
        }
    }

    /**
     * Why a request was refused or has failed.
     *
     * @param reason the machine-readable error reason, or empty if nothing was refused
     * @param cause the specific cause if the reason has several, such as {@code CERTIFICATE_BLOCKED} for
     *     {@code CREDENTIAL_REVOKED}; otherwise equal to {@code reason}
     * @param remedy how to fix the cause, or empty if there is no advice
     */
    public record Failure(String reason, String cause, String remedy) {
        public static final Failure NONE = new Failure("", "", "");
    }

    /** @param isUpdate whether nothing but a node's metadata has changed */
    public record Change(ChangeCause cause, boolean isUpdate, Optional<EpochMark> epoch) {}

    /**
     * What one change to the registry reveals about its epoch.
     *
     * @param run the name of the epoch's run, or empty if the change does not name one
     * @param isStart whether a node began to create the epoch's cluster with this change
     */
    public record EpochMark(long number, Optional<String> run, boolean isStart) {}

    /** Returns the namespace whose users may see the event, or empty if only users of all namespaces may see it. */
    public String namespace() {
        return id.namespace().equals(AuditEvent.GATEWAY_SCOPE) ? "" : id.namespace();
    }

    public Optional<EpochMark> epoch() {
        return change.flatMap(Change::epoch);
    }

    public boolean isUpdate() {
        return change.filter(Change::isUpdate).isPresent();
    }

    /** Returns whether a node's state, the leader or the cluster has changed, so that the order of events matters. */
    boolean isChangeOfState() {
        return change.filter(it -> !it.isUpdate && it.cause != ChangeCause.REPEATED_REGISTRATION)
                .isPresent();
    }

    /**
     * Returns a copy for a user who may not view all namespaces. The copy omits the IP address of a console user. It
     * also omits the number of the event's audit record, because that number may reveal how many events other tenants
     * have.
     */
    public GatewayEvent redacted() {
        boolean isFromConsole =
                kind == EventKind.CONSOLE || kind == EventKind.ACTION || request.caller.startsWith("console/");
        return new GatewayEvent(
                id,
                time,
                kind,
                new Source(source.origin, OptionalLong.empty(), source.isOfDeletedNamespace, source.isTimeKnown),
                summary,
                details,
                isFromConsole ? request.withoutAddress() : request,
                failure,
                change);
    }

    /** Returns whether the gateway refused the request. An action whose outcome is unknown was not refused. */
    public boolean isRefused() {
        return !failure.reason.isEmpty() && !FailureCause.isInDoubt(failure.cause);
    }

    /** Returns the path of the event's page. */
    public String path() {
        return "/events/" + id;
    }

    /** Returns whether the caller's name comes from a certificate that the gateway rejected, and may be forged. */
    public boolean isCallerUnverified() {
        String reason = failure.reason;
        boolean isFailedHandshake = (reason.startsWith("CERTIFICATE_") && !reason.equals("CERTIFICATE_REQUIRED"))
                || reason.equals("KEY_REVOKED")
                || reason.equals("KEY_SUPERSEDED")
                || reason.equals("KEY_NOT_ENROLLED");
        return kind == EventKind.REFUSAL && (namespace().isEmpty() || isFailedHandshake) && !request.caller.isEmpty();
    }
}

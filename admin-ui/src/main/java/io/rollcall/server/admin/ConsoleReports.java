package io.rollcall.server.admin;

import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.QuotaChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The part of {@link ConsoleBackend} that reports on individual nodes, quotas, credentials and past events. All methods
 * are thread-safe. Only {@link #events} and {@link #refusals} may read from disk.
 */
public interface ConsoleReports {

    /** Returns a namespace's quotas and their usage, or an empty list if the namespace does not exist. */
    List<QuotaReport> quotas(String namespace);

    /**
     * Returns a node's details, or empty if the node is not in the registry. As a side effect, the gateway records the
     * arrival times of the node's heartbeats for the next hour, so that the node's page can chart them.
     */
    Optional<NodeReport> node(String namespace, int id);

    /** Returns how far a node has progressed, and what stops it. The node does not have to be registered. */
    Diagnosis diagnosis(String namespace, int id);

    /** Returns this gateway's recent refusal of a join token, unless its node has received credentials since then. */
    Optional<Problem> lastRefusal(JoinTokenRecord token);

    /** Returns the latest matching events, newest first. */
    EventPage events(EventQuery query);

    /**
     * Returns the head of the audit log's latest checkpoint, in the form that {@code audit verify --head} accepts, or
     * empty if the user may not see it.
     */
    Optional<String> auditHead();

    /**
     * Returns the validity periods of the gateway's own certificates and of every namespace's CA certificates, ordered
     * by expiry time.
     */
    List<CertificateValidity> credentials();

    /** Returns the number of refusals per reason since the gateway started, most frequent first. */
    List<RefusalCount> refusals();

    /** Returns the state of the gateway cluster, or {@link GatewayClusterView#NONE} for a standalone gateway. */
    GatewayClusterView gatewayCluster();

    /**
     * Returns the status of a namespace's xDS clients. The report is empty if no xDS client has connected to the
     * namespace.
     */
    XdsReport xds(String namespace);

    /**
     * The state of a gateway cluster.
     *
     * @param gateways the running gateways, including this one, followed by the stopped and lost gateways
     * @param unownedNamespaces the namespaces that no gateway currently owns
     * @param note a warning about the shared store, or empty if there is none
     */
    record GatewayClusterView(List<GatewayMemberView> gateways, List<String> unownedNamespaces, String note) {
        public static final GatewayClusterView NONE = new GatewayClusterView(List.of(), List.of(), "");
    }

    /**
     * A quota and its usage.
     *
     * @param resource the limited resource, such as {@code live nodes}
     * @param setting the name of the quota's setting
     * @param used the amount in use, or empty for a rate limit
     * @param limit the limit in effect
     * @param configured the limit from the configuration, which applies unless an administrator overrides it
     * @param isBytes whether the amounts are in bytes
     * @param change the administrator's override, or empty if the configured limit is in effect
     */
    record QuotaReport(
            String resource,
            String setting,
            OptionalLong used,
            long limit,
            long configured,
            boolean isBytes,
            Optional<QuotaChange> change) {
        private static final int NEARLY_FULL_PERCENT = 80;

        /** Returns the usage as a percentage of the limit, from 0 to 100. It is 0 for a rate limit. */
        public long percentUsed() {
            if (used.isEmpty()) {
                return 0;
            }
            return limit == 0 ? 100 : Math.min(100, used.getAsLong() * 100 / limit);
        }

        public boolean isNearlyFull() {
            return percentUsed() >= NEARLY_FULL_PERCENT;
        }
    }

    /**
     * The current details of a node.
     *
     * @param stateSince the time at which the node entered its current state
     * @param epoch the namespace's epoch at the time the node registered
     * @param incarnation the unsigned number that identifies this run of the node's process, or 0 if the client sends
     *     none
     * @param connections the node's open connections, oldest first
     * @param heartbeats the recorded heartbeats
     */
    record NodeReport(
            ConsoleBackend.NodeView node,
            long namespaceRevision,
            Instant stateSince,
            long epoch,
            long incarnation,
            Duration heartbeatInterval,
            Duration nodeTimeout,
            List<ConnectionView> connections,
            Heartbeats heartbeats) {
        public NodeReport {
            connections = List.copyOf(connections);
        }

        /**
         * Formats the incarnation as an unsigned decimal number, as the client libraries do. An incarnation identifies
         * one run of the node's process.
         */
        public String incarnationText() {
            return Long.toUnsignedString(incarnation);
        }
    }

    /**
     * The recorded heartbeats of a node.
     *
     * @param since the time at which recording began
     * @param times the arrival times, oldest first
     */
    record Heartbeats(Instant since, List<Instant> times) {
        public Heartbeats {
            times = List.copyOf(times);
        }
    }

    /**
     * An open connection with the credentials that were accepted on it.
     *
     * @param address the remote {@code host:port}
     * @param token the most recently accepted token, or empty if none has been accepted yet
     */
    record ConnectionView(String address, CertificateView certificate, Optional<TokenView> token) {}

    /**
     * The details of a client certificate.
     *
     * @param serial the serial number in hex
     * @param fingerprint the SHA-256 hash of the DER encoding, in hex
     */
    record CertificateView(
            String spiffeId,
            String subject,
            String issuer,
            String serial,
            String fingerprint,
            Instant validFrom,
            Instant expiresAt) {}

    /**
     * The metadata of a token. It never contains the token itself.
     *
     * @param id the token's {@code jti} (JWT ID) claim, or a hash of the token if that claim is missing
     * @param expiresAt the time at which the token expires
     */
    record TokenView(String id, Instant expiresAt) {}

    /**
     * The validity period of a gateway certificate or of a namespace's CA certificate.
     *
     * @param namespace the CA's namespace, or empty for a certificate of the gateway
     */
    record CertificateValidity(String namespace, String subject, String serial, Instant validFrom, Instant expiresAt) {}

    /** Whether a member of the gateway cluster is running. */
    enum GatewayState {
        RUNNING,
        /** The gateway shut down gracefully. */
        STOPPED,
        /** The gateway disappeared without a graceful shutdown. It may have crashed, or be cut off from the store. */
        LOST;

        /** Returns the name used in pages and in the API, such as {@code lost}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A member of the gateway cluster.
     *
     * @param id the gateway's id, which is stable across restarts
     * @param nodeAddress the address to which nodes connect, as {@code host:port}
     * @param consoleUrl the URL of the gateway's console
     * @param ownedNamespaces the namespaces that the gateway owns
     * @param problem the reason why the gateway cannot serve some namespaces, or empty if there is none or the user may
     *     not see it
     * @param isSelf whether this is the gateway that serves the request
     * @param lag the number of changes in the shared store that the gateway had not yet applied when it last reported
     *     its status, or empty if the gateway is not running or the user may not see that number
     * @param reportedAt the time at which the gateway last reported its status
     */
    record GatewayMemberView(
            String id,
            GatewayState state,
            String nodeAddress,
            String consoleUrl,
            String version,
            Instant startedAt,
            List<String> ownedNamespaces,
            String problem,
            boolean isSelf,
            OptionalLong lag,
            Instant reportedAt) {}

    /**
     * The status of a namespace's xDS clients.
     *
     * @param streams the number of open xDS streams
     * @param excludedNodes the nodes that are excluded from xDS responses
     * @param nacks the number of responses that clients have rejected since the gateway started
     * @param lastNack the most recent rejection
     */
    record XdsReport(int streams, List<ExcludedNode> excludedNodes, long nacks, Optional<XdsNack> lastNack) {
        public static final XdsReport EMPTY = new XdsReport(0, List.of(), 0, Optional.empty());

        public XdsReport {
            excludedNodes = List.copyOf(excludedNodes);
        }
    }

    /**
     * A node that is excluded from xDS responses.
     *
     * @param reason a short phrase, such as "registered by host name"
     */
    record ExcludedNode(int node, String reason) {}

    /**
     * An xDS client's rejection of a response.
     *
     * @param client the client's name, such as {@code node 7}
     * @param resources the rejected resource type, such as {@code endpoints}
     * @param message the client's error message
     */
    record XdsNack(Instant at, String client, String resources, String message) {}

    /**
     * The number of refusals for one reason.
     *
     * @param reason the machine-readable error reason that callers receive
     * @param remedy how to fix the cause
     */
    record RefusalCount(String reason, long count, String remedy) {}

    /**
     * A page of events.
     *
     * @param events the events, newest first
     * @param hasOlder whether there are older matching events
     * @param since the time back to which events were searched, or empty if the user may see no events
     */
    record EventPage(List<GatewayEvent> events, boolean hasOlder, Optional<Instant> since) {
        public EventPage {
            events = List.copyOf(events);
        }
    }

    /**
     * An event from the audit log, or from the replicated state of a gateway cluster.
     *
     * @param line the number of the event's record in its audit chain, or empty if there is no record or the user
     *     may not see that number
     * @param namespace the namespace, or empty if the event has none or the caller is not authenticated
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
     * @param node the id of the node that the event concerns, if any
     */
    record GatewayEvent(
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
            OptionalInt node,
            EventOrigin origin) {

        public GatewayEvent {
            descriptions = List.copyOf(descriptions);
        }

        /**
         * Returns a copy without the fields that require access to all namespaces: the record number, which may count
         * the events of all tenants, and the IP address of a console user.
         */
        public GatewayEvent redacted() {
            boolean isFromConsole = kind == EventKind.CONSOLE || caller.startsWith("console/");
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
                    node,
                    origin);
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
                    || reason.equals("KEY_NOT_ENROLLED");
            return kind == EventKind.REFUSAL && (namespace.isEmpty() || isFailedHandshake) && !caller.isEmpty();
        }
    }

    /** Where an event is recorded, and so whether other gateways list it too. */
    enum EventOrigin {
        /** This gateway's audit log. In a gateway cluster, the event is a change that the other gateways replicate. */
        AUDIT_LOG,
        /** This gateway's audit log, and no other gateway of its gateway cluster lists the event. */
        LOCAL,
        /** The replicated state of a gateway cluster, which does not identify callers. */
        REPLICATED
    }

    /** The kinds of events. */
    enum EventKind {
        /** A change to a namespace's nodes, leader or bootstrap state. */
        CHANGE,
        /** The gateway accepted a client's connection or token. */
        ACCESS,
        /** The gateway refused a client's connection, token or call. */
        REFUSAL,
        /** A successful or failed reload of configuration, certificate or key files. */
        CONFIGURATION,
        /** Sign-ins and actions in the console. */
        CONSOLE,
        /** The gateway's startup or shutdown, or an event about the audit log itself. */
        GATEWAY
    }
}

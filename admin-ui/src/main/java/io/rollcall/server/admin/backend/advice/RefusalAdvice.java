package io.rollcall.server.admin.backend.advice;

import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.logging.GatewayLog;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The advice that the console displays for each reason why the gateway refuses a request. If a command can fix the
 * problem, the advice includes that command. Commands may contain the placeholders NAMESPACE and NODE, which
 * {@link #forCaller} fills in.
 */
public final class RefusalAdvice {
    /**
     * The advice to run {@code rollcall doctor}. The user must replace DIR, because the gateway does not know the
     * node's credentials directory.
     */
    public static final String DOCTOR = "run 'rollcall doctor --credentials DIR' on the node";

    private static final String NEW_TOKEN = "'rollcall join-token create NAMESPACE'";
    private static final String ENROLL = "'ROLLCALL_JOIN_TOKEN=JOIN-TOKEN rollcall enroll --credentials DIR'";
    private static final String ENROLL_REVOKED =
            "if the caller should regain access, run 'rollcall node remove NAMESPACE NODE' if it is still listed, and "
                    + NEW_TOKEN + ". Then run " + ENROLL + " on its machine, with an empty credentials directory";

    private static final Map<String, String> BY_REASON = new HashMap<>();

    static {
        register(Refusal.values(), RefusalAdvice::of);
        register(HandshakeFailure.Reason.values(), RefusalAdvice::of);
        register(ConsoleAudit.RefusalReason.values(), RefusalAdvice::of);
        register(EnrollmentRefusedException.Reason.values(), RefusalAdvice::of);
        BY_REASON.put(
                "CONFIGURATION_INVALID",
                "fix the errors that 'rollcall-gateway check-config' lists on the gateway's host; until then, the gateway uses their last valid versions");
        BY_REASON.put("REQUEST_REJECTED", "correct the request as described in this event's error message");
    }

    private RefusalAdvice() {}

    private static <E extends Enum<E>> void register(E[] reasons, Function<E, String> remedy) {
        Stream.of(reasons).forEach(reason -> BY_REASON.put(reason.name(), remedy.apply(reason)));
    }

    /** Returns the remedy for a reason code from the audit log, or an empty string if the code is unknown. */
    public static String of(String reason) {
        return BY_REASON.getOrDefault(reason, "");
    }

    /**
     * Replaces the placeholders NAMESPACE and NODE in a remedy with the refused caller's namespace and node ID, if they
     * are known.
     *
     * @param namespace the caller's namespace, or an empty string if it is unknown
     */
    public static String forCaller(String remedy, String namespace, OptionalInt node) {
        if (namespace.isEmpty()) {
            return remedy;
        }
        String named = remedy.replace("NAMESPACE", namespace);
        return node.isPresent() ? named.replace("NODE", Integer.toString(node.getAsInt())) : named;
    }

    private static String raise(String quota) {
        return "ask an administrator of all namespaces to raise " + quota
                + " with 'rollcall namespace configure NAMESPACE --set " + quota + "=N'";
    }

    /** Returns the remedy for a node whose credentials the gateway issues. */
    public static String ofEnrolledNode(Enum<?> reason) {
        if (isExpiry(reason)) {
            // Advise checking the clock first. A node whose clock is off by days rejects the gateway's certificate. Its
            // renewal request then never reaches the gateway, so the gateway cannot detect the skew and report it.
            return "check the node's clock, and " + DOCTOR + " to find out why it has not renewed; unless"
                    + " it uses one of Rollcall's clients, run 'rollcall enroll --keep --credentials DIR' to renew its credentials";
        }
        return of(reason.name());
    }

    public static boolean isExpiry(Enum<?> reason) {
        return reason == Refusal.TOKEN_EXPIRED || reason == HandshakeFailure.Reason.CERTIFICATE_EXPIRED;
    }

    private static String of(Refusal reason) {
        return switch (reason) {
            case CERTIFICATE_REQUIRED -> "give the node a valid certificate";
            case TOKEN_MISSING -> "configure the client to send its token in the header 'authorization: Bearer …'";
            case TOKEN_MALFORMED ->
                "check that the client sends the token exactly as it was issued, with no line breaks";
            case TOKEN_EXPIRED ->
                "issue a new token, and check the job that renews it; if new tokens are also refused, check the issuer's clock";
            case TOKEN_INVALID ->
                "get a new token from the namespace's issuer, signed with a key in the current JWKS;"
                        + " if the token's key is missing from the JWKS by mistake, add the key";
            case TOKEN_UNBOUND -> "issue a token that is bound to the node's current certificate (cnf.x5t#S256)";
            case CREDENTIAL_REVOKED -> "issue a new certificate and token if the caller should regain access";
            case KEYS_UNAVAILABLE -> "check that the gateway can reach the namespace's JWKS URL";
            case METHOD_UNKNOWN -> "use a client that is compatible with this gateway version";
            case NOT_PERMITTED ->
                "a node may act only on itself, and a reader may only read; use operator credentials to manage other nodes";
            case BAD_FIELD, BAD_MESSAGE -> "correct the request field that the error message names";
            case SESSION_ENDED -> "register the node again with a new incarnation";
            case NODES_RUNNING -> "check that the request was intended; it succeeds only after the nodes have stopped";
            case NODE_ID_IN_USE -> "wait; after a crash, the node registers once its previous session is suspected";
            case DUPLICATE_NODE ->
                "find the machine that has a copy of this node's volume, and delete the copy's credentials";
            case EPOCH_MISMATCH -> "the cluster was already reset; 'rollcall status NAMESPACE' shows its current state";
            case NEVER_A_MEMBER, EPHEMERAL_NODE ->
                "if an operator requested this recovery, follow the error message; otherwise, run"
                        + " 'rollcall node revoke NAMESPACE NODE'";
            case TOO_MANY_NODES -> "stop unused nodes, or " + raise("quota-nodes");
            case EPOCH_ENDED ->
                "a node that was never ready starts over automatically; keep any other node's data. If the new epoch is intended,"
                        + " move that data aside and restart the node; otherwise, read 'rollcall volume recover --help'";
            case RUN_CONFLICT ->
                "give named runs their own namespace, with 'rollcall namespace create NAME --bootstrap-policy when-empty'";
            case EPOCH_UNKNOWN -> "check whether the gateway has lost its data, or the node uses the wrong namespace";
            case AWAITING_MEMBERS ->
                "readmit any refused nodes, or wait for the members to return; if no cluster is running, run"
                        + " 'rollcall cluster reset NAMESPACE --force --reason TEXT'";
            case BOOTSTRAP_PENDING -> "wait until the bootstrap node has reported ready";
            case TOO_MANY_NODE_IDS -> "reuse the ID of a former node, or " + raise("quota-node-ids");
            case TOO_MUCH_METADATA -> "register nodes with less metadata, or " + raise("quota-metadata");
            case TOO_MANY_CONNECTIONS ->
                "use one connection per client, or " + raise("quota-connections")
                        + "; the limit of the whole gateway is its setting max-connections";
            case TOO_MANY_CALLS -> "fix the client that leaves calls open, or " + raise("quota-connections");
            case MEMORY_BUDGET_EXHAUSTED ->
                "give the gateway more memory (-Xmx in JAVA_OPTS), or lower the quotas on the Settings tab of its largest namespaces";
            case TOO_MUCH_CALL_MEMORY -> "fix the client that leaves calls open, or " + raise("quota-connections");
            case TOO_MANY_WATCHERS -> "fix the client that leaves watches open, or " + raise("quota-connections");
            case RESPONSE_BUFFER_FULL, REQUEST_BUFFER_FULL ->
                "fix the client that reads or sends too slowly, or " + raise("quota-connections");
            case RATE_EXCEEDED ->
                "make the client wait for the returned retry delay, or " + raise("quota-write-rate")
                        + ", or likewise quota-read-rate or quota-node-write-rate";
            case OUT_OF_MEMORY ->
                "raise -XX:MaxDirectMemorySize in the gateway's JAVA_OPTS, or lower quota-connections on the Settings tab of its largest namespaces";
            case STORE_UNAVAILABLE, AUDIT_UNAVAILABLE -> "check the overview page for storage alarms";
            case NAMESPACE_CLOSING ->
                "start the nodes sooner, or allow more time with 'rollcall namespace create NAME --delete-when-idle DURATION'";
            case NOT_READY -> "retry later; if the error persists, check the overview page for storage alarms";
            case GATEWAY_BEHIND -> "restore this gateway's connection to etcd";
            case NOT_OWNER ->
                "no action needed; a client that is configured with several gateways switches to the"
                        + " one that owns the namespace";
            case SHUTTING_DOWN -> "no action needed; clients reconnect automatically";
            case INTERNAL -> "report the bug, with the entry for the incident number from " + GatewayLog.LOCATION;
        };
    }

    private static String of(HandshakeFailure.Reason reason) {
        return switch (reason) {
            case CERTIFICATE_MISSING -> "configure the client with its certificate and key";
            case CERTIFICATE_UNREADABLE -> "reissue the certificate, because the gateway cannot parse it";
            case CERTIFICATE_UNSUPPORTED -> "reissue the certificate for an ECDSA P-256, ECDSA P-384 or RSA key";
            case CERTIFICATE_PROFILE ->
                "issue a non-CA certificate with exactly one SPIFFE ID and the digitalSignature key usage";
            case CERTIFICATE_ORDER ->
                "put the node's own certificate first in the certificate file, before any CA certificate";
            case CERTIFICATE_CHAIN_TOO_LONG ->
                "send only the node's certificate and the intermediates that lead to its CA";
            case NAMESPACE_UNKNOWN ->
                "compare the certificate's SPIFFE ID with the gateway's trust-domain and with the output of"
                        + " 'rollcall namespace list', and correct the certificate or add the namespace";
            case NAMESPACE_DAMAGED -> "keep the node running, and follow the advice of the namespace's alarm";
            case CERTIFICATE_UNTRUSTED ->
                "issue a certificate from a CA in the namespace's trust bundle;"
                        + " if the certificate's CA is missing from the bundle by mistake, add the CA";
            case CERTIFICATE_EXPIRED -> "renew the expired certificate";
            case CERTIFICATE_NOT_YET_VALID -> "check the clocks of the issuer and of the gateway";
            case CERTIFICATE_REVOKED ->
                "if the caller should regain access, issue a new certificate from a CA that is not revoked";
            case CERTIFICATE_BLOCKED ->
                "if the caller should regain access, unblock the certificate on the Security page,"
                        + " or issue a new certificate";
            case KEY_NOT_ENROLLED -> of(EnrollmentRefusedException.Reason.NOT_ENROLLED);
            case KEY_SUPERSEDED -> of(EnrollmentRefusedException.Reason.KEY_REPLACED);
            case KEY_REVOKED -> ENROLL_REVOKED;
            case CERTIFICATE_CONSTRAINT -> "issue a certificate that satisfies the constraints in the CA's certificate";
            case CERTIFICATE_WEAK -> "reissue the certificate with a longer key, and sign it using SHA-256 or stronger";
            case GATEWAY_UNTRUSTED -> "configure the client to trust the CA that issued the gateway's certificate";
            case PEER_ALERT -> DOCTOR + " to find out why it aborted the handshake";
            case PLAINTEXT -> "configure the client to use TLS, and configure any proxies for TLS passthrough";
            case PROXY_HEADER ->
                "configure the load balancer to send the PROXY protocol header, or correct the"
                        + " addresses in the proxy-protocol-from setting";
            case MESSAGE_TOO_LARGE -> "shorten the client's certificate chain, or raise max-certificate-chain-size";
            case PROTOCOL_VERSION, NO_SHARED_CIPHER -> "use a client library that supports TLS 1.2 or later";
            case NO_HTTP2 -> "use a gRPC client; point browsers and probes at the console port";
            case TIMEOUT, CLOSED ->
                "check the network between the client and the gateway; no action is needed if the"
                        + " client is a port scanner or a health check";
            case OTHER -> "for the cause, read " + GatewayLog.LOCATION;
        };
    }

    public static String of(EnrollmentRefusedException.Reason reason) {
        return switch (reason) {
            case MALFORMED_REQUEST -> "enroll with " + ENROLL + " or one of Rollcall's client libraries";
            case CLOCK_SKEW -> "synchronize the clocks of the node and the gateway, for example with NTP";
            case JOIN_TOKEN_UNKNOWN ->
                "check that the whole join token was copied, or create a new one with " + NEW_TOKEN;
            case JOIN_TOKEN_EXPIRED ->
                "create a new join token with 'rollcall join-token create NAMESPACE --lifetime 1d'";
            case JOIN_TOKEN_USED ->
                "create a join token for N nodes with 'rollcall join-token create NAMESPACE --uses N'; if you do not"
                        + " recognize the node that used the token, run 'rollcall node revoke NAMESPACE ID' with its ID";
            case JOIN_TOKEN_REVOKED -> "if the caller should have access, create a new join token with " + NEW_TOKEN;
            case KUBERNETES_TOKEN_REFUSED ->
                "compare the pod's service account, StatefulSet and token audience with the Kubernetes rule on the"
                        + " namespace's Settings tab";
            case NOT_ENROLLED, IDENTITY_IN_USE ->
                "if the program has exited and had temporary credentials, run it again. Otherwise, keep the machine's"
                        + " data and credentials. If it should have its ID again, run"
                        + " 'rollcall join-token create NAMESPACE --node-id NODE', and then " + ENROLL
                        + " on the machine. This locks out any other machine with the ID";
            case KEY_REPLACED ->
                "stop the client that has the old key. To use its machine again, run " + NEW_TOKEN + ", and then "
                        + ENROLL + " with an empty credentials directory";
            case KEY_EXPIRED ->
                "if the caller should have access, run 'rollcall join-token create NAMESPACE --node-id NODE', and then "
                        + ENROLL + " on its machine";
            case KEY_IN_USE ->
                "create a join token for the ID that the machine already has, with 'rollcall join-token create NAMESPACE --node-id ID', or use an empty credentials directory";
            case IDENTITY_REVOKED -> ENROLL_REVOKED;
            case NO_FREE_NODE_ID ->
                "remove unused nodes on the namespace's Nodes tab, or allow other IDs with 'rollcall join-token create NAMESPACE --node-ids FIRST-LAST'";
            case TOO_MANY_REQUESTS ->
                "no action needed, because clients retry; if the refusals continue, look for a client that renews in a"
                        + " loop";
            case WRONG_MASTER_KEY -> "restart this gateway with the master key with which the namespace was created";
            case UNAVAILABLE -> "retry later; if the error persists, check the overview page for alarms";
        };
    }

    private static String of(ConsoleAudit.RefusalReason reason) {
        return switch (reason) {
            case WRONG_PASSWORD -> "ask the user whether they tried to sign in; if not, investigate the source address";
            case PASSWORD_EXPIRED -> "if the user should have access, reset the password on the Accounts page";
            case TOO_MANY_ATTEMPTS, TOO_BUSY -> "wait for the time shown on the sign-in page";
            case OIDC_REFUSED -> "check the gateway's oidc-* settings; for the cause, read " + GatewayLog.LOCATION;
            case NO_ROLE ->
                "assign a role to one of the user's groups (oidc-roles in the gateway's configuration file) if the user should have access";
            case UNKNOWN_TOKEN -> "if the client should have access, create a new API token on the Tokens page";
            case CROSS_ORIGIN, CSRF_TOKEN_MISMATCH ->
                "reload the console page; if the user did not make this request, find out which website sent it";
            case FORBIDDEN -> "if the user should have access, grant a higher role on the Accounts page";
            case TOO_MANY_ACTIONS ->
                "wait ten minutes; if the user did not make these requests, reset the password on the Accounts page";
            case FAILED -> ""; // The record of the failure has the explanation.
        };
    }
}

package io.rollcall.server.audit;

import io.rollcall.adminui.ConsoleAudit;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.identity.HandshakeFailure;
import java.util.HashMap;
import java.util.Map;

/** What to do about each reason for which callers are refused. */
final class Remedies {
    private static final Map<String, String> BY_REASON = new HashMap<>();

    static {
        for (Refusal reason : Refusal.values()) {
            BY_REASON.put(reason.name(), of(reason));
        }
        for (HandshakeFailure.Reason reason : HandshakeFailure.Reason.values()) {
            BY_REASON.put(reason.name(), of(reason));
        }
        for (ConsoleAudit.Refused reason : ConsoleAudit.Refused.values()) {
            BY_REASON.put(reason.name(), of(reason));
        }
        BY_REASON.put("BAD_MATERIAL", "write files that can be used; those before stay in force until then");
        BY_REASON.put("OBJECTION", "the message says what was expected");
    }

    private Remedies() {}

    /** @param reason as in the audit log; the result is empty for one that is not known */
    static String of(String reason) {
        return BY_REASON.getOrDefault(reason, "");
    }

    private static String of(Refusal reason) {
        return switch (reason) {
            case CERTIFICATE_REQUIRED -> "give the node a certificate that is valid";
            case TOKEN_MISSING -> "have the client send its token: authorization: Bearer …";
            case TOKEN_MALFORMED -> "write the token to its file as it was issued, in one line";
            case TOKEN_EXPIRED -> "issue a token, renew it before it ends, and check the clock of its issuer";
            case TOKEN_FOREIGN ->
                "have the token issued for this node, by the namespace's issuer, with a key of its key set";
            case TOKEN_UNBOUND -> "issue the token for the certificate that the node uses now (cnf.x5t#S256)";
            case CREDENTIAL_WITHDRAWN -> "issue a certificate and a token, if the caller should be a member again";
            case KEYS_UNAVAILABLE -> "see whether the gateway reaches the address of the namespace's key set";
            case METHOD_UNKNOWN -> "use a client that was made for this version of the gateway";
            case NOT_PERMITTED -> "a node may speak for itself alone; use an operator's credentials for other nodes";
            case BAD_FIELD, BAD_MESSAGE -> "correct the request; the message names the field";
            case SESSION_ENDED -> "have the client register with a fresh incarnation";
            case MEMBERS_LIVE -> "stop the members first, or reset with force";
            case EPOCH_PASSED -> "somebody has reset it already; look at the current epoch";
            case TOO_MANY_NODES, TOO_MANY_NODE_IDS, TOO_MUCH_METADATA ->
                "remove nodes that are not needed, or raise the quota";
            case TOO_MANY_CONNECTIONS -> "have each client keep one connection, or raise the limit";
            case TOO_MANY_CALLS, TOO_MUCH_CALL_MEMORY, TOO_MANY_WATCHERS ->
                "see which client leaves its calls open, or raise the quota";
            case TOO_MUCH_UNREAD, REQUEST_BUFFER_FULL ->
                "see which client reads or sends too slowly, or raise the quota";
            case RATE_EXCEEDED -> "have the client wait as long as it is told, or raise the quota";
            case OUT_OF_MEMORY -> "give the JVM more direct memory, or lower the quotas";
            case STORE_UNAVAILABLE, AUDIT_UNAVAILABLE -> "see what the overview says about the gateway's disk";
            case NOT_READY -> "wait, or see what the overview says about the gateway's disk";
            case STANDBY -> "nothing: clients with several targets find the gateway that decides";
            case SHUTTING_DOWN -> "nothing: clients come back by themselves";
            case INTERNAL -> "look for the number in the gateway's log, and report it";
        };
    }

    private static String of(HandshakeFailure.Reason reason) {
        return switch (reason) {
            case CERTIFICATE_MISSING -> "configure the client with its certificate and key";
            case CERTIFICATE_UNREADABLE -> "issue the certificate again; this one is damaged";
            case CERTIFICATE_UNSUPPORTED -> "issue it for a key of the kind ECDSA P-256, P-384 or RSA";
            case CERTIFICATE_PROFILE ->
                "issue it with exactly one SPIFFE ID and the key usage digitalSignature, not for a CA";
            case CERTIFICATE_ORDER -> "put the node's own certificate first in its file";
            case CERTIFICATE_CHAIN_TOO_LONG -> "send only the certificates between the node and its CA";
            case NAMESPACE_UNKNOWN -> "configure the namespace, or correct the name in the certificate";
            case CERTIFICATE_UNTRUSTED -> "add its CA to the namespace's trust bundle, if the node belongs there";
            case CERTIFICATE_EXPIRED -> "renew the certificate";
            case CERTIFICATE_NOT_YET_VALID -> "check the clocks of the issuer and of the gateway";
            case CERTIFICATE_WITHDRAWN -> "issue another, or unblock it, if the node should be a member again";
            case CERTIFICATE_CONSTRAINT -> "have the CA issue what its own certificate allows";
            case CERTIFICATE_WEAK -> "issue it with a longer key and SHA-256 or better";
            case GATEWAY_UNTRUSTED -> "give the client the CA of the gateway's certificate";
            case PEER_ALERT -> "the client's log says what it did not accept";
            case PLAINTEXT -> "have the client use TLS, and proxies pass connections through as they are";
            case PROXY_HEADER -> "have the balancer send it, or correct proxy-protocol-from";
            case MESSAGE_TOO_LARGE -> "send fewer certificates, or raise max-certificate-chain-size";
            case PROTOCOL_VERSION, NO_SHARED_CIPHER -> "update the client's TLS library to TLS 1.2 or later";
            case NO_HTTP2 -> "use a gRPC client; browsers and probes belong on the console's port";
            case TIMEOUT, CLOSED -> "look at the network between, and at port scanners and health checks";
            case OTHER -> "the gateway's log has the details";
        };
    }

    private static String of(ConsoleAudit.Refused reason) {
        return switch (reason) {
            case WRONG_PASSWORD -> "ask the user; if it was nobody you know, see where it came from";
            case TOO_MANY_ATTEMPTS, TOO_BUSY -> "wait; the sign-in page says how long";
            case ISSUER_REFUSED -> "look at the OpenID Connect issuer's log, and at the oidc settings";
            case NO_ROLE -> "give one of the user's groups a role (oidc-roles), if they should get in";
            case UNKNOWN_TOKEN -> "make another API token, if the program still needs one";
            case FOREIGN_ORIGIN, FOREIGN_SESSION ->
                "open the console's page again, and find out which site sent the request";
            case FAILED -> "the gateway's log has the details";
        };
    }
}

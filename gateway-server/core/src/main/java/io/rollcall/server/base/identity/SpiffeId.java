package io.rollcall.server.base.identity;

import static com.google.common.base.Preconditions.checkArgument;

import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.Caller.OperatorCaller;
import io.rollcall.server.base.identity.Caller.ReaderCaller;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A SPIFFE ID (SPIFFE-ID §2) of one of the three forms that the gateway accepts.
 *
 * <pre>
 * spiffe://example.org/ns/alpha/node/3
 * spiffe://example.org/ns/alpha/operator/admin
 * spiffe://example.org/ns/alpha/reader/prometheus
 * </pre>
 *
 * The syntax permits no port, query, fragment, user info, percent-encoding or empty segment. Each identity therefore
 * has exactly one string form, and identities can be compared as strings.
 */
public record SpiffeId(String trustDomain, Caller caller) {
    private static final int MAX_LENGTH = 2048; // SPIFFE-ID §2.3

    // Keep the hyphen last in each character class. In "[.-_]", the hyphen would define a range that includes '/', ':',
    // ';' and '@'.
    private static final Pattern PATTERN =
            Pattern.compile("spiffe://([a-z0-9._-]{1,255})/ns/([a-z0-9-]+)/(node|operator|reader)/([A-Za-z0-9._-]+)");

    /**
     * @throws IllegalArgumentException if the URI is not the SPIFFE ID of a node, an operator or a reader. The message
     *     does not include the URI.
     */
    public static SpiffeId parse(String uri) {
        Matcher matcher = PATTERN.matcher(uri);
        checkArgument(
                uri.length() <= MAX_LENGTH && matcher.matches(),
                "expected spiffe://<trust-domain>/ns/<namespace>/node/<id>, …/operator/<name> or …/reader/<name>");
        String last = matcher.group(4);
        checkArgument(
                !isDotSegment(matcher.group(1)) && !isDotSegment(last),
                "a SPIFFE ID must not contain a '.' or '..' segment");
        NamespaceName namespace = new NamespaceName(matcher.group(2));
        Caller caller = switch (matcher.group(3)) {
            case "node" -> new NodeCaller(namespace, NodeId.parse(last));
            case "operator" -> new OperatorCaller(namespace, last);
            default -> new ReaderCaller(namespace, last);
        };
        return new SpiffeId(matcher.group(1), caller);
    }

    /**
     * Returns a copy of this ID that refers to {@code canonical}, the one instance of the namespace's name that the
     * whole gateway shares. Every gRPC call looks up its namespace in several maps. With the shared instance, those
     * lookups match by reference and do not have to compare strings.
     */
    public SpiffeId withNamespace(NamespaceName canonical) {
        Caller shared = switch (caller) {
            case NodeCaller(var _, var node) -> new NodeCaller(canonical, node);
            case OperatorCaller(var _, var name) -> new OperatorCaller(canonical, name);
            case ReaderCaller(var _, var name) -> new ReaderCaller(canonical, name);
        };
        return new SpiffeId(trustDomain, shared);
    }

    private static boolean isDotSegment(String segment) {
        return segment.equals(".") || segment.equals("..");
    }

    /** Returns the canonical string form. */
    @Override
    public String toString() {
        return "spiffe://" + trustDomain + "/ns/" + caller;
    }
}

package io.rollcall.server.access.expiry;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Summarizes when the certificates, or the tokens, of a namespace's nodes expire. Covers only the nodes that connect to
 * this gateway.
 *
 * @param earliest the earliest expiry time among those nodes, or empty if there are none
 * @param overdue the nodes that have not renewed the credential in time. This includes suspected and failed nodes whose
 *     heartbeats probably stopped because the credential expired.
 */
public record NodeExpiry(
        NamespaceName namespace, CredentialType type, Optional<Instant> earliest, List<NodeId> overdue) {}

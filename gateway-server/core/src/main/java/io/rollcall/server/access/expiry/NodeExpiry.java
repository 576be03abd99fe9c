package io.rollcall.server.access.expiry;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The expiry of one type of credential among the nodes of a namespace that use this gateway.
 *
 * @param earliest empty if no node uses this gateway
 * @param overdue the nodes that have not renewed the credential in time, including the unresponsive nodes whose likely
 *     cause is its expiry
 */
public record NodeExpiry(
        NamespaceName namespace, CredentialType type, Optional<Instant> earliest, List<NodeId> overdue) {}

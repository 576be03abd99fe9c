package io.rollcall.server.api.xds;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.store.audit.Nack;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The status of one namespace's xDS clients.
 *
 * @param streams the number of open streams
 * @param excludedNodes the nodes that were omitted from the endpoints of a service that a client requested. Each node
 *     is mapped to the reason, for example that it registered with a host name instead of an IP address.
 * @param nacks the number of responses that clients have rejected (NACKs) since the gateway started
 * @param lastNack the most recent NACK, if any
 */
public record XdsStatus(int streams, SortedMap<NodeId, String> excludedNodes, long nacks, Optional<Nack> lastNack) {
    /** The status of a namespace that has never had an xDS client. */
    public static final XdsStatus EMPTY = new XdsStatus(0, new TreeMap<>(), 0, Optional.empty());

    public XdsStatus {
        excludedNodes = Collections.unmodifiableSortedMap(new TreeMap<>(excludedNodes));
    }
}

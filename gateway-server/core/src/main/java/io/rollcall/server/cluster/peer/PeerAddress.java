package io.rollcall.server.cluster.peer;

import io.rollcall.net.HostPort;

/**
 * The address and identity of a peer, which is another gateway in the gateway cluster.
 *
 * @param id the SPIFFE ID that the peer's certificate must contain
 * @param gateway the peer's gateway id, which is unique even if gateways share a certificate
 */
public record PeerAddress(HostPort address, String id, String gateway) {}

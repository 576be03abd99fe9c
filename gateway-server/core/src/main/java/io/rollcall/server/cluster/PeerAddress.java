package io.rollcall.server.cluster;

import io.rollcall.net.HostPort;

/**
 * Where another gateway can be asked.
 *
 * @param id the SPIFFE ID that its certificate must have
 */
public record PeerAddress(HostPort address, String id) {}

package io.rollcall.server.base.identity;

/**
 * One session of a node, which lasts from a registration until that registration expires, is removed or is replaced.
 * Leases, leadership and the permission to bootstrap the cluster belong to a session, not to a node id.
 */
public record Session(NodeId node, Incarnation incarnation) {}

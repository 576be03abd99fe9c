package io.rollcall.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The cluster's leader, as reported to the gateway by the cluster's nodes.
 *
 * @param leader the leader, or empty if no leader is known
 * @param term the recorded Raft term, or 0 if there is none. The term is kept when the leader's lease expires.
 * @param conflict present if two different nodes were reported as leader for this term
 * @param age zero if the gateway's state is current, or else the time since the gateway lost contact with etcd
 */
public record Leadership(
        Optional<Node> leader, long term, Optional<LeaderConflict> conflict, Revision revision, Duration age) {}

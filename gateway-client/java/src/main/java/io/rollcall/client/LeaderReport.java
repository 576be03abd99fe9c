package io.rollcall.client;

import java.util.OptionalInt;

/**
 * The gateway's response to a leader report, in which a node states which node leads its cluster.
 *
 * @param accepted whether the gateway recorded the report
 * @param leaderId the id of the recorded leader after the call, or empty if there is none
 * @param term the Raft term that the gateway has recorded, or 0 if there is none
 * @param message if the report was not accepted, the gateway's explanation of why
 */
public record LeaderReport(boolean accepted, OptionalInt leaderId, long term, String message) {}

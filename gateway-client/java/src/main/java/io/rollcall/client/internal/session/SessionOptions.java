package io.rollcall.client.internal.session;

/**
 * What a session declares in each of its registrations, and cannot change.
 *
 * @param hasDisk whether the node keeps its cluster's state, so that the gateway expects it to return (H1)
 * @param isExclusive whether the session waits for an active session of its node, instead of replacing it (S3)
 * @param needsNodeList whether the replies must list the other nodes
 */
public record SessionOptions(boolean hasDisk, boolean isExclusive, boolean needsNodeList) {
    public static final SessionOptions IN_MEMORY = new SessionOptions(false, false, true);
    public static final SessionOptions WITH_DISK = new SessionOptions(true, false, true);
    static final SessionOptions SUPERVISED = new SessionOptions(true, true, false);

    SessionOptions withNodeList(boolean isNeeded) {
        return new SessionOptions(hasDisk, isExclusive, isNeeded);
    }
}

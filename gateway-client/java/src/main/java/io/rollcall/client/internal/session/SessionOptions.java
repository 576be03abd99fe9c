package io.rollcall.client.internal.session;

/**
 * The options that a session sends with each of its registrations. They cannot change during the session.
 *
 * @param hasDisk whether the node stores its cluster's data on disk, so that the gateway expects it to return (H1)
 * @param isExclusive what happens if the same node ID already has an active session. If true, this session waits until
 *     that one has ended (S3). If false, it replaces that one.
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

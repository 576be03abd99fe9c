package io.rollcall.cli.supervisor;

import java.util.regex.Pattern;

/**
 * The cluster that a volume's data belongs to. Each of its two IDs is an empty string until it is known.
 *
 * @param id a random ID that the supervisor assigns. The epoch alone does not identify the cluster, because a
 *     reinstalled gateway counts epochs from 1 again.
 * @param serverId the ID that the server itself, such as etcd, uses for the cluster. It distinguishes clusters that
 *     have the same {@code id}. For example, all clusters that were formed without Rollcall and then adopted share one
 *     fixed {@code id}, and data that was restored from a backup may form a new cluster.
 */
record Cluster(long epoch, String id, String serverId) {
    static final Cluster NONE = new Cluster(0, "", "");

    /**
     * The valid form of {@code id} and {@code serverId}. The IDs must be validated because they are passed to the
     * recipe's scripts, and can come from another node's metadata, which may hold any text.
     */
    static final Pattern ID = Pattern.compile("[\\w.:-]{0,64}");

    boolean contradicts(Cluster other) {
        return differ(id, other.id) || differ(serverId, other.serverId);
    }

    private static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }

    /**
     * Returns a copy with the cluster ID that the server has reported. If {@code serverId} is already known, it is
     * kept.
     */
    Cluster learn(String reportedId) {
        return serverId.isEmpty() ? new Cluster(epoch, id, reportedId) : this;
    }
}

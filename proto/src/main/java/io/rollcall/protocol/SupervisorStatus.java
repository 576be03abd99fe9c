package io.rollcall.protocol;

import io.rollcall.text.Printable;
import java.util.HashMap;
import java.util.Map;

/**
 * The status that the supervisor ({@code rollcall run}) publishes in its node's metadata, for the other members and for
 * operators. A value that does not apply is empty. A node can publish any text, so readers must not trust the values.
 *
 * @param cluster the supervisor's ID for the cluster that the node's data belongs to
 * @param serverCluster the ID that the supervised server, such as etcd, uses for that cluster
 * @param ca the fingerprint of the cluster's CA, or {@value #NO_CA}
 * @param members the node IDs that this node accepts as members, such as {@code 1,2,3}
 * @param role the role in which the running server was started, such as creating the cluster or joining it
 * @param offer the node's entry in the election that decides which member starts first after all servers have stopped.
 *     It includes how recent the node's data is
 * @param waitingFor what the node is waiting for before it starts its server, as a phrase that can follow "waiting for"
 * @param check the reason why the running server's health check keeps failing
 */
public record SupervisorStatus(
        String cluster,
        String serverCluster,
        String ca,
        String members,
        String role,
        String offer,
        String waitingFor,
        String check) {
    /** The start of all metadata keys of the status. */
    public static final String PREFIX = "rollcall.";

    public static final String NO_CA = "none";

    /**
     * The value of {@code waitingFor} while a new node waits for a member to send it the cluster's CA. That is a normal
     * step of joining, and not a fault.
     */
    public static final String CLUSTER_CA = "the cluster's CA";

    public static final String ROLE_KEY = PREFIX + "role";

    /**
     * The metadata key under which a node requests the cluster's CA. The value is a public key, with which a member
     * encrypts the CA for that node. The gateway writes each new request to the audit log.
     */
    public static final String CA_REQUEST_KEY = PREFIX + "ca-request";

    /**
     * The metadata key for the file name of the supervised command, such as {@code etcd}. The supervisor publishes it
     * whether or not the program has a volume.
     */
    public static final String PROGRAM_KEY = PREFIX + "program";

    /**
     * The metadata key that shows how the cluster starts again after all of its servers have stopped. The value is
     * {@value #BY_POSITION} if the recipe has a position command, so that the cluster restarts from the member with the
     * most recent data. Otherwise it is {@value #BY_MAJORITY}: the cluster works again once a majority of its members
     * is running. Programs without a volume omit this key.
     */
    public static final String RECOVERY_KEY = PREFIX + "recovery";

    public static final String BY_MAJORITY = "majority";
    public static final String BY_POSITION = "position";

    /**
     * The metadata key under which a client library publishes why its member is unready. {@link #of} uses this reason
     * as the status's {@code check}, unless the node has also published a failing health check. A lost address takes
     * precedence over such a check, because it is the likely cause.
     */
    public static final String UNREADY_REASON_KEY = PREFIX + "unready-reason";

    /**
     * The start of the reason that a node publishes while its machine lacks its address. Even a node that cannot be
     * unready publishes it. The gateway recognizes the text, so it must not change.
     */
    public static final String ADDRESS_LOST = "this machine no longer has the advertised address ";

    /** Returns whether the node with this metadata reports that its machine has lost its address. */
    public static boolean reportsLostAddress(Map<String, String> metadata) {
        return metadata.getOrDefault(UNREADY_REASON_KEY, "").startsWith(ADDRESS_LOST);
    }

    public static SupervisorStatus of(Map<String, String> metadata) {
        String reason = metadata.getOrDefault(UNREADY_REASON_KEY, "");
        return new SupervisorStatus(
                metadata.getOrDefault(PREFIX + "cluster", ""),
                metadata.getOrDefault(PREFIX + "server-cluster", ""),
                metadata.getOrDefault(PREFIX + "ca", ""),
                metadata.getOrDefault(PREFIX + "members", ""),
                metadata.getOrDefault(ROLE_KEY, ""),
                metadata.getOrDefault(PREFIX + "offer", ""),
                metadata.getOrDefault(PREFIX + "waiting-for", ""),
                reportsLostAddress(metadata) ? reason : metadata.getOrDefault(PREFIX + "check", reason));
    }

    /** Returns whether the running server was started as an existing member, with its own data. */
    public boolean isRestart() {
        return role.equals("restart");
    }

    /** Returns the node's own explanation of why it is not ready, limited in length, or an empty string. */
    public String message() {
        return Printable.line(waitingFor.isEmpty() ? check : "waiting for " + waitingFor, Printable.MAX_MESSAGE_LENGTH);
    }

    /** Returns a copy of the metadata that also holds this status. */
    public Map<String, String> addTo(Map<String, String> metadata) {
        Map<String, String> all = new HashMap<>();
        all.put(PREFIX + "cluster", cluster);
        all.put(PREFIX + "server-cluster", serverCluster);
        all.put(PREFIX + "ca", ca);
        all.put(PREFIX + "members", members);
        all.put(ROLE_KEY, role);
        all.put(PREFIX + "offer", offer);
        all.put(PREFIX + "waiting-for", waitingFor);
        all.put(PREFIX + "check", check);
        all.values().removeIf(String::isEmpty);
        all.putAll(metadata);
        return all;
    }
}

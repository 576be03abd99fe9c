package io.rollcall.server.base.alarm;

import io.rollcall.server.base.identity.NamespaceName;
import java.time.Instant;
import java.util.Optional;

/**
 * A persistent problem that needs the attention of the gateway's operator.
 *
 * @param problem the problem, as one sentence without a final period
 * @param consequence how the problem affects the gateway
 * @param remedy what the operator should do; may name files, but never contains a secret
 * @param since the time at which the alarm was first raised
 */
public record Alarm(Subject subject, String problem, String consequence, String remedy, Instant since) {

    /**
     * Identifies an alarm. At most one alarm is active for each subject. An empty namespace means that the alarm
     * applies to the whole gateway.
     */
    public record Subject(AlarmType type, Optional<NamespaceName> namespace) {
        public static Subject of(AlarmType type) {
            return new Subject(type, Optional.empty());
        }

        public static Subject of(AlarmType type, NamespaceName namespace) {
            return new Subject(type, Optional.of(namespace));
        }
    }

    /**
     * The alarm types. The {@code rollcall_alarm} metric uses the lowercase name of a constant as its {@code type}
     * label. The first paragraph of each constant's comment is published in the documentation, and states the problem
     * and its remedy.
     */
    public enum AlarmType {
        /**
         * The changed configuration file is unusable. Fix the errors that {@code rollcall-gateway check-config} lists.
         */
        CONFIGURATION,
        /**
         * The new server certificate or key is unusable, or nodes would not trust it. Install a valid pair.
         *
         * <p>The previous certificate stays in use.
         */
        CERTIFICATE,
        /**
         * The console-certificate or its key is unusable. Fix the file.
         *
         * <p>Nodes are not affected.
         */
        CONSOLE_CERTIFICATE,
        /**
         * The gateway cannot renew its own certificates. Repair tls-ca and tls-ca-key-file, or make the data directory
         * writable.
         */
        CERTIFICATE_RENEWAL,
        /** One of the gateway's certificates has expired, so new connections fail. Renew it. */
        CERTIFICATE_EXPIRED,
        /** The changed metrics-token-file is unusable. Write at least 32 characters to it. */
        METRICS_TOKEN,
        /** A gateway certificate, a CRL or a file's last valid CA expires soon. Renew it, or rotate the CA. */
        EXPIRES_SOON,
        /** An API token expires soon. Replace it, or for admin.json, run {@code rollcall-gateway reset-admin-token}. */
        API_TOKENS,
        /** Nodes use certificates or tokens that expire soon or have expired. Repair the job that renews them. */
        NODE_CREDENTIALS,
        /** The changed peer-certificate, peer-key-file, peer-ca or peer-crl is unusable. Fix the file. */
        PEERS,
        /**
         * A namespace's trust bundle, CRL or signing keys are unusable or exceed the memory budget. Fix the file, or
         * add memory.
         *
         * <p>The previous valid version stays in use. If there is no such version, the namespace is not served.
         */
        TRUST_POLICY,
        /**
         * The master key is missing or wrong, so nodes cannot enroll or renew at this gateway. Restart it with the
         * right key.
         */
        MASTER_KEY,
        /** The changed tls-ca file is unusable. Fix it. */
        TLS_CA,
        /** A trust bundle or peer-ca contains an expired CA. Renew or remove that CA. */
        CA_EXPIRED,
        /** The gateway serves none of its namespaces. Check the other alarms and the configuration file. */
        NO_NAMESPACE_SERVED,
        /**
         * A namespace's signing keys cannot be fetched. Restore the JWKS URL within jwks-outage-tolerance.
         *
         * <p>After that time, the namespace's tokens are refused.
         */
        TOKEN_KEYS,
        /**
         * The keys that verify the tokens of Kubernetes pods cannot be fetched. Restore access within
         * jwks-outage-tolerance.
         *
         * <p>After that time, the namespace's pods cannot enroll or renew.
         */
        KUBERNETES_KEYS,
        /**
         * A namespace's JWKS has no usable key, or exposes a private or symmetric key. Publish a valid JWKS, and
         * replace any exposed key.
         */
        KEY_SET,
        /**
         * A CRL is outdated or not signed by a trusted CA. Install a current CRL, or remove that of a removed CA.
         *
         * <p>Until then, revocations may be missing.
         */
        REVOCATION_LIST,
        /**
         * The audit log cannot be written, so writes are refused. Free disk space, or repair the disk.
         *
         * <p>In a gateway cluster, writes resume when another gateway takes over.
         */
        AUDIT_LOG,
        /**
         * The audit log was damaged or tampered with. Keep a copy, run {@code rollcall-gateway audit verify}, and
         * restart to clear the alarm.
         */
        AUDIT_BROKEN,
        /**
         * The audit log is full, so records are deleted early. Stop the caller that causes the most events, or raise
         * audit-max-size.
         */
        AUDIT_SHARE,
        /**
         * A namespace's data is damaged. Keep its nodes running, check the disk, and restart the gateway. If the damage
         * remains, restore a backup.
         *
         * <p>The namespace is not served, its health is unknown, and backups fail.
         */
        NAMESPACE_DAMAGED,
        /**
         * A record outside the namespaces is unreadable, so backups fail and a stopped gateway cannot start. If a newer
         * release wrote it, keep the gateways running until you upgrade. Otherwise, restore a backup.
         *
         * <p>A console account is an example of such a record.
         */
        RECORD_DAMAGED,
        /**
         * A client has seen a newer state than the store has. If the store was restored, repeat the lost changes,
         * especially revocations, and check for a second cluster.
         */
        ROLLED_BACK,
        /**
         * etcd was rolled back, so writes are refused. If you restored it, stop all gateways and run
         * {@code rollcall-gateway adopt-restore}.
         */
        ETCD_ROLLED_BACK,
        /**
         * An endpoint leads to a different etcd cluster. Correct etcd-endpoints or DNS before the gateway restarts.
         * After a restore, proceed as for {@code etcd_rolled_back}.
         */
        ETCD_CLUSTER_MISMATCH,
        /**
         * etcd is unreachable or has no quorum, so this gateway's state is stale. Restore the connection or the quorum.
         */
        ETCD_UNREACHABLE,
        /**
         * This gateway's state is stale although etcd responds. Check the CPU and disk load of the gateway and of etcd.
         */
        REPLICA_LAG,
        /**
         * etcd is full, so writes are refused. Compact and defragment etcd, and disarm its NOSPACE alarm.
         *
         * <p>Until then, no gateway can join the gateway cluster.
         */
        ETCD_SPACE,
        /** A bug in this etcd version can cause unnecessary failovers. Upgrade to 3.5.13 or later, or to 3.4.31. */
        ETCD_VERSION,
        /**
         * The gateways do not compact etcd, so it will fill up. Enable etcd's auto-compaction, and set etcd-compact to
         * {@code off}.
         *
         * <p>Either other applications may store keys in the same etcd, or the gateways' etcd user may not compact.
         */
        ETCD_HISTORY,
        /**
         * The gateways disagree on cluster-wide settings. Give all gateways the same values.
         *
         * <p>Until then, each namespace follows the settings of the gateway that owns it.
         */
        SETTINGS_MISMATCH,
        /**
         * A gateway is missing from the gateway cluster. Start it, or keep its audit log and dismiss it on the
         * console's Gateways page.
         *
         * <p>If it crashed or lost its connection, the alarm is raised as soon as its etcd lease expires. If it shut
         * down gracefully, the alarm is raised after ten minutes, and only if a single gateway remains.
         */
        GATEWAY_MISSING,
        /**
         * This gateway cannot reach another gateway. Check firewalls, advertised addresses and peer certificates.
         *
         * <p>Until then, it cannot forward writes and heartbeats to that gateway.
         */
        PEER_UNREACHABLE,
        /**
         * Connections to a gateway's advertised address reach a different gateway. Correct advertise-host,
         * advertise-ports, DNS or NAT.
         */
        PEER_ADDRESS,
        /**
         * This gateway is cut off from the others, so it has given up its namespaces and is not ready. Proceed as for
         * {@code peer_unreachable}.
         */
        STEPPED_DOWN,
        /** This gateway cannot read the others' storage format, so it serves no nodes. Upgrade it. */
        GATEWAY_OUTDATED,
        /**
         * One gateway uses a copy of another's data directory. Stop it, keep its audit log, and restart it with an
         * empty directory.
         *
         * <p>Both gateways have the same ID, and the one that raises this alarm is not ready.
         */
        DUPLICATE_GATEWAY_ID,
        /**
         * File descriptors are exhausted, so new connections wait. Raise the open file limit, or lower max-connections.
         */
        OPEN_FILES,
        /**
         * The memory budget, or a team's part of it, is exhausted. Raise the memory limit or -Xmx, or lower the largest
         * namespaces' quotas.
         *
         * <p>Until then, large namespaces cannot grow.
         */
        MEMORY_BUDGET,
        /**
         * The gateway's connections, or a team's part of them, are nearly used up. Raise max-connections, or lower
         * quota-connections.
         *
         * <p>Until then, large namespaces cannot open more connections.
         */
        CONNECTION_BUDGET,
        /**
         * Two processes with the same node ID keep replacing each other's session. Give each its own ID and
         * credentials.
         */
        DUPLICATE_NODE,
        /**
         * Off-heap memory is exhausted, so some calls fail. Add memory, raise -XX:MaxDirectMemorySize if it is set, or
         * lower quota-connections.
         */
        DIRECT_MEMORY,
        /**
         * The JVM lacks -XX:+ExitOnOutOfMemoryError. Add that option, or start the gateway with rollcall-gateway.
         *
         * <p>Without the option, the JVM might keep running after it has run out of memory.
         */
        JVM_OPTIONS,
        /**
         * A critical thread has died or is hung, so the gateway exits. Restart it, and report the logged stack trace.
         */
        SHARED_THREAD
    }
}

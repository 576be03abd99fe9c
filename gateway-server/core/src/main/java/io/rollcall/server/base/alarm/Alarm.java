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
     * label. The comment on each constant is published in the documentation, and states the problem and its remedy.
     */
    public enum AlarmType {
        /**
         * The changed configuration file is unusable. Fix the errors that {@code rollcall-gateway check-config} lists.
         */
        CONFIGURATION,
        /**
         * The server certificate or key has changed, but the new one is unusable, or nodes would not trust it. The
         * previous certificate stays in use. Install a valid certificate and key.
         */
        CERTIFICATE,
        /** The file in console-certificate or console-key-file is unusable. Nodes are not affected. Fix the file. */
        CONSOLE_CERTIFICATE,
        /**
         * The gateway cannot renew its own certificates. Repair tls-ca and tls-ca-key-file, or make the data directory
         * writable.
         */
        CERTIFICATE_RENEWAL,
        /** One of the gateway's certificates has expired, so new connections fail. Renew it. */
        CERTIFICATE_EXPIRED,
        /** The changed metrics-token-file is unusable. Write a token of at least 32 characters to it. */
        METRICS_TOKEN,
        /**
         * A gateway certificate or a CRL expires soon, or a CA file will soon contain no valid CA. Renew the
         * certificate or CRL, or rotate the CA.
         */
        EXPIRES_SOON,
        /**
         * An API token expires soon. Replace it. If it is the token in admin.json, run
         * {@code rollcall-gateway reset-admin-token}.
         */
        API_TOKENS,
        /** Nodes use certificates or tokens that expire soon or have expired. Repair the job that renews them. */
        NODE_CREDENTIALS,
        /** The changed peer-certificate, peer-key-file, peer-ca or peer-crl is unusable. Fix the file. */
        PEERS,
        /**
         * A namespace's trust bundle, CRL or token signing keys are unusable or exceed the memory budget. The previous
         * valid version stays in use. If there is no such version, the namespace is not served. Fix the file, or add
         * memory.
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
        /** The gateway has namespaces, but serves none of them. Check the other alarms and the configuration file. */
        NO_NAMESPACE_SERVED,
        /**
         * A namespace's signing keys cannot be fetched. Once jwks-outage-tolerance has passed, its tokens are refused.
         * Restore the JWKS URL before then.
         */
        TOKEN_KEYS,
        /**
         * The gateway cannot fetch the keys with which it verifies the tokens of a namespace's Kubernetes pods. Once
         * jwks-outage-tolerance has passed, pods cannot enroll or renew. Restore access to the keys before then.
         */
        KUBERNETES_KEYS,
        /**
         * A namespace's JWKS has no usable key, or exposes a private or symmetric key. Publish a valid JWKS, and
         * replace any exposed key.
         */
        KEY_SET,
        /**
         * A CRL is outdated or not signed by a trusted CA, so revocations may be missing. Install a current CRL. If the
         * CRL's CA was removed from the trust bundle, remove the CRL too.
         */
        REVOCATION_LIST,
        /**
         * The audit log cannot be written, so writes are refused unless another gateway takes over. Free disk space, or
         * repair the disk.
         */
        AUDIT_LOG,
        /**
         * The audit log was damaged or tampered with. Keep a copy, run {@code rollcall-gateway audit verify}, and
         * restart to clear the alarm.
         */
        AUDIT_BROKEN,
        /**
         * Old audit records are deleted before audit-retention has passed, because the audit log lacks space. Find and
         * stop the caller that generates the most events, or raise audit-max-size.
         */
        AUDIT_SHARE,
        /**
         * A namespace's data is damaged, so it is not served, its health is unknown, and backups fail. Keep its nodes
         * running, check the gateway's disk, and restart the gateway. If the damage remains, restore a backup.
         */
        NAMESPACE_DAMAGED,
        /**
         * A stored record that belongs to no namespace, such as a console account, cannot be read. Backups fail, and a
         * gateway that stops cannot start again. If a newer release wrote the record, upgrade to that release, and keep
         * the gateways running until then. In any other case, restore a backup.
         */
        RECORD_DAMAGED,
        /**
         * A client has seen a newer revision or epoch than the store has, so the store may have been restored from an
         * older copy. If so, repeat the changes that were made after that copy, especially revocations. Also check
         * whether the namespace's nodes have formed a second cluster.
         */
        ROLLED_BACK,
        /**
         * etcd has been rolled back to an earlier state, so the gateway refuses writes. If you restored etcd on
         * purpose, stop all gateways and run {@code rollcall-gateway adopt-restore}.
         */
        ETCD_ROLLED_BACK,
        /**
         * An etcd endpoint leads to a different etcd cluster than the one that this gateway has been using. Correct
         * etcd-endpoints or DNS before the gateway restarts. If the cause is a restore of etcd, stop all gateways and
         * run {@code rollcall-gateway adopt-restore}.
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
         * etcd is full, so writes are refused and no gateway can join the gateway cluster. Compact and defragment etcd,
         * and then disarm etcd's NOSPACE alarm.
         */
        ETCD_SPACE,
        /** A bug in this etcd version can cause unnecessary failovers. Upgrade to 3.5.13 or later, or to 3.4.31. */
        ETCD_VERSION,
        /**
         * The gateways do not compact etcd's history, because other applications may store keys in the same etcd, or
         * their etcd user may not compact. Without compaction, etcd runs out of space. Enable etcd's auto-compaction,
         * and set etcd-compact to {@code off}.
         */
        ETCD_HISTORY,
        /**
         * The gateways disagree on settings that must be the same on all of them. Each namespace follows the settings
         * of the gateway that owns it. Give all gateways the same values.
         */
        SETTINGS_MISMATCH,
        /**
         * A gateway is missing from the gateway cluster. If it crashed or lost its connection, the alarm is raised as
         * soon as its etcd lease expires. If it shut down gracefully, the alarm is raised after ten minutes, and only
         * if a single gateway remains. Start the missing gateway again. If it will not return, dismiss it on the
         * console's Gateways page, and keep its audit log.
         */
        GATEWAY_MISSING,
        /**
         * This gateway cannot forward writes and heartbeats to another gateway. Check firewalls, advertised addresses
         * and peer certificates.
         */
        PEER_UNREACHABLE,
        /**
         * Connections to a gateway's advertised address reach a different gateway. Correct advertise-host,
         * advertise-ports, DNS or NAT.
         */
        PEER_ADDRESS,
        /**
         * This gateway cannot communicate with the other gateways, so it has stopped being the owner of its namespaces
         * and is not ready. Check firewalls, advertised addresses and peer certificates.
         */
        STEPPED_DOWN,
        /**
         * The other gateways use a storage format that this gateway cannot read, so it serves no nodes. Upgrade this
         * gateway.
         */
        GATEWAY_OUTDATED,
        /**
         * Two gateways have the same ID, because one uses a copy of the other's data directory. The gateway that raises
         * this alarm is not ready. Stop the gateway that uses the copy, keep its audit log, and restart it with an
         * empty data directory.
         */
        DUPLICATE_GATEWAY_ID,
        /**
         * File descriptors are exhausted, so new connections wait. Raise the open file limit, or lower max-connections.
         */
        OPEN_FILES,
        /**
         * The gateway's memory budget, or the part of it that one team may use, is exhausted, so large namespaces
         * cannot grow. Raise the memory limit or -Xmx, or lower the quotas of the largest namespaces.
         */
        MEMORY_BUDGET,
        /**
         * The gateway's connections, or those that one team may use, are nearly used up, so large namespaces cannot
         * open more. Raise max-connections, or lower quota-connections.
         */
        CONNECTION_BUDGET,
        /**
         * Two processes use the same node ID, and keep replacing each other's session. Give each process its own node
         * ID and credentials.
         */
        DUPLICATE_NODE,
        /**
         * Off-heap memory is exhausted, so some calls fail. Add memory, raise -XX:MaxDirectMemorySize if it is set, or
         * lower quota-connections.
         */
        DIRECT_MEMORY,
        /**
         * The JVM was started without -XX:+ExitOnOutOfMemoryError, so it might keep running after it has run out of
         * memory. Add that option, or start the gateway with rollcall-gateway, which sets it.
         */
        JVM_OPTIONS,
        /**
         * A critical thread has died or is hung, so the gateway exits. Restart it, and report the logged stack trace.
         */
        SHARED_THREAD
    }
}

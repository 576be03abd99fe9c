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
     * label.
     */
    public enum AlarmType {
        /** The changed configuration file is invalid or unreadable. The previous configuration remains active. */
        CONFIGURATION,
        /** The new server certificate is unusable, or would lock out nodes. The previous one remains active. */
        CERTIFICATE,
        /** console-certificate or console-key is invalid or unreadable. Nodes are not affected. */
        CONSOLE_CERTIFICATE,
        /** The gateway cannot renew its own certificates with tls-ca-key. They remain active until they expire. */
        CERTIFICATE_RENEWAL,
        /** tls-certificate, console-certificate, peer-certificate or etcd-certificate has expired. Renew it. */
        CERTIFICATE_EXPIRED,
        /** The changed file of the metrics-token setting cannot be used. The previous token remains valid. */
        METRICS_TOKEN,
        /**
         * One of the gateway's certificates, a CRL, or the last valid CA in a file has less than a tenth of its
         * lifetime left, and less than 30 days. Renew the file that the alarm names.
         */
        EXPIRES_SOON,
        /** An API token has less than a tenth of its lifetime left, and less than 30 days. Replace or remove it. */
        API_TOKENS,
        /**
         * Nodes still use a certificate or token that has less than a tenth of its lifetime left, and less than 30
         * days, or have stopped responding because it expired. Renew their credentials.
         */
        NODE_CREDENTIALS,
        /**
         * The new certificate, key, CA bundle or revocation list for connections between gateways is invalid or
         * unreadable. The previous files remain active.
         */
        PEERS,
        /**
         * A namespace's trust bundle, revocation list or JWKS file is invalid or unreadable. The last valid files
         * remain active. If no valid files were ever loaded, the namespace is not served.
         */
        TRUST_POLICY,
        /**
         * The gateway's master key is missing, or does not decrypt the CAs of some managed namespaces. Their nodes
         * cannot enroll or renew their credentials at this gateway.
         */
        MASTER_KEY,
        /** The changed file of the tls-ca setting cannot be used. Nodes receive the previous CA certificates. */
        TLS_CA,
        /** A namespace's active trust bundle, or peer-ca, contains an expired CA certificate. */
        CA_EXPIRED,
        /** The gateway serves no namespace, because none is configured or none has valid trust files. */
        NO_NAMESPACE_SERVED,
        /**
         * A namespace's signing keys cannot be fetched from its JWKS URL. The last fetched keys remain valid for
         * jwks-outage-tolerance. After that, the namespace's tokens are refused.
         */
        TOKEN_KEYS,
        /**
         * The signing keys for a namespace's Kubernetes rule cannot be fetched. The last fetched keys remain valid for
         * jwks-outage-tolerance. After that, the namespace's pods cannot enroll or renew their credentials.
         */
        KUBERNETES_KEYS,
        /**
         * A namespace's key set (JWKS) has no usable key, or contains a key that should have been kept secret. Tokens
         * signed with the affected keys are refused.
         */
        KEY_SET,
        /**
         * A certificate revocation list of a namespace, or in peer-crl, is out of date or is not signed by a trusted
         * CA. Revocations may be missing.
         */
        REVOCATION_LIST,
        /**
         * The audit log cannot be written. Writes and console actions are refused, while reads and heartbeats continue.
         * In a gateway cluster, other gateways take over this gateway's namespaces.
         */
        AUDIT_LOG,
        /**
         * Part of the audit log is missing or has been modified. Run rollcall-gateway audit verify to find the
         * first affected record.
         */
        AUDIT_BROKEN,
        /**
         * The audit records of a namespace, or of the gateway itself, exceed their equal share of audit-max-size. The
         * oldest of these records are deleted before audit-retention has elapsed.
         */
        AUDIT_SHARE,
        /**
         * A namespace's stored nodes or history cannot be read. The namespace is not served, and backups fail. Restore
         * a backup, or delete the namespace.
         */
        NAMESPACE_DAMAGED,
        /**
         * A client reported a revision or an epoch that the registry never had. The store may have been restored to an
         * earlier state, in which case acknowledged changes were lost.
         */
        ROLLED_BACK,
        /**
         * The data in etcd is older than data that this gateway read earlier, for example because an etcd snapshot was
         * restored. All gateways refuse writes until the restore is adopted.
         */
        ETCD_ROLLED_BACK,
        /**
         * An address in etcd-endpoints belongs to another etcd cluster than the one with which this gateway started.
         * The gateway does not use that address.
         */
        ETCD_CLUSTER_MISMATCH,
        /**
         * This gateway cannot reach etcd, or etcd has no quorum. The gateway reports its state as stale, and refuses
         * all requests if another gateway has newer state.
         */
        ETCD_UNREACHABLE,
        /**
         * etcd responds, but this gateway does not apply changes fast enough to stay current. The effect is the same as
         * for {@code etcd_unreachable}.
         */
        REPLICA_LAG,
        /**
         * The etcd cluster has exceeded its storage quota. Writes are refused and no gateway can join, while reads and
         * heartbeats continue.
         */
        ETCD_SPACE,
        /**
         * The running etcd version has a bug that can revoke unexpired leases and cause unnecessary failovers. Upgrade
         * to etcd 3.4.31, 3.5.13 or later.
         */
        ETCD_VERSION,
        /**
         * The gateways do not compact etcd's history, because etcd also contains keys of other applications. Either set
         * etcd-compact to {@code on}, or enable auto-compaction in etcd and set etcd-compact to {@code off}.
         */
        ETCD_HISTORY,
        /**
         * Gateways in the same gateway cluster have different values for settings that must match. Each namespace uses
         * the settings of the gateway that owns it.
         */
        SETTINGS_MISMATCH,
        /**
         * Another gateway disappeared without a graceful shutdown, or the only other gateway has been stopped for ten
         * minutes. Start that gateway, or dismiss it on the console's Gateways page.
         */
        GATEWAY_MISSING,
        /**
         * Another gateway is unreachable or refuses connections from this gateway. This gateway refuses heartbeats and
         * writes for the namespaces that the other gateway owns.
         */
        PEER_UNREACHABLE,
        /**
         * The address that another gateway advertises leads to a different gateway, or to this one. Calls to that
         * address are refused. Correct advertise-host and advertise-ports on the other gateway.
         */
        PEER_ADDRESS,
        /**
         * This gateway gave up ownership of all its namespaces because it cannot communicate with other gateways. The
         * gateway's readiness probe fails.
         */
        STEPPED_DOWN,
        /**
         * Other gateways write a storage format that this gateway's version cannot read. This gateway must be upgraded
         * before it can serve nodes.
         */
        GATEWAY_OUTDATED,
        /**
         * Another process took this gateway's id while this gateway was paused or disconnected from etcd, because a
         * data directory was copied. This gateway is not ready until that process exits.
         */
        DUPLICATE_GATEWAY_ID,
        /**
         * The process has run out of file descriptors. New connections and file reloads are delayed. Raise the open
         * file limit or lower max-connections.
         */
        OPEN_FILES,
        /**
         * Two processes repeatedly register with the same node id and replace each other's session. Give each process
         * its own node id.
         */
        DUPLICATE_NODE,
        /**
         * Direct (off-heap) memory is exhausted, and calls that need more of it fail. Raise -XX:MaxDirectMemorySize or
         * lower quota-buffered-bytes.
         */
        DIRECT_MEMORY,
        /**
         * The JVM was started without -XX:+ExitOnOutOfMemoryError, so the gateway may not exit promptly when it runs
         * out of memory.
         */
        JVM_OPTIONS,
        /**
         * A critical thread has terminated or is hung. The gateway stops serving and exits with code 1 within a few
         * seconds.
         */
        SHARED_THREAD
    }
}

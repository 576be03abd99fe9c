package io.rollcall.server.base.config;

import java.util.List;

/**
 * The sections that group the settings in {@code --help} and in the documentation. Every setting belongs to exactly one
 * section.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are immutable, and settings do not change after initialization.
public enum SettingGroup {
    GENERAL("General", Setting.DATA_DIR, Setting.STORE, Setting.LOG_LEVEL, Setting.LOG_FORMAT, Setting.DEV),
    LISTENERS(
            "Listeners",
            Setting.HOST,
            Setting.PORT,
            Setting.CONSOLE_PORT,
            Setting.PROXY_PROTOCOL_FROM,
            Setting.PROXY_PROTOCOL_PORTS),
    AUTHENTICATION(
            "TLS and authentication",
            Setting.TLS_CERTIFICATE,
            Setting.TLS_KEY_FILE,
            Setting.TLS_CA,
            Setting.TLS_CA_KEY_FILE,
            Setting.FORCE_TLS_CA,
            Setting.TLS_MIN_VERSION,
            Setting.TRUST_DOMAIN,
            Setting.AUDIENCE,
            Setting.MAX_TOKEN_LIFETIME,
            Setting.JWKS_REFRESH,
            Setting.JWKS_OUTAGE_TOLERANCE),
    ENROLLMENT(
            "Enrollment",
            Setting.MASTER_KEY_FILE,
            Setting.ENROLL_PORT,
            Setting.PUBLIC_ADDRESSES,
            Setting.ENROLL_ADDRESSES),
    FAILURE_DETECTION(
            "Failure detection",
            Setting.HEARTBEAT_INTERVAL,
            Setting.NODE_TIMEOUT,
            Setting.SUSPECT_AFTER,
            Setting.STREAM_GRACE,
            Setting.FAILED_RETENTION,
            Setting.BOOTSTRAP_POLICY),
    QUOTAS("Namespace quotas", Setting.quotas().toArray(Setting<?>[]::new)),
    CONNECTIONS(
            "Connection limits",
            Setting.MAX_CONNECTIONS,
            Setting.MAX_CONNECTION_AGE,
            Setting.HANDSHAKE_TIMEOUT,
            Setting.MAX_CERTIFICATE_CHAIN_SIZE,
            Setting.MAX_HEADER_SIZE,
            Setting.KEEPALIVE_INTERVAL,
            Setting.KEEPALIVE_MIN_TIME),
    CONSOLE(
            "Console",
            Setting.CONSOLE_CERTIFICATE,
            Setting.CONSOLE_KEY_FILE,
            Setting.CONSOLE_URL,
            Setting.CONSOLE_ADMIN_PASSWORD_FILE,
            Setting.ADMIN_TOKEN_SHA256,
            Setting.METRICS_TOKEN_FILE,
            Setting.OIDC_ISSUER,
            Setting.OIDC_CLIENT_ID,
            Setting.OIDC_CLIENT_SECRET_FILE,
            Setting.OIDC_CA,
            Setting.OIDC_SCOPES,
            Setting.OIDC_GROUPS_CLAIM,
            Setting.OIDC_ROLES),
    AUDIT("Audit log", Setting.AUDIT_RETENTION, Setting.AUDIT_MAX_SIZE, Setting.AUDIT_STDOUT),
    ETCD(
            "etcd",
            Setting.ETCD_ENDPOINTS,
            Setting.ETCD_CA,
            Setting.ETCD_CERTIFICATE,
            Setting.ETCD_KEY_FILE,
            Setting.ETCD_LOGIN_FILE,
            Setting.ETCD_PREFIX,
            Setting.ETCD_COMPACT),
    GATEWAY_CLUSTER(
            "Gateway cluster",
            Setting.CLUSTER_LEASE_TTL,
            Setting.CLUSTER_GRACE,
            Setting.PEER_PORT,
            Setting.ADVERTISE_HOST,
            Setting.ADVERTISE_PORTS,
            Setting.PEER_CERTIFICATE,
            Setting.PEER_KEY_FILE,
            Setting.PEER_CA,
            Setting.PEER_CRL);

    private final String title;
    private final List<Setting<?>> settings;

    SettingGroup(String title, Setting<?>... settings) {
        this.title = title;
        this.settings = List.of(settings);
    }

    public String title() {
        return title;
    }

    public List<Setting<?>> settings() {
        return settings;
    }
}

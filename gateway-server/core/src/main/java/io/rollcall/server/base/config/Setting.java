package io.rollcall.server.base.config;

import static com.google.common.base.Preconditions.checkArgument;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import io.rollcall.net.Network;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.base.system.UserPath;
import io.rollcall.text.Durations;
import io.rollcall.text.InputText;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A gateway setting. The setting's name is its key in the configuration file, and the command-line option is the same
 * name prefixed with two dashes. The setting's value is read from {@link Settings}.
 *
 * <p>To add a setting, declare a constant among the others of its {@link SettingGroup}. The configuration file,
 * the command line, {@code --help} and reloading then support the setting automatically.
 *
 * <p>If a setting names a file that holds a secret, end its name in {@code -file}, and read the file with
 * {@code SmallFile.secret} or {@code PemFile.privateKey}.
 *
 * @param <T> the type of the setting's value
 */
public final class Setting<T> {
    /** The suffix of every setting whose value is the path of a secret. No other setting may end with it. */
    static final String SECRET_SUFFIX = "-file";

    private static final String BOOLEAN = "BOOL";
    private static final String DURATION = "DURATION";
    private static final List<String> LOG_LEVELS = List.of("error", "warn", "info", "debug", "trace");
    private static final List<String> PORT_NAMES = List.of("node", "console", "enroll");

    /** All settings. The constructor adds each of the setting constants below to this list. */
    private static final List<Setting<?>> DECLARED = new ArrayList<>();

    /** Parses a value, resolving relative paths against the given directory. */
    @FunctionalInterface
    private interface Parser<T> {
        T parse(String text, Path directory);
    }

    // General

    public static final Setting<Path> DATA_DIR =
            path("data-dir", "./data", "Directory for the embedded store and the audit log.");
    public static final Setting<String> STORE = oneOf(
            "store",
            "sqlite",
            List.of("sqlite", "etcd", "memory"),
            "Storage backend. The 'sqlite' store is kept in data-dir, the 'etcd' store can be shared by several"
                    + " gateways, and the 'memory' store is lost on restart.");
    public static final Setting<String> LOG_LEVEL = new Setting<>(
                    "log-level",
                    "info",
                    (text, _) -> logLevel(text),
                    "Minimum severity of the messages to log. One of: " + String.join(", ", LOG_LEVELS) + ".",
                    "TEXT")
            .withChoices(LOG_LEVELS)
            .reloadable();
    public static final Setting<String> LOG_FORMAT = oneOf(
            "log-format",
            "text",
            List.of("text", "json"),
            "Format of the log on standard error. With json, each line is one JSON object.");
    public static final Setting<Boolean> DEV = flag(
                    "dev",
                    "Accept development CAs, and allow etcd without TLS. Never use it in production. This setting"
                            + " exists only in the file; the option --dev starts a development gateway instead.")
            .reloadable();

    // Listeners

    public static final Setting<String> HOST = new Setting<>(
            "host",
            "localhost",
            (text, _) -> host(text, Host::canonical),
            "Host name or IP address on which all ports listen.",
            "HOST");
    public static final Setting<Integer> PORT =
            port("port", 8090, "Port for gRPC requests from nodes, operators and readers.");
    public static final Setting<Integer> CONSOLE_PORT =
            port("console-port", 8443, "HTTPS port for the web console, its API, metrics and health probes.");
    public static final Setting<List<Network>> PROXY_PROTOCOL_FROM = listOf(
            "proxy-protocol-from",
            "",
            Network::parse,
            "Comma-separated IP addresses or CIDR ranges of load balancers whose connections start with a"
                    + " PROXY protocol header.");
    public static final Setting<List<String>> PROXY_PROTOCOL_PORTS = listOf(
                    "proxy-protocol-ports",
                    "node",
                    port -> oneOf(port, PORT_NAMES),
                    "Comma-separated ports to which proxy-protocol-from applies: node, console and enroll. List a port only if"
                            + " the load balancers add a header to every client connection that they forward to it.")
            .withChoices(PORT_NAMES);

    // TLS and authentication

    public static final Setting<Path> TLS_CERTIFICATE = path(
                    "tls-certificate",
                    null,
                    "PEM file with the gateway's server certificate chain. Not needed if tls-ca-key-file is set.")
            .reloadable();
    public static final Setting<Path> TLS_KEY_FILE = path(
                    "tls-key-file",
                    null,
                    "PEM file with the private key for tls-certificate (PKCS#8, SEC1 or PKCS#1). Not needed if tls-ca-key-file is"
                            + " set.")
            .reloadable();
    public static final Setting<Optional<Path>> TLS_CA = optionalPath(
            "tls-ca",
            "PEM file with the CAs that verify the gateway's certificate. Nodes receive them when they enroll. The"
                    + " file is reloaded when it changes. Required if master-key-file is set.");
    /** The CA key with which the gateway issues its own certificates, or empty if it does not issue them. */
    public static final Setting<Optional<Path>> TLS_CA_KEY_FILE = optionalPath(
            "tls-ca-key-file",
            "PEM file with the private key of the first certificate in tls-ca. With this key, the gateway issues and"
                    + " renews its own tls-certificate and peer-certificate, unless they are set.");

    public static final Setting<Optional<String>> FORCE_TLS_CA = optional(
                    "force-tls-ca",
                    "ID",
                    text -> text,
                    "ID of a CA whose server certificate is used even if that locks out enrolled nodes. The message"
                            + " that refuses the certificate contains the ID.")
            .reloadable();
    public static final Setting<String> TLS_MIN_VERSION = oneOf(
                    "tls-min-version", "1.2", List.of("1.2", "1.3"), "Minimum TLS version accepted on the node port.")
            .clusterWide();
    public static final Setting<String> TRUST_DOMAIN = text(
                    "trust-domain", null, "SPIFFE trust domain of all client certificates.")
            .clusterWide()
            .reloadable();
    public static final Setting<String> AUDIENCE = text(
                    "audience", "rollcall-gateway", "Value that the aud claim of every token must contain.")
            .clusterWide()
            .reloadable();
    public static final Setting<Duration> MAX_TOKEN_LIFETIME = duration(
                    "max-token-lifetime",
                    "1h",
                    "1s",
                    "366d",
                    "Maximum lifetime of a token. A token is refused if its exp claim is more than this long after"
                            + " either its iat claim or the current time.")
            .clusterWide()
            .reloadable();
    public static final Setting<Duration> JWKS_REFRESH = duration(
                    "jwks-refresh",
                    "60s",
                    "1s",
                    "1h",
                    "Interval at which token signing keys are fetched from JWKS URLs.")
            .reloadable();
    public static final Setting<Duration> JWKS_OUTAGE_TOLERANCE = duration(
                    "jwks-outage-tolerance",
                    "1h",
                    "1s",
                    "7d",
                    "How long the last fetched signing keys remain valid while their JWKS URL is unavailable.")
            .clusterWide()
            .reloadable();

    // Enrollment

    /** The key that encrypts the CAs of managed namespaces. If the value is empty, enrollment is disabled. */
    public static final Setting<Optional<Path>> MASTER_KEY_FILE = optionalPath(
            "master-key-file",
            "File with the key that encrypts the CAs of managed namespaces. All gateways need the same key."
                    + " Enrollment is disabled if not set.");

    public static final Setting<Integer> ENROLL_PORT = port(
            "enroll-port",
            JoinToken.DEFAULT_PORT,
            "HTTPS port on which nodes enroll and renew their credentials. Open only if master-key-file is set.");
    public static final Setting<List<PublicAddress>> PUBLIC_ADDRESSES = listOf(
                    "public-addresses",
                    "",
                    PublicAddress::parse,
                    "Comma-separated addresses at which nodes reach the gateways, each as HOST or HOST:PORT. Nodes"
                            + " receive them with their credentials. Required if master-key-file is set.")
            .reloadable();
    public static final Setting<List<PublicAddress>> ENROLL_ADDRESSES = listOf(
                    "enroll-addresses",
                    "",
                    PublicAddress::parse,
                    "Comma-separated addresses of the enrollment port, each as HOST or HOST:PORT. Defaults to the hosts of"
                            + " public-addresses, with enroll-port.")
            .reloadable();

    // Failure detection

    public static final Setting<Duration> HEARTBEAT_INTERVAL = duration(
                    "heartbeat-interval",
                    "30s",
                    "20ms",
                    "1h",
                    "Interval at which nodes send heartbeats. A namespace can override it. If not set, a new managed"
                            + " namespace gets 5s.")
            .clusterWide();
    public static final Setting<Duration> NODE_TIMEOUT = duration(
                    "node-timeout",
                    "300s",
                    "100ms",
                    Durations.format(LeaseTiming.MAX_TIMEOUT),
                    "Time without a heartbeat after which a node's lease expires and the node is marked as failed."
                            + " Must exceed heartbeat-interval. A namespace can override it. If not set, a new managed"
                            + " namespace gets six times heartbeat-interval, but at least 30s.")
            .clusterWide();
    /** If the value is empty, a node is marked as suspected after 2.5 heartbeat intervals. */
    public static final Setting<Optional<Duration>> SUSPECT_AFTER = optional(
                    "suspect-after",
                    DURATION,
                    Durations::parse,
                    "Time without a heartbeat after which a node is suspected. Must not exceed node-timeout. Defaults"
                            + " to 2.5 times heartbeat-interval. Scales with a namespace's own interval.")
            .clusterWide();

    public static final Setting<Duration> STREAM_GRACE = duration(
                    "stream-grace",
                    "2s",
                    "0s",
                    "1h",
                    "Time that a node has to reconnect after its heartbeat stream breaks, before it is suspected.")
            .clusterWide();
    public static final Setting<Duration> FAILED_RETENTION = duration(
                    "failed-retention", "1h", "0s", "30d", "How long a failed node remains listed.")
            .clusterWide();
    public static final Setting<String> BOOTSTRAP_POLICY = oneOf(
                    "bootstrap-policy",
                    "once",
                    List.of("once", "when-empty"),
                    "Whether a cluster bootstraps again only after a reset, or also when no ready member is left. Never use"
                            + " when-empty for a cluster with disks. Only namespaces in the configuration file follow later"
                            + " changes.")
            .reloadable();

    // Namespace quotas

    public static final Setting<Integer> QUOTA_NODES = quota(
            "quota-nodes", "10000", 10_000_000, "Maximum number of live nodes per namespace, across all gateways.");
    public static final Setting<Integer> QUOTA_CONNECTIONS = quota(
            "quota-connections",
            "10000",
            1_000_000,
            "Maximum number of open connections per namespace on each gateway. The limits on watches, calls and"
                    + " their memory are proportional to this value, but never lower than for 1000 connections.");
    public static final Setting<Integer> QUOTA_NODE_IDS = quota(
            "quota-node-ids",
            "100000",
            100_000_000,
            "Maximum number of distinct node ids that a namespace may ever use. The limit exists because the registry"
                    + " keeps a permanent record for every id.");
    public static final Setting<Long> QUOTA_METADATA = size(
                    "quota-metadata",
                    "16MiB",
                    "0B",
                    "4GiB",
                    "Maximum total size of node metadata, capabilities and addresses per namespace, across all"
                            + " gateways.")
            .reloadable();
    public static final Setting<Integer> QUOTA_WRITE_RATE = quota(
            "quota-write-rate", "200", 10_000_000, "Maximum writes per second per namespace, across all gateways.");
    public static final Setting<Integer> QUOTA_READ_RATE = quota(
            "quota-read-rate",
            "500",
            10_000_000,
            "Maximum reads per second per namespace on each gateway. Heartbeats are not counted.");
    public static final Setting<Integer> QUOTA_NODE_WRITE_RATE = quota(
            "quota-node-write-rate",
            "1",
            10_000_000,
            "Maximum writes per second from one node, with bursts of up to 60 seconds' worth.");

    // Connection limits

    public static final Setting<Integer> MAX_CONNECTIONS = number(
            "max-connections",
            "20000",
            1,
            1_000_000,
            "Maximum number of open connections on the node port, across all namespaces. The default is lowered if"
                    + " necessary to fit the open file limit of the process.");
    public static final Setting<Duration> MAX_CONNECTION_AGE = duration(
            "max-connection-age",
            "1h",
            "1s",
            "30d",
            "Time after which a client must reconnect. A random jitter of up to 10 percent is added or subtracted.");
    // The maximum is 10 s, because Netty's TLS handler has a timeout of its own, which grpc-java 1.83 neither sets nor
    // exposes.
    public static final Setting<Duration> HANDSHAKE_TIMEOUT = duration(
            "handshake-timeout",
            "10s",
            "100ms",
            "10s",
            "Maximum time for a TLS handshake on the node port, once it has begun.");
    public static final Setting<Integer> MAX_CERTIFICATE_CHAIN_SIZE = intSize(
            "max-certificate-chain-size",
            "16KiB",
            "16KiB",
            "100KiB",
            "Maximum total size of a client's certificate chain.");
    public static final Setting<Integer> MAX_HEADER_SIZE = intSize(
            "max-header-size",
            "8KiB",
            "5KiB",
            "64KiB",
            "Maximum total size of the headers of one call, including the token.");
    public static final Setting<Duration> KEEPALIVE_INTERVAL =
            // The minimum is ten seconds, because gRPC does not send keepalive pings more often than that.
            duration(
                    "keepalive-interval",
                    "60s",
                    "10s",
                    "1h",
                    "Idle time after which the gateway sends a keepalive ping.");
    public static final Setting<Duration> KEEPALIVE_MIN_TIME = duration(
            "keepalive-min-time",
            "10s",
            "1s",
            "1h",
            "Minimum interval between keepalive pings from a client. Clients that ping more often are"
                    + " disconnected.");

    // Console

    public static final Setting<Optional<Path>> CONSOLE_CERTIFICATE = optionalPath(
                    "console-certificate",
                    "PEM file with a certificate chain for browsers, such as one from a public CA. Only the console"
                            + " port presents it, so nodes are not affected.")
            .reloadable();
    public static final Setting<Optional<Path>> CONSOLE_KEY_FILE = optionalPath(
                    "console-key-file", "PEM file with the private key for console-certificate.")
            .reloadable();
    /** The value is empty if browsers connect directly to the console port. */
    public static final Setting<Optional<URI>> CONSOLE_URL = optional(
            "console-url",
            "URL",
            ConsoleValues::origin,
            "External HTTPS URL of a console behind a proxy, without a path. Used for OIDC redirects, origin checks,"
                    + " and the links and commands that the console shows.");
    /** If the value is empty, the gateway generates a one-time password. */
    public static final Setting<Optional<Path>> CONSOLE_ADMIN_PASSWORD_FILE = optionalPath(
            "console-admin-password-file",
            "File with the initial password of the first console user, admin. Applies only if there are no accounts"
                    + " yet. If not set, the gateway writes a one-time password to data-dir.");
    /**
     * The hash, converted to lowercase, of an API token that the gateway imports as an administrator's token. The value
     * is empty if there is no token to import.
     */
    public static final Setting<Optional<String>> ADMIN_TOKEN_SHA256 = optional(
                    "admin-token-sha256",
                    "HASH",
                    ConsoleValues::sha256,
                    "SHA-256 hash of an API token, in hexadecimal. The gateway imports the token once, as an administrator of"
                            + " all namespaces for 366 days, and removes the token that it imported before.")
            .reloadable();
    /** If this setting is not set, the gateway generates the token for {@code /metrics} in its data directory. */
    public static final Setting<Optional<Path>> METRICS_TOKEN_FILE = optionalPath(
            "metrics-token-file",
            "File with the bearer token for /metrics, which needs at least 32 characters. Changes are reloaded. If"
                    + " not set, the gateway writes a token to data-dir.");
    /** The value is empty if OIDC sign-in is disabled. */
    public static final Setting<Optional<URI>> OIDC_ISSUER = optional(
                    "oidc-issuer",
                    "URL",
                    Setting::issuer,
                    "Issuer URL of an OpenID Connect provider for console sign-in, in addition to local accounts. OIDC"
                            + " is disabled if not set.")
            .clusterWide();

    public static final Setting<String> OIDC_CLIENT_ID =
            text("oidc-client-id", "rollcall", "Client ID of the console at the OIDC provider.");
    /** The value is empty if the console is a public OAuth client, which has no secret. */
    public static final Setting<Optional<Path>> OIDC_CLIENT_SECRET_FILE = optionalPath(
            "oidc-client-secret-file",
            "File with the console's OIDC client secret, which is read at each sign-in. If not set, the console is a"
                    + " public client and relies only on PKCE.");
    /** The value is empty if the OIDC provider's certificate is verified with the JVM's trust store. */
    public static final Setting<Optional<Path>> OIDC_CA = optionalPath(
            "oidc-ca", "PEM file with the CAs that verify the OIDC provider. Defaults to the JVM's trust store.");

    public static final Setting<List<String>> OIDC_SCOPES = new Setting<>(
            "oidc-scopes",
            "profile",
            (text, _) -> ConsoleValues.scopes(text),
            "Comma-separated scopes to request from the OIDC provider, in addition to openid. Some providers send"
                    + " a user's groups only if this list includes groups.",
            "LIST");
    public static final Setting<String> OIDC_GROUPS_CLAIM = text(
                    "oidc-groups-claim",
                    "groups",
                    "Claim in the ID token or userinfo response that lists a user's groups. Use dots for a nested claim, as in"
                            + " realm_access.roles.")
            .clusterWide();
    public static final Setting<List<RoleMapping>> OIDC_ROLES = new Setting<>(
                    "oidc-roles",
                    "",
                    (text, _) -> RoleMapping.parse(text),
                    "Comma-separated mappings from OIDC groups to console roles, each as GROUP=ROLE for all"
                            + " namespaces, GROUP=ROLE:team/TEAM for a team and its namespaces, or"
                            + " GROUP=ROLE:NAMESPACE for a single namespace. Put a group that contains"
                            + " a comma in double quotes.",
                    "LIST")
            .clusterWide();

    // Audit log

    public static final Setting<Duration> AUDIT_RETENTION =
            duration("audit-retention", "30d", "1m", "3660d", "How long to retain audit records.");
    public static final Setting<Long> AUDIT_MAX_SIZE = size(
            "audit-max-size",
            "2GiB",
            "16KiB",
            "4096GiB",
            "Maximum database space for the audit log. When space runs out, the tenants that use more than an equal"
                    + " share lose their oldest records.");
    public static final Setting<Boolean> AUDIT_STDOUT =
            flag("audit-stdout", "Also write each audit record to standard output as a line of JSON.");

    // etcd

    public static final Setting<List<EtcdEndpoint>> ETCD_ENDPOINTS = listOf(
            "etcd-endpoints",
            "",
            EtcdEndpoint::parse,
            "Comma-separated host:port addresses or URLs of the etcd members. A name may have several addresses."
                    + " Required if store is etcd.");
    /** The value is empty if the gateway connects to etcd without TLS. */
    public static final Setting<Optional<Path>> ETCD_CA = optionalPath(
            "etcd-ca",
            "PEM file with the CAs that verify etcd. If not set, the gateway connects without TLS, which is allowed"
                    + " only with dev: true in the configuration file.");
    /** The value is empty if the gateway presents no client certificate to etcd. */
    public static final Setting<Optional<Path>> ETCD_CERTIFICATE =
            optionalPath("etcd-certificate", "PEM file with the gateway's client certificate for etcd.");

    public static final Setting<Optional<Path>> ETCD_KEY_FILE = optionalPath(
            "etcd-key-file", "PEM file with the private key for etcd-certificate (PKCS#8, SEC1 or PKCS#1).");
    /** The value is empty if etcd does not use password authentication. */
    public static final Setting<Optional<Path>> ETCD_LOGIN_FILE =
            optionalPath("etcd-login-file", "File with the user:password for etcd.");

    public static final Setting<String> ETCD_PREFIX = new Setting<>(
            "etcd-prefix",
            "/rollcall/",
            (text, _) -> prefix(text),
            "Prefix of the gateways' keys in etcd. Must end with a slash.",
            "TEXT");
    public static final Setting<String> ETCD_COMPACT = oneOf(
            "etcd-compact",
            "auto",
            List.of("auto", "on", "off"),
            "Whether the gateways compact etcd history that is older than ten minutes. With 'auto', they do so unless"
                    + " etcd contains other keys.");

    // Gateway cluster

    public static final Setting<Duration> CLUSTER_LEASE_TTL = duration(
                    "cluster-lease-ttl",
                    "5s",
                    "2s",
                    "1m",
                    "Lifetime of a gateway's etcd lease, in whole seconds. If a gateway does not renew its lease"
                            + " within this time, other gateways take over its namespaces.")
            .clusterWide();
    /**
     * How much longer than {@code cluster-lease-ttl} a gateway keeps acknowledging heartbeats while etcd is
     * unreachable. If the value is empty, this time is one heartbeat interval, but at most five seconds.
     */
    public static final Setting<Optional<Duration>> CLUSTER_GRACE = optional(
                    "cluster-grace",
                    DURATION,
                    text -> Durations.parse(text, "0s", "1h"),
                    "Additional time, beyond cluster-lease-ttl, for which a gateway keeps acknowledging"
                            + " heartbeats while etcd is unreachable. Defaults to heartbeat-interval, but at most 5s.")
            .clusterWide();

    public static final Setting<Integer> PEER_PORT = port(
            "peer-port",
            8092,
            "Port to which other gateways forward writes and heartbeats for the namespaces that this gateway owns."
                    + " Open only if store is etcd.");
    /**
     * The host at which other gateways reach this gateway. If the value is empty, the gateway uses {@link #HOST}, or
     * detects the machine's own name or address if {@code host} is a wildcard address.
     */
    public static final Setting<Optional<String>> ADVERTISE_HOST = optional(
            "advertise-host",
            "HOST",
            text -> host(text, Host::advertisable),
            "Host name or IP address, without a port, at which other gateways reach this gateway. Defaults to host. If"
                    + " host is a wildcard address, defaults to the machine's host name if that has a domain, and"
                    + " otherwise to the address from which the machine reaches etcd.");

    public static final Setting<AdvertisedPorts> ADVERTISE_PORTS = new Setting<>(
            "advertise-ports",
            "",
            (text, _) -> AdvertisedPorts.parse(list(text, Function.identity())),
            "Ports of advertise-host that NAT forwards to port and peer-port, as in node=18090,peer=18092. Each"
                    + " defaults to the port on which the gateway listens. For the console, set console-url.",
            "LIST");
    public static final Setting<Optional<Path>> PEER_CERTIFICATE = optionalPath(
            "peer-certificate",
            "PEM file with the certificate that this gateway presents to other gateways. Required if store is etcd,"
                    + " unless tls-ca-key-file is set.");
    public static final Setting<Optional<Path>> PEER_KEY_FILE =
            optionalPath("peer-key-file", "PEM file with the private key for peer-certificate.");
    public static final Setting<Optional<Path>> PEER_CA = optionalPath(
            "peer-ca",
            "PEM file with the CAs that verify other gateways. Required if store is etcd. Defaults to tls-ca if the"
                    + " gateway issues both of its own certificates.");
    /** The value is empty if no revocation list is configured for the certificates of other gateways. */
    public static final Setting<Optional<Path>> PEER_CRL =
            optionalPath("peer-crl", "PEM or DER file with the CRLs for peer-ca.");

    private final String name;
    private final @Nullable String defaultValue;
    private final Parser<T> parser;
    private final String help;
    private final String valueLabel;
    private final int index = DECLARED.size();
    /**
     * Whether this setting must have the same value on all gateways. Only {@link #clusterWide} assigns this field,
     * during class initialization.
     */
    private boolean isClusterWide;
    /**
     * Whether a change of this setting takes effect without a restart. Only {@link #reloadable} assigns this field,
     * during class initialization.
     */
    private boolean isReloadable;
    /**
     * A description of the allowed values, for the documentation. Only {@link #withRange} assigns this field, during
     * class initialization.
     */
    private String range = "";

    /** Only {@link #withChoices} assigns this field, during class initialization. */
    private List<String> choices = List.of();

    private Setting(String name, @Nullable String defaultValue, Parser<T> parser, String help, String valueLabel) {

        this.name = name;
        this.defaultValue = defaultValue;
        this.parser = parser;
        this.help = help;
        this.valueLabel = valueLabel;
        DECLARED.add(this);
    }

    /**
     * Marks this setting as one that must have the same value on all gateways in a gateway cluster. With different
     * values, a node's treatment would depend on which gateway it connects to.
     */
    private Setting<T> clusterWide() {
        isClusterWide = true;
        return this;
    }

    /** Marks this setting as one whose changes take effect on reload. Other settings need a restart. */
    private Setting<T> reloadable() {
        isReloadable = true;
        return this;
    }

    private Setting<T> withRange(Object min, Object max) {
        range = min + " to " + max;
        return this;
    }

    /**
     * Returns the allowed values as shown in the documentation, such as {@code 1s to 1h}, or an empty string if the
     * setting has no declared range.
     */
    String range() {
        return range;
    }

    private Setting<T> withChoices(List<String> values) {
        choices = values;
        return this;
    }

    /** Returns the values that a shell offers as completions, or an empty list if the values are not a fixed set. */
    public List<String> choices() {
        return choices;
    }

    boolean isClusterWide() {
        return isClusterWide;
    }

    private static Setting<String> text(String name, @Nullable String defaultValue, String help) {
        return new Setting<>(name, defaultValue, (text, _) -> notEmpty(text), help, "TEXT");
    }

    private static Setting<Path> path(String name, @Nullable String defaultValue, String help) {
        return new Setting<>(name, defaultValue, Setting::path, help, "PATH");
    }

    /** Declares a path setting whose value is empty if it is not set. */
    private static Setting<Optional<Path>> optionalPath(String name, String help) {

        return new Setting<>(
                name,
                "",
                (text, directory) -> text.isEmpty() ? Optional.empty() : Optional.of(path(text, directory)),
                help,
                "PATH");
    }

    private static Setting<Integer> number(String name, String defaultValue, int min, int max, String help) {
        return new Setting<>(name, defaultValue, (text, _) -> number(text, min, max), help, "N").withRange(min, max);
    }

    private static Setting<Integer> port(String name, int defaultPort, String help) {
        return number(name, Integer.toString(defaultPort), 0, 65535, help + " Use 0 to pick a free port.");
    }

    private static Setting<Integer> quota(String name, String defaultValue, int max, String help) {
        return number(name, defaultValue, 1, max, help).reloadable();
    }

    private static Setting<Duration> duration(String name, String defaultValue, String min, String max, String help) {
        return new Setting<>(name, defaultValue, (text, _) -> Durations.parse(text, min, max), help, DURATION)
                .withRange(min, max);
    }

    private static Setting<Long> size(String name, String defaultValue, String min, String max, String help) {
        return new Setting<>(name, defaultValue, (text, _) -> size(text, min, max), help, "SIZE").withRange(min, max);
    }

    private static Setting<Integer> intSize(String name, String defaultValue, String min, String max, String help) {
        return new Setting<>(name, defaultValue, (text, _) -> Math.toIntExact(size(text, min, max)), help, "SIZE")
                .withRange(min, max);
    }

    /** Declares a setting whose value is empty if it is not set. */
    private static <V> Setting<Optional<V>> optional(
            String name, String label, Function<String, V> parser, String help) {
        Parser<Optional<V>> ifSet = (text, _) -> text.isEmpty() ? Optional.empty() : Optional.of(parser.apply(text));
        return new Setting<>(name, "", ifSet, help, label);
    }

    private static <V> Setting<List<V>> listOf(
            String name, String defaultValue, Function<String, V> parser, String help) {
        return new Setting<>(name, defaultValue, (text, _) -> list(text, parser), help, "LIST");
    }

    private static Setting<Boolean> flag(String name, String help) {
        return new Setting<>(name, "false", (text, _) -> flag(text), help, BOOLEAN)
                .withChoices(List.of("true", "false"));
    }

    private static Setting<String> oneOf(String name, String defaultValue, List<String> choices, String help) {
        return new Setting<>(
                        name,
                        defaultValue,
                        (text, _) -> oneOf(text, choices),
                        help + " One of: " + String.join(", ", choices) + ".",
                        "TEXT")
                .withChoices(choices);
    }

    private static <A> List<A> list(String text, Function<String, A> parser) {
        if (text.isEmpty()) {
            return List.of();
        }
        try {
            return Arrays.stream(text.split(",", -1))
                    .map(String::strip)
                    .map(parser)
                    .toList();
        } catch (BadAddressException e) {
            throw new IllegalArgumentException("expected " + e.expected() + ", separated by commas", e);
        }
    }

    private static String prefix(String text) {
        checkArgument(
                text.length() >= 2 && text.endsWith("/"),
                "expected a prefix that ends with a slash, such as /rollcall/");
        return text;
    }

    private static String host(String text, Function<String, String> parser) {
        try {
            return parser.apply(text);
        } catch (BadAddressException e) {
            throw new IllegalArgumentException("expected " + e.expected(), e);
        }
    }

    /**
     * Parses the OIDC issuer URL. Plain HTTP is allowed only for loopback addresses, because an attacker who intercepts
     * unencrypted traffic to the provider could sign in as any user.
     */
    private static URI issuer(String text) {
        String expected = "expected an https URL; http is allowed only for localhost";
        try {
            URI address = new URI(text);
            HttpsHosts.requireVerifiable(address);
            String host = address.getHost();
            boolean isLocal =
                    host != null && Set.of("localhost", "127.0.0.1", "[::1]").contains(host);
            boolean isSafe = "https".equals(address.getScheme()) || (isLocal && "http".equals(address.getScheme()));
            if (host != null && isSafe) {
                return address;
            }
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(expected, e);
        }
        throw new IllegalArgumentException(expected);
    }

    private static Path path(String text, Path directory) {
        return UserPath.in(directory, UserPath.of(notEmpty(text)).toString()).normalize();
    }

    static String notEmpty(String text) {
        checkArgument(!text.isBlank(), "expected a value");
        return text;
    }

    private static Integer number(String text, int min, int max) {
        String expected = "expected a number from " + min + " to " + max;
        try {
            int number = Integer.parseInt(text.replaceAll("(?<=\\d)_(?=\\d)", ""));
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(expected, e);
        }
        throw new IllegalArgumentException(expected);
    }

    /**
     * Converts the value of a command-line option to the syntax of the configuration file.
     *
     * <p>Legacy start scripts give durations without a unit, so a plain number is taken as seconds. The exception is
     * {@code audit-retention}, which always needs a unit. If an operator wrote "90" to mean 90 days, the gateway would
     * otherwise delete all audit records that are older than 90 seconds.
     */
    String fromOption(String text) {
        boolean isSeconds = valueLabel.equals(DURATION) && !equals(AUDIT_RETENTION) && text.matches("[\\d.]+");
        return isSeconds ? text + "s" : text;
    }

    private static Long size(String text, String min, String max) {
        String expected = "expected a size from " + min + " to " + max + ", in B, KiB, MiB or GiB";
        try {
            long size = Sizes.parse(text);
            if (size >= Sizes.parse(min) && size <= Sizes.parse(max)) {
                return size;
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(expected, e);
        }
        throw new IllegalArgumentException(expected);
    }

    static Boolean flag(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw new IllegalArgumentException("expected true or false");
        };
    }

    /** Parses a log level. Also accepts the level names of Python's logging module, which legacy start scripts pass. */
    private static String logLevel(String text) {
        String level = text.toLowerCase(Locale.ROOT);
        return switch (level) {
            case "critical" -> "error";
            case "warning" -> "warn";
            default -> oneOf(level, LOG_LEVELS);
        };
    }

    static String oneOf(String text, List<String> choices) {
        String choice =
                choices.stream().filter(text::equalsIgnoreCase).findFirst().orElse(text);
        checkArgument(choices.contains(choice), "expected one of %s", choices);
        return choice;
    }

    /** Returns all settings in declaration order. */
    public static List<Setting<?>> all() {
        return Collections.unmodifiableList(DECLARED);
    }

    static List<String> names() {
        return DECLARED.stream().<String>map(Setting::name).toList();
    }

    /** Returns the position of this setting in {@link #all}. */
    int index() {
        return index;
    }

    /**
     * Returns the setting's name, which is its key in the configuration file. The command-line option is the same name
     * prefixed with two dashes.
     */
    public String name() {
        return name;
    }

    /** Returns whether the value is the path of a private key, a password or a token. */
    public boolean isSecretFile() {
        return name.endsWith(SECRET_SUFFIX);
    }

    public boolean isQuota() {
        return name.startsWith("quota-");
    }

    /** Returns whether a change takes effect without a restart. */
    boolean isReloadable() {
        return isReloadable;
    }

    /** Returns whether the setting can be given on the command line, and not only in the configuration file. */
    public boolean hasOption() {
        return !equals(DEV);
    }

    /** Returns whether the command-line option may be given without a value. */
    public boolean isFlag() {
        return valueLabel.equals(BOOLEAN);
    }

    /** Returns the placeholder for the value in {@code --help}, such as {@code DURATION}. */
    public String valueLabel() {
        return valueLabel;
    }

    /** Returns the default value in configuration file syntax, or null if the setting is required. */
    public @Nullable String defaultValue() {
        return defaultValue;
    }

    /** Returns the description for {@code --help} and the configuration reference. */
    public String help() {
        return help;
    }

    /**
     * @param directory the directory against which a relative path is resolved
     * @throws IllegalArgumentException if the text is invalid; the message describes the expected format
     */
    T parse(String text, Path directory) {
        return parser.parse(InputText.trim(text), directory);
    }

    @Override
    public String toString() {
        return name;
    }
}

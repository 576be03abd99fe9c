package io.rollcall.server.base.config;

import static io.rollcall.yaml.YamlReader.NAMESPACES;

import io.rollcall.net.Host;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.OpenFiles;
import io.rollcall.server.base.system.Problems;
import io.rollcall.text.Durations;
import io.rollcall.text.NearestName;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Builds a {@link GatewayConfig} from the configuration file and the command line. Command-line options take
 * precedence. Parsing continues after an error, so that all errors are reported together. Each instance is used once,
 * by a single thread.
 */
public final class ConfigReader {
    private final Optional<Path> directory;
    private final ConfigFile file;
    private final Map<String, String> options;
    private final boolean isGenerated;
    private final Problems problems = new Problems();
    /** The values that were parsed successfully. */
    private final Map<Setting<?>, Object> values = new HashMap<>();

    private final Map<NamespaceName, NamespaceSettings> ownSettings = new HashMap<>();

    private ConfigReader(ConfigSource source) {
        this.directory =
                Optional.ofNullable(source.file()).map(Path::toAbsolutePath).map(Path::getParent);
        this.file = source.file() == null ? ConfigFile.none() : ConfigFile.read(source.file());
        this.options = source.options();
        this.isGenerated = source.isGenerated();
    }

    /**
     * @param file the configuration file, or null if there is none
     * @param options the command-line options, keyed by setting name
     * @throws ConfigException if the configuration is invalid; the message lists all errors
     */
    public static GatewayConfig read(@Nullable Path file, Map<String, String> options) {
        return read(new ConfigSource(file, options));
    }

    static GatewayConfig read(ConfigSource source) {
        return new ConfigReader(source).read();
    }

    /**
     * Returns whether the configuration file gives the setting exactly the value {@code text}.
     *
     * @throws ConfigException if the file is not valid YAML
     */
    public static boolean hasValue(Path file, Setting<?> setting, String text) {
        return ConfigFile.read(file).root().path(setting.name()).asString("").equals(text);
    }

    private GatewayConfig read() {
        List<String> knownKeys = new ArrayList<>(Setting.names());
        knownKeys.add(NAMESPACES);
        rejectUnknownKeys(file.root(), "", knownKeys, problems);
        Setting.all().forEach(this::read);
        useIssuedCertificates();
        fitConnectionsToOpenFiles();
        checkConstraints();
        List<NamespaceConfig> namespaces = namespaces();
        ConfigException.throwIfAny(problems);
        return new GatewayConfig(new Settings(values), namespaces, ownSettings, explicitTimeouts(), directory);
    }

    /** Returns the {@link GatewayConfig#explicitTimeouts}. Both timeouts must have been parsed successfully. */
    private NamespaceSettings explicitTimeouts() {
        NamespaceSettings explicit = NamespaceSettings.NONE;
        for (NamespaceKey<Duration> key : List.of(NamespaceKey.HEARTBEAT_INTERVAL, NamespaceKey.NODE_TIMEOUT)) {
            Setting<Duration> setting = key.overridden().orElseThrow();
            if (isSet(setting)) {
                explicit = explicit.with(key, new Settings(values).get(setting));
            }
        }
        return explicit;
    }

    /**
     * Fills in the certificate settings for the certificates that the gateway issues to itself. The gateway writes each
     * such certificate, together with its key, to one file in its data directory. This method sets
     * {@code tls-certificate} or {@code peer-certificate}, and the matching key setting, to that file.
     */
    private void useIssuedCertificates() {
        if (isPresent(Setting.TLS_CA_KEY_FILE) && isEmpty(Setting.TLS_CA)) {
            problems.add("tls-ca: missing (tls-ca-key-file is set, so name the file with that key's CA certificate)");
        }
        if (!(values.get(Setting.DATA_DIR) instanceof Path dataDir)) {
            return;
        }
        if (isIssued(Setting.TLS_CERTIFICATE, Setting.TLS_KEY_FILE)) {
            Path server = dataDir.resolve(GatewayConfig.ISSUED_SERVER_FILE);
            values.putAll(Map.of(Setting.TLS_CERTIFICATE, server, Setting.TLS_KEY_FILE, server));
        }
        if (isOnEtcd() && isIssued(Setting.PEER_CERTIFICATE, Setting.PEER_KEY_FILE)) {
            Optional<Path> peer = Optional.of(dataDir.resolve(GatewayConfig.ISSUED_PEER_FILE));
            values.putAll(Map.of(Setting.PEER_CERTIFICATE, peer, Setting.PEER_KEY_FILE, peer));
            // Any certificate from peer-ca can identify its holder as a gateway, so peer-ca must not be a public CA. If
            // the server certificate comes from elsewhere, tls-ca may contain a public CA. Therefore use tls-ca as the
            // default for peer-ca only if the gateway also issues its own server certificate.
            if (!isSet(Setting.PEER_CA) && isIssued(Setting.TLS_CERTIFICATE, Setting.TLS_KEY_FILE)) {
                values.put(Setting.PEER_CA, values.getOrDefault(Setting.TLS_CA, Optional.empty()));
            }
        }
    }

    private boolean isIssued(Setting<?> certificate, Setting<?> key) {
        return isSet(Setting.TLS_CA_KEY_FILE) && !isSet(certificate) && !isSet(key);
    }

    /** Returns whether the file or the command line gives the setting a value that is not empty. */
    private boolean isSet(Setting<?> setting) {
        return !options.getOrDefault(
                        setting.name(), file.root().path(setting.name()).asString(""))
                .isEmpty();
    }

    /**
     * Lowers the default value of max-connections to fit the open file limit of the process. A value that the user has
     * set is never lowered; if it is too high, the gateway logs a warning at startup.
     */
    private void fitConnectionsToOpenFiles() {
        Setting<Integer> setting = Setting.MAX_CONNECTIONS;
        boolean isDefault = !options.containsKey(setting.name()) && !file.root().has(setting.name());
        long available = OpenFiles.limit() - OpenFiles.RESERVED;
        if (isDefault && available > 0) {
            values.computeIfPresent(setting, (_, defaultValue) -> (int) Math.min((Integer) defaultValue, available));
        }
    }

    /** Checks the rules that a single setting's parser does not enforce, such as constraints between two settings. */
    private void checkConstraints() {
        checkIfParsed(Setting.HEARTBEAT_INTERVAL, Setting.NODE_TIMEOUT, (interval, timeout) -> {
            problems.check(() -> LeaseTiming.of(interval, timeout));
        });
        checkIfParsed(Setting.CONSOLE_ADMIN_PASSWORD_FILE, Setting.DATA_DIR, (password, dataDir) -> {
            if (password.equals(Optional.of(dataDir.resolve("console-admin-password")))) {
                problems.add("console-admin-password-file: " + password.get() + " is reserved for one-time passwords,"
                        + " and the gateway would delete it (use a file outside data-dir)");
            }
        });
        checkPair(Setting.CONSOLE_CERTIFICATE, Setting.CONSOLE_KEY_FILE);
        checkPorts();
        checkEnrollment();
        checkEtcd();
        checkPeers();
        checkAdvertisedAddress();
        checkIfParsed(Setting.SUSPECT_AFTER, Setting.NODE_TIMEOUT, (suspectAfter, timeout) -> {
            if (suspectAfter.filter(after -> after.compareTo(timeout) > 0).isPresent()) {
                problems.add("suspect-after: " + Durations.format(suspectAfter.get())
                        + " (expected: at most node-timeout, which is " + Durations.format(timeout) + ")");
            }
        });
    }

    private void checkPair(Setting<?> certificate, Setting<?> key) {
        if (isSet(certificate) != isSet(key)) {
            problems.add(certificate + ", " + key + ": only one is set (set both or neither)");
        }
    }

    private void checkPorts() {
        Map<Object, Setting<?>> users = new HashMap<>();
        List<Setting<?>> ports = new ArrayList<>(List.of(Setting.PORT, Setting.CONSOLE_PORT));
        if (isOnEtcd()) {
            ports.add(Setting.PEER_PORT);
        }
        if (isPresent(Setting.MASTER_KEY_FILE)) {
            ports.add(Setting.ENROLL_PORT);
        }
        for (Setting<?> setting : ports) {
            Object value = values.get(setting);
            Object port = value instanceof Optional<?> optional ? optional.orElse(null) : value;
            Setting<?> other = port == null || port.equals(0) ? null : users.putIfAbsent(port, setting);
            if (other != null) {
                problems.add(setting + ": " + port + " is also the value of " + other + " (expected: different ports)");
            }
        }
    }

    private void checkEnrollment() {
        if (isPresent(Setting.MASTER_KEY_FILE) && isEmpty(Setting.PUBLIC_ADDRESSES)) {
            problems.add("public-addresses: missing (master-key-file is set, so list the host names at which nodes"
                    + " reach the gateways)");
        }
        if (isPresent(Setting.MASTER_KEY_FILE) && isEmpty(Setting.TLS_CA)) {
            problems.add("tls-ca: missing (master-key-file is set, and nodes that enroll need the gateway's CA)");
        }
    }

    /** Returns whether an optional setting was parsed successfully and has a value. */
    private boolean isPresent(Setting<?> setting) {
        return values.get(setting) instanceof Optional<?> value && value.isPresent();
    }

    /** Returns whether a setting was parsed successfully and has no value. */
    private boolean isEmpty(Setting<?> setting) {
        return values.containsKey(setting) && !isSet(setting);
    }

    private void checkEtcd() {
        if (isOnEtcd() && isEmpty(Setting.ETCD_ENDPOINTS)) {
            problems.add("etcd-endpoints: missing (store is etcd, so list the etcd members as host:port)");
        }
        checkPair(Setting.ETCD_CERTIFICATE, Setting.ETCD_KEY_FILE);
        if (isOnEtcd() && isPresent(Setting.ETCD_CERTIFICATE) && isEmpty(Setting.ETCD_CA)) {
            problems.add("etcd-certificate: has no effect without etcd-ca, which enables TLS (set both or neither)");
        }
        checkIfParsed(Setting.ETCD_ENDPOINTS, Setting.ETCD_CA, (endpoints, ca) -> {
            for (EtcdEndpoint endpoint : endpoints) {
                if (endpoint.scheme().equals("https://") && ca.isEmpty()) {
                    problems.add("etcd-endpoints: " + endpoint
                            + " uses TLS, but etcd-ca is not set (set etcd-ca to the file with etcd's CA)");
                } else if (endpoint.scheme().equals("http://") && ca.isPresent()) {
                    problems.add("etcd-endpoints: " + endpoint
                            + " does not use TLS, but etcd-ca is set (use https://, or remove etcd-ca)");
                }
            }
        });
        checkIfParsed(Setting.DEV, Setting.ETCD_CA, (dev, ca) -> {
            if (ca.isEmpty() && !dev && isOnEtcd()) {
                problems.add("etcd-ca: missing (connecting to etcd without TLS is allowed only with dev: true)");
            }
        });
        if (values.get(Setting.CLUSTER_LEASE_TTL) instanceof Duration lease
                && !lease.equals(lease.truncatedTo(ChronoUnit.SECONDS))) {
            problems.add("cluster-lease-ttl: " + Durations.format(lease) + " (expected: whole seconds)");
        }
    }

    private void checkPeers() {
        checkIfParsed(Setting.PEER_PORT, Setting.STORE, (port, store) -> {
            if (isSet(Setting.PEER_PORT) && !isOnEtcd()) {
                problems.add("peer-port: " + port + " (allowed only if store is etcd, but store is " + store + ")");
            }
        });
    }

    private void checkAdvertisedAddress() {
        checkIfParsed(Setting.ADVERTISE_PORTS, Setting.STORE, (ports, store) -> {
            if (ports.peer().isPresent() && !isOnEtcd()) {
                problems.add(
                        "advertise-ports: has a peer port (allowed only if store is etcd, but store is " + store + ")");
            }
            // Refuse an advertise-host that other gateways cannot reach because this gateway listens only on a loopback
            // address. Allow that combination if advertise-ports has a peer port, because a proxy on this machine may
            // then forward the connections to the loopback address.
            if (ports.peer().isEmpty() && isOnEtcd()) {
                checkIfParsed(Setting.HOST, Setting.ADVERTISE_HOST, (host, advertised) -> {
                    if (Host.isLoopback(host) && advertised.isPresent() && !Host.isLoopback(advertised.get())) {
                        problems.add("advertise-host: other gateways cannot connect to " + advertised.get()
                                + ", because this gateway listens only on " + host + " (set host to 0.0.0.0)");
                    }
                });
            }
        });
    }

    private boolean isOnEtcd() {
        return "etcd".equals(values.get(Setting.STORE));
    }

    /** Runs the check only if both settings were parsed successfully. */
    private <A, B> void checkIfParsed(Setting<A> first, Setting<B> second, BiConsumer<A, B> check) {
        if (values.containsKey(first) && values.containsKey(second)) {
            Settings read = new Settings(values);
            check.accept(read.get(first), read.get(second));
        }
    }

    private List<NamespaceConfig> namespaces() {
        List<NamespaceConfig> found = new ArrayList<>();
        JsonNode tree = file.root().path(NAMESPACES);
        if (isOnEtcd()) {
            if (!tree.isEmpty() && !isGenerated) {
                problems.add(
                        "namespaces: not allowed if store is etcd (move this section to a separate file, and run 'rollcall namespace apply -f FILE')");
            }
            return found;
        }
        // The "namespaces" section may be omitted if master-key-file is set. That setting enables managed namespaces,
        // which are not declared in the configuration file. A gateway that has only managed namespaces therefore has
        // nothing to put in the section.
        if (!tree.isObject() && !(tree.isMissingNode() && isPresent(Setting.MASTER_KEY_FILE))) {
            problems.add("namespaces: missing (expected: a map of namespace names, each with trust-bundle, jwks and"
                    + " issuer; use {} for no namespaces)");
        }
        for (Map.Entry<String, JsonNode> entry : tree.properties()) {
            String prefix = NAMESPACES + "." + entry.getKey() + ".";
            NamespaceReader reader =
                    new NamespaceReader(entry.getKey(), entry.getValue(), prefix, file.directory(), problems);
            if (reader.declaredKind() == NamespaceKind.MANAGED) {
                problems.add(prefix + "managed: not allowed in the gateway's configuration"
                        + " (move this section to a separate file, and run 'rollcall namespace apply -f FILE')");
                continue;
            }
            Optional<NamespaceDocument> own = reader.settings(NamespaceKind.EXTERNAL);
            reader.trust().ifPresent(namespace -> {
                found.add(namespace);
                addSettings(namespace.name(), own.orElseThrow().settings());
            });
        }
        return found;
    }

    private void addSettings(NamespaceName name, NamespaceSettings own) {
        try {
            if (values.keySet().containsAll(NamespaceKey.overriddenSettings())) {
                // Shorten the namespace's timeouts, and not the gateway's. A client with the legacy stubs cannot learn
                // a shorter interval, and relies on the gateway-wide values (T1).
                NamespaceSettings initial = isGenerated ? own.withInitialTimeouts(explicitTimeouts()) : own;
                ownSettings.put(name, initial.completed(NamespaceSettings.NONE, new Settings(values)));
            }
        } catch (IllegalArgumentException e) {
            problems.add(NAMESPACES + "." + name + "." + e.getMessage());
        }
    }

    /**
     * Parses one setting. A relative path in the configuration file is resolved against that file's directory. A
     * relative path on the command line or in a default value is resolved against the working directory.
     */
    private void read(Setting<?> setting) {
        String option = options.get(setting.name());
        JsonNode key = file.root().path(setting.name());
        if (key.isContainer()) {
            problems.add(setting.name() + ": expected a single value, not a list or map; separate several values with"
                    + " commas, and put a value that starts with a bracket in quotes");
            return;
        }
        if (key.isNull() && option == null) {
            problems.add(setting.name() + ": has no value (give one, or remove the line)");
            return;
        }
        if ((setting.equals(Setting.TLS_CERTIFICATE) || setting.equals(Setting.TLS_KEY_FILE))
                && isIssued(Setting.TLS_CERTIFICATE, Setting.TLS_KEY_FILE)) {
            return;
        }
        boolean isInFile = option == null && !key.isMissingNode();
        String text = isInFile ? key.asString("") : option != null ? option : setting.defaultValue();
        if (text == null) {
            problems.add(setting.name() + ": missing (" + setting.help() + ")");
            return;
        }
        try {
            Path directory = isInFile ? file.directory() : Path.of("").toAbsolutePath();
            values.put(setting, setting.parse(isInFile ? text : setting.fromOption(text), directory));
        } catch (IllegalArgumentException e) {
            boolean mayBeSecret = setting.isSecretFile() || setting.equals(Setting.ADMIN_TOKEN_SHA256);
            String shown = mayBeSecret ? "invalid value" : "'" + text + "'";
            problems.add(setting.name() + ": " + shown + " (" + e.getMessage() + ")");
        }
    }

    /** Reports each key of a YAML mapping that is not among the known ones. */
    static void rejectUnknownKeys(JsonNode mapping, String keyPrefix, List<String> known, Problems problems) {
        for (Map.Entry<String, JsonNode> entry : mapping.properties()) {
            if (!known.contains(entry.getKey())) {
                problems.add(keyPrefix + entry.getKey() + ": unknown key" + NearestName.hint(entry.getKey(), known));
            }
        }
    }
}

package io.rollcall.server.base.config;

import io.rollcall.net.Host;
import io.rollcall.net.Network;
import io.rollcall.server.base.identity.NamespaceName;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The complete configuration of a gateway.
 *
 * @param settings the gateway-wide settings
 * @param ownSettings the settings of each namespace in the configuration file
 * @param explicitTimeouts the gateway-wide {@code heartbeat-interval} and {@code node-timeout}, each present only if
 *     the configuration sets it explicitly. A new managed namespace copies the values that are present. For an absent
 *     value, it uses the defaults for managed namespaces, which are shorter than the gateway-wide defaults.
 * @param directory the absolute path of the configuration file's directory, or empty if there is no such file
 */
public record GatewayConfig(
        Settings settings,
        List<NamespaceConfig> namespaces,
        Map<NamespaceName, NamespaceSettings> ownSettings,
        NamespaceSettings explicitTimeouts,
        Optional<Path> directory) {
    /** The names of the files in the data directory that each hold an issued certificate together with its key. */
    public static final String ISSUED_SERVER_FILE = "issued-server.pem";

    public static final String ISSUED_PEER_FILE = "issued-peer.pem";

    public GatewayConfig {
        namespaces = List.copyOf(namespaces);
        ownSettings = Map.copyOf(ownSettings);
    }

    /** Returns the value of a gateway-wide setting. */
    public <T> T get(Setting<T> setting) {
        return settings.get(setting);
    }

    /** Returns the address to show to users: the first of the {@code public-addresses}, or else a local one. */
    public PublicAddress publicAddress() {
        String host = Host.isWildcard(get(Setting.HOST)) ? "localhost" : get(Setting.HOST);
        return get(Setting.PUBLIC_ADDRESSES).stream().findFirst().orElse(new PublicAddress(host, OptionalInt.empty()));
    }

    /** Returns whether the registry is stored in this gateway's data directory. */
    public boolean isEmbedded() {
        return get(Setting.STORE).equals("sqlite");
    }

    /** Returns whether the registry is stored in etcd, where several gateways can share it. */
    public boolean isShared() {
        return get(Setting.STORE).equals("etcd");
    }

    /**
     * Returns whether the gateway issues its own server certificate. If so, {@code tls-certificate} and
     * {@code tls-key-file} both name a file that the gateway writes.
     */
    public boolean issuesServerCertificate() {
        return get(Setting.TLS_CA_KEY_FILE).isPresent()
                && get(Setting.TLS_CERTIFICATE).equals(get(Setting.DATA_DIR).resolve(ISSUED_SERVER_FILE));
    }

    /**
     * Returns whether the gateway issues its own peer certificate. If so, {@code peer-certificate} and
     * {@code peer-key-file} both name a file that the gateway writes.
     */
    public boolean issuesPeerCertificate() {
        return get(Setting.TLS_CA_KEY_FILE).isPresent()
                && get(Setting.PEER_CERTIFICATE)
                        .equals(Optional.of(get(Setting.DATA_DIR).resolve(ISSUED_PEER_FILE)));
    }

    /**
     * Returns the load balancers from which a port accepts PROXY protocol headers.
     *
     * @param port one of the values of {@link Setting#PROXY_PROTOCOL_PORTS}
     */
    public List<Network> balancersOf(String port) {
        return get(Setting.PROXY_PROTOCOL_PORTS).contains(port) ? get(Setting.PROXY_PROTOCOL_FROM) : List.of();
    }

    /** Returns the configured files that hold a private key, a password or a token. */
    public List<Path> secretFiles() {
        return Setting.all().stream()
                .filter(Setting::isSecretFile)
                .<Object>map(this::get)
                .flatMap(value -> value instanceof Optional<?> optional ? optional.stream() : Stream.of(value))
                .map(Path.class::cast)
                .distinct()
                .toList();
    }

    /** Returns the quotas and the bootstrap policy of a namespace that overrides none of them. */
    public Settings namespaceDefaults() {
        return settings.perNamespace();
    }

    /** Returns the rules for validating certificates and tokens. */
    public IdentityConfig identity() {
        return IdentityConfig.from(settings);
    }

    /**
     * Returns a hash of the active value of each setting that must be the same on all gateways, by the setting's name.
     * Each gateway publishes this map in etcd, so that the gateways can detect differences. The map has hashes instead
     * of values to keep it small.
     *
     * <p>Call this method on the configuration that the gateway started with. For a setting that cannot be reloaded,
     * the value from startup is still the active one.
     *
     * @param reloaded the most recently loaded configuration, which supplies the values of reloadable settings
     */
    public Map<String, String> clusterWideSettings(GatewayConfig reloaded) {
        Map<String, String> common = new TreeMap<>();
        for (Setting<?> setting : Setting.all()) {
            if (setting.isClusterWide() || NamespaceKey.overriddenSettings().contains(setting)) {
                String value = String.valueOf((setting.isReloadable() ? reloaded : this).get(setting));
                // Setting a timeout explicitly to its default value is not the same as omitting it: new managed
                // namespaces copy only an explicit value. So hash the two cases differently.
                String origin = isExplicit(setting) ? " (explicit)" : "";
                common.put(setting.name(), Integer.toHexString((value + origin).hashCode()));
            }
        }
        return common;
    }

    private boolean isExplicit(Setting<?> timeout) {
        return explicitTimeouts.toJson().has(timeout.name());
    }

    /**
     * Returns the names of the settings that have a different value in {@code changed} but cannot be applied without a
     * restart.
     */
    public List<String> settingsRequiringRestart(GatewayConfig changed) {
        return Setting.all().stream()
                .filter(setting -> !setting.isReloadable())
                .filter(setting -> !get(setting).equals(changed.get(setting))
                        || isExplicit(setting) != changed.isExplicit(setting))
                .<String>map(Setting::name)
                .toList();
    }
}

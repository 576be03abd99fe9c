package io.rollcall.server.config;

import io.rollcall.server.namespace.NamespaceName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The complete configuration of a gateway.
 *
 * @param settings of the gateway as a whole
 * @param quotas of each namespace
 */
public record GatewayConfig(Settings settings, List<NamespaceConfig> namespaces, Map<NamespaceName, Settings> quotas) {
    public GatewayConfig {
        namespaces = List.copyOf(namespaces);
        quotas = Map.copyOf(quotas);
    }

    /** The value of a setting of the gateway as a whole. */
    public <T> T get(Setting<T> setting) {
        return settings.get(setting);
    }

    /** Whether the registry outlives the process. */
    public boolean isDurable() {
        return !get(Setting.STORE).equals("memory");
    }

    /** Whether the registry is in this gateway's data directory. */
    public boolean isEmbedded() {
        return get(Setting.STORE).equals("sqlite");
    }

    /** Whether the registry is in an etcd that several gateways may share. */
    public boolean isShared() {
        return get(Setting.STORE).equals("etcd");
    }

    /** What certificates and tokens must look like. */
    public IdentityConfig identity() {
        return new IdentityConfig(settings, namespaces);
    }

    /**
     * Returns what gateways on one etcd must have in common, by the setting's name; of namespaces and quotas a hash.
     *
     * @param reloaded what a gateway that started with this one has read last
     */
    public Map<String, String> common(GatewayConfig reloaded) {
        Map<String, String> common = new TreeMap<>();
        for (Setting<?> setting : Setting.all()) {
            if (setting.isCommon()) {
                common.put(setting.name(), String.valueOf((setting.isLive() ? reloaded : this).get(setting)));
            } else if (setting.isQuota()) {
                common.put(setting.name(), reloaded.hash(quotas -> quotas.get(setting)));
            }
        }
        common.put("namespace names", reloaded.hash(quotas -> ""));
        return common;
    }

    /** Returns a hash of the namespaces' names, each with a value of its quotas. */
    private String hash(Function<Settings, ?> value) {
        return Integer.toHexString(quotas.entrySet().stream()
                .map(of -> of.getKey() + " " + value.apply(of.getValue()))
                .sorted()
                .toList()
                .hashCode());
    }

    /** The names of the settings that differ in {@code changed} but take effect only after a restart. */
    public List<String> whatNeedsARestart(GatewayConfig changed) {
        return Setting.all().stream()
                .filter(setting -> !setting.isLive() && !settings.isSame(setting, changed.settings))
                .<String>map(Setting::name)
                .toList();
    }
}

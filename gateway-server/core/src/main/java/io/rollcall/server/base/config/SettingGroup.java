package io.rollcall.server.base.config;

import java.util.List;
import java.util.stream.Stream;

/**
 * The sections that group the settings in {@code --help} and in the documentation. Each constant names only the first
 * setting of its section. The section continues through the settings that {@link Setting} declares after that one, up
 * to the first setting of the next section.
 */
@SuppressWarnings("ImmutableEnumChecker") // Settings do not change after initialization.
public enum SettingGroup {
    GENERAL("General", Setting.DATA_DIR),
    LISTENERS("Listeners", Setting.HOST),
    AUTHENTICATION("TLS and authentication", Setting.TLS_CERTIFICATE),
    ENROLLMENT("Enrollment", Setting.MASTER_KEY_FILE),
    FAILURE_DETECTION("Failure detection", Setting.HEARTBEAT_INTERVAL),
    QUOTAS("Namespace quotas", Setting.QUOTA_NODES),
    CONNECTIONS("Connection limits", Setting.MAX_CONNECTIONS),
    CONSOLE("Console", Setting.CONSOLE_CERTIFICATE),
    AUDIT("Audit log", Setting.AUDIT_RETENTION),
    ETCD("etcd", Setting.ETCD_ENDPOINTS),
    GATEWAY_CLUSTER("Gateway cluster", Setting.CLUSTER_LEASE_TTL);

    private final String title;
    private final Setting<?> first;

    SettingGroup(String title, Setting<?> first) {
        this.title = title;
        this.first = first;
    }

    public String title() {
        return title;
    }

    public List<Setting<?>> settings() {
        int end = Stream.of(values())
                .mapToInt(group -> group.first.index())
                .filter(start -> start > first.index())
                .min()
                .orElse(Setting.all().size());
        return Setting.all().subList(first.index(), end);
    }
}

package io.rollcall.server.config;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * Maps the former names of renamed settings to their current names. A former name is rejected, with an error message
 * that gives the current name.
 */
public final class RenamedSettings {
    private static final Map<String, String> CURRENT_BY_FORMER = Map.ofEntries(
            Map.entry("audit-kept-for", "audit-retention"),
            Map.entry("certificate", "tls-certificate"),
            Map.entry("client-ping-interval", "keepalive-min-time"),
            Map.entry("cluster-lease", "cluster-lease-ttl"),
            Map.entry("key", "tls-key"),
            Map.entry("mesh-credentials", "discovery-credentials"),
            Map.entry("ping-interval", "keepalive-interval"),
            Map.entry("quota-changes", "quota-write-rate"),
            Map.entry("quota-member-changes", "quota-node-write-rate"),
            Map.entry("quota-reads", "quota-read-rate"),
            Map.entry("quota-unread", "quota-buffered-bytes"));

    private static final Map<String, String> REASON_BY_REMOVED =
            Map.of("audit-file-size", "the audit log is now stored in SQLite; audit-max-size limits its size");

    private RenamedSettings() {}

    /** Returns a message suffix that explains why a key or option was removed, or empty if it never existed. */
    static Optional<String> removal(String input) {
        return Optional.ofNullable(REASON_BY_REMOVED.get(input.replaceFirst("^--", "")))
                .map(reason -> "; it was removed, because " + reason);
    }

    /**
     * Returns the name that a setting had before it was renamed. Returns {@code current} if the setting was never
     * renamed.
     */
    public static String originalName(String current) {
        return CURRENT_BY_FORMER.entrySet().stream()
                .filter(rename -> rename.getValue().equals(current))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(current);
    }

    /**
     * Returns the current name of a renamed setting. Returns empty unless {@code input} is a former name whose
     * replacement is in {@code validNames}.
     *
     * @param input a configuration key, a key in a namespace's {@code quotas} section, or a command-line option
     *     including its leading dashes
     * @param validNames the names that are allowed where {@code input} was used. They have leading dashes only if
     *     {@code input} does.
     */
    static Optional<String> replacement(String input, Collection<String> validNames) {
        String dashes = input.startsWith("--") ? "--" : "";
        String name = input.substring(dashes.length());
        return Optional.ofNullable(CURRENT_BY_FORMER.get(name))
                .or(() -> Optional.ofNullable(CURRENT_BY_FORMER.get(Setting.QUOTA_PREFIX + name))
                        .map(quota -> quota.substring(Setting.QUOTA_PREFIX.length())))
                .map(current -> dashes + current)
                .filter(validNames::contains);
    }
}

package io.rollcall.server.app.command;

import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A picocli mixin with the options that {@code restore} and {@code adopt-restore} share. */
final class RestoreOptions {
    @Option(
            names = "--keep-join-tokens",
            description = "Keeps the usable join tokens, which are otherwise revoked and listed. Use it only for a"
                    + " planned move, in which all gateways stopped before the backup or snapshot.")
    private boolean keepsTokens;

    @Option(
            names = "--ignore-master-key",
            description = "Skips the check of the master key. Use it if the original key is lost or was replaced.")
    private boolean ignoresMasterKey;

    /**
     * Returns the filter that applies these options to the restored records.
     *
     * @param config the gateway's configuration, or null if the command line names only a data directory
     */
    EnrollmentRestore filter(@Nullable GatewayConfig config) {
        return new EnrollmentRestore(ignoresMasterKey ? null : config, keepsTokens);
    }
}

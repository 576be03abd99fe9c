package io.rollcall.server.base.reload;

import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.Problems;

/**
 * Refuses a changed configuration if it names credential files that the gateway could not load after a restart (I3).
 * The peer, etcd and OIDC settings take effect only at startup. Without this check, a mistake in them would go
 * unnoticed until the gateway failed to restart.
 *
 * @param startupConfig the configuration that the gateway started with
 */
public record RestartCheck(GatewayConfig startupConfig, CredentialLoader loader) implements Reloadable {
    /**
     * Tests a configuration's credential files by loading them as a starting gateway would. It only reports the
     * problems that it finds, and neither uses the credentials nor opens a connection.
     */
    @FunctionalInterface
    public interface CredentialLoader {
        void load(GatewayConfig config, Problems problems);
    }

    @Override
    public void configure(GatewayConfig changed) {
        if (startupConfig.settingsRequiringRestart(changed).isEmpty()
                && startupConfig.get(Setting.DEV).equals(changed.get(Setting.DEV))) {
            return;
        }
        Problems problems = new Problems();
        loader.load(changed, problems);
        if (!problems.all().isEmpty()) {
            throw new IllegalArgumentException(String.join(". ", problems.all()));
        }
    }
}

package io.rollcall.server;

import io.rollcall.server.auth.trust.PeerTrust;
import io.rollcall.server.cluster.peer.PeerTls;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.console.OidcConfigReader;
import io.rollcall.server.ops.reload.Reloadable;
import io.rollcall.server.store.etcd.EtcdAddress;
import io.rollcall.server.store.etcd.EtcdClient;
import java.io.IOException;
import java.time.Clock;

/**
 * Refuses a changed configuration if the next start could not load the credential files that it names (I3). The peer,
 * etcd and OIDC settings take effect only at startup, so a mistake in them would otherwise go unnoticed until then.
 * This class runs the same code as the startup, discards the results, and opens no connection.
 *
 * @param startupConfig the configuration that the gateway started with
 */
record RestartCheck(GatewayConfig startupConfig, Clock clock) implements Reloadable {
    @Override
    public void configure(GatewayConfig changed) {
        if (startupConfig.settingsRequiringRestart(changed).isEmpty()
                && startupConfig.get(Setting.DEV).equals(changed.get(Setting.DEV))) {
            return;
        }
        try {
            loadCredentials(changed);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private void loadCredentials(GatewayConfig config) throws IOException {
        var unusedOidc = OidcConfigReader.of(config);
        if (config.isShared()) {
            try (EtcdClient etcd = new EtcdClient(EtcdAddress.of(config))) {
                etcd.checkCredentialFiles();
            }
            if (config.get(Setting.PEER_PORT).isPresent()) {
                var unusedId = new PeerTls(config, new PeerTrust(config, clock), clock).id();
            }
        }
    }
}

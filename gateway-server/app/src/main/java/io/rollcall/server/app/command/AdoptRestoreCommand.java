package io.rollcall.server.app.command;

import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "adopt-restore",
        description = {
            "Makes the gateways accept an etcd that was restored from a snapshot.",
            "",
            "Gateways refuse an etcd whose state is older than one that they have already seen, because it lacks"
                    + " acknowledged changes. If you restored etcd on purpose, run this command once, and then restart"
                    + " all gateways. The command assigns a new id to the registry. Nodes that registered after the"
                    + " snapshot register again automatically, and every watcher receives the current state.",
            "",
            "This command is not needed after 'rollcall-gateway restore'."
        },
        exitCodeList = {
            "0:success",
            "1:the command failed; the message states whether to run it again",
            "2:the arguments or the configuration are invalid, or the store is not etcd"
        },
        footer = "  rollcall-gateway adopt-restore --config /etc/rollcall/gateway.yaml")
final class AdoptRestoreCommand extends Subcommand {
    @Mixin
    private ConfigOptions options = new ConfigOptions();

    @Mixin
    private RestoreOptions restore = new RestoreOptions();

    @Override
    void run() throws IOException {
        GatewayConfig config = options.read();
        if (!config.isShared()) {
            throw usageError("store is " + config.get(Setting.STORE) + " (expected: etcd)");
        }
        try (EtcdClient etcd = EtcdRegistry.connect(config)) {
            EnrollmentRestore filter = restore.filter(config);
            String id = new EtcdRegistry(etcd, new EtcdKeys(config.get(Setting.ETCD_PREFIX)))
                    .adopt(new SecureRandom(), Instant.now(), filter);
            out().println("Adopted the restored etcd data as the registry. The new registry id is " + id
                    + "; restart all gateways");
            filter.report().forEach(out()::println);
        }
    }

    @Override
    String failureMessage(String reason) {
        return "Nothing was changed: " + reason;
    }
}

package io.rollcall.server.store.etcd;

import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.sqlite.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;

/** Backs up, restores and adopts a registry that is stored in etcd. No gateway needs to be running. */
public final class EtcdBackupTool {
    private static final int CONNECT_ATTEMPTS = 3;

    private EtcdBackupTool() {}

    /** Copies the registry from etcd to a new file, and returns the number of namespaces. */
    public static int backup(GatewayConfig config, Path to) throws IOException {
        try (EtcdClient etcd = connect(config)) {
            Map<NamespaceName, StoredNamespace> copied = registry(etcd, config).read();
            Backup.write(copied, to, new SecureRandom());
            return copied.size();
        }
    }

    /** Loads a backup into an etcd that has no registry yet. */
    public static void restore(GatewayConfig config, Path from) throws IOException {
        try (EtcdClient etcd = connect(config)) {
            registry(etcd, config).fill(Backup.read(from), new SecureRandom());
        }
    }

    /** Assigns and returns a new registry id, so that gateways accept an etcd that was restored from a snapshot. */
    public static String adopt(GatewayConfig config) throws IOException {
        try (EtcdClient etcd = connect(config)) {
            return registry(etcd, config).adopt(new SecureRandom());
        }
    }

    private static EtcdRegistry registry(EtcdClient etcd, GatewayConfig config) {
        return new EtcdRegistry(etcd, config.get(Setting.ETCD_PREFIX));
    }

    /** Tries a few times if etcd does not respond, but does not wait for etcd as a gateway does. */
    private static EtcdClient connect(GatewayConfig config) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return EtcdClient.open(EtcdAddress.of(config), new EtcdKeys(config.get(Setting.ETCD_PREFIX)));
            } catch (EtcdException e) {
                if (!e.isTemporary() || attempt == CONNECT_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }
}

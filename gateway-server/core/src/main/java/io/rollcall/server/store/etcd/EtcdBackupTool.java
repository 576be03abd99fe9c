package io.rollcall.server.store.etcd;

import io.rollcall.server.config.Arguments;
import io.rollcall.server.config.ConfigException;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.system.UserPath;
import io.rollcall.server.ops.watchdog.Program;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.sqlite.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;

/**
 * A command-line tool for a registry that is stored in etcd. Three scripts run this tool:
 *
 * <ul>
 *   <li>{@code scripts/backup} copies the registry from etcd to a file.
 *   <li>{@code scripts/import} loads such a file into etcd.
 *   <li>{@code scripts/adopt-restore} is run after etcd has been restored from a snapshot. The script gives the
 *       registry a new id, so that gateways can use the restored data.
 * </ul>
 */
public final class EtcdBackupTool {
    private static final int FAILED = 1;
    private static final int BAD_ARGUMENTS = 2;
    private static final int CONNECT_ATTEMPTS = 3;

    private EtcdBackupTool() {}

    /** The operations of this tool, each named after the script that runs it. */
    private enum Task {
        BACKUP("No backup was made: "),
        IMPORT("Nothing was imported: "),
        ADOPT_RESTORE("Nothing was changed: ");

        private final String errorPrefix;

        Task(String errorPrefix) {
            this.errorPrefix = errorPrefix;
        }
    }

    /** @param arguments the script name, the backup file (empty if there is none), and then any gateway options */
    public static void main(String[] arguments) {
        Task task = Task.valueOf(arguments[0].toUpperCase(Locale.ROOT).replace('-', '_'));
        Program.run(
                task.errorPrefix,
                FAILED,
                () -> run(task, arguments[1], Arrays.copyOfRange(arguments, 2, arguments.length)));
    }

    private static void run(Task task, String file, String[] options) throws IOException {
        GatewayConfig config;
        try {
            config = Arguments.parse(options).orElseThrow().read();
        } catch (ConfigException e) {
            Program.exit(task.errorPrefix + e.getMessage(), BAD_ARGUMENTS);
            return;
        }
        if (!config.isShared()) {
            Program.exit(
                    task.errorPrefix + "store is " + config.get(Setting.STORE) + " (expected: etcd)", BAD_ARGUMENTS);
        }
        SecureRandom random = new SecureRandom();
        try (EtcdClient etcd = connect(config)) {
            EtcdRegistry registry = new EtcdRegistry(etcd, config.get(Setting.ETCD_PREFIX));
            switch (task) {
                case BACKUP -> {
                    Path to = UserPath.of(file).toAbsolutePath();
                    Map<NamespaceName, StoredNamespace> copied = registry.read();
                    Backup.write(copied, to, random);
                    System.out.println(
                            to + " now contains a backup of the registry (" + copied.size() + " namespaces)");
                }
                case IMPORT -> {
                    Path from = UserPath.of(file).toAbsolutePath();
                    registry.fill(Backup.read(from), random);
                    System.out.println("Imported the registry from " + from + " into etcd; start the gateways now");
                }
                case ADOPT_RESTORE ->
                    System.out.println("Adopted the restored etcd data as the registry. The new registry id is "
                            + registry.adopt(random) + "; restart all gateways");
            }
        } catch (EtcdRegistry.UnfinishedException e) {
            // The task's prefix would wrongly state that etcd is unchanged.
            Program.exit(String.valueOf(e.getMessage()), FAILED);
        }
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

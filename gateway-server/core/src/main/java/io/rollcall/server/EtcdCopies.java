package io.rollcall.server;

import io.rollcall.server.config.Arguments;
import io.rollcall.server.config.ConfigException;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.UserPath;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.Backup;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.watchdog.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;

/**
 * Copies a registry from etcd to a file and back, and takes a restored etcd into use; {@code scripts/backup}, {@code
 * import} and {@code adopt-restore} start it.
 */
public final class EtcdCopies {
    private static final int FAILED = 1;
    private static final int BAD_ARGUMENTS = 2;

    private EtcdCopies() {}

    /** What can be done; the names are those of the scripts. */
    private enum Task {
        BACKUP("No backup was made: "),
        IMPORT("Nothing was imported: "),
        ADOPT_RESTORE("Nothing was changed: ");

        private final String failed;

        Task(String failed) {
            this.failed = failed;
        }
    }

    /** @param arguments the script's name, a file or an empty text, and options of the gateway */
    public static void main(String[] arguments) {
        Task task = Task.valueOf(arguments[0].toUpperCase(Locale.ROOT).replace('-', '_'));
        Program.run(
                task.failed, FAILED, () -> run(task, arguments[1], Arrays.copyOfRange(arguments, 2, arguments.length)));
    }

    private static void run(Task task, String file, String[] options) throws IOException {
        GatewayConfig config;
        try {
            config = Arguments.parse(options).orElseThrow().read();
        } catch (ConfigException e) {
            Program.end(task.failed + e.getMessage(), BAD_ARGUMENTS);
            return;
        }
        if (!config.isShared()) {
            Program.end(task.failed + "store is " + config.get(Setting.STORE) + " (expected: etcd)", BAD_ARGUMENTS);
        }
        SecureRandom random = new SecureRandom();
        try (EtcdClient etcd = new EtcdClient(Cluster.address(config))) {
            EtcdRegistry registry = new EtcdRegistry(etcd, config.get(Setting.ETCD_PREFIX));
            switch (task) {
                case BACKUP -> {
                    Path to = UserPath.of(file).toAbsolutePath();
                    Map<NamespaceName, StoredNamespace> copied = registry.read();
                    Backup.write(copied, to, random);
                    System.out.println(to + " holds a copy of the registry, " + copied.size() + " namespaces");
                }
                case IMPORT -> {
                    Path from = UserPath.of(file).toAbsolutePath();
                    registry.fill(Backup.read(from), random);
                    System.out.println("etcd has the registry of " + from + "; start the gateways now");
                }
                case ADOPT_RESTORE ->
                    System.out.println(
                            "The registry is " + registry.adopt(random) + " from now on; start all gateways again");
            }
        }
    }
}

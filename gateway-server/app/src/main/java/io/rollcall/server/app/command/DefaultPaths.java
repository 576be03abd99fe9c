package io.rollcall.server.app.command;

import io.rollcall.server.app.init.Installation;
import io.rollcall.server.app.init.MountTable;
import io.rollcall.server.base.system.UserPath;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directories that the commands use unless an option names others.
 *
 * @param configDir the directory that {@code init} writes to
 * @param systemConfigDir the directory whose configuration applies if {@code configDir} has none
 * @param mounts the file systems that hold these directories
 */
record DefaultPaths(Path configDir, Path systemConfigDir, Path dataDir, MountTable mounts) {
    private static final Path SYSTEM_CONFIG_DIR = Path.of("/etc/rollcall");

    static DefaultPaths ofThisProcess() {
        return of(System.getProperty("user.name"), System.getenv(), System.getProperty("user.home"));
    }

    /**
     * Returns the default directories for the given user. Root uses the system directories. For other users, the
     * directories follow the XDG Base Directory Specification.
     */
    static DefaultPaths of(String user, Map<String, String> environment, String accountHome) {
        if (user.equals("root")) {
            return new DefaultPaths(
                    SYSTEM_CONFIG_DIR, SYSTEM_CONFIG_DIR, Path.of("/var/lib/rollcall"), MountTable.OF_THIS_PROCESS);
        }
        Path home = absolutePath(environment.get("HOME"))
                .orElseGet(() -> UserPath.of(accountHome).toAbsolutePath());
        return new DefaultPaths(
                absolutePath(environment.get("XDG_CONFIG_HOME"))
                        .orElse(home.resolve(".config"))
                        .resolve("rollcall"),
                SYSTEM_CONFIG_DIR,
                absolutePath(environment.get("XDG_STATE_HOME"))
                        .orElse(home.resolve(".local/state"))
                        .resolve("rollcall"),
                MountTable.OF_THIS_PROCESS);
    }

    private static Optional<Path> absolutePath(@Nullable String variable) {
        return Optional.ofNullable(variable)
                .filter(text -> text.startsWith("/"))
                .map(UserPath::of);
    }

    /** Returns the default configuration file, or empty if there is none. */
    Optional<Path> configFile() {
        return Stream.of(configDir, systemConfigDir)
                .map(directory -> directory.resolve(Installation.CONFIG))
                .filter(Files::exists)
                .findFirst();
    }
}

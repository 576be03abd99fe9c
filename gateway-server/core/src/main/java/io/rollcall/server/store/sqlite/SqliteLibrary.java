package io.rollcall.server.store.sqlite;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.rollcall.server.base.system.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteJDBCLoader;

/**
 * Loads SQLite's native library explicitly. If the driver loaded the library on the first connection instead, a loading
 * failure would be reported as a corrupt database.
 */
public final class SqliteLibrary {
    /**
     * The system property for the directory in which the driver unpacks the library. The default is
     * {@code java.io.tmpdir}.
     */
    private static final String DIRECTORY = "org.sqlite.tmpdir";

    private static final NativeLibrary LIBRARY = new NativeLibrary(
            "SQLite (sqlite-jdbc)",
            List.of(DIRECTORY, "org.sqlite.lib.path", "org.sqlite.lib.name", "org.sqlite.osinfo.architecture"));

    /**
     * Text that identifies one of the driver's error messages, which is not worth reporting. After all other attempts
     * to load the library have failed, the driver searches {@code java.library.path}. The library is rarely installed
     * there, so the error from that search does not explain why the earlier attempts failed.
     */
    private static final String LAST_RESORT = "java.library.path";

    private static final Logger log = LoggerFactory.getLogger(SqliteLibrary.class);

    private static boolean isLoaded;

    private SqliteLibrary() {}

    /**
     * Loads the library if it is not loaded yet. No temporary files are left behind.
     *
     * @throws IOException if the library cannot be loaded; the message explains why and what to do
     */
    public static synchronized void require() throws IOException {
        if (isLoaded) {
            return;
        }
        try {
            loadFromTempDirectory();
            isLoaded = true;
        } catch (IOException e) {
            throw LIBRARY.failure(e);
        }
    }

    /**
     * Unpacks the library into a temporary directory, loads it, and deletes the directory. The driver would delete its
     * unpacked copy only in a shutdown hook, which does not run when the gateway halts or is killed.
     */
    private static void loadFromTempDirectory() throws IOException {
        String configured = System.getProperty(DIRECTORY);
        Path tempDirectory = configured == null
                ? Files.createTempDirectory("rollcall-sqlite")
                : Files.createTempDirectory(Path.of(configured), "rollcall-sqlite");
        System.setProperty(DIRECTORY, tempDirectory.toString());
        try {
            load();
        } finally {
            System.getProperties().compute(DIRECTORY, (_, _) -> configured);
            delete(tempDirectory);
        }
    }

    private static void load() throws IOException {
        var loader = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(SQLiteJDBCLoader.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        loader.addAppender(logged);
        // Keep the messages of the driver's library loader out of the gateway's log. The loader logs a stack trace for
        // each location that it tries.
        loader.setAdditive(false);
        try {
            SQLiteJDBCLoader.initialize();
        } catch (Exception | LinkageError e) {
            throw new IOException(reason(logged.list, e));
        } finally {
            loader.setAdditive(true);
            loader.detachAppender(logged);
        }
    }

    /** Deletes the unpacked library. A loaded library no longer needs its file, except on Windows. */
    private static void delete(Path directory) {
        try {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            log.warn("{} cannot be deleted ({}); delete it after this process exits", directory, e.toString());
        }
    }

    /** Finds the root cause of a loading failure in the driver's log events, because the exception omits that cause. */
    private static Throwable reason(List<ILoggingEvent> logged, Throwable thrown) {
        return logged.stream()
                .map(ILoggingEvent::getThrowableProxy)
                .filter(ThrowableProxy.class::isInstance)
                .map(proxy -> ((ThrowableProxy) proxy).getThrowable())
                .filter(reason -> !String.valueOf(reason.getMessage()).contains(LAST_RESORT))
                .findFirst()
                .orElse(thrown);
    }
}

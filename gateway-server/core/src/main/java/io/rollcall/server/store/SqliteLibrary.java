package io.rollcall.server.store;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.rollcall.server.config.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteJDBCLoader;

/**
 * Loads SQLite's native library. The driver would load it with the first connection, where a failure would look like a
 * damaged database.
 */
public final class SqliteLibrary {
    /** Where the driver unpacks the library, if not in {@code java.io.tmpdir}. */
    private static final String DIRECTORY = "org.sqlite.tmpdir";

    private static final NativeLibrary LIBRARY = new NativeLibrary(
            "SQLite (sqlite-jdbc)",
            List.of(DIRECTORY, "org.sqlite.lib.path", "org.sqlite.lib.name", "org.sqlite.osinfo.architecture"));

    /** Mentioned in the loader's message for the last location, which is rarely used. */
    private static final String LAST_RESORT = "java.library.path";

    private static final Logger log = LoggerFactory.getLogger(SqliteLibrary.class);

    private static boolean isLoaded;

    private SqliteLibrary() {}

    /**
     * Loads the library unless already loaded, and leaves no file behind.
     *
     * @throws IOException if it cannot be loaded; the message says why and what to do
     */
    public static synchronized void require() throws IOException {
        if (isLoaded) {
            return;
        }
        try {
            loadFromOwnDirectory();
            isLoaded = true;
        } catch (IOException e) {
            throw LIBRARY.failure(e);
        }
    }

    /** The driver deletes its copy only at an exit that runs all shutdown hooks, and the gateway halts or is killed. */
    private static void loadFromOwnDirectory() throws IOException {
        String given = System.getProperty(DIRECTORY);
        Path own = given == null
                ? Files.createTempDirectory("rollcall-sqlite")
                : Files.createTempDirectory(Path.of(given), "rollcall-sqlite");
        System.setProperty(DIRECTORY, own.toString());
        try {
            load();
        } finally {
            System.getProperties().compute(DIRECTORY, (name, value) -> given);
            delete(own);
        }
    }

    private static void load() throws IOException {
        var loader = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(SQLiteJDBCLoader.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        loader.addAppender(logged);
        loader.setAdditive(false); // it logs a stack trace for each location
        try {
            SQLiteJDBCLoader.initialize();
        } catch (Exception | LinkageError e) {
            throw new IOException(reason(logged.list, e));
        } finally {
            loader.setAdditive(true);
            loader.detachAppender(logged);
        }
    }

    /** A loaded library needs its file no longer, except on Windows. */
    private static void delete(Path directory) {
        try {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            log.warn("{} cannot be deleted ({}); delete it when this process has ended", directory, e.toString());
        }
    }

    /** Returns the cause from the loader's log, since its exception does not contain it. */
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

package io.rollcall.server.store.backup;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.rollcall.server.store.sqlite.SqliteLibrary;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A temporary directory for the database of a backup. Only the user who runs this process can access it. The directory
 * is needed because SQLite works only with files, not with streams.
 */
final class TemporaryDirectory implements AutoCloseable {
    private final Path path;

    TemporaryDirectory() throws IOException {
        SqliteLibrary.require(); // reports an unusable temporary directory with a remedy
        path = Files.createTempDirectory("rollcall-backup");
    }

    Path database() {
        return path.resolve(SqliteStore.FILE);
    }

    @Override
    public void close() throws IOException {
        MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
    }
}

package io.rollcall.server.store.sqlite;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;

/**
 * SQL dumps of databases created by earlier builds. Never edit a dump; a format change needs a migration instead.
 */
public final class StoreDumps {
    /**
     * A dump of schema version 1 with two namespaces: "kept" at revision 6 and "other" at revision 1. Test gateways are
     * not configured to serve either of them.
     */
    public static final String UNSERVED = "/store/schema-1.sql";

    /** The registry id that is stored in the {@link #UNSERVED} dump. */
    public static final String REGISTRY_ID = "809d04d2324a2ab8";

    private StoreDumps() {}

    /** Loads the SQL dump in the given classpath resource into a new store in a gateway's data directory. */
    public static void write(String resource, Path directory) throws IOException, SQLException {
        Files.createDirectories(directory);
        try (InputStream dump = StoreDumps.class.getResourceAsStream(resource);
                Connection connection = Sqlite.connect(DatabaseFile.in(directory));
                Statement statement = connection.createStatement()) {
            for (String sql : new String(Objects.requireNonNull(dump, resource).readAllBytes(), StandardCharsets.UTF_8)
                    .split(";\n")) {
                statement.execute(sql);
            }
        }
    }
}

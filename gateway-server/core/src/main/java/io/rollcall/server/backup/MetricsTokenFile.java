package io.rollcall.server.backup;

import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The generated metrics token in a data directory. A file cannot take part in an etcd transaction, so a restore into
 * etcd first stages the token together with the new registry id. The token takes effect only if the registry then has
 * that id.
 */
public final class MetricsTokenFile {
    private final Path file;
    private final Path staged;

    public MetricsTokenFile(Path dataDir) {
        this.file = dataDir.resolve(DataDirectory.METRICS_TOKEN_FILE);
        this.staged = dataDir.resolve(DataDirectory.METRICS_TOKEN_FILE + ".staged");
    }

    Optional<String> read() throws IOException {
        return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
    }

    void write(String token) throws IOException {
        DurableFiles.write(file, (token + "\n").getBytes(StandardCharsets.UTF_8));
    }

    void stage(String registry, String token) throws IOException {
        DurableFiles.write(staged, (registry + " " + token).getBytes(StandardCharsets.UTF_8));
    }

    /** Applies a staged token if its restore has produced the given registry, and discards the token otherwise. */
    public void settleStaged(String registry) throws IOException {
        if (Files.exists(staged)) {
            String text = Files.readString(staged);
            if (text.startsWith(registry + " ")) {
                write(text.substring(registry.length() + 1));
            }
            Files.delete(staged);
        }
    }
}

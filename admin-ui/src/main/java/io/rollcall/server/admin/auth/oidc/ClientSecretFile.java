package io.rollcall.server.admin.auth.oidc;

import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the client secret for each sign-in, so that a replaced secret needs no restart. Thread-safe. */
final class ClientSecretFile implements Supplier<String> {
    private static final Logger log = LoggerFactory.getLogger(ClientSecretFile.class);

    private final Path file;
    private String secret;

    /** @throws IOException if the file cannot be read; the message names the setting */
    ClientSecretFile(Path file) throws IOException {
        this.file = file;
        this.secret = read(file);
    }

    /**
     * Reads the secret from the file. If the file is missing or empty, as it may be while a program replaces it,
     * returns the secret that was last read.
     */
    @Override
    public synchronized String get() {
        try {
            String loaded = read(file);
            if (loaded.isEmpty() && !secret.isEmpty()) {
                throw new IOException(Setting.OIDC_CLIENT_SECRET_FILE + ": " + file + " is empty");
            }
            secret = loaded;
        } catch (IOException e) {
            log.warn("Sign-in continues with the previous secret. Repair {}", e.getMessage());
        }
        return secret;
    }

    private static String read(Path file) throws IOException {
        return SmallFile.secret(Setting.OIDC_CLIENT_SECRET_FILE.name(), file);
    }
}

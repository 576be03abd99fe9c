package io.rollcall.client.internal.enrollment;

import com.google.protobuf.ByteString;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.protocol.RevocationList;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of the namespace's {@link RevocationList} in a credentials directory. The list changes between renewals, so
 * the file is not among those of a renewal. It does not exist until the list has had an entry.
 */
public record RevocationFile(Path directory) {
    static final String NAME = "revoked.txt";

    private static final Logger log = LoggerFactory.getLogger(RevocationFile.class);
    private static final ByteString MATCHES_NO_LIST = ByteString.copyFromUtf8("unreadable");

    public Path path() {
        return directory.resolve(NAME);
    }

    /** @throws CredentialsException if the file exists, but cannot be read */
    public RevocationList read() {
        return Files.exists(path())
                ? RevocationList.parse(new String(CredentialFile.read(path()), StandardCharsets.UTF_8))
                : RevocationList.EMPTY;
    }

    /** Returns the hash for an update check. If the file is unreadable, the hash makes the gateway send its list. */
    ByteString sha256() {
        try {
            return read().sha256();
        } catch (CredentialsException e) {
            log.warn("Fetching the list of revoked keys again: {}", e.getMessage());
            return MATCHES_NO_LIST;
        }
    }

    /** Replaces the list atomically and durably, unless it is unchanged. */
    void store(String text) {
        if (!RevocationList.parse(text).sha256().equals(sha256())) {
            new EnrollmentWriter(directory).replaceFile(NAME, text);
        }
    }
}

package io.rollcall.issuer;

import io.rollcall.file.OtherUserException;
import io.rollcall.file.OwnerGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** A directory in which an issuer keeps keys and credentials, and which no other user may have prepared. */
public record KeyDirectory(Path root) {
    /** @throws IOException if the root, the given path below it, or anything between them is another user's */
    public void requireOwn(Path path) throws IOException {
        try {
            OwnerGuard.check(root, List.of(path));
        } catch (OtherUserException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Creates the root or a directory below it, with its parents. Only the owner can write to them, whatever the umask. */
    public void create(Path directory) throws IOException {
        requireOwn(directory);
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        requireOwn(directory); // Another user may have created it first.
    }
}

package io.rollcall.file;

import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** Thrown if {@link RootGuard#open} refuses to follow a link. */
public final class UnsafeLinkException extends FileSystemException {
    private static final long serialVersionUID = 1L;

    UnsafeLinkException(Path file, Path link) {
        super(
                file.toString(),
                null,
                "root does not follow the link " + link + ", which another user controls; use a relative link to that"
                        + " user's file in the same directory, or run this program as that user");
    }
}

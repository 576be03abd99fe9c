package io.rollcall.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a path for {@link RootGuard} one name at a time, as the kernel does, and records whether a user other than
 * root can influence the result.
 *
 * <p>Each directory is examined before its entries, which avoids a race. If only root can write to the directories that
 * have been examined so far, no other user can replace the next entry after it has been examined.
 */
final class ResolvedPath {
    private static final int MAX_LINKS = 40; // Linux has the same limit.
    private static final int WRITABLE_BY_GROUP_OR_OTHERS = 0022;

    private final Path given;
    private final Path top;
    private Path real;
    private int links;

    /** Whether a user other than root can change some part of the path. */
    private boolean isExposed;

    private @Nullable Entry firstOfOtherUser;
    private @Nullable Path linkOfOtherUser;
    private @Nullable Path unsafeLink;
    private @Nullable IOException failure;

    private record Entry(Path path, int userId, int groupId, int mode, boolean isLink) {
        static Entry read(Path path) throws IOException {
            Map<String, Object> values = Files.readAttributes(path, "unix:uid,gid,mode,isSymbolicLink", NOFOLLOW_LINKS);
            return new Entry(
                    path,
                    (Integer) Objects.requireNonNull(values.get("uid")),
                    (Integer) Objects.requireNonNull(values.get("gid")),
                    (Integer) Objects.requireNonNull(values.get("mode")),
                    Boolean.TRUE.equals(values.get("isSymbolicLink")));
        }
    }

    ResolvedPath(Path path) {
        given = path;
        top = Objects.requireNonNull(path.toAbsolutePath().getRoot());
        real = top;
        walk(path.toAbsolutePath());
    }

    private void walk(Path path) {
        for (Path name : path) {
            real = real.resolve(name).normalize();
            try {
                examine(Entry.read(real));
            } catch (IOException e) {
                // Continue after a missing directory. The caller may create it, and a later ".." can lead back to an
                // existing directory, which must be examined too.
                failure = Objects.requireNonNullElse(failure, e);
            }
        }
    }

    private void examine(Entry entry) throws IOException {
        boolean isRoots = ProcessUser.isRoot(entry.userId());
        if (!isRoots) {
            firstOfOtherUser = Objects.requireNonNullElse(firstOfOtherUser, entry);
            linkOfOtherUser = entry.isLink() ? entry.path() : linkOfOtherUser;
        } else if (linkOfOtherUser != null) {
            // Another user's link has led to a file or directory that root owns. That user could thus make this process
            // read one of root's files, so the link is unsafe. The check in follow() is not enough, because it catches
            // only targets that are absolute or contain "..". In a shared directory such as /tmp, a plain file name can
            // also lead to one of root's files.
            unsafeLink = linkOfOtherUser;
        }
        isExposed |= !isRoots || (!entry.isLink() && (entry.mode() & WRITABLE_BY_GROUP_OR_OTHERS) != 0);
        if (entry.isLink()) {
            follow(entry.path());
        }
    }

    private void follow(Path link) throws IOException {
        if (++links > MAX_LINKS) {
            throw new FileSystemException(given.toString(), null, "Too many levels of symbolic links");
        }
        Path target = Files.readSymbolicLink(link);
        boolean leadsUp = StreamSupport.stream(target.spliterator(), false).anyMatch(name -> name.endsWith(".."));
        if (firstOfOtherUser != null && (target.isAbsolute() || leadsUp)) {
            unsafeLink = link;
        }
        real = target.isAbsolute() ? top : Objects.requireNonNull(link.getParent());
        walk(target);
    }

    boolean exists() {
        return failure == null;
    }

    void requireNoOtherUser() {
        if (firstOfOtherUser != null) {
            throw new OtherUserException(
                    firstOfOtherUser.path(), firstOfOtherUser.userId(), firstOfOtherUser.groupId());
        }
    }

    InputStream open() throws IOException {
        if (!isExposed) {
            // Only root can influence this path, so open it in the ordinary way. That also works for a special name
            // such as /dev/stdin, which only the kernel can resolve.
            return Files.newInputStream(given);
        } else if (unsafeLink != null) {
            throw new UnsafeLinkException(given, unsafeLink);
        } else if (failure != null) {
            throw failure;
        } else if (!Files.isRegularFile(real, NOFOLLOW_LINKS)) {
            throw new FileSystemException(given.toString(), null, "Not a regular file");
        }
        try (DirectoryStream<Path> directory = Files.newDirectoryStream(top)) {
            if (directory instanceof SecureDirectoryStream<Path> secure) {
                return openWithoutLinks(secure, 0);
            }
        }
        if (firstOfOtherUser != null) {
            throw new FileSystemException(
                    given.toString(),
                    null,
                    "root cannot read another user's file safely on this platform; run this program as that user");
        }
        return Files.newInputStream(real, NOFOLLOW_LINKS);
    }

    /**
     * Opens the file one directory at a time, without following links (see openat(2)). This fails if another user has
     * replaced a part of the path with a link since it was examined.
     */
    private InputStream openWithoutLinks(SecureDirectoryStream<Path> directory, int index) throws IOException {
        Path name = real.getName(index);
        if (index == real.getNameCount() - 1) {
            return Channels.newInputStream(directory.newByteChannel(name, Set.of(READ, NOFOLLOW_LINKS)));
        }
        try (SecureDirectoryStream<Path> child = directory.newDirectoryStream(name, NOFOLLOW_LINKS)) {
            return openWithoutLinks(child, index + 1);
        }
    }
}

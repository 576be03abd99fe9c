package io.rollcall.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Keeps a process from writing keys or backups into a directory that another user has prepared. That user could have
 * placed a known secret there, or a link to one of this user's files, or the address of a server of that user's choice.
 *
 * <p>An ordinary user refuses a directory if it, or one of the given entries in it, belongs to a different user other
 * than root. Ancestors and modes do not count. Root applies the stricter rule of {@link RootGuard}. Thread-safe.
 */
public final class OwnerGuard {
    private static final int SET_GROUP_ID = 02000;

    private OwnerGuard() {}

    /**
     * Checks a directory, which need not exist yet. Check it again after creating it, because another user may have
     * been faster.
     *
     * @param files the paths below the directory that the caller uses. The directories and links between count too
     * @throws OtherUserException if the directory or one of the files is another user's
     */
    public static void check(Path directory, Collection<Path> files) {
        RootGuard.check(directory);
        files.forEach(RootGuard::check);
        if (ProcessUser.IS_ROOT || !ProcessUser.HAS_OWNERS) {
            return;
        }
        requireOwn(directory);
        for (Path file : files) {
            for (Path entry = file; entry != null && entry.startsWith(directory); entry = entry.getParent()) {
                requireOwn(entry);
            }
        }
    }

    /** Like {@link #check(Path, Collection)}, for the entries with these names. */
    public static void check(Path directory, String... names) {
        check(directory, Stream.of(names).map(directory::resolve).toList());
    }

    /** Checks a file that the caller is about to write, and its directory. */
    public static void checkOutput(Path file) {
        Path absolute = file.toAbsolutePath();
        check(Objects.requireNonNullElse(absolute.getParent(), absolute), List.of(absolute));
    }

    /** Returns whether a directory has the setgid bit, with which its owner shares it with a group. */
    public static boolean hasSetGroupId(Path directory) {
        try {
            return ProcessUser.HAS_OWNERS && ((Integer) Files.getAttribute(directory, "unix:mode") & SET_GROUP_ID) != 0;
        } catch (IOException missing) {
            return false;
        }
    }

    private static void requireOwn(Path entry) {
        requireOwner(entry, NOFOLLOW_LINKS);
        if (Files.isSymbolicLink(entry)) {
            requireOwner(entry);
        }
    }

    private static void requireOwner(Path entry, LinkOption... options) {
        try {
            Map<String, Object> values = Files.readAttributes(entry, "unix:uid,gid", options);
            int owner = (Integer) Objects.requireNonNull(values.get("uid"));
            if (!ProcessUser.isRoot(owner) && !ProcessUser.owns(entry, owner, options)) {
                throw new OtherUserException(entry, owner, (Integer) Objects.requireNonNull(values.get("gid")));
            }
        } catch (IOException missingOrInaccessible) {
            // The caller either creates the entry itself, or fails with a more specific error when it uses the entry.
        }
    }
}

package io.rollcall.client;

import io.rollcall.file.DurableFiles;
import io.rollcall.file.FileErrors;
import io.rollcall.file.OtherUserException;
import io.rollcall.file.RootGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file that records which cluster a node's storage belongs to, such as {@code epoch=3 state=ready}. Keep the file
 * on the same disk as the storage, so that both are lost together. A {@link ClusterMember} reads and writes the file.
 * Every write is atomic and durable. Only one process may use a file at a time.
 */
public final class EpochFile {
    private static final Pattern FORMAT =
            Pattern.compile("epoch=([1-9][0-9]{0,17}) state=(bootstrapping|joining|ready)\\s*");

    private final Path file;

    /** The node's stage in the recorded epoch. */
    enum State {
        BOOTSTRAPPING,
        JOINING,
        READY
    }

    record Content(long epoch, State state) {}

    private EpochFile(Path file) {
        this.file = file;
    }

    /**
     * Returns the epoch file {@code rollcall-epoch} in the given directory. The file and the directory are created when
     * they are first needed.
     *
     * @throws IllegalStateException if this process runs as root, and another user owns the file or a directory above
     *     it
     */
    public static EpochFile in(Path directory) {
        Path file = directory.toAbsolutePath().resolve("rollcall-epoch");
        RootGuard.check(file);
        return new EpochFile(file);
    }

    /** Returns the absolute path of the file. */
    public Path path() {
        return file;
    }

    /**
     * Returns the recorded epoch, or empty if the node has not created or joined a cluster yet.
     *
     * @throws UncheckedIOException if the file is unreadable or damaged
     */
    public OptionalLong epoch() {
        return read().map(content -> OptionalLong.of(content.epoch())).orElse(OptionalLong.empty());
    }

    /**
     * Returns whether the node has been ready in the recorded epoch, so that its storage must be kept.
     *
     * @throws UncheckedIOException if the file is unreadable or damaged
     */
    public boolean hasBeenReady() {
        return read().filter(content -> content.state() == State.READY).isPresent();
    }

    /**
     * Deletes the file, so that the node counts as new at its next start. Call this method only after the storage
     * itself has been deleted.
     *
     * @throws UncheckedIOException if the file cannot be deleted
     */
    public void delete() {
        try {
            if (Files.deleteIfExists(file)) {
                DurableFiles.forceParentDirectory(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + file + ": " + FileErrors.reason(e), e);
        }
    }

    Optional<Content> read() {
        try {
            Matcher matcher = FORMAT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            if (!matcher.matches()) {
                throw new UncheckedIOException(
                        file + " is damaged (expected: a line such as 'epoch=3 state=ready'); copy the epoch from"
                                + " another member of this node's cluster",
                        new IOException("unexpected content"));
            }
            return Optional.of(new Content(
                    Long.parseLong(matcher.group(1)),
                    State.valueOf(matcher.group(2).toUpperCase(Locale.ROOT))));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + FileErrors.reason(e), e);
        }
    }

    void write(Content content) {
        String line =
                "epoch=" + content.epoch() + " state=" + content.state().name().toLowerCase(Locale.ROOT) + "\n";
        try {
            Files.createDirectories(file.getParent());
            RootGuard.check(file); // Another user may have created the directory first.
            DurableFiles.write(file, line.getBytes(StandardCharsets.UTF_8));
        } catch (OtherUserException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + e.getMessage(), new IOException(e));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + FileErrors.reason(e), e);
        }
    }
}

package io.rollcall.server.base.reload;

import com.google.common.hash.Hashing;
import io.rollcall.server.base.system.OpenFiles;
import io.rollcall.server.base.system.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Detects changed files by polling. This class compares file contents, so it detects a change whether the file is
 * written in place, is replaced by a rename, or is a symbolic link that gets a new target.
 *
 * <p>Each poll is called a check. When a check detects a change, the change is not reported until the next check. This
 * delay gives the other process time to finish writing the file.
 *
 * <p>Used by one thread at a time.
 */
public final class FileWatch {
    /**
     * The number of consecutive checks that hash a file's content after the file's attributes change. Later checks
     * compare only the attributes. The repeated hashing is needed because timestamps may be too coarse to reveal two
     * writes in quick succession.
     */
    private static final int CHECKS_BEFORE_TRUSTING_ATTRIBUTES = 5;

    /**
     * The attributes and content hash of one file. {@code checks} counts how often the file has been hashed since its
     * attributes last changed.
     */
    private record FileState(String attributes, String content, int checks) {}

    private final List<Path> files;
    private List<FileState> seen;
    private List<String> loadedContents;
    private boolean isChanging;

    private FileWatch(List<Path> files) {
        this.files = List.copyOf(files);
        this.seen = files.stream().map(FileWatch::read).toList();
        this.loadedContents = List.of();
    }

    /** Returns a watch that treats the current content of the files as already loaded. */
    public static FileWatch loaded(List<Path> files) {
        FileWatch fileWatch = new FileWatch(files);
        fileWatch.loaded();
        return fileWatch;
    }

    /** Returns a watch that treats the files as not yet loaded, so the first call to {@link #isDue} returns true. */
    public static FileWatch notLoaded(List<Path> files) {
        return new FileWatch(files);
    }

    /**
     * Checks the files and returns whether they should be reloaded now. This is the case if they differ from the loaded
     * version and are no longer being written.
     */
    boolean isDue() {
        List<String> before = contents();
        seen = IntStream.range(0, files.size())
                .mapToObj(i -> check(files.get(i), seen.get(i)))
                .toList();
        boolean hasChanged = !contents().equals(before);
        // After a change, postpone the reload by one check, so that the process that is writing the file can finish.
        // Never postpone it twice in a row, or a file that changes constantly would never be reloaded.
        isChanging = hasChanged && !isChanging;
        return !isChanging && !contents().equals(loadedContents);
    }

    /**
     * Returns whether the last check detected a change but postponed the reload, because another process might still be
     * writing the file.
     */
    boolean isChanging() {
        return isChanging;
    }

    /**
     * Returns the SHA-256 hash of each file at the last check, keyed by file name. An unreadable file has an error
     * marker instead.
     */
    Map<String, String> hashes() {
        Map<String, String> hashes = new TreeMap<>();
        for (int i = 0; i < files.size(); i++) {
            hashes.put(String.valueOf(files.get(i).getFileName()), seen.get(i).content);
        }
        return hashes;
    }

    /**
     * Marks the content seen by the last check as loaded. {@link #isDue} then returns false until the files change
     * again.
     */
    void loaded() {
        loadedContents = contents();
    }

    private List<String> contents() {
        return seen.stream().map(FileState::content).toList();
    }

    private static FileState check(Path file, FileState before) {
        String attributes = attributes(file);
        if (!attributes.equals(before.attributes)) {
            // If no file descriptor is free, the file cannot be read, so keep the file's previous state until a later
            // check.
            return OpenFiles.areExhausted() ? before : read(file);
        }
        return before.checks < CHECKS_BEFORE_TRUSTING_ATTRIBUTES
                ? new FileState(attributes, content(file), before.checks + 1)
                : before;
    }

    /**
     * Reads the state of a file. The attributes are read before the content, so that if the file changes in between,
     * the next check sees new attributes and reads the file again.
     */
    private static FileState read(Path file) {
        return new FileState(attributes(file), content(file), 1);
    }

    /**
     * Returns the file's modification time, size and other attributes as one string, without reading its content.
     * Compare two results to detect whether the file has changed.
     */
    public static String attributes(Path file) {
        try {
            BasicFileAttributes stat = Files.readAttributes(file, BasicFileAttributes.class);
            return stat.lastModifiedTime() + "/" + stat.size() + "/" + stat.fileKey() + "/" + ctime(file);
        } catch (IOException e) {
            return unreadable(e);
        }
    }

    /**
     * Returns the file's status change time (ctime), or an empty string if the platform has none. Unlike the
     * modification time, the ctime cannot be reset to an earlier value.
     */
    private static String ctime(Path file) throws IOException {
        try {
            return String.valueOf(Files.getAttribute(file, "unix:ctime"));
        } catch (UnsupportedOperationException _) {
            return "";
        }
    }

    private static String content(Path file) {
        try {
            return Hashing.sha256().hashBytes(SmallFile.bytes(file)).toString();
        } catch (IOException e) {
            return unreadable(e);
        }
    }

    /**
     * Returns a marker that stands in for the content of an unreadable file. The error is not reported here, because
     * the code that later tries to load the file reports it.
     */
    private static String unreadable(IOException e) {
        return "unreadable: " + e.getClass().getSimpleName();
    }
}

package io.rollcall.client.internal.credentials;

import io.rollcall.client.CredentialsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies a value that is read from files, and reloads the value when a file changes. To detect changes, every call to
 * {@link #get} reads the attributes of each file. If the new content is invalid, the previous value stays active and
 * the failure is logged once. Thread-safe.
 */
public final class ReloadingSupplier<T> implements Supplier<T> {

    private static final Logger log = LoggerFactory.getLogger(ReloadingSupplier.class);

    private final List<Path> files;
    /**
     * How many entries at the start of {@code files} always trigger a reload when they change. The remaining entries
     * are the companion files, whose changes trigger a reload only if the previous reload failed.
     */
    private final int primaryCount;

    private final Supplier<T> reader;
    private List<String> stamps;
    private T value;
    private boolean hasFailed;

    /** @throws CredentialsException if the initial load fails */
    public ReloadingSupplier(List<Path> files, Supplier<T> reader) {
        this(files, List.of(), reader);
    }

    /**
     * @param companions files that {@code reader} checks for consistency with {@code files}, such as a token that must
     *     match a certificate. A change to a companion file normally triggers no reload. It does after a failed reload,
     *     because the failure may have been a mismatch that the change has resolved.
     * @throws CredentialsException if the initial load fails
     */
    public ReloadingSupplier(List<Path> files, List<Path> companions, Supplier<T> reader) {
        this.files = Stream.concat(files.stream(), companions.stream()).toList();
        this.primaryCount = files.size();
        this.reader = reader;
        // Record each file's stamp (modification time, size and file key) before reading the file. If a file changes
        // between the two steps, the next get() sees a different stamp and reloads the file.
        this.stamps = stampsOf(this.files);
        this.value = reader.get();
    }

    @Override
    public synchronized T get() {
        List<String> currentStamps = stampsOf(files);
        int comparedCount = hasFailed ? files.size() : primaryCount;
        boolean needsReload = !currentStamps.subList(0, comparedCount).equals(stamps.subList(0, comparedCount));
        stamps = currentStamps;
        if (needsReload) {
            try {
                value = reader.get();
                hasFailed = false;
                log.info("Reloaded credentials from {}", files.subList(0, primaryCount));
            } catch (CredentialsException e) {
                hasFailed = true;
                log.warn("Cannot use the new credentials; keeping the previous ones: {}", e.getMessage());
            }
        }
        return value;
    }

    public static List<String> stampsOf(List<Path> files) {
        return files.stream().map(ReloadingSupplier::stampOf).toList();
    }

    private static String stampOf(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.lastModifiedTime().to(TimeUnit.NANOSECONDS) + "/" + attributes.size() + "/"
                    + attributes.fileKey();
        } catch (IOException _) {
            return "unreadable"; // The error is reported later, when the file's content is read.
        }
    }
}

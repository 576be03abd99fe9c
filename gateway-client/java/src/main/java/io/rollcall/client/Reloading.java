package io.rollcall.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value read from files, and read again when one of them changed. Unusable new content leaves the old in force and is
 * logged once. Any thread may call {@link #get}, which reads each file's attributes.
 */
final class Reloading<T> implements Supplier<T> {

    private static final Logger log = LoggerFactory.getLogger(Reloading.class);

    private final List<Path> files;
    /** How many of them, the first ones, are read whenever they change. */
    private final int own;

    private final Supplier<T> reader;
    private List<String> stamps;
    private T value;
    private boolean hasFailed;

    /** @throws CredentialsException if the first reading fails */
    Reloading(List<Path> files, Supplier<T> reader) {
        this(files, List.of(), reader);
    }

    /**
     * @param companions files that must fit the others: after a failed reading their change, too, leads to the next one
     * @throws CredentialsException if the first reading fails
     */
    Reloading(List<Path> files, List<Path> companions, Supplier<T> reader) {
        this.files = Stream.concat(files.stream(), companions.stream()).toList();
        this.own = files.size();
        this.reader = reader;
        // Stamps before content: a change between the two is noticed by the next call.
        this.stamps = stampsOf(this.files);
        this.value = reader.get();
    }

    @Override
    public synchronized T get() {
        List<String> now = stampsOf(files);
        int decisive = hasFailed ? files.size() : own;
        boolean isToRead = !now.subList(0, decisive).equals(stamps.subList(0, decisive));
        stamps = now;
        if (isToRead) {
            try {
                value = reader.get();
                hasFailed = false;
                log.info("Read again: {}", files.subList(0, own));
            } catch (CredentialsException e) {
                hasFailed = true;
                log.warn("Kept the old credentials in force, since the new ones cannot be used: {}", e.getMessage());
            }
        }
        return value;
    }

    static List<String> stampsOf(List<Path> files) {
        return files.stream().map(Reloading::stampOf).toList();
    }

    private static String stampOf(Path file) {
        try {
            BasicFileAttributes is = Files.readAttributes(file, BasicFileAttributes.class);
            return is.lastModifiedTime() + "/" + is.size() + "/" + is.fileKey();
        } catch (IOException e) {
            return "unreadable"; // The reader reports the cause.
        }
    }
}

package io.rollcall.server.store.backup;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import com.google.common.io.ByteStreams;
import com.google.common.io.MoreFiles;
import io.rollcall.file.InputLimit;
import io.rollcall.server.store.StorageFormat;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.records.StoredJson;
import io.rollcall.server.store.sqlite.StoreCopy;
import io.rollcall.server.store.sqlite.UnusableDatabaseException;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The format of a backup, which is a ZIP file with two entries. ZIP's checksums cover both entries.
 *
 * <ul>
 * <li>{@code backup.json} holds the number of the {@link StorageFormat}, and the time at which the backup was made.
 * <li>{@code registry.db} is an SQLite database with the registry and the other stored records, such as accounts. It
 *     does not contain the audit log.
 * </ul>
 */
final class BackupArchive {
    private static final String MANIFEST = "backup.json";
    private static final String REGISTRY = "registry.db";

    private static final byte[] ZIP_START = {'P', 'K', 3, 4};
    private static final byte[] ZIP_END = {'P', 'K', 5, 6};
    private static final int ZIP_END_RECORD_BYTES = 22;

    private static final InputLimit MANIFEST_LIMIT = InputLimit.ofKib(4);

    /** The limit of the file, and of the database in it. Both are copied to the disk, and not into memory. */
    private static final long MAX_BYTES = 2L << 30;

    private static final String TOO_LARGE = " is larger than the limit of 2 GiB";

    private BackupArchive() {}

    /** The content of {@code backup.json}. The component names are its JSON field names, so they must not change. */
    private record Manifest(int format, String time) {}

    /** A verified backup, and the SHA-256 hash of its file in hex. */
    record Verified(BackupContent content, String sha256) {}

    static byte[] write(BackupContent content, SecureRandom random) throws IOException {
        Manifest manifest =
                new Manifest(StorageFormat.BACKUP.newest(), content.time().toString());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TemporaryDirectory temporary = new TemporaryDirectory();
                ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry(MANIFEST));
            zip.write(StoredJson.ASCII.writeValueAsBytes(manifest));
            zip.putNextEntry(new ZipEntry(REGISTRY));
            StoreCopy.write(content.store(), temporary.database(), random);
            Files.copy(temporary.database(), zip);
        }
        return bytes.toByteArray();
    }

    static Verified read(Path file) throws IOException {
        if (Files.notExists(file) || Files.isDirectory(file)) {
            throw new IOException(file + " is not a file; specify a file that 'rollcall-gateway backup' wrote");
        }
        if (!Files.isReadable(file)) {
            throw new IOException(file + " cannot be read by this user; check the permissions of the file and its"
                    + " directory, or specify - and redirect standard input from the file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, file.toString());
        }
    }

    /** @param name describes the input in error messages */
    static Verified read(InputStream in, String name) throws IOException {
        PushbackInputStream input = new PushbackInputStream(in, ZIP_START.length);
        byte[] head = input.readNBytes(ZIP_START.length);
        input.unread(head);
        try (TemporaryDirectory temporary = new TemporaryDirectory()) {
            if (!startsWith(head, ZIP_START)) {
                throw unusable(name, head.length == 0 ? "it is empty" : "it is not a ZIP file", null);
            }
            HashingInputStream hashed = new HashingInputStream(Hashing.sha256(), input);
            Path zip = temporary.database().resolveSibling("backup.zip");
            if (Files.copy(ByteStreams.limit(hashed, MAX_BYTES + 1), zip) > MAX_BYTES) {
                throw unusable(name, "it" + TOO_LARGE, null);
            }
            Manifest manifest = unpack(zip, temporary.database(), name);
            BackupContent content =
                    new BackupContent(Instant.parse(manifest.time()), readStore(temporary.database(), name));
            return new Verified(content, hashed.hash().toString());
        }
    }

    private static Manifest unpack(Path zip, Path database, String name) throws IOException {
        // Check that the file ends with ZIP's end record. ZipInputStream never reads that record, so it would accept
        // some truncated files.
        long end = Math.max(0, Files.size(zip) - ZIP_END_RECORD_BYTES);
        if (!startsWith(MoreFiles.asByteSource(zip).slice(end, ZIP_END.length).read(), ZIP_END)) {
            throw unusable(name, "it is truncated, or has extra data at its end", null);
        }
        try (ZipInputStream entries =
                new ZipInputStream(new BufferedInputStream(Files.newInputStream(zip)), StandardCharsets.ISO_8859_1)) {
            requireEntry(entries, MANIFEST);
            JsonNode manifest = StoredJson.ASCII.readTree(MANIFEST_LIMIT.read(entries));
            requireReadable(manifest.path("format").asInt(0), name);
            if (!manifest.hasNonNull("time")) {
                throw unusable(name, MANIFEST + " is incomplete", null);
            }
            requireEntry(entries, REGISTRY);
            if (Files.copy(ByteStreams.limit(entries, MAX_BYTES + 1), database) > MAX_BYTES) {
                throw unusable(name, REGISTRY + TOO_LARGE, null);
            }
            return StoredJson.ASCII.treeToValue(manifest, Manifest.class);
        } catch (InputLimit.ExceededException e) {
            throw unusable(name, MANIFEST + " is " + e.getMessage(), e);
        } catch (ZipException | EOFException | IllegalArgumentException e) {
            throw unusable(name, "it is damaged: " + e.getMessage(), e);
        } catch (JacksonException _) {
            // Omit the parser's message, which may quote a secret.
            throw unusable(name, MANIFEST + " is malformed", null);
        }
    }

    private static void requireReadable(int format, String name) throws IOException {
        String problem = name + " is not a usable backup (it has format " + format + ", but ";
        if (format > StorageFormat.BACKUP.newest()) {
            throw new IOException(problem + "this version reads only formats up to " + StorageFormat.BACKUP.newest()
                    + "); restore it with the newer version that wrote it, or use a backup from before the upgrade");
        }
        if (format < StorageFormat.BACKUP.oldest()) {
            throw new IOException(problem + "the oldest released format is " + StorageFormat.BACKUP.oldest()
                    + "); use another backup");
        }
    }

    private static void requireEntry(ZipInputStream entries, String expected) throws IOException {
        ZipEntry entry = entries.getNextEntry();
        if (entry == null || !entry.getName().equals(expected)) {
            throw new ZipException(expected + " is missing");
        }
    }

    private static StoreContent readStore(Path file, String name) throws IOException {
        try {
            return StoreCopy.read(file);
        } catch (UnusableDatabaseException e) {
            throw unusable(name, e.problem(), e);
        }
    }

    private static boolean startsWith(byte[] bytes, byte[] prefix) {
        return bytes.length >= prefix.length && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
    }

    private static IOException unusable(String name, String problem, @Nullable Exception cause) {
        return new IOException(
                name + " is not a usable backup (" + problem + "); copy the file again, or use another backup", cause);
    }
}

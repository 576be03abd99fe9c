package io.rollcall.cli.supervisor;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.rollcall.client.EpochFile;
import io.rollcall.file.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A member's directory, which one supervisor locks. The supervisor's files are outside the server's directory, because
 * a state transfer deletes unknown files there.
 *
 * <pre>
 *   data/               the server's directory
 *   data.abandoned-N/   data of a cluster that ended before this node was ready
 *   rollcall-epoch      see {@link EpochFile}
 *   rollcall-*          the lock, and one file for each {@link Entry}
 * </pre>
 */
public final class Volume implements AutoCloseable {
    /** Keeps a server that fails during each bootstrap from filling the disk. */
    private static final int MAX_ABANDONED = 5;

    private static final Pattern EXPECTED_NAME =
            Pattern.compile("data|data\\.abandoned-\\d|rollcall-.*|credentials|lost\\+found|\\..*");

    private final Path root;
    private final FileChannel lock;

    /** A durable value, which is empty until it is written. */
    enum Entry {
        /** A random ID. An epoch does not identify the cluster, because a reinstalled gateway repeats epochs. */
        CLUSTER,
        /** The host that this member last advertised; see {@link LocalAddress}. */
        HOST,
        /** The other members' last known addresses. */
        PEERS,
        /** Set before the node waits for a {@link Recovery} or for a conflict to end, until it is ready again. */
        BLOCKED,
        /** The process ID and the start time of the server. */
        SERVER,
        /** Set from an adoption until the node is ready, or stops its server for a recovery. */
        ADOPTING
    }

    /** Does not create the directory, because a disk that is not mounted must not count as a lost disk. */
    public Volume(Path directory) throws IOException {
        root = directory.toAbsolutePath().normalize();
        if (!Files.isDirectory(root) || !Files.isWritable(root)) {
            throw new IOException(root + " is not a directory that this user can write to; create or mount it first");
        }
        lock = FileChannel.open(root.resolve("rollcall-lock"), CREATE, WRITE);
        if (lock.tryLock() == null) {
            lock.close();
            throw SupervisorException.refused("another 'rollcall run' is using the volume " + root);
        }
    }

    /** Refuses a volume on which the server cannot start safely. */
    public void validate(boolean mayAdopt) throws IOException {
        String server = read(Entry.SERVER);
        if (ProcessHandle.allProcesses().anyMatch(process -> describe(process).equals(server))) {
            throw SupervisorException.failed("the server of an earlier run is still running (" + server + "); stop it");
        }
        if (Files.isSymbolicLink(data())) {
            throw SupervisorException.refused(data() + " is a symbolic link; move the directory itself there");
        }
        if (epochFile().epoch().isPresent()) {
            return;
        }
        try (Stream<Path> files = Files.list(root)) {
            for (Path file : files.toList()) {
                if (!EXPECTED_NAME.matcher(file.getFileName().toString()).matches()) {
                    throw SupervisorException.refused("unexpected file " + file
                            + "; use an empty volume, or move the server's files into " + data() + " and pass --adopt");
                }
            }
        }
        if (hasData() != mayAdopt) {
            throw SupervisorException.refused(
                    mayAdopt
                            ? "--adopt is set, but " + data() + " is empty; move the server's files there"
                            : data()
                                    + " holds data of unknown origin; if it is this namespace's cluster, pass --adopt");
        }
    }

    Path data() {
        return root.resolve("data");
    }

    EpochFile epochFile() {
        return EpochFile.in(root);
    }

    /** Creates the server's directory if it is missing, and returns whether it holds anything. */
    boolean hasData() throws IOException {
        Files.createDirectories(
                data(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (Stream<Path> files = Files.list(data())) {
            return files.anyMatch(file -> !file.endsWith("lost+found"));
        }
    }

    /** Makes the node a new one, and keeps its data under another name. A crash in between repeats the call. */
    void abandon(Consumer<String> log) throws IOException {
        if (hasData()) {
            Path target = IntStream.rangeClosed(1, MAX_ABANDONED)
                    .mapToObj(number -> root.resolve("data.abandoned-" + number))
                    .filter(Files::notExists)
                    .findFirst()
                    .orElseThrow(() -> SupervisorException.refused("the first start has failed repeatedly; correct the"
                            + " error in the server's log, and delete " + data() + ".abandoned-*"));
            Files.move(data(), target, StandardCopyOption.ATOMIC_MOVE);
            log.accept("the cluster ended before this node was ready; moved its data to " + target);
        }
        epochFile().delete();
    }

    void recordServer(ProcessHandle server) throws IOException {
        write(Entry.SERVER, describe(server));
    }

    private static String describe(ProcessHandle process) {
        return "process " + process.pid() + ", started at "
                + process.info().startInstant().orElse(Instant.EPOCH);
    }

    String read(Entry entry) throws IOException {
        return Files.notExists(file(entry)) ? "" : Files.readString(file(entry)).strip();
    }

    /** Replaces the value atomically and durably, unless it is unchanged. */
    void write(Entry entry, String value) throws IOException {
        if (!value.equals(read(entry))) {
            DurableFiles.write(file(entry), value.getBytes(StandardCharsets.UTF_8));
        }
    }

    private Path file(Entry entry) {
        return root.resolve("rollcall-" + entry.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}

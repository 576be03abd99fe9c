package io.rollcall.cli.supervisor;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.rollcall.cli.supervisor.VolumeState.Mark;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.internal.session.ClusterRecovery;
import io.rollcall.file.DurableFiles;
import io.rollcall.file.OtherUserException;
import io.rollcall.file.OwnerGuard;
import io.rollcall.file.RootGuard;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/**
 * A member's directory, which only one supervisor can use at a time. The server has its own subdirectory, so that it
 * cannot delete the supervisor's files. When a server copies its data from another member, it may delete every file in
 * its directory that it does not know.
 *
 * <pre>
 *   data/               the server's directory
 *   data.abandoned-N/   data that was moved aside
 *   rollcall-state      the {@link VolumeState}, which is replaced atomically
 *   rollcall-lock       the lock, which also names the server's process
 *   rollcall-view.json  the latest view, for the server
 *   rollcall-ca.pem     the {@link ClusterCa}, which also uses rollcall-tls/
 *   rollcall-*          the recipe's own files
 * </pre>
 */
public final class Volume implements AutoCloseable {
    private static final List<String> OWN_FILES =
            List.of("rollcall-lock", "rollcall-state", "rollcall-ca.pem", "rollcall-tls");
    /**
     * The maximum number of {@code data.abandoned-N} directories that failed starts may leave. Without a limit, a
     * server that fails during each bootstrap would fill the disk.
     */
    private static final int MAX_ABANDONED = 5;

    private static final Pattern EXPECTED_NAME =
            Pattern.compile("data|data\\.abandoned-\\d+|rollcall-.*|credentials|lost\\+found|\\..*");

    /**
     * Reads and writes the file {@code rollcall-state}. It refuses an unknown or missing field, because ignoring that
     * field could start a server that must stay stopped.
     */
    private static final JsonMapper JSON = JsonMapper.builderWithJackson2Defaults()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    private final Path root;
    private final Path stateFile;
    private final FileChannel lock;
    private VolumeState state;

    /**
     * Locks the volume, and reads its state. A missing directory is an error and is not created, because its disk may
     * just not be mounted.
     *
     * @throws SupervisorException if the directory is in use, or is not a volume
     */
    public Volume(Path directory) throws IOException {
        root = directory.toAbsolutePath().normalize();
        stateFile = root.resolve("rollcall-state");
        if (!RootGuard.checkExists(root) || !Files.isDirectory(root) || !Files.isWritable(root)) {
            throw new IOException(root + " is not a directory that this user can write to; create or mount it first");
        }
        OwnerGuard.check(root, OWN_FILES.stream().map(root::resolve).toList());
        lock = FileChannel.open(root.resolve("rollcall-lock"), CREATE, READ, WRITE);
        try {
            requireUnused();
            state = read();
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Keeps root from using another user's volume, in which that user could place links that make root read or
     * overwrite other files. The check looks at the owner of the supervisor's own files, because the mount point itself
     * often belongs to root even if another user runs the member.
     *
     * @throws OtherUserException if this process runs as root, and the volume is another user's
     */
    public static void checkOwner(Path directory) {
        OWN_FILES.stream().map(directory::resolve).forEach(RootGuard::check);
    }

    private void requireUnused() throws IOException {
        if (lock.tryLock() == null) {
            throw SupervisorException.refused("another 'rollcall run' is using the volume " + root + "; stop it first");
        }
        // The lock file names the server process of the previous run. Read the file through the channel that holds the
        // lock. Opening the file a second time and closing it would release a POSIX lock.
        String server = new String(Channels.newInputStream(lock).readAllBytes(), StandardCharsets.UTF_8);
        if (ProcessHandle.allProcesses().anyMatch(process -> describe(process).equals(server))) {
            throw SupervisorException.failed("the server of an earlier run is still running (" + server + "); stop it");
        }
    }

    private VolumeState read() throws IOException {
        if (Files.isSymbolicLink(data())) {
            throw SupervisorException.refused(data() + " is a symbolic link; move the directory itself there");
        }
        try {
            VolumeState stored = Files.notExists(stateFile)
                    ? VolumeState.EMPTY
                    : JSON.readValue(Files.readAllBytes(stateFile), VolumeState.class);
            return Optional.ofNullable(stored).orElseThrow(() -> new StreamReadException("expected an object"));
        } catch (JacksonException e) {
            throw SupervisorException.refused(
                    stateFile + " is damaged or from a newer release (" + e.getOriginalMessage()
                            + "). If it is damaged, delete it, and run 'rollcall volume rejoin' while another member is ready");
        }
    }

    /** Refuses a volume on which no server may start. Call this before enrolling, so that no join token is wasted. */
    public void requireStartable(boolean mayAdopt, List<Integer> members) throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            for (Path file : files.toList()) {
                if (state.phase() == Phase.NEW
                        && !EXPECTED_NAME.matcher(file.getFileName().toString()).matches()) {
                    throw SupervisorException.refused("unexpected file " + file
                            + "; use an empty volume, or move the server's files into " + data() + " and pass --adopt");
                }
            }
        }
        if (mayAdopt && state.phase() == Phase.NEW) {
            requireNoCa();
        }
        VolumeRules.findRefusal(state, hasData(), mayAdopt, new MemberList(members))
                .ifPresent(reason -> {
                    throw SupervisorException.refused(reason);
                });
    }

    private void requireNoCa() throws IOException {
        if (Files.exists(readCa().directory())) {
            throw SupervisorException.refused(
                    "--adopt would turn off the TLS that this volume has used; omit it. If the server has never"
                            + " started with TLS, delete rollcall-ca.pem and rollcall-tls instead");
        }
    }

    /**
     * Records on the volume that the gateway has refused this node's key, because the key was replaced or revoked.
     * Returns the exception that the caller must throw.
     */
    public SupervisorException lockOut(String node) throws IOException {
        if (state.owner().equals(node)) {
            store(state.in(Phase.LOCKED_OUT));
        }
        return SupervisorException.refused(VolumeRules.LOCKED_OUT);
    }

    /**
     * Implements {@code rollcall volume recover} (S4). It opens a new epoch at the gateway, and then marks the volume
     * so that its server forms the cluster alone. A crash between the two steps is safe: the volume still belongs to
     * the ended epoch, so no server starts on it.
     *
     * @param endedEpoch the epoch to end, or 0 to end the epoch that is stored on the volume
     * @param isAdoption whether the data is from a cluster that was formed without Rollcall. Such a cluster gets
     *     no {@link ClusterCa}, and keeps using its own certificates or plain text.
     * @return the new epoch
     */
    public long recover(GatewayClient client, long endedEpoch, boolean isAdoption) throws IOException {
        String node = LocalNode.nameOf(client);
        if (!state.isOwnedBy(node)) {
            throw SupervisorException.refused(VolumeRules.describeOtherOwner(state, node));
        } else if (!hasData() || (state.phase() != Phase.NEW && !state.phase().keepsData())) {
            throw SupervisorException.refused(
                    data() + " is empty, or its node has never been ready; use another member,"
                            + " or run 'rollcall volume rejoin' and restore a backup there");
        } else if (isAdoption) {
            requireNoCa();
        }
        long own = state.cluster().epoch();
        long epoch = ClusterRecovery.openEpoch(client, own, endedEpoch == 0 ? own : endedEpoch);
        store(VolumeState.EMPTY
                .usedBy(node, state.host())
                .with(Mark.WITHOUT_CA, isAdoption || state.has(Mark.WITHOUT_CA))
                .in(Phase.FORCING, new Cluster(epoch, UUID.randomUUID().toString(), "")));
        return epoch;
    }

    /**
     * Implements {@code rollcall volume rejoin}: moves the data aside, and resets the state to that of a new node.
     * Returns where the data is now. If a crash interrupts the call, it can be repeated.
     */
    public Optional<Path> rejoin() throws IOException {
        Optional<Path> moved = moveDataAside(Integer.MAX_VALUE);
        store(VolumeState.EMPTY.with(Mark.EMPTIED, true));
        return moved;
    }

    void abandonData(Consumer<String> log) throws IOException {
        moveDataAside(MAX_ABANDONED).ifPresent(target -> log.accept("moved the data to " + target));
    }

    private Optional<Path> moveDataAside(int maxCopies) throws IOException {
        if (!hasData()) {
            return Optional.empty();
        }
        Path target = IntStream.rangeClosed(1, maxCopies)
                .mapToObj(number -> root.resolve("data.abandoned-" + number))
                .filter(Files::notExists)
                .findFirst()
                .orElseThrow(() -> SupervisorException.refused("the first start has failed repeatedly; correct the"
                        + " error in the server's log, and move " + data() + ".abandoned-* elsewhere"));
        try {
            Files.move(data(), target, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException e) {
            throw new IOException(e.getMessage() + "; if that is a mount point, move its contents elsewhere first", e);
        }
        DurableFiles.forceDirectory(root);
        return Optional.of(target);
    }

    VolumeState state() {
        return state;
    }

    /** Replaces the state atomically and durably, unless it is unchanged. */
    void store(VolumeState next) throws IOException {
        if (!next.equals(state)) {
            DurableFiles.write(stateFile, JSON.writeValueAsBytes(next));
            state = next;
        }
    }

    /** Returns whether an existing file is on this volume. */
    public boolean holds(Path file) throws IOException {
        return file.toRealPath().startsWith(root.toRealPath());
    }

    ClusterCa readCa() throws IOException {
        return new ClusterCa(root);
    }

    Path viewFile() {
        return root.resolve("rollcall-view.json");
    }

    Path data() {
        return root.resolve("data");
    }

    boolean hasData() throws IOException {
        try (Stream<Path> files = Files.notExists(data()) ? Stream.empty() : Files.list(data())) {
            return files.anyMatch(file -> !file.endsWith("lost+found"));
        }
    }

    void createData() throws IOException {
        Files.createDirectories(
                data(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    void recordServer(ProcessHandle server) throws IOException {
        lock.truncate(lock.write(StandardCharsets.UTF_8.encode(describe(server)), 0));
    }

    private static String describe(ProcessHandle process) {
        return "process " + process.pid() + ", started at "
                + process.info().startInstant().orElse(Instant.EPOCH);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}

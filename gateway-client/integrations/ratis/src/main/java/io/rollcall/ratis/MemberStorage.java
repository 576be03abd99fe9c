package io.rollcall.ratis;

import io.rollcall.client.EpochFile;
import io.rollcall.client.Node;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.random.RandomGenerator;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.FileUtils;

/**
 * A member's storage directory. Only one thread at a time may change it.
 *
 * <pre>
 *   rollcall-lock    empty, and locked while a member runs
 *   rollcall-peers   this member's peer id, and the last known addresses, for a start without the gateway
 *   rollcall-epoch   the {@link EpochFile}
 *   GROUP-UUID/      Ratis's log and snapshots
 * </pre>
 *
 * <p>The entries are created from top to bottom, and deleted from bottom to top. A crash therefore cannot leave an
 * entry without the entries above it. If this class finds such a gap, something else has changed the directory, and the
 * member refuses to start.
 */
final class MemberStorage {
    private static final String SELF = "self";

    private final Path directory;
    private final Path peersFile;
    private final EpochFile epochFile;
    private final RaftPeerId self;
    private volatile Map<RaftPeerId, String> addresses = Map.of();

    /** Reads the directory, or prepares an empty one. Never changes the storage of an existing member. */
    MemberStorage(Path directory, String namespace, int nodeId, RandomGenerator random) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.peersFile = directory.resolve("rollcall-peers");
        this.epochFile = EpochFile.in(directory);
        OptionalLong epoch = epochFile.epoch();
        checkGroups(namespace, epoch);
        if (epoch.isEmpty()) {
            self = Peers.newId(nodeId, random);
            write(addresses);
            return;
        }
        require(Files.exists(peersFile), "has no file " + peersFile.getFileName());
        Properties content = new Properties();
        try (InputStream in = Files.newInputStream(peersFile)) {
            content.load(in);
        }
        self = RaftPeerId.valueOf(content.getProperty(SELF, "unknown"));
        require(Peers.belongsTo(self, nodeId), "belongs to the peer " + self + ", but this is node " + nodeId);
        content.remove(SELF);
        Map<RaftPeerId, String> stored = new HashMap<>();
        content.forEach((id, address) -> stored.put(RaftPeerId.valueOf((String) id), (String) address));
        addresses = Map.copyOf(stored);
    }

    /**
     * Locks the directory until the result is closed. Ratis has its own lock, but takes it only when the server starts.
     * By then, a second process on the same directory would have registered with the gateway, which ends the session of
     * the running member.
     */
    static Closeable lock(Path directory) throws IOException {
        // Create the EpochFile object before writing anything. It throws if this process runs as root and the directory
        // belongs to another user.
        Path lockFile = EpochFile.in(directory).path().resolveSibling("rollcall-lock");
        Files.createDirectories(directory);
        FileChannel file = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (file.tryLock() == null) {
                throw new IOException("the storage directory " + directory + " is in use by another process");
            }
            return file;
        } catch (OverlappingFileLockException e) {
            file.close();
            throw new IOException("the storage directory " + directory + " is already in use in this process", e);
        } catch (Throwable e) {
            file.close();
            throw e;
        }
    }

    private void checkGroups(String namespace, OptionalLong epoch) throws IOException {
        List<Path> groups = groupDirectories();
        if (epoch.isPresent()) {
            Path own = directory.resolve(
                    Peers.groupId(namespace, epoch.getAsLong()).getUuid().toString());
            // Refuse a member that has been ready but has lost its log. If it returned under the same peer id, its vote
            // could make the group lose committed entries.
            require(
                    groups.remove(own) || !epochFile.hasBeenReady(),
                    "lacks " + own.getFileName() + ", the group of namespace " + namespace);
        }
        require(groups.isEmpty(), "holds a Ratis group that its file rollcall-epoch does not record");
    }

    private void require(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new IOException("the storage directory " + directory + " " + problem
                    + "; check the directory and the credentials, or use an empty directory to join as a new peer");
        }
    }

    private List<Path> groupDirectories() throws IOException {
        List<Path> groups = new ArrayList<>();
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(directory, "????????-????-????-????-????????????")) {
            entries.forEach(groups::add);
        }
        return groups;
    }

    RaftPeerId self() {
        return self;
    }

    EpochFile epochFile() {
        return epochFile;
    }

    /** Returns the last known address of each peer. Safe on any thread. */
    Map<RaftPeerId, String> addresses() {
        return addresses;
    }

    /** Stores the addresses of these nodes, and keeps those of the nodes that are absent. */
    void remember(List<Node> nodes) throws IOException {
        Map<RaftPeerId, String> updated = new HashMap<>(addresses);
        for (Node node : nodes) {
            RaftPeer peer = Peers.of(node);
            updated.keySet().removeIf(id -> Peers.belongsTo(id, node.id()));
            updated.put(peer.getId(), peer.getAddress());
        }
        if (!updated.equals(addresses)) {
            write(updated);
            addresses = Map.copyOf(updated);
        }
    }

    private void write(Map<RaftPeerId, String> newAddresses) throws IOException {
        Properties content = new Properties();
        content.setProperty(SELF, self.toString());
        newAddresses.forEach((id, address) -> content.setProperty(id.toString(), address));
        try (OutputStream out = new AtomicFileOutputStream(peersFile.toFile())) {
            content.store(out, null);
        }
    }

    /**
     * Deletes the Ratis log and the epoch file, so that the node can start as a new member. Throws if the member has
     * ever been ready, because its log may then hold committed data.
     */
    void discard() throws IOException {
        require(!epochFile.hasBeenReady(), "has been in use, and is never deleted automatically");
        for (Path group : groupDirectories()) {
            FileUtils.deleteFully(group);
        }
        epochFile.delete();
    }
}

package io.rollcall.cli.xds;

import io.rollcall.file.RootGuard;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * A Unix socket file that only its owner may connect to (mode 0600). The socket is created in a private directory and
 * then moved into place, so that other users never have a chance to connect.
 */
final class PrivateSocket {
    private final Path file;
    private final Path parent;

    /**
     * Checks that a socket can be created at the given path. The socket is not created until {@link #bind} is called.
     *
     * @throws IllegalArgumentException if the parent directory is not writable, if the path exists but is not a socket,
     *     or if another process is listening on the socket
     */
    PrivateSocket(Path file) throws IOException {
        this.file = file.toAbsolutePath().normalize();
        this.parent = this.file.resolveSibling("");
        if (!RootGuard.checkExists(parent) || !Files.isWritable(parent)) {
            throw new IllegalArgumentException("cannot create the socket: " + parent + " is not a writable directory");
        }
        if (Files.exists(this.file, LinkOption.NOFOLLOW_LINKS)) {
            requireStale();
        }
    }

    /** Starts a server on the given address. */
    interface ServerStarter<T> {
        T start(UnixDomainSocketAddress address) throws IOException;
    }

    /**
     * Throws unless the existing file is a stale socket, meaning that no process listens on it. A relay that is killed
     * leaves such a socket behind.
     */
    private void requireStale() throws IOException {
        if (!Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isOther()) {
            throw new IllegalArgumentException(file + " exists and is not a socket; remove it or choose another path");
        }
        try {
            SocketChannel.open(UnixDomainSocketAddress.of(file)).close();
        } catch (SocketException noListener) {
            return;
        }
        throw new IllegalArgumentException(file + " is in use by another process");
    }

    /** Starts a server that listens on the socket file. */
    <T> T bind(ServerStarter<T> starter) throws IOException {
        Path directory = Files.createTempDirectory(parent, ".");
        // Unix socket paths have a length limit. The temporary path is longer than the final path, so a successful bind
        // proves that the final path is also short enough for clients to connect to.
        Path temporary = directory.resolve(parent.relativize(file));
        try {
            T server = starter.start(UnixDomainSocketAddress.of(temporary));
            Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-------"));
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            return server;
        } finally {
            Files.deleteIfExists(temporary);
            Files.delete(directory);
        }
    }

    void delete() {
        // Ignore a failure to delete the socket file. The next relay that starts will replace the stale socket.
        boolean _ = file.toFile().delete();
    }
}

package io.rollcall.cli.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the permissions of the relay's socket, because anyone who can connect to it can read the node list. */
class PrivateSocketTest {
    @TempDir
    private Path dir;

    private static ServerSocketChannel listen(UnixDomainSocketAddress address) throws java.io.IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address);
    }

    @Test
    void theSocket_isAccessibleOnlyToItsOwner() throws Exception {
        Path file = dir.resolve("xds.sock");
        PrivateSocket socket = new PrivateSocket(file);
        try (ServerSocketChannel server = socket.bind(address -> {
            Path directory = address.getPath().toAbsolutePath().getParent();
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                    .as("permissions of the temporary directory")
                    .isEqualTo("rwx------");
            return listen(address);
        })) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
            SocketChannel.open(UnixDomainSocketAddress.of(file)).close();
            assertThat(server.isOpen()).isTrue();
            try (var files = Files.list(dir)) {
                assertThat(files).containsExactly(file);
            }
            assertThatThrownBy(() -> new PrivateSocket(file))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage(file + " is in use by another process");
        }
        socket.delete();
        assertThat(file).doesNotExist();
    }

    @Test
    void aStaleSocket_isReplaced_butARegularFileIsNot() throws Exception {
        Path file = dir.resolve("xds.sock");
        listen(UnixDomainSocketAddress.of(file)).close();
        assertThat(file).as("the stale socket").exists();
        try (ServerSocketChannel server = new PrivateSocket(file).bind(PrivateSocketTest::listen)) {
            SocketChannel.open(UnixDomainSocketAddress.of(file)).close();
            assertThat(server.isOpen()).isTrue();
        }
        Path other = Files.writeString(dir.resolve("notes"), "mine");
        assertThatThrownBy(() -> new PrivateSocket(other))
                .hasMessage(other + " exists and is not a socket; remove it or choose another path");
        assertThat(other).hasContent("mine");
        assertThatThrownBy(() -> new PrivateSocket(dir.resolve("nowhere/xds.sock")))
                .hasMessage("cannot create the socket: " + dir.resolve("nowhere") + " is not a writable directory");
    }
}

package io.rollcall.devcerts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.time.Clock;
import java.util.NavigableSet;
import java.util.stream.Stream;

/**
 * Generates development certificates for a test that only needs to use them. Tests generate thousands of these files,
 * so this class does not check their owners or sync them to the disk, and it omits the credentials that must be
 * refused. A test of the generator itself uses {@link DevDirectory}.
 */
public class QuickDevDirectory extends DevDirectory {
    QuickDevDirectory(Path dir, Clock clock) {
        super(dir, clock);
    }

    /** Serves the Python tests. The arguments are the directory, and ranges such as {@code alpha:0-3}. */
    public static void main(String[] arguments) {
        new QuickDevDirectory(Path.of(arguments[0]), Clock.systemUTC())
                .issue(Stream.of(arguments).skip(1).map(NodeRange::parse).toList());
    }

    @Override
    OutputDirectory openOutput() {
        return new OutputDirectory(dir) {
            @Override
            byte[] load(Path file) throws IOException {
                return Files.readAllBytes(file);
            }

            @Override
            void store(Path file, byte[] content, FileAttribute<?> permissions) throws IOException {
                if (!Files.isDirectory(file.getParent())) {
                    createDirectory(file.getParent());
                }
                // A running gateway may read the file at any moment.
                Path unfinished = Files.createFile(file.resolveSibling(file.getFileName() + ".new"), permissions);
                Files.move(Files.write(unfinished, content), file, StandardCopyOption.ATOMIC_MOVE);
            }
        };
    }

    @Override
    void renewNamespace(NamespaceFiles files, NavigableSet<Integer> nodes, String gatewayCa) {
        files.renew(nodes, gatewayCa);
    }
}

package io.rollcall.server.app.init;

import io.rollcall.file.DurableFiles;
import io.rollcall.server.base.system.FileFailure;
import io.rollcall.server.base.system.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Creates files in a configuration directory, with permissions that do not depend on the umask. */
record ConfigDirectory(Path path) {
    /**
     * The Unix group under which the Debian package runs the gateway. The package's configuration directory is owned by
     * root and by this group.
     */
    private static final String SERVICE_GROUP = "rollcall";

    /** The users who may read a file. */
    enum Readers {
        OWNER,
        /** The file's owner, and also the members of the {@link #serviceGroup} if the directory has one. */
        GATEWAY,
        /** Like {@link #GATEWAY}, and these users may also write to the file. */
        GATEWAY_WRITABLE,
        EVERYONE
    }

    /** Writes a file's content. The file exists and is empty, and only its owner has access to it. */
    interface Content {
        void writeTo(Path file) throws IOException;
    }

    record NewFile(String name, Content content, Readers readers) {
        NewFile(String name, String text, Readers readers) {
            this(name, file -> Files.writeString(file, text), readers);
        }
    }

    /**
     * Creates the directory if necessary, and then the files in order. If a file cannot be created, this method removes
     * everything that it has created.
     */
    void create(List<NewFile> files) throws IOException {
        List<String> existing = files.stream()
                .map(NewFile::name)
                .filter(name -> Files.exists(path.resolve(name), LinkOption.NOFOLLOW_LINKS))
                .toList();
        if (!existing.isEmpty()) {
            throw new IOException(path + " already contains " + String.join(", ", existing)
                    + ". Use the existing installation, or choose another directory with --dir");
        }
        Deque<Path> created = new ArrayDeque<>();
        try {
            createDirectory(path, created);
            for (NewFile file : files) {
                create(file, created);
            }
            DurableFiles.forceParentDirectory(created.getFirst());
        } catch (IOException e) {
            String remedy = "choose a directory that you can write to with --dir" + remove(created);
            throw new IOException(path + " " + FileFailure.describe("cannot be written", e, remedy), e);
        }
    }

    private void createDirectory(Path directory, Deque<Path> created) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        createDirectory(Objects.requireNonNull(directory.getParent()), created);
        if (directory.equals(path)) {
            OwnerOnly.createDirectory(directory);
        } else {
            Files.createDirectory(directory, OwnerOnly.parentDirectory());
        }
        created.push(directory);
    }

    private void create(NewFile file, Deque<Path> created) throws IOException {
        Path target = path.resolve(file.name());
        created.push(Files.createFile(target, OwnerOnly.file()));
        file.content().writeTo(target);
        DurableFiles.force(target);
        Optional<GroupPrincipal> group = serviceGroup();
        if (file.readers() == Readers.EVERYONE) {
            Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-r--r--"));
        } else if (file.readers() != Readers.OWNER && group.isPresent()) {
            Files.getFileAttributeView(target, PosixFileAttributeView.class).setGroup(group.get());
            String mode = file.readers() == Readers.GATEWAY_WRITABLE ? "rw-rw----" : "rw-r-----";
            Files.setPosixFilePermissions(target, PosixFilePermissions.fromString(mode));
        }
    }

    /**
     * Deletes the paths that were created before a failure. If some cannot be deleted, returns text that names them,
     * for the caller to append to its error message. Otherwise returns an empty string.
     */
    private static String remove(Deque<Path> created) {
        List<String> remaining = new ArrayList<>();
        for (Path path : created) {
            try {
                Files.delete(path);
            } catch (IOException _) {
                remaining.add(path.toString());
            }
        }
        return remaining.isEmpty() ? "" : ", and delete " + String.join(", ", remaining);
    }

    /**
     * Returns the group {@code rollcall} if the directory is owned by root and by that group, as the Debian package
     * sets it up. The gateway then does not own its secret files, and reads them as a member of the group. Returns
     * empty for any other directory.
     */
    Optional<GroupPrincipal> serviceGroup() throws IOException {
        PosixFileAttributes directory = Files.readAttributes(path, PosixFileAttributes.class);
        return Optional.of(directory.group())
                .filter(group -> group.getName().equals(SERVICE_GROUP)
                        && directory.owner().getName().equals("root"));
    }
}

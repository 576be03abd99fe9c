package io.rollcall.server.app.init;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Linux's list of mounted file systems, in the format of fstab(5). {@link Files#getFileStore} is no substitute: if an
 * automounter provides a home directory, that method can return the automounter's entry instead of the NFS mount.
 */
public record MountTable(Path file) {
    public static final MountTable OF_THIS_PROCESS = new MountTable(Path.of("/proc/self/mounts"));

    private static final Set<String> NETWORK_TYPES = Set.of(
            "afs",
            "beegfs",
            "ceph",
            "cifs",
            "fuse.ceph-fuse",
            "fuse.glusterfs",
            "fuse.sshfs",
            "gpfs",
            "lustre",
            "nfs",
            "nfs4",
            "panfs",
            "smb3",
            "wekafs");

    /**
     * Returns the type of the network file system that holds a path, or would hold it once it is created. Returns empty
     * for any other file system, and on a system that has no such table.
     *
     * @param path an absolute path
     */
    public Optional<String> networkTypeOf(Path path) throws IOException {
        if (!Files.isReadable(file)) {
            return Optional.empty();
        }
        Path existing = path;
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        String real = existing.toRealPath() + "/";
        String closest = "";
        String type = "";
        for (String line : new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                .lines()
                .toList()) {
            String[] fields = line.split(" ", -1);
            String mountPoint = fields[1].replace("\\040", " ").replaceFirst("/?$", "/");
            // Of several mounts at one point, the last one hides the others.
            if (real.startsWith(mountPoint) && mountPoint.length() >= closest.length()) {
                closest = mountPoint;
                type = fields[2];
            }
        }
        return Optional.of(type).filter(NETWORK_TYPES::contains);
    }
}

package io.rollcall.systemtests.distribution;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A host named {@code gateway.example.org} with a podman that has no images yet. It has its own mounts, network and
 * process IDs, so its containers use the default ports and end with it. Requires root.
 */
final class PodmanHost implements AutoCloseable {
    /** Lets podman run without systemd, and inside another container that does not delegate cgroups. */
    private static final String ENGINE_SETTINGS = """
            [containers]
            cgroups = "disabled"
            default_ulimits = []
            default_sysctls = []
            log_driver = "k8s-file"
            [engine]
            runtime = "crun"
            cgroup_manager = "cgroupfs"
            events_logger = "file"
            """;

    /** The final cat exits with this JVM, which holds its standard input. Until then, the shell reaps orphans. */
    private static final String SET_UP = """
            # The checkout may be below one of the directories that are hidden here.
            mkdir checkout && mount --rbind "$1" checkout
            for directory in /run /var/lib /var/tmp /dev/shm; do mount -t tmpfs tmpfs $directory; done
            mkdir -p "$1" && mount --move checkout "$1"
            # crun refuses a host that mixes both versions of cgroups.
            [[ -e /sys/fs/cgroup/cgroup.controllers ]] || mount -t cgroup2 -o ro none /sys/fs/cgroup
            mount --bind hosts /etc/hosts
            "$0" link set lo up
            echo started
            cat
            exit
            """;

    private final Path dir;
    private final ChildProcess holder;

    /** @param dir the working directory of all commands */
    PodmanHost(Path dir) throws IOException {
        Tool.requireRoot("running podman in private namespaces");
        Tool.PODMAN.path();
        this.dir = dir;
        Files.writeString(dir.resolve("containers.conf"), ENGINE_SETTINGS);
        Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost gateway.example.org\n");
        holder = ShellCommand.start(
                dir,
                "exec \"$1\" --mount-proc --net --pid --kill-child bash -ec \"$2\" \"$3\" \"$4\"",
                Tool.UNSHARE.path(),
                SET_UP,
                Tool.IP.path(),
                Checkout.path(""));
        holder.awaitLine("started");
    }

    /** Runs shell commands with {@code rollcall} in the path, fails unless they succeed, and returns their output. */
    List<String> run(String commands) throws IOException, InterruptedException {
        return ShellCommand.lines(dir, """
                export CONTAINERS_CONF=$PWD/containers.conf STORAGE_DRIVER=vfs HOME=$PWD PATH=$1/bin:$PATH
                "$2" --target="$3" --mount --net --wd --pid="/proc/$3/ns/pid_for_children" bash -ec "$4"
                """, Distribution.tree(), Tool.NSENTER.path(), holder.pid(), commands);
    }

    @Override
    public void close() {
        holder.close();
    }
}

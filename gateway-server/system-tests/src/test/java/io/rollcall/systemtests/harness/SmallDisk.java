package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small tmpfs that is mounted at a given path and unmounted on close. Requires root. */
public final class SmallDisk implements AutoCloseable {
    private final Path mountPoint;
    private final Path filler;

    public SmallDisk(Path mountPoint, String size) throws IOException, InterruptedException {
        Tool.requireRoot("mounting a small disk");
        this.mountPoint = Files.createDirectories(mountPoint);
        this.filler = mountPoint.resolve("filler");
        int exit = run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", mountPoint.toString());
        assumeTrue(exit == 0, "a small disk cannot be mounted; in a container, this needs the option --privileged");
    }

    /** Uses up all remaining space with a filler file. */
    public void fill() throws IOException {
        byte[] page = new byte[4096];
        try (OutputStream file = Files.newOutputStream(filler)) {
            while (true) {
                file.write(page);
            }
        } catch (IOException full) {
            if (Files.size(filler) == 0 || mountPoint.toFile().getUsableSpace() > 0) {
                throw full;
            }
        }
    }

    public void free() throws IOException {
        Files.delete(filler);
    }

    private static int run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        assertThat(run("umount", mountPoint.toString()))
                .as("the exit code of umount")
                .isZero();
    }
}

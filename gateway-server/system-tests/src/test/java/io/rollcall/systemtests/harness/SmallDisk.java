package io.rollcall.systemtests.harness;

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
        run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", mountPoint.toString());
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

    private static void run(String... command) throws IOException, InterruptedException {
        int exit = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (exit != 0) {
            throw new AssertionError(String.join(" ", command) + " exited with code " + exit);
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        run("umount", mountPoint.toString());
    }
}

package io.rollcall.server.base.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.FileSystemException;
import java.util.List;
import org.junit.jupiter.api.Test;

class NativeLibraryTest {
    private final NativeLibrary library =
            new NativeLibrary("Tests", List.of("rollcall.test.workdir", "rollcall.test.other"));

    /**
     * Simulates a failure of Netty's native library loader. The loader tries several library names and then throws a
     * single exception, which contains one suppressed error per name. The reported root cause must come from the first
     * suppressed error.
     */
    @Test
    void failure_reportsTheRootCauseAndTheTemporaryDirectory() {
        UnsatisfiedLinkError first = new UnsatisfiedLinkError("could not load: one");
        first.initCause(new FileSystemException("/tmp/one.so", null, "Not a directory"));
        first.addSuppressed(new UnsatisfiedLinkError("no one in java.library.path"));
        IllegalArgumentException summary = new IllegalArgumentException("Failed to load any of: [one, two]");
        summary.addSuppressed(first);
        summary.addSuppressed(new UnsatisfiedLinkError("could not load: two"));

        assertThat(library.failure(summary))
                .hasCause(summary)
                .hasMessageContaining("the native library of Tests cannot be loaded"
                        + " (java.nio.file.FileSystemException: /tmp/one.so: Not a directory)")
                .hasMessageContaining(System.getProperty("java.io.tmpdir") + ", which must exist")
                .hasMessageContaining("-Djava.io.tmpdir=DIR")
                .hasMessageNotContaining("rollcall.test");
    }

    @Test
    void failure_listsTheLibraryPropertiesThatAreSet() {
        System.setProperty("rollcall.test.workdir", "/nowhere");
        try {
            assertThat(library.failure(new UnsatisfiedLinkError("x\ny")))
                    .hasMessageContaining("(x | y)")
                    .hasMessageEndingWith("-Drollcall.test.workdir=/nowhere");
        } finally {
            System.clearProperty("rollcall.test.workdir");
        }
    }
}

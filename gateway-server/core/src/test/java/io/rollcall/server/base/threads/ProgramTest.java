package io.rollcall.server.base.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class ProgramTest {
    @Test
    void expectedFailures_areDescribedByTheirMessage() {
        assertThat(Program.describe(new IOException("data-dir: x is a file"))).isEqualTo("data-dir: x is a file");
        assertThat(Program.describe(new IllegalArgumentException("the key is weak")))
                .isEqualTo("the key is weak");
        assertThat(Program.describe(new UncheckedIOException(new IOException("disk full"))))
                .isEqualTo("disk full");
    }

    @Test
    void fileErrors_includeTheExceptionTypeAndPath() {
        assertThat(Program.describe(new NoSuchFileException("certs/token.jwt")))
                .isEqualTo("certs/token.jwt: No such file or directory");
    }

    @Test
    void unexpectedFailures_includeCauseAndLocation_onOneLine() {
        NullPointerException cause = new NullPointerException("a\nb");
        String description = Program.describe(new ExceptionInInitializerError(cause));
        assertThat(description)
                .contains("java.lang.ExceptionInInitializerError")
                .contains("caused by java.lang.NullPointerException: a | b at ")
                .contains(getClass().getName())
                .contains("please report it")
                .doesNotContain("\n");
        assertThat(Program.describe(new NoClassDefFoundError("x/Y"))).contains("NoClassDefFoundError: x/Y");
        assertThat(Program.describe(new IOException())).contains("java.io.IOException");
        assertThat(Program.describe(new NumberFormatException("5x"))).contains("NumberFormatException: 5x");
    }

    @Test
    void outOfMemory_suggestsALargerHeap() {
        assertThat(Program.describe(new OutOfMemoryError("Java heap space")))
                .isEqualTo("out of memory (Java heap space); increase the heap size (-Xmx)");
    }
}

package io.rollcall.server.base.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LifecycleTest {
    private final List<String> closed = new ArrayList<>();
    private final Lifecycle lifecycle = new Lifecycle();

    private AutoCloseable resource(String name) {
        return () -> closed.add(name);
    }

    private AutoCloseable failing(String name, Exception failure) {
        return () -> {
            closed.add(name);
            throw failure;
        };
    }

    private AutoCloseable failingWithError(String name, Error failure) {
        return () -> {
            closed.add(name);
            throw failure;
        };
    }

    @Test
    void resources_areClosedInReverseOrder() throws Exception {
        AutoCloseable store = resource("store");
        lifecycle.register(resource("directory"));
        assertThat(lifecycle.register(store)).isSameAs(store);
        lifecycle.register(resource("port"));
        lifecycle.close();
        assertThat(closed).containsExactly("port", "store", "directory");
    }

    @Test
    void closingAgain_closesNothing() throws Exception {
        lifecycle.register(failing("port", new IOException("busy")));
        assertThatThrownBy(lifecycle::close).hasMessage("busy");
        assertThatCode(lifecycle::close).doesNotThrowAnyException();
        assertThat(closed).containsExactly("port");
    }

    @Test
    void failingResources_doNotPreventClosingOthers_andAllFailuresAreReported() {
        IOException second = new IOException("second");
        Error third = new NoClassDefFoundError("third");
        lifecycle.register(resource("directory"));
        lifecycle.register(failingWithError("audit", third));
        lifecycle.register(failing("store", second));
        lifecycle.register(failing("port", new IllegalStateException("first")));
        assertThatThrownBy(lifecycle::close)
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("first")
                .satisfies(thrown -> assertThat(thrown.getSuppressed()).containsExactly(second, third));
        assertThat(closed).containsExactly("port", "store", "audit", "directory");
    }

    @Test
    void anError_isRethrownUnwrapped() {
        Error error = new NoClassDefFoundError("x");
        lifecycle.register(failingWithError("port", error));
        assertThatThrownBy(lifecycle::close).isSameAs(error);
    }

    @Test
    void otherExceptions_areThrownAsTheCauseOfAnIoException() {
        Exception unusual = new InterruptedException("x");
        lifecycle.register(failing("port", unusual));
        assertThatThrownBy(lifecycle::close).isInstanceOf(IOException.class).hasCause(unusual);
    }

    @Test
    void closeAfter_addsCloseFailuresAsSuppressed() {
        IOException failure = new IOException("the port is taken");
        IllegalStateException closeFailure = new IllegalStateException("x");
        lifecycle.register(resource("directory"));
        lifecycle.register(failing("audit", closeFailure));
        lifecycle.register(failing("port", failure));
        lifecycle.closeAfter(failure);
        assertThat(closed).containsExactly("port", "audit", "directory");
        assertThat(failure.getSuppressed()).containsExactly(closeFailure);
    }
}

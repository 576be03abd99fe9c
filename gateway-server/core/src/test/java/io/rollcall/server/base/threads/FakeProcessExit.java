package io.rollcall.server.base.threads;

import java.io.OutputStream;

/**
 * Makes {@link OutOfMemory} run a callback instead of exiting the process. It exposes a package-private hook to tests
 * in other packages.
 */
public final class FakeProcessExit implements AutoCloseable {

    public FakeProcessExit(Runnable onExit) {
        OutOfMemory.arm(new OutOfMemory(OutputStream.nullOutputStream(), _ -> onExit.run()));
    }

    @Override
    public void close() {
        OutOfMemory.arm(null);
    }
}

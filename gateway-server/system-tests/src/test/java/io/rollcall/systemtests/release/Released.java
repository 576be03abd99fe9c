package io.rollcall.systemtests.release;

import io.rollcall.server.testing.Checkout;
import java.nio.file.Path;

/** Locates what the releases have frozen. CONTRIBUTING.md explains when each file may change. */
final class Released {
    static final Path DIRECTORY = Checkout.path("gateway-server/system-tests/src/test/resources/released");

    /** Whether this run is a step of a release, which adds the present names and fixtures to the frozen ones. */
    static final boolean IS_FREEZING = System.getProperty("rollcall.freeze") != null;

    private Released() {}
}

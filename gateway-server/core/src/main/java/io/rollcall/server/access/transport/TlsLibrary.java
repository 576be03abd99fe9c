package io.rollcall.server.access.transport;

import io.netty.handler.ssl.OpenSsl;
import io.rollcall.server.base.system.NativeLibrary;
import java.io.IOException;
import java.util.List;

/**
 * Loads BoringSSL, the native TLS library that the gateway's gRPC servers use, and reports an error if it cannot be
 * loaded. Without this explicit check, Netty would silently fall back to the JDK's TLS implementation.
 */
public final class TlsLibrary {
    static {
        TlsDefaults.apply();
    }

    private static final NativeLibrary LIBRARY = new NativeLibrary(
            "netty-tcnative (TLS; requires glibc)",
            List.of("io.netty.native.workdir", "io.netty.tmpdir", "io.netty.handler.ssl.noOpenSsl"));

    private TlsLibrary() {}

    /**
     * Loads the native TLS library, unless it is already loaded.
     *
     * @throws IOException if the library cannot be loaded; the message gives the cause and a remedy
     */
    public static void require() throws IOException {
        if (!OpenSsl.isAvailable()) {
            throw LIBRARY.failure(OpenSsl.unavailabilityCause());
        }
    }
}

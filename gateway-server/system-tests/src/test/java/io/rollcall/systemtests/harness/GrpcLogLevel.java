package io.rollcall.systemtests.harness;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Enables gRPC logging during each test and restores the previous level afterward. This is needed because running the
 * CLI in-process disables gRPC logging for the whole JVM.
 */
public final class GrpcLogLevel implements BeforeEachCallback, AfterEachCallback {
    private static final Logger GRPC = Logger.getLogger("io.grpc");

    private Level before;

    @Override
    public void beforeEach(ExtensionContext context) {
        before = GRPC.getLevel();
        GRPC.setLevel(Level.INFO);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        GRPC.setLevel(before);
    }
}

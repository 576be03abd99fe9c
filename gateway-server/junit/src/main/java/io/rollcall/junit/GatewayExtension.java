package io.rollcall.junit;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit Jupiter extension that starts and closes a {@link TestGateway}.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final GatewayExtension GATEWAY = new GatewayExtension("red", "blue");
 * }</pre>
 *
 * <p>In a static field, the tests of the class share one gateway and its state, so each test should close its clients.
 * In an instance field, each test gets a new gateway, which takes a few seconds. Thread-safe.
 */
public final class GatewayExtension extends TestGateway
        implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback {
    /** The ID of the outermost class or test that uses the gateway. JUnit also calls the extension for those in it. */
    private @Nullable String owner;

    /** See {@link TestGateway#TestGateway}. */
    public GatewayExtension(String... namespaces) {
        super(namespaces);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        beforeEach(context);
    }

    /** Starts the gateway, also if an earlier test has stopped it. */
    @Override
    public synchronized void beforeEach(ExtensionContext context) {
        if (owner == null) {
            owner = context.getUniqueId();
        }
        start();
    }

    @Override
    public synchronized void afterEach(ExtensionContext context) {
        if (context.getUniqueId().equals(owner)) {
            owner = null;
            close();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        afterEach(context);
    }
}

package io.rollcall.systemtests.harness;

import io.rollcall.server.app.EmbeddedGateway;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.slf4j.LoggerFactory;

/**
 * Configures the test JVM before the first test class is loaded. JUnit discovers this listener through
 * {@code META-INF/services}.
 */
public final class JvmSetup implements LauncherSessionListener {
    /**
     * How long a test waits for an expected event. This timeout is meant only to detect hangs, not to check
     * performance. Some long tests wait for a whole rolling upgrade or build, so their limit is higher.
     */
    public static final Duration TIMEOUT = Duration.ofSeconds(Boolean.getBoolean("rollcall.all") ? 180 : 90);

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        EmbeddedGateway.configureJvm();
        // The CLI would otherwise enable this for all clients in the JVM, depending on the order of the tests. A test
        // must therefore run the CLI as a process, unless its URL has a DNS name that console-certificate lacks.
        System.setProperty("jdk.tls.client.enableCAExtension", "false");
        // Log uncaught exceptions as a standalone gateway does, because tests check the log for stack traces.
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> LoggerFactory.getLogger(JvmSetup.class)
                .error("thread {} died from an exception", thread.getName(), thrown));
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        Awaitility.setDefaultTimeout(TIMEOUT);
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(50));
    }
}

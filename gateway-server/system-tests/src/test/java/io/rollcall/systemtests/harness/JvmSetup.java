package io.rollcall.systemtests.harness;

import io.rollcall.server.EmbeddedGateway;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.slf4j.LoggerFactory;

/** Prepares the JVM before the first test class is loaded. JUnit finds it through {@code META-INF/services}. */
public final class JvmSetup implements LauncherSessionListener {
    /** How long a test waits for something that must happen. It only detects a hang, and is never a speed limit. */
    public static final Duration TIMEOUT = Duration.ofSeconds(90);

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        EmbeddedGateway.configureJvm();
        // The program logs these too, and tests check the log for stack traces.
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> LoggerFactory.getLogger(JvmSetup.class)
                .error("thread {} died from an exception", thread.getName(), thrown));
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        Awaitility.setDefaultTimeout(TIMEOUT);
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(50));
    }
}

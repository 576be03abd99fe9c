package io.rollcall.server.app;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.store.audit.AuditSource;
import io.rollcall.server.store.backup.Backups;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that a failed startup leaves no thread, lock or write-ahead log behind, and that the audit log ends with a
 * {@code gateway-stopped} event. To fail at many different points, the gateway is started repeatedly with a clock that
 * throws on its first read, then on its second read, and so on.
 */
class GatewayStartTest {
    /**
     * The name prefixes of all threads that are started by a gateway, including the threads of the console's web
     * server.
     */
    private static final List<String> OWN_THREADS = List.of(
            "gateway-", "registry-writer", "lease-sweeper", "audit-", "watchdog", "console-live", "qtp", "Scheduler-");

    /**
     * The test makes startup fail at one point after another, and must find more than this number of failure points. A
     * lower count would mean that the fault injection no longer works.
     */
    private static final int MIN_FAILURE_POINTS = 9;

    @TempDir
    private static Path certificates;

    private static DevCerts certs;

    @TempDir
    private Path dataDir;

    private List<Thread> before;

    @BeforeAll
    static void issueCertificates() {
        certs = DevCerts.in(certificates);
        certs.issue(NodeRange.of("alpha", 1, 1));
    }

    @BeforeEach
    void countThreads() {
        before = ownThreads();
    }

    private static List<Thread> ownThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> OWN_THREADS.stream().anyMatch(thread.getName()::startsWith))
                .toList();
    }

    private GatewayConfig config(String... options) {
        Map<String, String> all =
                new TreeMap<>(Map.of("data-dir", dataDir.toString(), "port", "0", "console-port", "0"));
        for (int i = 0; i < options.length; i += 2) {
            all.put(options[i], options[i + 1]);
        }
        return ConfigReader.read(certs.configuration(), all);
    }

    private void assertNoLeaks() throws IOException {
        await().alias("the gateway's threads terminate").until(() -> before.containsAll(ownThreads()));
        try (Stream<Path> files = Files.list(dataDir)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .doesNotContain("registry.db-wal", "registry.db-shm");
        }
        if (Files.exists(dataDir.resolve("audit.head"))) {
            List<String> records = new ArrayList<>();
            new AuditSource(dataDir).forEach(records::add);
            assertThat(records.get(records.size() - 2)).contains("\"gateway-stopped\"");
        }
    }

    private void assertStarts() throws IOException {
        try (Gateway gateway = Gateway.start(config())) {
            assertThat(gateway.address()).doesNotEndWith(":0");
        }
        assertNoLeaks();
    }

    @Test
    @Tag("long")
    void failureAtAnyPoint_releasesAllResources() throws Exception {
        int failed = 0;
        FailingClock clock;
        int failurePoint = 1;
        do {
            clock = new FailingClock(failurePoint++);
            failed += startFails(clock) ? 1 : 0;
            assertNoLeaks();
        } while (clock.hasFailed());
        assertThat(failed).isGreaterThan(MIN_FAILURE_POINTS);
    }

    /**
     * Starts a gateway with the failing clock, and returns whether startup failed. Startup may succeed despite the
     * injected error. For example, an error while a namespace's files are read only disables that namespace.
     */
    private boolean startFails(FailingClock clock) throws IOException {
        Dependencies dependencies = new Dependencies();
        dependencies.clock = clock;
        dependencies.ticker = clock::nanos;
        try (Gateway gateway = Gateway.start(config(), dependencies)) {
            clock.disarm();
            assertThat(gateway.consoleUrl()).startsWith("https://");
            return false;
        } catch (NoClassDefFoundError injected) {
            assertThat(injected.getSuppressed()).isEmpty();
            return true;
        }
    }

    @Test
    void d3_aDeletedDatabase_isCreatedAgainOnlyOnRequest() throws Exception {
        assertStarts();
        String name = "registry.db";
        Path database = dataDir.resolve(name);
        Path request = dataDir.resolve(name + ".create");
        Files.delete(database);
        assertThatThrownBy(this::assertStarts)
                .hasMessageContainingAll(database + " is missing, but", "restore", name + ".create");
        assertThat(database).doesNotExist();

        // A crash while the database is being created leaves this file with partial content.
        Files.writeString(request, "half a database");
        assertStarts();
        assertThat(request).doesNotExist();
    }

    @Test
    void d3_aDeletedDatabase_isAlsoDetectedIfItHeldOnlyTheRecords() throws Exception {
        GatewayConfig config = config("store", "memory");
        Gateway.start(config).close();
        Files.delete(dataDir.resolve("registry.db"));
        assertThatThrownBy(() -> Gateway.start(config).close()).hasMessageContaining("registry.db is missing");
    }

    /** Such a backup would have the namespaces without their epochs, so each cluster could bootstrap again. */
    @Test
    void theDirectoryOfTheMemoryStore_isNotBackedUp() throws Exception {
        Gateway.start(config("store", "memory")).close();
        assertThatThrownBy(this::backUp).hasMessageContainingAll("not last used with the SQLite store", "--config");

        assertStarts();
        assertThat(backUp()).startsWith("Backup written");
    }

    private String backUp() throws IOException {
        try (Backups backups = Backups.of(dataDir, Clock.systemUTC(), new SecureRandom())) {
            return backups.backUp(OutputStream.nullOutputStream()).report();
        }
    }

    @Tag("e2e")
    @Test
    void nodePortInUse_releasesAllResources() throws Exception {
        try (ServerSocket occupied = new ServerSocket(0, 1, InetAddress.getByName("localhost"))) {
            assertThatThrownBy(() -> Gateway.start(config("port", Integer.toString(occupied.getLocalPort()))))
                    .hasMessageContaining("cannot listen on localhost:" + occupied.getLocalPort());
        }
        assertNoLeaks();
        assertStarts();
    }

    @Test
    void consolePortInUse_releasesAllResources() throws Exception {
        try (ServerSocket occupied = new ServerSocket(0, 1, InetAddress.getByName("localhost"))) {
            assertThatThrownBy(() -> Gateway.start(config("console-port", Integer.toString(occupied.getLocalPort()))))
                    .hasMessageContaining("the console cannot listen on localhost:" + occupied.getLocalPort())
                    .hasMessageContaining("--console-port");
        }
        assertNoLeaks();
    }

    /**
     * A clock that throws an error on its n-th read, where n is {@code failurePoint}. Only reads by the thread that
     * starts the gateway are counted.
     */
    private static final class FailingClock extends Clock {
        private final Thread starter = Thread.currentThread();
        private int readsUntilFailure;
        private boolean hasFailed;

        FailingClock(int failurePoint) {
            this.readsUntilFailure = failurePoint;
        }

        void disarm() {
            readsUntilFailure = 0;
        }

        boolean hasFailed() {
            return hasFailed;
        }

        private void maybeFail() {
            if (Thread.currentThread() == starter && --readsUntilFailure == 0) {
                hasFailed = true;
                throw new NoClassDefFoundError("in/a/Test");
            }
        }

        @Override
        public Instant instant() {
            maybeFail();
            return Instant.now();
        }

        long nanos() {
            maybeFail();
            return System.nanoTime();
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }
}

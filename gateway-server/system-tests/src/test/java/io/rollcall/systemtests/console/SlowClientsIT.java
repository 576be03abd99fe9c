package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.RawHttp2;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the console keeps serving legitimate clients while slow unauthenticated clients tie up its sockets,
 * threads and rate limits. There are three legitimate clients: an administrator who has signed in from the same IP
 * address before, an administrator at a new IP address, and a metrics scraper.
 *
 * <p>These tests measure real response times, so the gateway runs in its own process. On each push, SlowClientsTest and
 * SignInLimiterTest cover the same defenses.
 */
@Tag("long")
@Tag("alone")
@Timeout(240)
class SlowClientsIT {
    /** Every legitimate client must be served within this time. */
    private static final Duration MAX_LATENCY = Duration.ofSeconds(2);

    /** The timeout for requests whose latency is not being tested. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** The number of times that a legitimate user signs in while attackers are guessing passwords. */
    private static final int ATTEMPTS = 22;

    private static final String KNOWN_ADDRESS = "127.0.0.1";
    private static final String NEW_ADDRESS = "127.0.0.99";
    private static final int SLOW_POSTS = 200;
    private static final int IDLE_SOCKETS = 600;
    private static final List<String> ATTACKER_ADDRESSES =
            IntStream.rangeClosed(2, 60).mapToObj(last -> "127.0.0." + last).toList();

    @TempDir
    private static Path dir;

    private static GatewayProcess gateway;

    @BeforeAll
    static void start() throws Exception {
        gateway = GatewayProcess.start(dir);
        // Sign in once before the tests start, to replace the administrator's one-time password with a permanent one.
        new ConsoleHttp(gateway).signIn("admin", gateway.consolePassword());
    }

    @AfterAll
    static void stop() {
        if (gateway != null) {
            gateway.close();
        }
    }

    @Test
    void slowClientsAtTheAdministratorsAddress_doNotBlockLegitimateClients() throws Exception {
        assertThat(signIn(KNOWN_ADDRESS, TIMEOUT).status()).isEqualTo(303);
        try (SlowClients attackers = new SlowClients(gateway, List.of(KNOWN_ADDRESS), SLOW_POSTS, IDLE_SOCKETS)) {
            assertLegitimateClientsAreServed(KNOWN_ADDRESS);
            assertLegitimateClientsAreServed(NEW_ADDRESS);
            awaitAllConnected(attackers);
        }
    }

    @Test
    void slowClientsAtManyAddresses_doNotBlockLegitimateClients() throws Exception {
        assertThat(signIn(ATTACKER_ADDRESSES.getFirst(), TIMEOUT).status()).isEqualTo(303);
        try (SlowClients attackers = new SlowClients(gateway, ATTACKER_ADDRESSES, SLOW_POSTS, IDLE_SOCKETS)) {
            assertLegitimateClientsAreServed(ATTACKER_ADDRESSES.getFirst());
            assertLegitimateClientsAreServed(ATTACKER_ADDRESSES.get(58));
            assertLegitimateClientsAreServed("127.0.0.98");
            awaitAllConnected(attackers);
        }
    }

    /**
     * Simulates two HTTP/2 attacks. Half of the connections send request bodies that have no declared length and never
     * end. The other half set a flow-control window of zero, so that the console cannot send its responses.
     */
    @Test
    void endlessRequestsAndUnreadResponses_doNotBlockLegitimateClients() throws Exception {
        List<RawHttp2> connections = new ArrayList<>();
        try {
            for (int i = 0; i < 8; i++) {
                connections.add(openEndlessRequests());
                connections.add(openUnreadResponses(largestAssetPath()));
            }
            assertLegitimateClientsAreServed(KNOWN_ADDRESS);
            assertLegitimateClientsAreServed("127.0.0.97");
        } finally {
            for (RawHttp2 connection : connections) {
                connection.close();
            }
        }
    }

    private static RawHttp2 openEndlessRequests() throws Exception {
        RawHttp2 connection = RawHttp2.toConsole(gateway).begin();
        for (int stream = 1; stream < 40; stream += 2) {
            connection
                    .frame(
                            RawHttp2.HEADERS,
                            RawHttp2.END_HEADERS,
                            stream,
                            RawHttp2.headerBlock(List.of(
                                    Map.entry(":method", "POST"),
                                    Map.entry(":scheme", "https"),
                                    Map.entry(":path", "/signin"),
                                    Map.entry(":authority", "localhost"),
                                    Map.entry("sec-fetch-site", "same-origin"),
                                    Map.entry("content-type", "application/x-www-form-urlencoded"))))
                    .frame(RawHttp2.DATA, 0, stream, new byte[] {'u'});
        }
        connection.awaitPong();
        return connection;
    }

    private static RawHttp2 openUnreadResponses(String path) throws Exception {
        byte[] noWindow = {0, 0, 6, RawHttp2.SETTINGS, 0, 0, 0, 0, 0, 0, 4, 0, 0, 0, 0};
        RawHttp2 connection = RawHttp2.toConsole(gateway).raw(RawHttp2.PREFACE).raw(noWindow);
        for (int stream = 1; stream < 40; stream += 2) {
            connection.frame(
                    RawHttp2.HEADERS,
                    RawHttp2.END_HEADERS | RawHttp2.END_STREAM,
                    stream,
                    RawHttp2.headerBlock(List.of(
                            Map.entry(":method", "GET"),
                            Map.entry(":scheme", "https"),
                            Map.entry(":path", path),
                            Map.entry(":authority", "localhost"))));
        }
        connection.awaitPong();
        return connection;
    }

    /** Returns the path of the largest resource that an unauthenticated client can request. */
    private static String largestAssetPath() throws IOException, GeneralSecurityException {
        try (RawHttps connection = RawHttps.connect(gateway, KNOWN_ADDRESS, MAX_LATENCY)) {
            Matcher path = Pattern.compile("(/assets/\\w+/)")
                    .matcher(connection.get("/signin", "").body());
            assertThat(path.find()).isTrue();
            return path.group(1) + "console.css";
        }
    }

    @Test
    void aSlowRequest_isClosedEvenIfItKeepsSending() throws Exception {
        try (RawHttps connection = RawHttps.connect(gateway, "127.0.0.61", Duration.ofSeconds(30))) {
            connection.send(RawHttps.signInHeaders(1_000));
            ExecutorService drip = Executors.newSingleThreadExecutor();
            try {
                drip.submit(() -> {
                    while (true) {
                        connection.send("x");
                        TimeUnit.MILLISECONDS.sleep(500);
                    }
                });
                assertThat(connection.in().read()).isEqualTo(-1);
            } finally {
                drip.shutdownNow();
            }
        }
    }

    @Test
    void wrongPasswordsFromManyAddresses_doNotLockOutTheUser() throws Exception {
        AtomicInteger wrongAttempts = new AtomicInteger();
        ExecutorService guessers = Executors.newFixedThreadPool(8);
        String known = "127.0.0.96";
        assertThat(signIn(known, TIMEOUT).status()).isEqualTo(303);
        try {
            for (int i = 0; i < 8; i++) {
                List<String> addresses = ATTACKER_ADDRESSES.subList(
                        i * ATTACKER_ADDRESSES.size() / 8, (i + 1) * ATTACKER_ADDRESSES.size() / 8);
                guessers.submit(() -> {
                    while (!Thread.interrupted()) {
                        for (String from : addresses) {
                            try (RawHttps connection = RawHttps.connect(gateway, from, MAX_LATENCY)) {
                                connection.signIn("admin", "wrong-" + wrongAttempts.incrementAndGet());
                            } catch (IOException rejected) {
                                wrongAttempts.incrementAndGet();
                            }
                        }
                    }
                    return null;
                });
            }
            while (wrongAttempts.get() < 100) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
            List<Integer> statuses = new ArrayList<>();
            for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
                statuses.add(signIn(attempt % 2 == 0 ? known : "127.0.1." + attempt, TIMEOUT)
                        .status());
            }
            assertThat(statuses).containsOnly(303);
        } finally {
            guessers.shutdownNow();
            assertThat(guessers.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    private static RawHttps.Response signIn(String from, Duration timeout)
            throws IOException, GeneralSecurityException {
        try (RawHttps connection = RawHttps.connect(gateway, from, timeout)) {
            return connection.signIn("admin", gateway.consolePassword());
        }
    }

    /** Waits until all slow clients have connected. On a busy machine, some of them need several attempts. */
    private static void awaitAllConnected(SlowClients attackers) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() ->
                        assertThat(attackers.connectionCount()).isGreaterThanOrEqualTo(SLOW_POSTS + IDLE_SOCKETS));
    }

    private static void assertLegitimateClientsAreServed(String from) throws IOException, GeneralSecurityException {
        long startNanos = System.nanoTime();
        RawHttps.Response signedIn = signIn(from, MAX_LATENCY);
        assertThat(signedIn.status()).as("sign-in from %s", from).isEqualTo(303);
        assertWithinMaxLatency("sign-in", from, startNanos);

        startNanos = System.nanoTime();
        String session = "Cookie: " + signedIn.cookie() + "\r\n";
        try (RawHttps page = RawHttps.connect(gateway, from, MAX_LATENCY);
                RawHttps events = RawHttps.connect(gateway, from, MAX_LATENCY)) {
            assertThat(page.get("/namespaces", session).body()).contains("alpha");
            events.send("GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n" + session + "\r\n");
            String line = events.readLine();
            while (!line.equals("event: hello")) {
                line = events.readLine();
            }
            assertWithinMaxLatency("live page", from, startNanos);
        }

        startNanos = System.nanoTime();
        String token =
                Files.readString(gateway.dataDir().resolve("metrics-token")).strip();
        try (RawHttps scraper = RawHttps.connect(gateway, from, MAX_LATENCY)) {
            assertThat(scraper.get("/metrics", "Authorization: Bearer " + token + "\r\n")
                            .status())
                    .isEqualTo(200);
        }
        assertWithinMaxLatency("metrics", from, startNanos);
    }

    private static void assertWithinMaxLatency(String operation, String from, long startNanos) {
        Duration latency = Duration.ofNanos(System.nanoTime() - startNanos);
        System.out.println(operation + " from " + from + ": " + latency.toMillis() + " ms");
        assertThat(latency).as("%s from %s", operation, from).isLessThan(MAX_LATENCY);
    }
}

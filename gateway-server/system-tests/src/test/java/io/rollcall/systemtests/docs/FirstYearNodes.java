package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.WallClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.assertj.core.api.ThrowingConsumer;

/**
 * The processes that run throughout {@link FirstYearIT}. None is given an address. Each has its own mount namespace, in
 * which the test's hosts file replaces {@code /etc/hosts}.
 */
final class FirstYearNodes implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(8);

    /** The credentials directories. The first three belong to nodes 1 to 3, which register. */
    private static final List<String> DIRECTORIES = List.of("java", "python", "keep", "java-watch", "python-watch");

    private static final String PYTHON_PRELUDE = """
            import json, os, select, sys, time, types, grpc._channel, rollcall

            # libfaketime breaks time.sleep, and does not affect the clock with which Debian's grpcio checks deadlines.
            time.sleep = lambda seconds: select.select([], [], [], seconds)
            boot_time = time.time() - time.monotonic()
            grpc._channel.time = types.SimpleNamespace(time=lambda: boot_time + time.monotonic())
            """;

    /** Registers with a snapshot of a directory, which it cannot renew, and waits for a heartbeat from each node. */
    private static final String PYTHON_PROBE = """
            start, issued = time.time(), os.path.realpath(sys.argv[1] + "/current")
            files = (f"{issued}/{name}" for name in ("cert.pem", "../key.pem", "ca.pem", "token.jwt"))
            targets = json.load(open(issued + "/enrollment.json"))["targets"]
            client = rollcall.GatewayClient(targets, rollcall.NodeCredentials(*files), timeout=60)
            client.register("10.0.0.2", int(sys.argv[2]), timeout=300)
            while {1, 2, 3} - {node.id for node in client.nodes() if node.last_seen.timestamp() > start}:
                time.sleep(1)
            print("all nodes are alive", flush=True)
            sys.stdin.read()
            """;

    /** The arguments are the directory, "register" or "watch", and a join token that may be empty. */
    private static final String PYTHON_NODE = """
            class Listener(rollcall.SessionListener):
                def registered(self, registration):
                    print("registered", flush=True)

            if sys.argv[3]:
                rollcall.enroll(sys.argv[3], sys.argv[1], timeout=300)
            with rollcall.GatewayClient(credentials=sys.argv[1]) as client:
                if sys.argv[2] == "register":
                    client.register("10.0.0.1", 5000, listener=Listener(), timeout=300)
                for view in client.watch():
                    for node in view.nodes.values():
                        print("sees port", node.port, flush=True)
            """;

    private final Path dir;
    private final Path hosts;
    private final WallClock clock;
    private final List<ChildProcess> processes = new ArrayList<>();
    private final List<ChildProcess> watchers = new ArrayList<>();
    private int probePort = 6000;

    FirstYearNodes(Path dir, Path hosts, WallClock clock) {
        Tool.requireRoot("creating a mount namespace");
        this.dir = dir;
        this.hosts = hosts;
        this.clock = clock;
    }

    /** Does the same as {@link #PYTHON_NODE}. */
    static final class JavaNode {
        private JavaNode() {}

        public static void main(String[] arguments) throws InterruptedException {
            Map<String, String> settings = Map.of("credentials", arguments[0], "join-token", arguments[2]);
            GatewayClient client = GatewayClient.builder()
                    .settings(settings::get)
                    .deadline(Duration.ofMinutes(1))
                    .build();
            if (arguments[1].equals("register")) {
                SessionListener listener = new SessionListener() {
                    @Override
                    public void registered(Registration registration) {
                        System.out.println("registered");
                    }
                };
                client.register(NodeDescription.of("10.0.0.1", 5000), listener, Duration.ofMinutes(5));
            }
            client.watch(view -> view.nodes().values().forEach(node -> System.out.println("sees port " + node.port())));
            new CountDownLatch(1).await();
        }
    }

    /** Starts one process after another, so that the directories get their ids in order. */
    void start(String joinToken) throws Exception {
        watch("Java node", java(dir + "/java", "register", joinToken));
        watch("Python node", python(PYTHON_NODE, dir + "/python", "register", joinToken));
        ChildProcess keep = rollcall("enroll", joinToken, "--keep", "--timeout=60s", "--credentials=" + dir + "/keep");
        processes.add(keep);
        keep.awaitText("enrolled node/3");
        watch("Java reader", java(dir + "/keep", "register", ""));
        watch("Python reader", python(PYTHON_NODE, dir + "/keep", "watch", ""));
        watch("Java watcher", java(dir + "/java-watch", "watch", joinToken));
        watch("Python watcher", python(PYTHON_NODE, dir + "/python-watch", "watch", joinToken));
    }

    private ChildProcess python(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(wrapper("ro"));
        command.addAll(List.of(
                "env",
                "PYTHONPATH=" + Checkout.path("gateway-client/python/src"),
                "/usr/bin/python3",
                "-B",
                "-c",
                PYTHON_PRELUDE + program));
        command.addAll(List.of(arguments));
        return ChildProcess.command(command, clock.environment());
    }

    private void watch(String name, ChildProcess process) {
        processes.add(process);
        watchers.add(process);
        System.out.println(name + " is process " + process.pid());
        process.awaitText("sees port");
    }

    /** @param keepMode whether the directory of {@code enroll --keep} is mounted {@code ro} or {@code rw} */
    private List<String> wrapper(String keepMode) {
        String script = "mount --bind %s /etc/hosts; mkdir -p $0; mount --bind -o %s $0 $0; exec \"$@\""
                .formatted(hosts, keepMode);
        return List.of(
                Tool.UNSHARE.path(),
                "--mount",
                "--propagation=private",
                "sh",
                "-ec",
                script,
                dir.resolve("keep").toString());
    }

    private ChildProcess rollcall(String... arguments) {
        return ChildProcess.rollcall(wrapper("rw"), List.of(), clock.environment(), arguments);
    }

    private ChildProcess java(String... arguments) {
        return ChildProcess.java(
                wrapper("ro"),
                List.of(),
                Checkout.classPath("gateway-client/cli", "rollcall-cli") + ":"
                        + Checkout.path("gateway-server/system-tests/target/test-classes"),
                JavaNode.class.getName(),
                List.of(arguments),
                clock.environment());
    }

    /** Waits until the given file of each credentials directory passes the check. */
    void awaitFiles(String file, ThrowingConsumer<String> check) {
        for (String name : DIRECTORIES) {
            await(name + "/" + file)
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() ->
                            check.accept(Files.readString(dir.resolve(name).resolve(file))));
        }
    }

    /** Checks that every node sends heartbeats, and that every watch delivers a change. */
    void assertWorking() throws IOException {
        String port = Integer.toString(++probePort);
        try (ChildProcess probe = python(PYTHON_PROBE, dir + "/java-watch", port)) {
            probe.awaitText("all nodes are alive");
            watchers.forEach(watcher -> watcher.awaitText("sees port " + port));
        }
        assertThat(processes).allMatch(ChildProcess::isAlive);
    }

    long registrations() {
        return watchers.stream()
                .flatMap(node -> node.lines().stream())
                .filter("registered"::equals)
                .count();
    }

    @Override
    public void close() {
        processes.forEach(ChildProcess::close);
    }
}

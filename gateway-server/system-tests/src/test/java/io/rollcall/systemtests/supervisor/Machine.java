package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.TestNetwork;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A machine with one volume and one service, which is restarted after a failure, as the shipped units specify. */
final class Machine {
    /**
     * In a PID namespace, no process outlives the service. The user namespace hides that the test runs as root, as which
     * Galera's state transfer fails.
     */
    private static final String ISOLATION =
            "--map-user=nobody --map-group=nogroup --pid --fork --kill-child --mount-proc";

    final int id;
    final Path home;
    final Path volume;
    final Map<String, String> environment = new HashMap<>();
    private final StockServer server;
    private final List<String> log = new CopyOnWriteArrayList<>();
    private TestNetwork.Host host;
    private Thread manager;
    private volatile ChildProcess service;

    Machine(int id, StockServer server, Path home) throws IOException {
        this.id = id;
        this.server = server;
        this.home = home;
        this.volume = Files.createDirectories(home.resolve("volume"));
        Files.writeString(home.resolve("my.cnf"), """
                [client-server]
                socket=%1$s/socket
                [mysqld]
                pid_file=%1$s/pid
                tmpdir=%1$s
                """.formatted(home));
        environment.put("ID", Integer.toString(id));
        environment.put("PATH", server.searchPath());
        environment.put("VOLUME", volume.toString());
        environment.put("RECIPE", server.recipe().toString());
        environment.put("MYSQL_HOME", home.toString());
        environment.put("JAVA_OPTS", "-XX:-UsePerfData");
        environment.put(
                "SERVER_OPTIONS",
                server == StockServer.MONGODB ? "--nounixsocket --logappend --logpath=" + home + "/log" : "");
        environment.put("HOST", "127.67." + ProcessHandle.current().pid() % 256 + "." + id);
    }

    /** Replaces the machine's loopback address, or its earlier host. */
    void moveTo(TestNetwork.Host newHost) {
        host = newHost;
        environment.put("HOST", host.address());
    }

    TestNetwork.Host host() {
        return host;
    }

    String address() {
        return environment.get("HOST");
    }

    int port() {
        return Integer.parseInt(environment.getOrDefault("PORT", Integer.toString(server.port)));
    }

    /** Avoids the default ports, which another program may occupy on loopback. etcd also needs the following port. */
    void useReservedPorts() {
        int port = TestPorts.reserve();
        for (int next = TestPorts.reserve(); next != port + 1; next = TestPorts.reserve()) {
            port = next;
        }
        environment.put("PORT", Integer.toString(port));
    }

    void start(String... options) throws IOException {
        String members = " --members " + environment.getOrDefault("MEMBERS", "1,2,3") + " ";
        environment.put("ADDRESS", environment.getOrDefault("ADVERTISED", address() + ":" + port()));
        environment.put("OPTIONS", members + String.join(" ", options));
        manage(List.of("sh", "-c", "exec " + server.unitCommand()), Set.of(0, 1, 2));
    }

    void startByConvention() {
        manage(server.function("convention"), Set.of());
    }

    private void manage(List<String> program, Set<Integer> finalExitCodes) {
        List<String> command = new ArrayList<>();
        if (host != null) {
            command.addAll(enterHost());
        }
        if (isIsolated()) {
            command.addAll(isolate("bash", "-c", "\"$@\"; exit", "init"));
        }
        command.addAll(program);
        log.clear();
        service = launch(command);
        manager = new Thread(() -> {
            try {
                while (service.isAlive() || !finalExitCodes.contains(service.exitCode())) {
                    Thread.sleep(2_000);
                    if (!service.isAlive() && !finalExitCodes.contains(service.exitCode())) {
                        log.addAll(service.lines());
                        service = launch(command);
                    }
                }
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        });
        manager.start();
    }

    private boolean isIsolated() {
        return host != null || server == StockServer.GALERA;
    }

    private static List<String> isolate(String... program) {
        List<String> command = new ArrayList<>(List.of(Tool.UNSHARE.path()));
        command.addAll(List.of(ISOLATION.split(" ")));
        command.addAll(List.of(program));
        return command;
    }

    /** Skips the calling test if the system forbids the namespaces that Galera needs even on loopback addresses. */
    static void requireIsolation() throws IOException, InterruptedException {
        try (ChildProcess probe = ChildProcess.command(isolate("true"), Map.of())) {
            assumeTrue(probe.exitCode() == 0, () -> "user and PID namespaces are unavailable: " + probe.lines());
        }
    }

    /** Runs a program in the machine's network, with the service's variables. */
    ChildProcess runOnHost(List<String> program) {
        return launch(Stream.concat(enterHost().stream(), program.stream()).toList());
    }

    /** A file named {@code hosts} in the machine's home replaces {@code /etc/hosts} in a private mount namespace. */
    private List<String> enterHost() {
        List<String> command = new ArrayList<>(host.exec());
        if (Files.exists(home.resolve("hosts"))) {
            command.addAll(List.of("sh", "-c", "mount --bind \"$0\" /etc/hosts && exec \"$@\"", home + "/hosts"));
        }
        return command;
    }

    private ChildProcess launch(List<String> command) {
        try {
            return ChildProcess.command(command, environment);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the output since the test last started the service. */
    String log() {
        return String.join("\n", log) + "\n" + String.join("\n", service.lines());
    }

    void awaitLog(String text) {
        await("node " + id + " to log " + text)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> log().contains(text));
    }

    /** Sends SIGKILL to all of the service's processes. */
    void kill() throws InterruptedException {
        if (service != null) {
            List<ProcessHandle> processes =
                    stopManaging().stream().flatMap(ProcessHandle::descendants).toList();
            service.kill();
            processes.forEach(ProcessHandle::destroyForcibly);
            service.exitCode();
        }
    }

    /** Sends SIGKILL only to the server. The service is not restarted. */
    void crashServer() throws InterruptedException {
        stopManaging();
        signalServer("KILL");
        service.exitCode();
    }

    void signalServer(String name) throws InterruptedException {
        send(
                name,
                ProcessHandle.of(service.pid())
                        .orElseThrow()
                        .descendants()
                        .filter(process -> process.info().command().orElse("").matches(".*/(etcd|mariadbd|mongod)")));
    }

    /** Sends SIGTERM to the service's main process. */
    void terminate() throws InterruptedException {
        Stream<ProcessHandle> main = stopManaging().stream();
        if (isIsolated()) {
            main = main.flatMap(ProcessHandle::children).flatMap(ProcessHandle::children);
        }
        main.forEach(ProcessHandle::destroy);
    }

    /** Returns whether the service has exited with a code that needs an operator. */
    boolean isRefused() throws InterruptedException {
        ChildProcess current = service;
        return !current.isAlive() && current.exitCode() == 1;
    }

    int awaitExit() throws InterruptedException {
        return service.exitCode();
    }

    boolean isRunning() {
        return service.isAlive();
    }

    /** Returns whether a check has passed since the supervisor last started. */
    boolean isServing() {
        return service.isAlive() && service.lines().contains("rollcall: the check passed");
    }

    /** Freezes or thaws all of the service's processes, like a virtual machine. */
    void pause(boolean isPaused) throws InterruptedException {
        // The first child only waits, and its parent would stop with it.
        send(isPaused ? "STOP" : "CONT", initProcess().flatMap(ProcessHandle::descendants));
    }

    void signalSupervisor(String name) throws InterruptedException {
        send(name, initProcess().flatMap(ProcessHandle::children));
    }

    private Stream<ProcessHandle> initProcess() {
        return ProcessHandle.of(service.pid()).filter(_ -> service.isAlive()).stream()
                .flatMap(ProcessHandle::children);
    }

    /** Ignores the exit code, because a check may have ended in the meantime. */
    private void send(String signal, Stream<ProcessHandle> processes) throws InterruptedException {
        String ids = processes.map(process -> " " + process.pid()).collect(Collectors.joining());
        try (ChildProcess kill = launch(List.of("sh", "-c", "kill -" + signal + ids))) {
            kill.exitCode();
        }
    }

    void snapshotTo(Machine other) throws InterruptedException {
        pause(true);
        try (ChildProcess copy = launch(List.of("cp", "-a", volume + "/.", other.volume.toString()))) {
            assertThat(copy.exitCode()).as("cp: %s", copy.lines()).isZero();
        } finally {
            pause(false);
        }
        other.environment.put("ROLLCALL_JOIN_TOKEN", environment.get("ROLLCALL_JOIN_TOKEN"));
    }

    /** Asserts that the service has stopped for good, and has not started its server. */
    void assertRefusedWith(String reason) {
        await("node " + id + " to be refused")
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> isRefused() || log().contains("rollcall: starting node"));
        assertThat(log().lines().filter(line -> line.startsWith("rollcall")))
                .noneMatch(line -> line.contains("starting node"))
                .anyMatch(line -> line.contains(reason));
    }

    private Optional<ProcessHandle> stopManaging() throws InterruptedException {
        manager.interrupt();
        manager.join();
        return service.isAlive() ? ProcessHandle.of(service.pid()) : Optional.empty();
    }

    ChildProcess begin(String... function) {
        return launch(server.function(function));
    }

    /** Calls a function of {@link StockServer}, which must succeed, and returns its output. */
    List<String> call(String... function) throws InterruptedException {
        Optional<List<String>> output =
                server == StockServer.MONGODB ? new MongoFunctions(this).call(function) : Optional.empty();
        return output.isPresent() ? output.get() : outputOf(begin(function), function[0]);
    }

    /** Like {@link #call}, but always runs the script, and does so in the machine's own network. */
    List<String> callOnHost(String... function) throws InterruptedException {
        return outputOf(runOnHost(server.function(function)), function[0]);
    }

    private List<String> outputOf(ChildProcess call, String function) throws InterruptedException {
        try (call) {
            assertThat(call.exitCode())
                    .as("%s on node %d: %s", function, id, call.lines())
                    .isZero();
            return call.lines();
        }
    }
}

package io.rollcall.server.testing;

import io.rollcall.net.HostPort;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A real etcd cluster (Debian's {@code etcd-server}) of one or more members on free local ports. The cluster uses TLS
 * only if the test provides certificates.
 */
public final class EtcdProcess implements AutoCloseable {
    private final List<Member> members;
    private final List<String> ctlOptions;

    private EtcdProcess(List<Member> members, List<String> ctlOptions) {
        this.members = members;
        this.ctlOptions = ctlOptions;
    }

    /**
     * The PEM files for mutual TLS between etcd and its clients.
     *
     * @param clientCa the CA that etcd trusts for client certificates
     */
    public record Tls(Path certificate, Path key, Path ca, Path clientCa, Path clientCertificate, Path clientKey) {
        private List<String> serverOptions() {
            return List.of(
                    "--cert-file=" + certificate,
                    "--key-file=" + key,
                    "--trusted-ca-file=" + clientCa,
                    "--client-cert-auth");
        }

        private List<String> clientOptions() {
            return List.of("--cacert=" + ca, "--cert=" + clientCertificate, "--key=" + clientKey);
        }
    }

    /** One etcd member. A test can kill it, pause it, and restart it with the same data directory. */
    public static final class Member {
        private final List<String> command;
        private final HostPort clientAddress;
        private final Path log;
        private Process process;

        private Member(List<String> command, HostPort clientAddress, Path log) throws IOException {
            this.command = command;
            this.clientAddress = clientAddress;
            this.log = log;
            this.process = run();
        }

        private Process run() throws IOException {
            return new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
        }

        public HostPort address() {
            return clientAddress;
        }

        /** Returns the options from which etcd derives its cluster id. */
        List<String> identityOptions() {
            return command.stream()
                    .filter(option -> option.startsWith("--name=") || option.startsWith("--initial-"))
                    .toList();
        }

        public void kill() throws InterruptedException {
            process.destroyForcibly().waitFor();
        }

        public void start() throws IOException {
            process = run();
        }

        /** Kills the member, and starts an empty etcd with another cluster id at the same address. */
        public void replaceWithNewCluster(Path dataDir) throws IOException, InterruptedException {
            kill();
            command.addAll(List.of("--data-dir=" + dataDir, "--initial-cluster-token=replacement"));
            start();
        }

        /** Sends a signal, such as {@code STOP} or {@code CONT}, to the member's process. */
        public void signal(String name) throws IOException, InterruptedException {
            new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                    .inheritIO()
                    .start()
                    .waitFor();
        }

        private boolean isReady() {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(clientAddress.host(), clientAddress.port()), 200);
                // An open port does not mean that etcd is ready. etcd accepts connections early, but reads from them
                // only after a leader is elected. So send a request and wait until etcd closes the connection. This
                // also works with TLS, because etcd closes the connection as soon as it reads the plaintext request.
                socket.setSoTimeout(1_000);
                socket.getOutputStream().write("GET /version HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                socket.getInputStream().readAllBytes();
                return true;
            } catch (IOException notReady) {
                return false;
            }
        }
    }

    /** Runs {@code etcdctl} against the first member, as an operator would, and returns its output. */
    public String ctl(String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(Tool.ETCDCTL.path(), "--endpoints=" + members.getFirst().clientAddress));
        command.addAll(ctlOptions);
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("ETCDCTL_API", "3");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new AssertionError(command + ": " + output);
        }
        return output;
    }

    /**
     * Starts an etcd cluster of {@code count} members, and waits until all of them are ready for clients.
     *
     * @param directory the directory for the members' data and logs, which the caller must delete
     */
    public static EtcdProcess start(Path directory, int count, String... options) throws IOException {
        return start(directory, count, "http", "127.0.0.1", List.of(options), List.of());
    }

    /** Like {@link #start(Path, int, String...)}, but listens for clients on the given local address. */
    public static EtcdProcess startAt(String host, Path directory, int count) throws IOException {
        return start(directory, count, "http", host, List.of(), List.of());
    }

    /** Like {@link #start(Path, int, String...)}, but starts a single member that requires client certificates. */
    public static EtcdProcess start(Path directory, Tls tls) throws IOException {
        return startAt("127.0.0.1", directory, tls);
    }

    /** Like {@link #start(Path, Tls)}, but listens for clients on the given local address. */
    public static EtcdProcess startAt(String host, Path directory, Tls tls) throws IOException {
        return start(directory, 1, "https", host, tls.serverOptions(), tls.clientOptions());
    }

    private static EtcdProcess start(
            Path directory, int count, String scheme, String host, List<String> options, List<String> ctlOptions)
            throws IOException {
        List<Integer> peerPorts =
                Stream.generate(TestPorts::reserve).limit(count).toList();
        String initialCluster = IntStream.range(0, count)
                .mapToObj(i -> "m" + i + "=http://127.0.0.1:" + peerPorts.get(i))
                .collect(Collectors.joining(","));
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            HostPort address = new HostPort(host, TestPorts.reserve());
            String clientUrl = scheme + "://" + address;
            String peerUrl = "http://127.0.0.1:" + peerPorts.get(i);
            List<String> command = new ArrayList<>(List.of(
                    Tool.ETCD.path(),
                    "--name=m" + i,
                    "--data-dir=" + directory.resolve("m" + i),
                    "--listen-client-urls=" + clientUrl,
                    "--advertise-client-urls=" + clientUrl,
                    "--listen-peer-urls=" + peerUrl,
                    "--initial-advertise-peer-urls=" + peerUrl,
                    "--initial-cluster=" + initialCluster,
                    "--logger=zap",
                    "--log-level=warn"));
            command.addAll(options);
            members.add(new Member(command, address, directory.resolve("m" + i + ".log")));
        }
        EtcdProcess etcd = new EtcdProcess(members, ctlOptions);
        etcd.awaitReady();
        return etcd;
    }

    /** Waits until all members serve clients, for example after {@link Member#start}. */
    public void awaitReady() throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        for (Member member : members) {
            while (!member.isReady()) {
                if (System.nanoTime() > deadline || !member.process.isAlive()) {
                    close();
                    throw new IOException("etcd did not start: " + Files.readString(member.log));
                }
                pause();
            }
        }
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(20);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Compacts etcd's history up to the current revision by running {@code etcdctl compact}. */
    public void compact() throws IOException, InterruptedException {
        String status = ctl("endpoint", "status", "--write-out=json");
        ctl("compact", status.replaceAll("(?s).*\"revision\":(\\d+).*", "$1"));
    }

    /** Returns the current Raft leader. All members must be running. */
    public Member leader() throws IOException, InterruptedException {
        // The fifth column of a member's status is "is leader".
        List<String> statuses = ctl("endpoint", "status", "--cluster").lines().toList();
        return members.stream()
                .filter(member -> statuses.stream()
                        .map(line -> List.of(line.split(", ", -1)))
                        .anyMatch(columns -> columns.getFirst().endsWith("/" + member.clientAddress)
                                && columns.get(4).equals("true")))
                .findFirst()
                .orElseThrow();
    }

    public List<Member> members() {
        return members;
    }

    public List<HostPort> addresses() {
        return members.stream().map(Member::address).toList();
    }

    /** Returns the client addresses as a value for the gateway's {@code --etcd-endpoints} option. */
    public String endpoints() {
        return addresses().stream().map(HostPort::toString).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        members.forEach(member -> member.process.destroyForcibly().onExit().join());
    }
}

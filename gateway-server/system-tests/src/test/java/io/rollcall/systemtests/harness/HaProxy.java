package io.rollcall.systemtests.harness;

import io.rollcall.server.testing.Tool;
import io.rollcall.testing.TestPorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a real HAProxy with the configuration from docs/reference/proxies.md. {@code scripts/test} downloads
 * Debian's HAProxy package.
 */
public final class HaProxy implements AutoCloseable {
    private static final Pattern CONFIGURATION =
            Pattern.compile("^```haproxy\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);

    private final int port = TestPorts.reserve();
    private final ChildProcess process;

    /** Starts HAProxy. Its connections to the gateways use {@code source} as their source IP address. */
    public HaProxy(Path dir, List<RunningGateway> gateways, String source) throws IOException {
        process = start(dir, configuration(gateways, source));
    }

    /**
     * Starts an HAProxy that forwards to one HTTPS port of a gateway.
     *
     * @param options further options for HAProxy's {@code server} line
     */
    public HaProxy(Path dir, String url, String source, String options) throws IOException {
        process = start(dir, """
                listen https
                    mode tcp
                    timeout connect 1m
                    timeout client 1m
                    timeout server 1m
                    option httpchk GET /readyz
                    option log-health-checks
                    bind 127.0.0.1:%d
                    server gateway 127.0.0.1:%d source %s %s
                """.formatted(port, URI.create(url).getPort(), source, options));
    }

    private ChildProcess start(Path dir, String configuration) throws IOException {
        return start(Files.writeString(dir.resolve("haproxy-" + port + ".cfg"), configuration));
    }

    public static ChildProcess start(Path file) throws IOException {
        return start(List.of(), file);
    }

    /** @param wrapper a command that launches HAProxy, such as {@link TestNetwork.Host#exec} */
    public static ChildProcess start(List<String> wrapper, Path file) throws IOException {
        Stream<String> command = Stream.of(Tool.HAPROXY.path(), "-db", "-f", file.toString());
        return ChildProcess.command(
                Stream.concat(wrapper.stream(), command).toList(), Map.of("LD_LIBRARY_PATH", libraries()));
    }

    /** Returns the HAProxy configurations under a heading of the reference. */
    public static List<String> blocks(String heading) {
        return CONFIGURATION
                .matcher(GuideText.section(GuideText.PROXIES, heading))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Returns the lines that HAProxy has printed, which include the results of health checks. */
    public List<String> log() {
        return process.lines();
    }

    /** Returns the {@code host:port} to which nodes connect. */
    public String target() {
        return "localhost:" + port;
    }

    /** Returns the HAProxy configuration from the reference, changed to use this test's addresses and file paths. */
    private String configuration(List<RunningGateway> gateways, String source) throws IOException {
        String servers = gateways.stream()
                .map(gateway -> "    server gateway-%d ipv4@%s port %d source %s verifyhost localhost\n"
                        .formatted(
                                gateways.indexOf(gateway) + 1,
                                gateway.target(),
                                URI.create(gateway.consoleUrl()).getPort(),
                                source))
                .collect(Collectors.joining());
        return blocks("Configure HAProxy")
                .getFirst()
                .replace("bind :8090", "bind 127.0.0.1:" + port)
                .replaceFirst("(?m)(^ +server .*\n)+", servers)
                .replace(
                        "gateway/ca.pem",
                        gateways.getFirst()
                                .certs()
                                .dir()
                                .resolve("gateway/ca.pem")
                                .toString());
    }

    private static String libraries() throws IOException {
        try (Stream<Path> paths =
                Files.exists(Tool.UNPACKED) ? Files.walk(Tool.UNPACKED.resolve("usr"), 3) : Stream.of()) {
            return paths.map(path -> path.toAbsolutePath().toString())
                    .filter(path -> path.endsWith("-linux-gnu"))
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    @Override
    public void close() {
        process.close();
    }
}

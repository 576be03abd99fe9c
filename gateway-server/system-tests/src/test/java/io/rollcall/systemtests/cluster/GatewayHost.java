package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ClusterConfig;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A {@link TestNetwork} host that runs one gateway. The gateway has its own certificates and keeps its files across
 * restarts.
 */
final class GatewayHost implements AutoCloseable {
    private final TestNetwork.Host host;
    private final DevCerts certs;
    private final Path dir;
    private final List<String> arguments;
    private final List<ChildProcess> started = new ArrayList<>();
    private GatewayProcess gateway;

    /** Starts the current build of the gateway on the host. */
    GatewayHost(TestNetwork.Host host, DevCerts certs, Path dir, List<String> options) throws IOException {
        this.host = host;
        this.certs = certs;
        this.dir = Files.createDirectories(dir);
        arguments = new ArrayList<>(List.of(
                "--config=" + ClusterConfig.withoutNamespaces(certs.configuration()),
                AdminCli.TOKEN_OPTION,
                "--data-dir=" + dir.resolve("data"),
                "--host=" + host.address(),
                "--peer-port=8092"));
        arguments.addAll(options);
        issue("tls-", CertificateSpec.server("CN=gateway").address(host.address()));
        issue("peer-", DevCerts.peer(toString()));
        start();
        try {
            new ClusterConfig(certs.configuration(), "").applyOnce(AdminCli.at(gateway, host.address())::apply);
        } catch (RuntimeException | Error e) {
            gateway.close();
            throw e;
        }
    }

    private void issue(String optionPrefix, CertificateSpec spec) throws IOException {
        Credential issued = certs.serverIssuer().certificate(spec);
        arguments.add("--" + optionPrefix + "certificate="
                + Files.writeString(dir.resolve(optionPrefix + "cert.pem"), issued.certificatePem()));
        arguments.add("--" + optionPrefix + "key-file="
                + Files.writeString(dir.resolve(optionPrefix + "key.pem"), issued.keyPem()));
    }

    /** Starts the gateway, and waits until it is ready. */
    void start() {
        ChildProcess process = new GatewayJvm().wrappedIn(host.exec()).run(arguments);
        started.add(process);
        gateway = new GatewayProcess(process, certs, dir.resolve("data"));
    }

    GatewayProcess gateway() {
        return gateway;
    }

    TestNetwork.Host host() {
        return host;
    }

    boolean hasLogged(String text) {
        return gateway.log().stream().anyMatch(line -> line.contains(text));
    }

    @Override
    public String toString() {
        return dir.getFileName().toString();
    }

    /**
     * Stops the gateway, saves the logs from all of its runs in the {@code target} directory, and asserts that the
     * gateway logged no internal errors.
     */
    @Override
    public void close() throws IOException {
        gateway.close();
        List<String> logged =
                started.stream().flatMap(process -> process.lines().stream()).toList();
        Files.write(Path.of("target", this + ".log"), logged);
        assertThat(logged)
                .as("internal errors logged by %s", this)
                .filteredOn(line -> line.contains("Incident "))
                .isEmpty();
    }
}

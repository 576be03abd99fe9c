package io.rollcall.server.app.init;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.rollcall.issuer.Credential;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.cert.GatewayCa;
import io.rollcall.server.admin.accounts.AdminToken;
import io.rollcall.server.app.init.ConfigDirectory.NewFile;
import io.rollcall.server.app.init.ConfigDirectory.Readers;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.tenant.state.MasterKey;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Describes a new installation, and generates its configuration and secrets.
 *
 * @param directory the absolute path of the configuration directory
 * @param hosts the DNS names and IP addresses at which clients reach the gateway, in canonical form. Never empty.
 * @param dataDir the absolute path of the data directory
 */
public record Installation(Path directory, List<String> hosts, String trustDomain, Path dataDir) {
    public static final String CONFIG = "gateway.yaml";
    public static final String CA = "ca.pem";
    public static final String CA_KEY = "ca-key.pem";
    public static final String MASTER_KEY = "master.key";
    public static final String ADMIN = "admin.json";

    private static final String TEMPLATE = """
            # The configuration of a Rollcall gateway. After a change, run "rollcall-gateway check-config".
            # Relative paths are resolved against this file's directory. "rollcall-gateway serve --help" lists all settings.

            # The address to listen on. Nodes use ports 8090 and 8091. Administrators, probes and Prometheus use port 8443.
            host: 0.0.0.0

            # The comma-separated names at which nodes reach the gateways. The gateway's certificate includes them.
            public-addresses: %s

            # The directory for the registry, the accounts and the audit log. It must be on a local disk.
            data-dir: %s

            # The trust domain in every node's SPIFFE ID. Changing it invalidates all certificates.
            trust-domain: %s

            # The CA with which the gateway issues and renews its own certificates.
            tls-ca: %s
            tls-ca-key: %s

            # The key that encrypts the CAs of the namespaces. Backups do not contain it, so keep a copy elsewhere.
            master-key: %s

            # The hash of the API token in %s. The gateway imports the token at its first start.
            admin-token-sha256: %s
            """;

    /**
     * Writes all files, or none of them.
     *
     * @throws IOException if one of the files already exists or cannot be written
     */
    public void write(Clock clock, SecureRandom random) throws IOException {
        Credential ca = GatewayCa.generate(clock);
        AdminToken token = AdminToken.generate(random);
        // The configuration comes last, so that no gateway can start from the files of an interrupted run.
        new ConfigDirectory(directory)
                .create(List.of(
                        new NewFile(CA, ca.certificatePem(), Readers.EVERYONE),
                        new NewFile(CA_KEY, ca.keyPem(), Readers.GATEWAY),
                        new NewFile(MASTER_KEY, MasterKey.generate(random), Readers.GATEWAY),
                        new NewFile(ADMIN, adminJson(ca, token), Readers.OWNER),
                        new NewFile(CONFIG, gatewayYaml(token), Readers.EVERYONE)));
    }

    /** Returns whether the directory is that of the Debian package, whose service runs as its own user. */
    public boolean isForService() throws IOException {
        return new ConfigDirectory(directory).serviceGroup().isPresent();
    }

    public String consoleUrl() {
        return "https://"
                + HostPort.text(
                        hosts.get(0), Integer.parseInt(Objects.requireNonNull(Setting.CONSOLE_PORT.defaultValue())));
    }

    private String adminJson(Credential ca, AdminToken token) {
        return JsonNodeFactory.instance
                        .objectNode()
                        .put("url", consoleUrl())
                        .put("ca", ca.certificatePem())
                        .put("token", token.secret())
                        .toPrettyString()
                + "\n";
    }

    private String gatewayYaml(AdminToken token) {
        String addresses = hosts.stream()
                .map(host -> host.contains(":") ? "[" + host + "]" : host)
                .collect(Collectors.joining(", "));
        return TEMPLATE.formatted(
                quoted(addresses),
                quoted(dataDir.toString()),
                quoted(trustDomain),
                CA,
                CA_KEY,
                MASTER_KEY,
                ADMIN,
                quoted(token.sha256()));
    }

    /** Keeps YAML from reading a value as a list, a number or a comment. A JSON string is also valid YAML. */
    private static String quoted(String value) {
        return TextNode.valueOf(value).toString();
    }
}

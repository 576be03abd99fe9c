package io.rollcall.server.app.init;

import io.rollcall.file.DurableFiles;
import io.rollcall.file.OwnerGuard;
import io.rollcall.issuer.Credential;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.cert.GatewayCa;
import io.rollcall.server.admin.account.AdminJson;
import io.rollcall.server.admin.account.AdminToken;
import io.rollcall.server.app.init.ConfigDirectory.NewFile;
import io.rollcall.server.app.init.ConfigDirectory.Readers;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.PublicAddress;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.FileFailure;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.store.sqlite.ExpectedStore;
import io.rollcall.server.tenant.authority.MasterKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.StringNode;

/**
 * Describes a new installation, and generates its configuration and secrets.
 *
 * @param directory the absolute path of the configuration directory
 * @param hosts the DNS names and IP addresses at which clients reach the gateway, in canonical form. Never empty.
 * @param dataDir the absolute path of the data directory
 */
public record Installation(Path directory, List<String> hosts, Ports ports, String trustDomain, Path dataDir) {
    public static final String CONFIG = "gateway.yaml";
    public static final String CA = "ca.pem";
    public static final String CA_KEY = "ca-key.pem";
    public static final String MASTER_KEY = "master.key";
    public static final String ADMIN = "admin.json";

    private static final Pattern TOKEN_LINE = Pattern.compile("(?m)^admin-token-sha256:.*");

    /**
     * Writes all files, or none of them.
     *
     * @throws IOException if one of the files already exists or cannot be written
     */
    public void write(Clock clock, SecureRandom random) throws IOException {
        Credential ca = GatewayCa.generate(clock);
        AdminToken token = AdminToken.generate(random);
        // Write gateway.yaml last. If this command is interrupted, a gateway then cannot start from the incomplete set
        // of files.
        new ConfigDirectory(directory)
                .create(List.of(
                        new NewFile(CA, ca.certificatePem(), Readers.EVERYONE),
                        new NewFile(CA_KEY, ca.keyPem(), Readers.GATEWAY),
                        new NewFile(MASTER_KEY, MasterKey.generate(random), Readers.GATEWAY),
                        new NewFile(
                                ADMIN,
                                new AdminJson(consoleUrl(), ca.certificatePem()).withToken(token.secret()),
                                Readers.OWNER),
                        new NewFile(ExpectedStore.FILE, ExpectedStore::permitFirstStart, Readers.GATEWAY_WRITABLE),
                        new NewFile(CONFIG, gatewayYaml(token), Readers.EVERYONE)));
    }

    /**
     * Returns whether the directory already holds this installation. Only the host names, the ports, the trust domain
     * and the data directory are compared, because the user may have edited other settings since.
     *
     * @throws IOException if the directory holds an installation in which one of those differs
     */
    public boolean exists() throws IOException {
        if (!Stream.of(CONFIG, CA, CA_KEY, MASTER_KEY).map(directory::resolve).allMatch(Files::isRegularFile)) {
            return false;
        }
        GatewayConfig config = ConfigReader.read(directory.resolve(CONFIG), Map.of());
        List<String> names = config.get(Setting.PUBLIC_ADDRESSES).stream()
                .map(PublicAddress::host)
                .toList();
        if (!names.containsAll(hosts)
                || !config.get(Setting.TRUST_DOMAIN).equals(trustDomain)
                || !config.get(Setting.DATA_DIR).equals(dataDir)) {
            throw new IOException(directory + " already contains an installation for " + String.join(", ", names)
                    + ", with trust domain " + config.get(Setting.TRUST_DOMAIN) + " and data directory "
                    + config.get(Setting.DATA_DIR) + ". Edit " + CONFIG + ", or choose another directory with --dir");
        }
        if (ports.conflictWith(config)) {
            throw new IOException(directory + " already contains an installation with other ports. Change port,"
                    + " enroll-port and console-port in " + CONFIG + ", and then run 'rollcall-gateway"
                    + " reset-admin-token', which writes the console's new address to " + ADMIN);
        }
        return true;
    }

    /** @throws io.rollcall.file.OtherUserException if the directory or one of its files is another user's */
    public static void checkOwner(Path directory) {
        OwnerGuard.check(directory, CONFIG, CA, CA_KEY, MASTER_KEY, ADMIN);
    }

    /**
     * Generates a new administrator token. Writes the token's hash to the configuration file, and the token itself to
     * the file {@value #ADMIN} in the same directory. Returns the path of that file.
     */
    public static Path resetAdminToken(Path configFile, GatewayConfig config, SecureRandom random) throws IOException {
        OwnerGuard.checkOutput(configFile);
        OwnerGuard.checkOutput(configFile.resolveSibling(ADMIN));
        AdminToken token = AdminToken.generate(random);
        String host = config.get(Setting.PUBLIC_ADDRESSES).stream()
                .map(PublicAddress::host)
                .findFirst()
                .orElse("localhost");
        String url = "https://" + HostPort.text(host, config.get(Setting.CONSOLE_PORT));
        String json = AdminJson.of(url, config).withToken(token.secret());
        String line = Setting.ADMIN_TOKEN_SHA256.name() + ": " + quoted(token.sha256());
        String yaml = Files.readString(configFile);
        Matcher previous = TOKEN_LINE.matcher(yaml);

        // Edit a copy of the configuration file, with the same owner and mode, and rename it over the original at the
        // end. Write the copy before admin.json. If the configuration is read-only, the command then fails while
        // admin.json still holds the old, working token.
        Path target = configFile.toRealPath();
        Path copy = target.resolveSibling(target.getFileName() + ".unfinished");
        Path admin = configFile.resolveSibling(ADMIN);
        try {
            Files.copy(target, copy, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
            Files.writeString(copy, previous.find() ? previous.replaceFirst(line) : yaml + "\n" + line + "\n");
            if (!ConfigReader.hasValue(copy, Setting.ADMIN_TOKEN_SHA256, token.sha256())) {
                throw new IOException(configFile + " cannot be edited; start each setting on its own line");
            }
            DurableFiles.force(copy);
            OwnerOnly.write(admin, json.getBytes(StandardCharsets.UTF_8));
            DurableFiles.replace(copy, target);
        } catch (FileSystemException e) {
            throw new IOException(
                    e.getFile() + " "
                            + FileFailure.describe(
                                    "cannot be written", e, "run the command as the user who ran 'init'"),
                    e);
        } finally {
            Files.deleteIfExists(copy);
        }
        return admin;
    }

    /** Returns whether the directory is that of the Debian package, whose service runs as its own user. */
    public boolean isForService() throws IOException {
        return new ConfigDirectory(directory).serviceGroup().isPresent();
    }

    public String consoleUrl() {
        return "https://" + HostPort.text(hosts.getFirst(), ports.console());
    }

    private String gatewayYaml(AdminToken token) {
        String addresses = hosts.stream()
                .map(host -> host.contains(":") ? "[" + host + "]" : host)
                .collect(Collectors.joining(", "));
        return """
            # The configuration of a Rollcall gateway. After a change, run "rollcall-gateway check-config".
            # Relative paths are resolved against this file's directory. "rollcall-gateway serve --help" lists all settings.

            # The address to listen on.
            host: 0.0.0.0

            # The ports that nodes use.
            port: %s
            enroll-port: %s

            # The port for administrators, probes and Prometheus. After a change, run "rollcall-gateway reset-admin-token".
            console-port: %s

            # The comma-separated names at which nodes reach the gateways. The gateway's certificate includes them.
            public-addresses: %s

            # The directory for the registry, the accounts and the audit log. It must be on a local disk.
            data-dir: %s

            # The trust domain in every node's SPIFFE ID. Changing it invalidates all certificates.
            trust-domain: %s

            # The CA with which the gateway issues and renews its own certificates.
            tls-ca: %s
            tls-ca-key-file: %s

            # The key that encrypts the CAs of the namespaces. Backups do not contain it, so keep a copy elsewhere.
            master-key-file: %s

            # The hash of the API token in %s. "rollcall-gateway reset-admin-token" replaces both.
            admin-token-sha256: %s
            """.formatted(
                        ports.node(),
                        ports.enroll(),
                        ports.console(),
                        quoted(addresses),
                        quoted(dataDir.toString()),
                        quoted(trustDomain),
                        CA,
                        CA_KEY,
                        MASTER_KEY,
                        ADMIN,
                        quoted(token.sha256()));
    }

    /**
     * Quotes a value, so that YAML does not read it as a list, a number or a comment. This method uses JSON quoting,
     * because a JSON string is also valid YAML.
     */
    private static String quoted(String value) {
        return StringNode.valueOf(value).toString();
    }
}

package io.rollcall.server.app.dev;

import io.rollcall.devcerts.DevCertsException;
import io.rollcall.devcerts.DevDirectory;
import io.rollcall.file.OwnerGuard;
import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.admin.account.AdminJson;
import io.rollcall.server.admin.account.AdminToken;
import io.rollcall.server.admin.account.InitialPassword;
import io.rollcall.server.app.Gateway;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.tenant.authority.MasterKey;
import io.rollcall.server.tenant.enroll.PublicEndpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files and the configuration of a development gateway. They are all in one {@link DevDirectory}, to which this
 * class adds:
 *
 * <pre>
 * DIR/master.key        the key that encrypts the CAs of managed namespaces
 * DIR/admin.password    the first password of the console user admin
 * DIR/admin.json        the administrator's credentials for "rollcall"
 * DIR/gateway/data/     the data directory
 * </pre>
 *
 * <p>Each start renews the development credentials in {@code NAMESPACE/}, {@code gateway/} and {@code .issuer/} if they
 * expire within a day. It replaces {@code gateway.yaml} and {@code admin.json}, and keeps the rest.
 *
 * <p>The generated {@code gateway.yaml} is the same as without {@code --dev}. All further settings are passed as
 * options, so a second start in the same directory, which then fails, cannot reconfigure a running gateway.
 */
public final class DevGateway {
    /** The directory that {@code --dev} uses if it has no argument, relative to the working directory. */
    public static final String DEFAULT_DIRECTORY = "dev-certs";

    private final DevDirectory directory;
    private final SecureRandom random;

    /** Every start has a new token, so that a restart also repairs a lost, revoked or expired {@code admin.json}. */
    private final AdminToken token;

    public DevGateway(Path directory, Clock clock, SecureRandom random) {
        this.directory = new DevDirectory(directory, clock);
        this.random = random;
        this.token = AdminToken.generate(random);
    }

    /**
     * Creates or renews the certificates, creates the missing secrets, and returns the gateway's configuration.
     *
     * @param options the settings on the command line, by name. They override those of a development gateway.
     * @throws IOException if a file cannot be used, or the directory has other credentials
     */
    public ConfigSource prepare(Map<String, String> options) throws IOException {
        OwnerGuard.check(directory.dir(), DevDirectory.ADMIN_FILE);
        Map<String, String> all = new HashMap<>();
        try {
            directory.issue(DevDirectory.DEFAULT_NODES);
            defaults(options).forEach((setting, value) -> all.put(setting.name(), value.toString()));
        } catch (DevCertsException e) {
            throw new IOException(e.getMessage(), e);
        }
        all.putAll(options);
        return new ConfigSource(directory.configuration(), all, true);
    }

    private Map<Setting<?>, Object> defaults(Map<String, String> options) {
        Map<Setting<?>, Object> defaults = new HashMap<>();
        defaults.put(Setting.DATA_DIR, directory.dir().resolve("gateway/data"));
        defaults.put(Setting.BOOTSTRAP_POLICY, "when-empty");
        defaults.put(Setting.MASTER_KEY_FILE, directory.secretFile("master.key", () -> MasterKey.generate(random)));
        defaults.put(Setting.ADMIN_TOKEN_SHA256, token.sha256());
        // A one-time password would expire after a day, and the printed password must also work next week.
        defaults.put(
                Setting.CONSOLE_ADMIN_PASSWORD_FILE,
                directory.secretFile(
                        "admin.password", () -> InitialPassword.generate(random).text()));

        // The generated server certificate may not name the host. Let the gateway issue its own from the same CA,
        // which then also names the hosts in --host and --public-addresses.
        defaults.put(Setting.TLS_CERTIFICATE, "");
        defaults.put(Setting.TLS_KEY_FILE, "");
        defaults.put(Setting.TLS_CA, directory.gatewayCa());
        defaults.put(Setting.TLS_CA_KEY_FILE, directory.gatewayCaKey());
        String host = options.getOrDefault(Setting.HOST.name(), "localhost");
        defaults.put(
                Setting.PUBLIC_ADDRESSES,
                Stream.concat(Stream.of(host), directory.gatewayNames().stream())
                        .map(DevGateway::publicAddress)
                        .distinct()
                        .collect(Collectors.joining(",")));

        if (options.containsKey(Setting.PORT.name())) {
            // Another gateway probably has the default ports. Users need not know this port, since join tokens name it.
            defaults.put(Setting.ENROLL_PORT, 0);
        }
        return defaults;
    }

    private static String publicAddress(String host) {
        try {
            String reachable = Host.connectable(host);
            return reachable.contains(":") ? "[" + reachable + "]" : reachable;
        } catch (BadAddressException _) {
            // The host is a wildcard address, or it is invalid, which is reported when the configuration is read.
            return "localhost";
        }
    }

    /** Returns the ID under which a store records the CA of this directory's gateway. Call {@link #prepare} first. */
    public String gatewayCaId() {
        return PublicEndpoint.idOf(
                PemFile.certificates("tls-ca", directory.gatewayCa()).getFirst());
    }

    /** Writes {@code admin.json}. Call this only after the start, when the token works and the ports are known. */
    public void writeAdminFile(Gateway gateway, GatewayConfig config) throws IOException {
        String json = AdminJson.of(gateway.consoleUrl(), config).withToken(token.secret());
        OwnerOnly.write(directory.dir().resolve(DevDirectory.ADMIN_FILE), json.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the text that explains how to use the gateway. It contains the console's first password. */
    public String instructions(Gateway gateway, GatewayConfig config) throws IOException {
        return new Instructions(directory, config).format(gateway.consoleUrl(), gateway.nodePort());
    }
}

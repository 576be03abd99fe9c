package io.rollcall.server.app.command;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import io.rollcall.server.access.cert.GatewayCa;
import io.rollcall.server.admin.account.AdminToken;
import io.rollcall.server.app.init.Installation;
import io.rollcall.server.app.init.Ports;
import io.rollcall.text.ShellWords;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "init",
        description = {
            "Writes the configuration and the keys of a new gateway.",
            "",
            "The command creates gateway.yaml, the gateway's CA, the master key, and the credentials with which"
                    + " 'rollcall' administers the gateway. It never overwrites a file. Run it once for a gateway"
                    + " cluster, and copy the files to the other gateways.",
            "",
            "With SQLite, only the gateway's first start creates a store. Later starts fail if the store is missing,"
                    + " even if you repeat this command."
        },
        exitCodeList = {
            "0:the files were written, now or by an earlier run with the same arguments",
            "1:other files are in the way, or a file cannot be written",
            "2:the arguments are invalid"
        },
        footer = {
            "  rollcall-gateway init --dns-name gateway.example.org",
            "  rollcall-gateway init --dns-name login.example.org --port 18090 --enroll-port 18091 --console-port 18443",
            "  rollcall-gateway init --dns-name gw1.example.org --dns-name gw2.example.org --dir ./rollcall"
        })
final class InitCommand extends Subcommand {
    private static final Pattern TRUST_DOMAIN = Pattern.compile("[a-z0-9][a-z0-9._-]{0,254}");

    @Option(
            names = "--dns-name",
            paramLabel = "NAME",
            required = true,
            description = "A DNS name or IP address at which nodes reach the gateway, without a port. Repeat the option"
                    + " for further names. 'rollcall' connects to the first one.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "The directory to write to. Default: /etc/rollcall for root, otherwise ~/.config/rollcall.")
    private @Nullable Path directory;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "The gateway's data directory. Default: /var/lib/rollcall for root, otherwise"
                    + " ~/.local/state/rollcall. Required if the default is on a network file system.")
    private @Nullable Path dataDir;

    @Option(
            names = "--trust-domain",
            paramLabel = "NAME",
            description = "The trust domain in the SPIFFE IDs of the nodes. Default: the first DNS name.")
    private @Nullable String trustDomain;

    @Option(names = "--port", paramLabel = "N", description = "The port for nodes. Default: ${DEFAULT-VALUE}.")
    private int port = Ports.DEFAULT.node();

    @Option(
            names = "--enroll-port",
            paramLabel = "N",
            description = "The port on which nodes enroll and renew their credentials. Default: ${DEFAULT-VALUE}.")
    private int enrollPort = Ports.DEFAULT.enroll();

    @Option(
            names = "--console-port",
            paramLabel = "N",
            description = "The port for the console and for 'rollcall'. Default: ${DEFAULT-VALUE}.")
    private int consolePort = Ports.DEFAULT.console();

    @Override
    void run() throws IOException {
        DefaultPaths defaults = Main.defaultPaths(spec()).orElseGet(DefaultPaths::ofThisProcess);
        List<String> hosts = names.stream().map(this::host).distinct().toList();
        Installation installation = new Installation(
                Objects.requireNonNullElse(directory, defaults.configDir())
                        .toAbsolutePath()
                        .normalize(),
                hosts,
                ports(),
                trustDomain(hosts),
                Objects.requireNonNullElse(dataDir, defaults.dataDir())
                        .toAbsolutePath()
                        .normalize());
        Installation.checkOwner(installation.directory());
        if (installation.exists()) {
            out().println("The installation in " + installation.directory() + " already exists, and is unchanged.");
            return;
        }
        if (dataDir == null) {
            requireLocalDisk(defaults);
        }
        installation.write(Clock.systemUTC(), new SecureRandom());
        printFiles(installation);
        printNextSteps(installation, installation.directory().equals(defaults.configDir()));
    }

    private void requireLocalDisk(DefaultPaths defaults) throws IOException {
        Optional<String> type = defaults.mounts().networkTypeOf(defaults.dataDir());
        if (type.isPresent()) {
            throw usageError("the default data directory " + defaults.dataDir() + " is on a network file system ("
                    + type.get() + "), where SQLite can lose data; pass --data-dir with a directory on a local disk");
        }
    }

    private String host(String name) {
        try {
            return Host.advertisable(name).toLowerCase(Locale.ROOT);
        } catch (BadAddressException e) {
            throw usageError("--dns-name: " + e.getMessage());
        }
    }

    private Ports ports() {
        try {
            return new Ports(port, enrollPort, consolePort);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    private String trustDomain(List<String> hosts) {
        if (trustDomain == null) {
            return hosts.stream()
                    .filter(host -> !Host.isIpAddress(host))
                    .findFirst()
                    .orElse("rollcall");
        }
        if (!TRUST_DOMAIN.matcher(trustDomain).matches()) {
            throw usageError("--trust-domain: '" + trustDomain + "' (expected: a lowercase name such as example.org)");
        }
        return trustDomain;
    }

    private void printFiles(Installation installation) {
        out().printf(
                        Locale.ROOT,
                        """
                Wrote these files to %s:
                  gateway.yaml  the configuration
                  ca.pem        the gateway's CA, which is valid for %d years
                  ca-key.pem    secret: the key of that CA
                  master.key    secret: the key that encrypts the CAs of the namespaces
                  admin.json    secret: the administrator's credentials for 'rollcall', valid for %d days
                  expect-store  keeps the gateway from replacing a lost store with an empty one

                Keep a copy of this directory in a safe place, apart from your backups. Backups do not contain
                these files. If you lose them, every node has to enroll again.

                """,
                        installation.directory(),
                        GatewayCa.LIFETIME_YEARS,
                        AdminToken.LIFETIME.toDays());
    }

    private void printNextSteps(Installation installation, boolean isDefaultDirectory) throws IOException {
        Path written = installation.directory();
        String start = !isDefaultDirectory
                ? "rollcall-gateway serve --config " + ShellWords.quote(written.resolve(Installation.CONFIG))
                : installation.isForService() ? "systemctl enable --now rollcall-gateway" : "rollcall-gateway serve";
        String admin = isDefaultDirectory ? "" : " --admin " + ShellWords.quote(written.resolve(Installation.ADMIN));
        out().printf("""
                Next, start the gateway, and create a namespace and a join token:
                  %s
                  rollcall namespace create alpha%s
                  rollcall join-token create alpha%s
                Then, on the node:
                  ROLLCALL_JOIN_TOKEN=JOIN-TOKEN rollcall enroll --credentials DIR
                """, start, admin, admin);
    }

    @Override
    String failureMessage(String reason) {
        return "Nothing was written: " + reason;
    }
}

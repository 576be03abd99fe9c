package io.rollcall.server.app.dev;

import static io.rollcall.text.ShellWords.quote;

import io.rollcall.devcerts.DevDirectory;
import io.rollcall.net.HostPort;
import io.rollcall.server.admin.account.InitialPassword;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The text that a development gateway prints when it has started. Its commands work in any working directory. */
record Instructions(DevDirectory directory, GatewayConfig config) {
    /** The system property in which the launcher names the directory that contains the program {@code rollcall}. */
    private static final String PROGRAMS_PROPERTY = "rollcall.bin";

    String format(String consoleUrl, int nodePort) throws IOException {
        return """

            Rollcall is running in development mode. Stop it with Ctrl-C.

              Console   %s
              Sign in   user admin, first password %s
              Browser   It warns about the certificate, because it does not know the development CA.
                        For a gateway on your own machine, it is safe to continue.
              Files     %s

            To administer the gateway from another terminal, run:
              %s

            To start a node, run one of these commands. The first needs the Python client.
              %s

            """.formatted(
                        consoleUrl,
                        InitialPassword.of(config).map(InitialPassword::text).orElse("in the data directory"),
                        directory.dir(),
                        String.join("\n  ", adminCommands()),
                        String.join("\n  ", nodeCommands(config.publicAddress().host(), nodePort)));
    }

    private List<String> adminCommands() {
        List<String> commands = new ArrayList<>();
        String programs = System.getProperty(PROGRAMS_PROPERTY);
        if (programs != null) {
            commands.add("export PATH=\"$PATH\":" + quote(programs));
        }
        commands.add("export ROLLCALL_ADMIN=" + path(DevDirectory.ADMIN_FILE));
        commands.add("rollcall status");
        return commands;
    }

    private List<String> nodeCommands(String host, int port) {
        String target = HostPort.text(host, port);
        boolean isDefault = target.equals(Setting.HOST.defaultValue() + ":" + Setting.PORT.defaultValue());
        return List.of(
                "python3 -m rollcall.legacy --node-id 1 --port 5001 --credentials " + path("alpha/node-1")
                        + (isDefault ? "" : " --gateway-host " + quote(host) + " --gateway-port " + port),
                "rollcall register --address :5002 --credentials " + path("alpha/node-2")
                        + (isDefault ? "" : " --target " + quote(target)));
    }

    private String path(String name) {
        return quote(directory.dir().resolve(name).toString());
    }
}

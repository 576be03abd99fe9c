package io.rollcall.server.app.dev;

import static io.rollcall.text.ShellWords.quote;

import io.rollcall.devcerts.DevDirectory;
import io.rollcall.net.HostPort;
import io.rollcall.server.admin.account.InitialPassword;
import io.rollcall.server.base.config.GatewayConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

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

            To start a node, run one of these commands, each in its own terminal:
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
        String target = quote(HostPort.text(host, port));
        return Stream.of("alpha/node-1", "alpha/node-2")
                .map(node -> "ROLLCALL_TARGET=" + target + " ROLLCALL_CREDENTIALS=" + path(node) + " \\\n    "
                        + nodeProgram())
                .toList();
    }

    /** Returns the command that runs the README's program, whose place differs between a release and a checkout. */
    private static String nodeProgram() {
        Path home = Path.of(System.getProperty(PROGRAMS_PROPERTY, "bin"))
                .toAbsolutePath()
                .resolve("..")
                .normalize();
        boolean isRelease = Files.isDirectory(home.resolve("share/examples"));
        Path libraries = home.resolve(isRelease ? "lib/rollcall.jar" : "gateway-client/cli/target/lib/*");
        Path program = home.resolve(isRelease ? "share" : "gateway-client").resolve("examples/JoinCluster.java");
        return "java --enable-native-access=ALL-UNNAMED -cp " + quote(libraries.toString()) + " "
                + quote(program.toString());
    }

    private String path(String name) {
        return quote(directory.dir().resolve(name).toString());
    }
}

package io.rollcall.server.app.command;

import io.rollcall.server.app.Gateway;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine;

/** Gives the test gateways access to the package-private parts of {@code rollcall-gateway serve}. */
public final class Serve {
    private Serve() {}

    /** Starts a gateway, usually with an injected fault. */
    public interface Starter {
        Gateway start(GatewayConfig config) throws IOException;
    }

    /** Runs the program as its main method does. The first argument must be {@code serve}. */
    public static void run(String[] arguments, Starter starter) {
        Main.launch(starter::start, arguments);
    }

    public static void configureJvm() {
        Main.configureJvm();
    }

    /** Parses the options of {@code serve}. */
    public static ConfigSource parse(List<String> arguments) {
        Options options = new Options();
        new CommandLine(options).setOverwrittenOptionsAllowed(true).parseArgs(arguments.toArray(String[]::new));
        return options.config.source();
    }

    private static final class Options {
        @CommandLine.Mixin
        ConfigOptions config = new ConfigOptions();
    }

    public static String readyLine(Gateway gateway) {
        return ServeCommand.readyLine(gateway);
    }
}

package io.rollcall.cli;

import io.rollcall.client.GatewayClient;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A command that uses the administration API if it names a namespace, and the node port otherwise. */
abstract class ClusterCommand extends AdminCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "NAMESPACE",
            description = "Name of the namespace. With it, the command uses admin.json instead of --credentials.")
    private @Nullable String namespace;

    @Mixin
    private GatewayOptions gateway = new GatewayOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    abstract void run(GatewayClient client);

    @Override
    public Integer call() {
        // An option that is silently ignored could direct the command to another gateway than the user intends.
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
            String name = option.longestName();
            if (namespace == null && name.equals("--admin")) {
                throw new IllegalArgumentException("--admin requires the argument NAMESPACE");
            }
            if (namespace != null
                    && Objects.requireNonNull(spec.mixins().get("gateway")).findOption(name) != null) {
                throw new IllegalArgumentException("give either NAMESPACE, which uses admin.json, or " + name);
            }
        }
        if (namespace != null) {
            run(client());
        } else if (!gateway.hasCredentials()) {
            throw new IllegalArgumentException(
                    "missing credentials; name a NAMESPACE to use admin.json, or pass --credentials DIR");
        } else {
            try (GatewayClient client = gateway.open()) {
                run(client);
            }
        }
        return exitCode;
    }

    /** Returns the API's path of the namespace. */
    final String path() {
        return "/namespaces/" + NamespacedCommand.segment(Objects.requireNonNull(namespace));
    }
}

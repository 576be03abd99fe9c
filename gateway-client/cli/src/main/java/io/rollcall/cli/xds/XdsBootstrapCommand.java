package io.rollcall.cli.xds;

import io.rollcall.cli.connection.GatewayOptions;
import io.rollcall.cli.option.TimeoutOption;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.client.NodeCredentials;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Prints the bootstrap file that gRPC's xDS clients read at startup. */
@Command(
        name = "bootstrap",
        description = {
            "Prints a bootstrap file for gRPC's xDS clients.",
            "Save the output to a file and set GRPC_XDS_BOOTSTRAP to the file's path. With --socket or --listen,"
                    + " clients connect to a running 'rollcall xds relay', which works for any language. Without these"
                    + " options, clients connect directly to --target using the files in --credentials. A direct"
                    + " connection requires grpc-java and the rollcall-client-xds library."
        },
        footer = "  rollcall xds bootstrap --socket xds.sock > xds.json")
final class XdsBootstrapCommand implements Callable<Integer> {
    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Mixin
    private GatewayOptions gateway = new GatewayOptions(timeout);

    @ArgGroup
    private @Nullable RelayAddress relay;

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() {
        ObjectNode bootstrap = JsonNodeFactory.instance.objectNode();
        ArrayNode servers = bootstrap.putArray("xds_servers");
        for (String uri : relay == null ? gateway.targets() : List.of(relay.uri())) {
            ObjectNode server = servers.addObject().put("server_uri", uri);
            server.putArray("channel_creds").add(credentials());
            server.putArray("server_features").add("xds_v3");
        }
        // The xDS node ID is a placeholder, because the gateway identifies a client by its certificate. The empty
        // "locality" is there because grpc-js requires the field.
        bootstrap.putObject("node").put("id", "rollcall").putObject("locality");
        var out = command.commandLine().getOut();
        out.println(bootstrap.toPrettyString());
        out.flush();
        return ExitCode.OK;
    }

    private ObjectNode credentials() {
        ObjectNode credentials = JsonNodeFactory.instance.objectNode();
        if (relay != null) {
            return credentials.put("type", "insecure");
        }
        NodeCredentials files = gateway.files();
        ObjectNode config = credentials.put("type", "rollcall").putObject("config");
        config.put("certificate_file", absolute(files.certificate()));
        config.put("private_key_file", absolute(files.key()));
        config.put("ca_certificate_file", absolute(files.caCertificates()));
        config.put("jwt_token_file", absolute(files.token()));
        gateway.serverName().ifPresent(name -> config.put("server_name", name));
        return credentials;
    }

    private static String absolute(Path file) {
        return file.toAbsolutePath().normalize().toString();
    }
}

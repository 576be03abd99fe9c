package io.rollcall.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.rollcall.client.NodeCredentials;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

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
    private GatewayOptions gateway = new GatewayOptions();

    @ArgGroup
    private @Nullable RelayAddress relay;

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws JsonProcessingException {
        RelayAddress relayAddress = relay;
        List<Map<String, Object>> servers = new ArrayList<>();
        if (relayAddress == null) {
            Map<String, Object> credentials = Map.of("type", "rollcall", "config", files());
            gateway.targets().forEach(target -> servers.add(server(target, credentials)));
        } else {
            servers.add(server(relayAddress.uri(), Map.of("type", "insecure")));
        }
        Map<String, Object> node = new LinkedHashMap<>();
        // The ID is a placeholder. The gateway identifies a client by its certificate, not by this field.
        node.put("id", "rollcall");
        node.put("locality", Map.of()); // grpc-js requires this field.
        Map<String, Object> bootstrap = new LinkedHashMap<>();
        bootstrap.put("xds_servers", servers);
        bootstrap.put("node", node);
        var out = command.commandLine().getOut();
        out.println(
                JsonMapper.builder().build().writerWithDefaultPrettyPrinter().writeValueAsString(bootstrap));
        out.flush();
        return ExitCode.OK;
    }

    private static Map<String, Object> server(String uri, Map<String, Object> credentials) {
        Map<String, Object> server = new LinkedHashMap<>();
        server.put("server_uri", uri);
        server.put("channel_creds", List.of(credentials));
        server.put("server_features", List.of("xds_v3"));
        return server;
    }

    private Map<String, String> files() {
        NodeCredentials files = gateway.files();
        Map<String, String> config = new LinkedHashMap<>();
        config.put("certificate_file", absolute(files.certificate()));
        config.put("private_key_file", absolute(files.key()));
        config.put("ca_certificate_file", absolute(files.caCertificates()));
        config.put("jwt_token_file", absolute(files.token()));
        gateway.serverName().ifPresent(name -> config.put("server_name", name));
        return config;
    }

    private static String absolute(Path file) {
        return file.toAbsolutePath().normalize().toString();
    }
}

package io.rollcall.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.Main;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.client.NodeDescription;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class NodeOptionsTest {
    @ParameterizedTest
    @CsvSource({
        ":2379, 10.0.0.9, 10.0.0.9, 2379, 0",
        ":1, ::1, ::1, 1, 1",
        "127.0.0.1:65535, 10.0.0.9, 127.0.0.1, 65535, 0",
        "db.example.org:80, 10.0.0.9, db.example.org, 80, 0",
        "[FD00:0::7]:80, 10.0.0.9, fd00::7, 80, 0"
    })
    void anAddress_describesTheNode(String address, String route, String host, int port, int warningCount) {
        NodeOptions options = CommandLine.populateCommand(new NodeOptions(), "--address", address);
        List<String> warnings = new ArrayList<>();
        options.validate();

        assertThat(options.describe(options.host().orElse(route), warnings::add))
                .isEqualTo(NodeDescription.of(host, port));
        assertThat(warnings).hasSize(warningCount);
    }

    @ParameterizedTest
    @CsvSource({
        "--capability=a, Missing required option",
        "--address=2379, :PORT or HOST:PORT",
        "--address=db:, :PORT or HOST:PORT",
        "--address=[::1], :PORT or HOST:PORT",
        "--address=:0, from 1 to 65535",
        "--address=:65536, from 1 to 65535",
        "--address=:99999999999, from 1 to 65535",
        "--address=fd00::7:80, in brackets",
        "--address=[]:80, an IP address or a host name",
        "--address=0.0.0.0:80, not a wildcard",
        "--address=[::]:80, not a wildcard",
        "--address=169.254.0.1:80, not a link-local",
        "--address=:80 --metadata=rollcall.role=join, are reserved"
    })
    void bothCommands_refuseAMistake_beforeTheyNeedCredentials(String options, String message) {
        for (String line : List.of("register " + options, "run " + options + " --check=true -- true")) {
            StringWriter output = new StringWriter();
            PrintWriter writer = new PrintWriter(output);

            assertThat(Main.run(writer, writer, line.split(" "))).isEqualTo(ExitCode.USAGE);
            assertThat(output.toString()).contains(message);
        }
    }
}

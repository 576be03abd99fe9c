package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("e2e")
class CurlCommandTest {
    @TempDir
    private Path directory;

    /** The columns are the parameters. If the gateway has a console certificate, it is valid only for localhost. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            localhost           |                         | false | true
            localhost           |                         | true  | false
            gateway.example     |                         | true  | true
            gateway.example     | https://console.example | false | false
            gateway.example     | https://gateway.example | false | false
            gw.example          | https://gw.example:PORT | false | true
            gateway.example:443 | https://gateway.example | false | true
            localhost:443       | https://localhost       | true  | false
            """)
    void theCommand_namesTheGatewaysCa_onlyIfItsUrlPresentsTheGatewaysCertificate(
            String nodes, String consoleUrl, boolean hasConsoleCertificate, boolean namesCa) throws Exception {
        Map<String, String> options = new HashMap<>(Map.of("public-addresses", nodes));
        if (consoleUrl != null) {
            String port = Integer.toString(TestPorts.reserve());
            options.put("console-port", port);
            options.put("console-url", consoleUrl.replace("PORT", port));
        }
        if (hasConsoleCertificate) {
            Certificates files = Certificates.writeTo(Files.createDirectory(directory.resolve("console")), "EC");
            options.put("console-certificate", files.chain().toString());
            options.put("console-key-file", files.key().toString());
        }
        try (GatewayFixture fixture = GatewayFixture.with(directory, List.of("alpha"), options)) {
            assertThat(fixture.signedIn().get("/namespaces").body())
                    .contains(namesCa ? "curl --cacert gateway/ca.pem -H" : "curl -H");
        }
    }
}

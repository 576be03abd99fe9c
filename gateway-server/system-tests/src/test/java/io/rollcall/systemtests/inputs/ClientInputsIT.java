package io.rollcall.systemtests.inputs;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.CredentialsException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.pem.Pem;
import io.rollcall.systemtests.harness.ClientCases;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.text.InputText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the sections of client-cases.txt on files, variables and text as people save or type them. */
@Tag("e2e")
class ClientInputsIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(builder -> builder);

    private static final Map<String, String> PARTS = new HashMap<>();

    @TempDir
    private Path dir;

    @BeforeAll
    static void createTheParts() throws Exception {
        DevCerts certs = EXTENSION.gateway().certs();
        Path node = certs.namespace("alpha").nodeDirectory(1);
        PARTS.put("leaf", Files.readString(node.resolve("cert.pem")));
        PARTS.put("key", Files.readString(node.resolve("key.pem")));
        PARTS.put("token", Files.readString(node.resolve("token.jwt")).strip() + "\n");
        PARTS.put("ca", Files.readString(certs.dir().resolve("gateway/ca.pem")));
        PARTS.put("issuer", Files.readString(certs.dir().resolve("alpha/ca.pem")));
        PARTS.put("p256", key("EC", 256));
        PARTS.put("p521", key("EC", 521));
        PARTS.put("ed25519", key("Ed25519", 255));
        PARTS.put("encrypted", Pem.format("ENCRYPTED PRIVATE KEY", new byte[3]));
        PARTS.put("request", Pem.format("CERTIFICATE REQUEST", new byte[3]));
        PARTS.put("crl", Pem.format("X509 CRL", new byte[3]));
    }

    private static String key(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return Pem.format(
                "PRIVATE KEY", generator.generateKeyPair().getPrivate().getEncoded());
    }

    private static byte[] part(String description) throws Exception {
        List<String> words = List.of(description.split(":"));
        String text = PARTS.get(words.getFirst());
        for (String change : words.subList(1, words.size())) {
            text = switch (change) {
                case "bare" -> text.stripTrailing();
                case "bom" -> "\uFEFF" + text;
                case "crlf" -> text.replace("\n", "\r\n");
                case "cr" -> text.replace("\n", "\r");
                case "indented" -> text.indent(4);
                case "commented" -> text.replaceAll("(?m)^", "# ");
                case "cut" -> text.replaceAll("-----END.*", "");
                case "headless" -> text.replaceAll("-----BEGIN.*", "");
                case "dashes" -> text.replace("-----BEGIN", "\u2013\u2013-BEGIN");
                case "nbsp" -> text.replace(' ', '\u00A0');
                case "lower" -> text.replace("-BEGIN", "-begin").replace("END C", "end C");
                case "unpadded" -> text.replace("=", "");
                case "quoted" -> '"' + text.strip() + "\"\n";
                case "legacy" -> text.replace("CERTIFICATE", "X509 CERTIFICATE");
                case "trusted" -> text.replace("CERTIFICATE", "TRUSTED CERTIFICATE");
                case "pkcs7" ->
                    Pem.format(
                            "PKCS7",
                            CertificateFactory.getInstance("X.509")
                                    .generateCertPath(Pem.certificates(text.getBytes(UTF_8)))
                                    .getEncoded("PKCS7"));
                default -> text;
            };
        }
        return switch (words.getLast()) {
            case "der" -> Base64.getMimeDecoder().decode(text.replaceAll("-----.*-----", ""));
            case "utf16" -> text.getBytes(UTF_16);
            case "utf16le" -> text.getBytes(UTF_16LE);
            default -> text.getBytes(UTF_8);
        };
    }

    private static String codePoints(String text) {
        return Pattern.compile("<([0-9A-F]+)>")
                .matcher(text)
                .replaceAll(code -> Character.toString(Integer.parseInt(code.group(1), 16)));
    }

    private static GatewayClient client(Path directory) {
        return GatewayClient.builder()
                .target(EXTENSION.gateway().target())
                .credentials(NodeCredentials.fromDirectory(directory))
                .build();
    }

    static Stream<Object[]> credentialFiles() throws IOException {
        return ClientCases.rows("credential-files");
    }

    @ParameterizedTest
    @MethodSource
    void credentialFiles(String file, String parts, String cause) throws Exception {
        Map<String, String> files =
                new HashMap<>(Map.of("cert.pem", "leaf", "key.pem", "key", "token.jwt", "token", "ca.pem", "ca"));
        files.put(file, parts);
        for (Map.Entry<String, String> entry : files.entrySet()) {
            for (String part : entry.getValue().split(" +", -1)) {
                Files.write(
                        dir.resolve(entry.getKey()), part(part), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
        }

        if (cause.equals("-")) {
            try (GatewayClient client = client(dir)) {
                assertThat(client.nodeId()).hasValue(1);
                assertThat(client.nodes().nodes()).isNotNull();
            }
        } else {
            assertThatThrownBy(() -> client(dir))
                    .isInstanceOf(CredentialsException.class)
                    .hasMessageFindingMatch(Pattern.quote(cause).replace("*", "\\E\\d+\\Q"));
        }
    }

    static Stream<Object[]> variables() throws IOException {
        return ClientCases.rows("variables");
    }

    @ParameterizedTest
    @MethodSource
    void variables(String value, String meaning) {
        assertThat(InputText.variable("ROLLCALL_CREDENTIALS", codePoints(value)).orElse("-"))
                .isEqualTo(meaning);
    }

    static Stream<Object[]> printableText() throws IOException {
        return ClientCases.rows("printable-text");
    }

    @ParameterizedTest
    @MethodSource
    void printableText(String text, String result) {
        Map<String, String> metadata = Map.of("a", codePoints(text));
        NodeDescription node = NodeDescription.of("10.0.0.1", 1);
        if (result.equals("refused")) {
            assertThatThrownBy(() -> node.metadata(metadata)).hasMessageContaining("non-printable");
            return;
        }
        try (GatewayClient client =
                client(EXTENSION.gateway().certs().namespace("alpha").nodeDirectory(2))) {
            client.register(node.metadata(metadata));
            assertThat(client.nodes().nodes()).extracting(Node::metadata).containsExactly(metadata);
        }
    }
}

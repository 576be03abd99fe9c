package io.rollcall.cli.namespace;

import io.rollcall.admin.NamespaceTypes.DeclaredNamespace;
import io.rollcall.admin.NamespaceTypes.NamespaceChange;
import io.rollcall.file.InputLimit;
import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import io.rollcall.text.InputText;
import io.rollcall.yaml.YamlException;
import io.rollcall.yaml.YamlReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;

/**
 * The namespace documents in a YAML file, one section for each name under the key {@code namespaces}. This class
 * leaves the validation of their settings to the gateway.
 */
record NamespaceFile(Path path, Map<String, JsonNode> sections) {
    private static final List<String> FILE_KEYS = List.of("trust-bundle", "crl", "jwks", "jwks-ca");

    /** Settings of which every gateway's configuration has at least one. */
    private static final List<String> GATEWAY_KEYS = List.of("tls-ca", "tls-certificate", "trust-domain", "data-dir");

    /** The limit of a revocation list. The gateway checks the lower limits of the other files. */
    private static final InputLimit FILE_LIMIT = InputLimit.ofMib(4);

    private static final YAMLMapper YAML = YAMLMapper.builder()
            .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER)
            .enable(YAMLWriteFeature.MINIMIZE_QUOTES, YAMLWriteFeature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
            .build();

    /** @throws IllegalArgumentException if the file is unreadable or malformed */
    static NamespaceFile read(Path path) {
        ObjectNode root;
        try {
            root = YamlReader.read(bytes(path, YamlReader.LIMIT));
        } catch (YamlException e) {
            throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
        }
        JsonNode sections = root.remove(YamlReader.NAMESPACES);
        if (sections == null || !sections.isObject()) {
            throw new IllegalArgumentException(path + ": namespaces: missing (expected: a map of namespace names)");
        }
        // The file may be a gateway's configuration, whose other keys have single values. In any other file, such a key
        // has lost its indentation.
        boolean isGatewayConfig = GATEWAY_KEYS.stream().anyMatch(root::has);
        root.forEachEntry((key, value) -> {
            if (value.isObject() || !isGatewayConfig || FILE_KEYS.contains(key)) {
                throw new IllegalArgumentException(path + ": " + key
                        + ": unknown key (expected: namespaces, with each namespace indented below it)");
            }
        });
        Map<String, JsonNode> byName = new LinkedHashMap<>();
        sections.forEachEntry(byName::put);
        return new NamespaceFile(path, byName);
    }

    /** Returns the sections that are complete documents, because they name no file. */
    List<DeclaredNamespace> withoutFiles() {
        return sections.entrySet().stream()
                .map(section -> new DeclaredNamespace(section.getKey(), section.getValue()))
                .filter(it -> it.document().isObject()
                        && FILE_KEYS.stream().allMatch(key -> it.document().findValue(key) == null))
                .toList();
    }

    /**
     * Converts each namespace's section to the body of an API request, and passes the namespace's name and that body to
     * {@code action}. If a section is invalid, {@code onError} receives a message, and the remaining sections are still
     * processed.
     */
    void forEachRequest(BiConsumer<String, NamespaceChange> action, Consumer<String> onError) {
        sections.forEach((name, section) -> {
            try {
                action.accept(name, request(section, this::resolve));
            } catch (IllegalArgumentException e) {
                onError.accept("namespace " + name + ": " + e.getMessage());
            }
        });
    }

    /**
     * Returns the body of the API request for a document, with the content of the files that the document names.
     *
     * @throws IllegalArgumentException if a file cannot be read
     */
    static NamespaceChange request(JsonNode section, Function<String, Path> resolve) {
        Map<String, String> files = new TreeMap<>();
        for (String key : FILE_KEYS) {
            String name = section.path(key).asString("");
            if (!name.isBlank() && !(key.equals("jwks") && name.contains("://"))) {
                files.put(
                        name,
                        Base64.getEncoder().encodeToString(bytes(resolve.apply(InputText.trim(name)), FILE_LIMIT)));
            }
        }
        // The gateway stores the certificates of a Kubernetes rule in the rule itself, and 'show' prints them so.
        JsonNode document = section.deepCopy();
        String podCa = section.at("/kubernetes/jwks-ca").asString("");
        if (!podCa.isBlank()) {
            boolean isInline = podCa.contains("-----BEGIN ");
            byte[] pem = isInline
                    ? podCa.getBytes(StandardCharsets.UTF_8)
                    : bytes(resolve.apply(InputText.trim(podCa)), FILE_LIMIT);
            document.withObjectProperty("kubernetes")
                    .put("jwks-ca", certificates(isInline ? "the PEM text" : podCa, pem));
        }
        return new NamespaceChange(document, files, null, false);
    }

    /** Returns the text of a file that declares one namespace. */
    static String format(JsonNode file) {
        return YAML.writeValueAsString(file).strip();
    }

    /**
     * Resolves a file name relative to the YAML file's directory. Like the gateway, this method does not resolve
     * symbolic links in the YAML file's path. Kubernetes updates mounted files by pointing links at a new directory, so
     * a resolved path would lead to the old files.
     */
    private Path resolve(String name) {
        return path.toAbsolutePath().normalize().resolveSibling(name);
    }

    /** Returns only the certificates, so that a private key in the same file is not sent to the gateway. */
    private static String certificates(String file, byte[] content) {
        try {
            StringBuilder pem = new StringBuilder();
            for (X509Certificate certificate : Pem.certificates(content)) {
                pem.append(Pem.format("CERTIFICATE", certificate.getEncoded()));
            }
            return pem.toString();
        } catch (PemException | CertificateEncodingException e) {
            throw new IllegalArgumentException("jwks-ca: " + file + ": " + e.getMessage(), e);
        }
    }

    private static byte[] bytes(Path file, InputLimit limit) {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IllegalArgumentException(file + " is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return limit.read(in);
        } catch (InputLimit.ExceededException e) {
            throw new IllegalArgumentException(file + " is " + e.getMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read " + file + "; check that it exists and is readable", e);
        }
    }
}

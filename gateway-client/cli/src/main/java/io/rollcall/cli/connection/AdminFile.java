package io.rollcall.cli.connection;

import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Json;
import io.rollcall.file.InputLimit;
import io.rollcall.file.RootGuard;
import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import io.rollcall.text.InputText;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * The content of {@code admin.json}, which holds the credentials for the administration API.
 *
 * @param url the console's origin, without a trailing slash
 * @param authorities the CAs that verify the console's certificate, or an empty list for the JVM's trust store
 * @param ca the PEM text from which {@code authorities} was parsed
 * @param token an API token
 */
public record AdminFile(
        Path path,
        String url,
        List<X509Certificate> authorities,
        @Nullable String ca,
        String token) {

    private static final String NAME = "admin.json";
    private static final InputLimit LIMIT = InputLimit.ofMib(1);
    private static final List<String> FIELDS = List.of("url", "ca", "token");
    private static final Pattern TOKEN = Pattern.compile("[!-~]+");

    /** Returns the default paths of the file: in the user's configuration directory, and then in /etc/rollcall. */
    static List<Path> defaultPaths(Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        Path configuration = Optional.ofNullable(environment.get("XDG_CONFIG_HOME"))
                .map(Path::of)
                .filter(Path::isAbsolute)
                .orElseGet(() -> Path.of(home, ".config"));
        return List.of(configuration.resolve("rollcall").resolve(NAME), Path.of("/etc/rollcall", NAME));
    }

    /** Reads the first of the files that exists. */
    public static AdminFile readFirst(List<Path> paths) {
        for (Path path : paths) {
            if (Files.exists(path)) {
                RootGuard.check(path);
            }
            try (InputStream in = RootGuard.open(path)) {
                return parse(path, LIMIT.read(in));
            } catch (NoSuchFileException _) {
                // Try the next path.
            } catch (AccessDeniedException _) {
                throw invalid(
                        path,
                        "permission denied; run the command as the file's owner, or pass another file with --admin");
            } catch (JacksonException e) { // Jackson's message could quote the token.
                throw invalid(
                        path,
                        e.getOriginalMessage().startsWith("Invalid UTF-8")
                                ? "the file " + InputText.NOT_UTF8
                                : "not valid JSON, or a field is repeated"
                                        + (e.getLocation() == null
                                                ? ""
                                                : " in line " + e.getLocation().getLineNr()));
            } catch (IOException e) {
                throw invalid(path, String.valueOf(e.getMessage()));
            }
        }
        throw new AdminException(
                ExitCode.CREDENTIALS,
                "no administrator credentials in "
                        + paths.stream().map(Path::toString).collect(Collectors.joining(" or "))
                        + "; pass the admin.json that 'rollcall-gateway init' wrote with --admin, download your own"
                        + " under Tokens in the console, or run"
                        + " 'rollcall-gateway reset-admin-token' on the gateway's host. On a node, 'status' and"
                        + " 'node list' take --credentials DIR instead of a namespace");
    }

    private static AdminFile parse(Path path, byte[] content) {
        JsonNode json = Json.parse(content);
        if (!json.isObject() || !json.properties().stream().allMatch(field -> FIELDS.contains(field.getKey()))) {
            throw invalid(path, "expected a JSON object with only the fields url, ca and token");
        }
        String token = InputText.unquote(json.path("token").asString(""));
        if (!TOKEN.matcher(token).matches()) {
            throw invalid(path, "token: missing or malformed (expected: an API token)");
        }
        return new AdminFile(
                path,
                origin(path, InputText.trim(json.path("url").asString(""))),
                authorities(path, json),
                json.path("ca").stringValue(null),
                token);
    }

    private static String origin(Path path, String text) {
        AdminException invalid = invalid(path, "url: missing or malformed (expected: https://HOST:PORT)");
        try {
            String origin = text.replaceFirst("/$", "");
            URI url = new URI(origin);
            if (url.getHost() == null
                    || url.getUserInfo() != null
                    || url.getPort() > 65_535
                    || !origin.equals("https://" + url.getRawAuthority())) {
                throw invalid;
            }
            return origin;
        } catch (URISyntaxException _) {
            throw invalid;
        }
    }

    private static List<X509Certificate> authorities(Path path, JsonNode json) {
        if (!json.hasNonNull("ca")) {
            return List.of();
        }
        try {
            return Pem.certificates(json.path("ca").asString("").getBytes(StandardCharsets.UTF_8));
        } catch (PemException e) {
            throw invalid(
                    path, "ca: " + e.getMessage() + " (expected: the text of a PEM certificate, not a file name)");
        }
    }

    private static AdminException invalid(Path path, String problem) {
        return new AdminException(ExitCode.CREDENTIALS, path + ": " + problem);
    }

    /** Returns the JSON text of a new {@code admin.json}, which has this file's URL and CA but the given API token. */
    public String jsonWith(String otherToken) {
        return JsonNodeFactory.instance
                        .objectNode()
                        .put("url", url)
                        .put("ca", ca)
                        .put("token", otherToken)
                        .toPrettyString()
                + "\n";
    }

    /** Returns the SHA-256 hash of the token in hexadecimal, which identifies the token without revealing it. */
    public String tokenHash() {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "AdminFile[" + path + "]";
    }
}

package io.rollcall.server.admin.account;

import io.rollcall.issuer.PemText;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * The contents of {@code admin.json}, the credentials file of the {@code rollcall} command, apart from the API token.
 *
 * @param url the URL at which {@code rollcall} reaches the gateway
 * @param ca the CAs with which {@code rollcall} verifies the gateway, in PEM format, or null if it should use its own
 *     trust store
 */
public record AdminJson(String url, @Nullable String ca) {
    /**
     * Creates an instance with the given URL and the certificates from the {@code tls-ca} file. Anything else in that
     * file, such as a private key, is not copied.
     *
     * @throws IllegalArgumentException if the file cannot be used; the message names the file
     */
    public static AdminJson of(String url, GatewayConfig config) {
        return new AdminJson(
                url,
                config.get(Setting.TLS_CA)
                        .map(file -> PemFile.certificates(Setting.TLS_CA.name(), file).stream()
                                .map(PemText::of)
                                .collect(Collectors.joining()))
                        .orElse(null));
    }

    /** Returns the content of the file. */
    public String withToken(String secret) {
        return JsonNodeFactory.instance
                        .objectNode()
                        .put("url", url)
                        .put("ca", ca)
                        .put("token", secret)
                        .toPrettyString()
                + "\n";
    }

    /**
     * Returns the contents of {@code admin.json} in Base64, for a download link with a data URL (RFC 2397). Such a link
     * contains the whole file, so the gateway need not keep the token's secret until the user downloads it.
     *
     * <p>The result lacks the URL's {@code data:} prefix. The page template must contain that prefix literally, because
     * the template engine, jte, drops a computed {@code href} value that starts with it.
     */
    public String base64(String secret) {
        return Base64.getEncoder().encodeToString(withToken(secret).getBytes(StandardCharsets.UTF_8));
    }

    public AdminJson withoutCa() {
        return new AdminJson(url, null);
    }
}

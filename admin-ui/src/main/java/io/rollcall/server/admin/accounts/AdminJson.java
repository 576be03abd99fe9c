package io.rollcall.server.admin.accounts;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.rollcall.issuer.PemText;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The part of an {@code admin.json} with which {@code rollcall} reaches and verifies the gateway.
 *
 * @param ca the gateway's CAs in PEM format, or null for the client's own trust store
 */
public record AdminJson(String url, @Nullable String ca) {
    /**
     * Reads the certificates of {@code tls-ca}, without anything else that the file contains, such as a key.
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
     * Encodes the file for a data URL (RFC 2397), so that the gateway need not keep the secret for a download. The
     * template must supply the URL's prefix, because jte drops an {@code href} value that starts with {@code data:}.
     */
    public String base64(String secret) {
        return Base64.getEncoder().encodeToString(withToken(secret).getBytes(StandardCharsets.UTF_8));
    }

    public AdminJson withoutCa() {
        return new AdminJson(url, null);
    }
}

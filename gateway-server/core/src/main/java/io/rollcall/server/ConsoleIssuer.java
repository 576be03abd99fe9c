package io.rollcall.server;

import io.rollcall.adminui.oidc.OidcSettings;
import io.rollcall.server.config.FileFailure;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.SmallFile;
import io.rollcall.server.identity.PemFile;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the settings {@code oidc-…}: the issuer that signs users of the console in. */
final class ConsoleIssuer {
    private ConsoleIssuer() {}

    /**
     * Returns the issuer; empty if none is configured.
     *
     * @throws IOException if the file with the secret cannot be read
     * @throws IllegalArgumentException if the file with the CAs cannot be used, or would not be
     */
    static Optional<OidcSettings> of(GatewayConfig config) throws IOException {
        Optional<URI> issuer = config.get(Setting.OIDC_ISSUER);
        if (issuer.isEmpty()) {
            return Optional.empty();
        }
        Optional<Path> secret = config.get(Setting.OIDC_CLIENT_SECRET);
        return Optional.of(new OidcSettings(
                issuer.get(),
                trust(issuer.get(), config.get(Setting.OIDC_CA)),
                config.get(Setting.OIDC_CLIENT_ID),
                secret.isPresent() ? secret(secret.get()) : "",
                config.get(Setting.OIDC_GROUPS_CLAIM),
                config.get(Setting.OIDC_ROLES)));
    }

    private static ServerTrust trust(URI issuer, Optional<Path> authorities) {
        if (authorities.isPresent() && !"https".equals(issuer.getScheme())) {
            throw new IllegalArgumentException(Setting.OIDC_CA + ": '" + authorities.get() + "' (expected only where "
                    + Setting.OIDC_ISSUER + " is an https address)");
        }
        return authorities
                .map(file -> PemFile.serverTrust(Setting.OIDC_CA.name(), file))
                .orElse(ServerTrust.OF_THE_JVM);
    }

    private static String secret(Path file) throws IOException {
        try {
            return new String(SmallFile.bytes(file), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new IOException(
                    Setting.OIDC_CLIENT_SECRET + ": " + file + " "
                            + FileFailure.sentence("cannot be read", e, "let the gateway's user read it"),
                    e);
        }
    }
}

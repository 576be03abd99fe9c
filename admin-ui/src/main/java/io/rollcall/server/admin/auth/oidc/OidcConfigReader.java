package io.rollcall.server.admin.auth.oidc;

import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.Problems;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the {@code oidc-*} settings, which configure the OIDC provider for console sign-in. */
public final class OidcConfigReader {
    private OidcConfigReader() {}

    /**
     * Returns the settings of the OIDC provider, or empty if none is configured.
     *
     * @throws IOException if the client secret file cannot be read
     * @throws IllegalArgumentException if the CA file is invalid, or if a CA file is configured for a provider that
     *     does not use HTTPS
     */
    public static Optional<OidcSettings> of(GatewayConfig config) throws IOException {
        Optional<URI> issuer = config.get(Setting.OIDC_ISSUER);
        if (issuer.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new OidcSettings(
                issuer.get(),
                trust(issuer.get(), config.get(Setting.OIDC_CA)),
                config.get(Setting.OIDC_CLIENT_ID),
                secret(config),
                config.get(Setting.OIDC_SCOPES),
                config.get(Setting.OIDC_GROUPS_CLAIM),
                new GroupRoles(config.get(Setting.OIDC_ROLES))));
    }

    /** Reports each problem that would make {@link #of} fail. */
    public static void check(GatewayConfig config, Problems problems) {
        if (!problems.check(() -> of(config))) {
            problems.check(() -> secret(config));
        }
    }

    private static Supplier<String> secret(GatewayConfig config) throws IOException {
        Optional<Path> file = config.get(Setting.OIDC_CLIENT_SECRET_FILE);
        return file.isPresent() ? new ClientSecretFile(file.get()) : () -> "";
    }

    private static ServerTrust trust(URI issuer, Optional<Path> caFile) {
        if (caFile.isPresent() && !"https".equals(issuer.getScheme())) {
            throw new IllegalArgumentException(Setting.OIDC_CA + ": '" + caFile.get() + "' (allowed only if "
                    + Setting.OIDC_ISSUER + " is an https URL)");
        }
        return caFile.map(file -> PemFile.serverTrust(Setting.OIDC_CA.name(), file))
                .orElse(ServerTrust.JVM_DEFAULT);
    }
}

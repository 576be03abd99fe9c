package io.rollcall.client.xds;

import io.grpc.ChannelCredentials;
import io.grpc.xds.XdsCredentialsProvider;
import io.rollcall.client.NodeCredentials;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lets gRPC's xDS client connect to a gateway. gRPC discovers this provider through {@link java.util.ServiceLoader}. To
 * use the provider, set the type of a server's credentials to {@code rollcall} in the xDS bootstrap file:
 *
 * <pre>
 * "channel_creds": [{"type": "rollcall", "config": {
 *     "certificate_file": "/etc/node/rollcall/cert.pem",
 *     "private_key_file": "/etc/node/rollcall/key.pem",
 *     "ca_certificate_file": "/etc/node/rollcall/ca.pem",
 *     "jwt_token_file": "/etc/node/rollcall/token.jwt"}}]
 * </pre>
 *
 * <p>The optional setting {@code server_name} is the name to expect in the gateway's certificate. Set it if that name
 * differs from the host in {@code server_uri}. The files are reloaded when they change, as described in
 * {@link NodeCredentials}. The settings have the same names as those of gRPC's built-in credentials (gRFC A65, A97).
 *
 * <p><b>Not API.</b> This class is public only for gRPC's service loader, and may change in any release. The type
 * {@code rollcall} and its settings are stable.
 */
public final class GatewayXdsCredentials extends XdsCredentialsProvider {
    static final String TYPE = "rollcall";

    private static final String CERTIFICATE = "certificate_file";
    private static final String KEY = "private_key_file";
    private static final String CA_CERTIFICATES = "ca_certificate_file";
    private static final String TOKEN = "jwt_token_file";
    private static final String SERVER_NAME = "server_name";
    private static final Set<String> KNOWN_SETTINGS =
            new TreeSet<>(Set.of(CERTIFICATE, KEY, CA_CERTIFICATES, TOKEN, SERVER_NAME));

    /**
     * Creates the provider. This constructor is public only so that gRPC can load the class through
     * {@link java.util.ServiceLoader}.
     */
    public GatewayXdsCredentials() {}

    /**
     * Creates the credentials from the {@code config} object in the xDS bootstrap file. The credential files are
     * validated here, so that an invalid file is reported with a specific error on the application's first call.
     *
     * @throws IllegalArgumentException if a setting is missing or unknown
     * @throws io.rollcall.client.CredentialsException if a file cannot be used
     */
    @Override
    protected ChannelCredentials newChannelCredentials(Map<String, ?> config) {
        for (String name : config.keySet()) {
            if (!KNOWN_SETTINGS.contains(name)) {
                throw new IllegalArgumentException("credentials of type " + TYPE + ": unknown setting " + name
                        + " (expected: " + KNOWN_SETTINGS + ")");
            }
        }
        NodeCredentials files = NodeCredentials.of(
                file(config, CERTIFICATE), file(config, KEY), file(config, CA_CERTIFICATES), file(config, TOKEN));
        return new GatewayChannelCredentials(files, text(config, SERVER_NAME));
    }

    private static Path file(Map<String, ?> config, String name) {
        return text(config, name)
                .map(Path::of)
                .orElseThrow(() -> new IllegalArgumentException("credentials of type " + TYPE + ": missing setting "
                        + name + " (expected: the path of a file)"));
    }

    private static Optional<String> text(Map<String, ?> config, String name) {
        return config.get(name) instanceof String text ? Optional.of(text) : Optional.empty();
    }

    @Override
    protected String getName() {
        return TYPE;
    }

    @Override
    public boolean isAvailable() {
        return true;
    }

    /** Returns the priority that gRPC recommends as the default for a credentials provider. */
    @Override
    public int priority() {
        return 5;
    }
}

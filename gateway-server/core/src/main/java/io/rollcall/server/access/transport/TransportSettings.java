package io.rollcall.server.access.transport;

import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The address, TLS settings and HTTP/2 limits of the node port. Sizes are in bytes. Each component is described by the
 * {@link Setting} of the same name.
 */
public record TransportSettings(
        String host,
        int port,
        Path tlsCertificate,
        Path tlsKey,
        String tlsMinVersion,
        int maxCertificateChainSize,
        Duration handshakeTimeout,
        int maxHeaderSize,
        Duration keepaliveMinTime,
        Duration keepaliveInterval,
        Duration maxConnectionAge) {

    /** Reads the values from the gateway-wide settings. */
    public static TransportSettings from(Settings settings) {
        return new TransportSettings(
                settings.get(Setting.HOST),
                settings.get(Setting.PORT),
                settings.get(Setting.TLS_CERTIFICATE),
                settings.get(Setting.TLS_KEY_FILE),
                settings.get(Setting.TLS_MIN_VERSION),
                settings.get(Setting.MAX_CERTIFICATE_CHAIN_SIZE),
                settings.get(Setting.HANDSHAKE_TIMEOUT),
                settings.get(Setting.MAX_HEADER_SIZE),
                settings.get(Setting.KEEPALIVE_MIN_TIME),
                settings.get(Setting.KEEPALIVE_INTERVAL),
                settings.get(Setting.MAX_CONNECTION_AGE));
    }
}

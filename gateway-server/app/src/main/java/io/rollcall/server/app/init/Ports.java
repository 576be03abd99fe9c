package io.rollcall.server.app.init;

import static com.google.common.base.Preconditions.checkArgument;

import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import java.util.Objects;

/**
 * The three ports of an installation. The constructor throws an {@link IllegalArgumentException} that names the option
 * of an invalid port. Unlike {@code serve}, it refuses port 0, because {@code admin.json} and the nodes' credentials
 * need ports that stay the same.
 */
public record Ports(int node, int enroll, int console) {
    private static final int MAX_PORT = 65_535;

    public static final Ports DEFAULT =
            new Ports(defaultOf(Setting.PORT), defaultOf(Setting.ENROLL_PORT), defaultOf(Setting.CONSOLE_PORT));

    public Ports {
        requireValid(Setting.PORT, node);
        requireValid(Setting.ENROLL_PORT, enroll);
        requireValid(Setting.CONSOLE_PORT, console);
        checkArgument(
                node != enroll && node != console && enroll != console,
                "--port, --enroll-port, --console-port: %s, %s, %s (expected: three different ports)",
                node,
                enroll,
                console);
    }

    private static void requireValid(Setting<Integer> setting, int port) {
        checkArgument(port >= 1 && port <= MAX_PORT, "--%s: %s (expected: 1 to %s)", setting, port, MAX_PORT);
    }

    private static int defaultOf(Setting<Integer> setting) {
        return Integer.parseInt(Objects.requireNonNull(setting.defaultValue()));
    }

    /**
     * Returns whether the configuration contradicts a port that the user has chosen. A default port contradicts
     * nothing, because the user may have changed it in the configuration file after running {@code init}.
     */
    boolean conflictWith(GatewayConfig config) {
        return (node != DEFAULT.node && node != config.get(Setting.PORT))
                || (enroll != DEFAULT.enroll && enroll != config.get(Setting.ENROLL_PORT))
                || (console != DEFAULT.console && console != config.get(Setting.CONSOLE_PORT));
    }
}

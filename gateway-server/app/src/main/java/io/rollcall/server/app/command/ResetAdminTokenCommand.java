package io.rollcall.server.app.command;

import io.rollcall.server.admin.account.AdminToken;
import io.rollcall.server.admin.account.ConfiguredToken;
import io.rollcall.server.app.init.Installation;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "reset-admin-token",
        description = {
            "Writes a new admin.json beside the configuration file.",
            "",
            "Use this command if the file is lost or its token expires, or after a change of the gateway's name or CA."
                    + " It replaces admin-token-sha256 in the configuration file, so run it as the user who ran 'init'."
                    + " The new token replaces the previous one within a few seconds, or at the gateway's next start."
                    + " The credentials that the previous token has created keep working, and the command says how to revoke them."
                    + " In a gateway cluster, run the command at any one gateway."
        },
        exitCodeList = {
            "0:success",
            "1:a file cannot be read or written",
            "2:the arguments or the configuration are invalid"
        },
        footer = "  rollcall-gateway reset-admin-token")
final class ResetAdminTokenCommand extends Subcommand {

    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Override
    void run() throws IOException {
        GatewayConfig settings = config.read();
        Path file = config.source().file();
        if (file == null) {
            throw usageError("name the gateway's configuration file with --config");
        }
        Path written = Installation.resetAdminToken(file, settings, new SecureRandom());
        out().println("Wrote " + written + ". It takes effect within a few seconds if the gateway is running with "
                + file + ", and is then valid for " + AdminToken.LIFETIME.toDays() + " days.");
        settings.get(Setting.ADMIN_TOKEN_SHA256).map(ConfiguredToken::nameOf).ifPresent(this::describeWhatRemains);
        if (settings.get(Setting.TLS_CA).isEmpty()) {
            err().println(
                            "tls-ca is not set. Unless the gateway's CA is public, add its PEM text to the file as \"ca\".");
        }
    }

    private void describeWhatRemains(String previousToken) {
        out().printf(Locale.ROOT, """
                The join tokens, nodes, operators, readers, API tokens and accounts that the previous token has created keep
                working. If that token may have leaked, run the following command with the new file. It lists them all, and
                asks before it revokes the join tokens, operators and readers:
                  rollcall api-token revoke %s
                """, previousToken);
    }
}

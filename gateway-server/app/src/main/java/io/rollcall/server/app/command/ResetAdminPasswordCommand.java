package io.rollcall.server.app.command;

import io.rollcall.server.admin.account.PasswordReset;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "reset-admin-password",
        description = {
            "Prints a new one-time password for the console user 'admin'.",
            "",
            "Use this command if no administrator can sign in. It ends the sessions of 'admin', makes the account an"
                    + " administrator of all namespaces, and creates the account again if it was removed. The password"
                    + " works even if failed sign-ins have locked you out. The reset is recorded in the audit log.",
            "",
            "Run the command on the gateway's machine, as the gateway's user. A running gateway applies the reset"
                    + " immediately, and a stopped gateway applies it at the next start. In a gateway cluster, run the"
                    + " command at any one gateway. Only the password is printed to standard output."
        },
        exitCodeList = {
            "0:the password was reset, or will be reset when the gateway starts",
            "1:the reset failed, or the gateway did not confirm it",
            "2:the arguments or the configuration are invalid"
        },
        footer = {
            "  sudo -u rollcall rollcall-gateway reset-admin-password --config /etc/rollcall/gateway.yaml",
            "  kubectl exec POD -- rollcall-gateway reset-admin-password --config /etc/rollcall/gateway.yaml"
        })
final class ResetAdminPasswordCommand extends Subcommand {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Override
    void run() throws IOException, InterruptedException {
        PasswordReset.Result result = new PasswordReset(config.dataDir(), TIMEOUT, new SecureRandom()).run();
        if (!result.isApplied()) {
            err().println("The gateway is not running. The reset takes effect when you start the gateway.");
        }
        err().println("The reset ends the sessions and personal tokens of " + PasswordReset.USER + ". The join tokens,"
                + " nodes, other API tokens and accounts that this user has created keep working. The console lists"
                + " them on the page /account.");
        err().println("Sign in to the console as " + PasswordReset.USER
                + " with this one-time password, which is valid for " + PasswordReset.PASSWORD_LIFETIME.toHours()
                + " hours:");
        out().println(result.password());
    }
}

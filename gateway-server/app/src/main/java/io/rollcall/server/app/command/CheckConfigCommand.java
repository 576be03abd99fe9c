package io.rollcall.server.app.command;

import io.rollcall.server.app.check.CheckReport;
import io.rollcall.server.app.check.ConfigCheck;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.text.Printable;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "check-config",
        description = {
            "Checks the configuration and the files that it names.",
            "",
            "The check applies the same rules as 'serve', and prints the same warnings. It opens no port or connection"
                    + " and changes nothing in the data directory, so you can run it while a gateway is running. It"
                    + " uses its own file permissions and memory limits, so run it as the gateway's user and with the"
                    + " gateway's JAVA_OPTS."
        },
        exitCodeList = {
            "0:the gateway can start and serve every namespace, although there may be warnings",
            "1:the gateway cannot start, or would leave a namespace unserved",
            "2:the arguments or the settings are invalid, so the files that they name were not checked"
        },
        footer = "  rollcall-gateway check-config --config /etc/rollcall/gateway.yaml")
final class CheckConfigCommand extends Subcommand {
    @Mixin
    private ConfigOptions options = new ConfigOptions();

    @Override
    void run() throws IOException {
        CheckReport report = ConfigCheck.run(readConfig(), Clock.systemUTC());
        printSection("Errors:", report.errors());
        printSection("Warnings:", report.warnings());
        out().println(report.namespaces().isEmpty() ? "Namespaces: none" : "Namespaces:");
        report.namespaces().forEach((name, problems) -> {
            out().println("  " + name + (problems.isEmpty() ? ": OK" : ": FAILED"));
            printItems("    ", problems);
        });
        out().println("xDS: " + (report.hasXds() ? "available" : "not available"));
        printSection("Not checked:", report.notChecked());
        String warnings = count(report.warnings().size(), "warning");
        if (report.errorCount() > 0) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "The configuration has " + count(report.errorCount(), "error") + " and " + warnings + ".",
                    null);
        }
        out().println("The configuration is valid" + (report.warnings().isEmpty() ? "." : ", with " + warnings + "."));
    }

    private GatewayConfig readConfig() {
        try {
            return options.read();
        } catch (ConfigException e) {
            printSection("Errors:", String.valueOf(e.getMessage()).lines().toList());
            throw new CommandFailure(
                    ExitCode.USAGE, "The settings are invalid, so the files that they name were not checked.", e);
        }
    }

    private void printSection(String heading, List<String> items) {
        if (!items.isEmpty()) {
            out().println(heading);
            printItems("  ", items);
        }
    }

    private void printItems(String indent, List<String> items) {
        items.forEach(item -> out().println(indent + "- " + Printable.lines(item)));
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}

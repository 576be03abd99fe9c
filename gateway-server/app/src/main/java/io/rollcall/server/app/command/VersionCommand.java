package io.rollcall.server.app.command;

import io.rollcall.process.Build;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

@Command(
        name = "version",
        description = "Prints the version and the commit.",
        exitCodeList = "0:success",
        footer = "  rollcall-gateway version")
final class VersionCommand extends Subcommand implements IVersionProvider {
    @Override
    void run() {
        out().println(getVersion()[0]);
    }

    @Override
    public String[] getVersion() {
        return new String[] {Main.NAME + " " + Build.current()};
    }
}

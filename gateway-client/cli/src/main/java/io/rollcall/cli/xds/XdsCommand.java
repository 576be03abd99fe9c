package io.rollcall.cli.xds;

import picocli.CommandLine.Command;

/** The subcommands of {@code rollcall xds}. */
@Command(
        name = "xds",
        description = "Connects xDS clients, and shows which nodes they receive.",
        subcommands = {XdsStatusCommand.class, XdsBootstrapCommand.class, XdsRelayCommand.class},
        footer = "  rollcall xds status --credentials reader")
public final class XdsCommand {}

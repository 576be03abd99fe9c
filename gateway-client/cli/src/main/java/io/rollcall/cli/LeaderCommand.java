package io.rollcall.cli;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Leadership;
import picocli.CommandLine.Command;

@Command(
        name = "leader",
        description = "Shows the leader that the nodes reported. Exits with 5 if there is none.",
        footer = "  rollcall leader --json")
final class LeaderCommand extends GatewayCommand {

    @Override
    public Integer call() {
        try (GatewayClient client = gateway.open()) {
            Leadership leadership = client.leader();
            output.warnIfStale(leadership.age());
            output.print(Formats.leadership(leadership), text(leadership));
            if (!output.isJson()) {
                leadership.conflict().ifPresent(conflict -> output.line("conflict: " + Formats.conflict(conflict)));
            }
            return leadership.leader().isPresent() ? ExitCode.OK : ExitCode.NOT_FOUND;
        }
    }

    private static String text(Leadership leadership) {
        String term = leadership.term() == 0 ? "" : ", term " + leadership.term();
        return leadership
                        .leader()
                        .map(node -> "node " + node.id() + " at " + Formats.address(node))
                        .orElse("no leader")
                + term;
    }
}

package io.rollcall.cli.node;

import io.rollcall.admin.NodeTypes.Connection;
import io.rollcall.admin.NodeTypes.Node;
import io.rollcall.admin.NodeTypes.NodeDetails;
import io.rollcall.admin.NodeTypes.Registration;
import io.rollcall.cli.output.Formats;
import io.rollcall.cli.output.Output;
import io.rollcall.text.Printable;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Prints the details of a node, starting with what happened to it. */
public record NodeDetailsText(Output output) {
    public void print(NodeDetails details) {
        Node node = details.node();
        Optional<Registration> registration = NodeText.registration(node);
        output.line(
                NodeText.name(node) + " in " + details.namespace() + ": ",
                node.state(),
                registration.filter(Registration::leader).isPresent() ? ", leader" : "");
        if (node.since() != null) {
            printDetail("reason", NodeText.reason(node) + ", " + Formats.ago(node.since()));
        }
        registration.ifPresentOrElse(it -> printRegistration(node, it), () -> printDetail("address", node.address()));
        printDetail("credentials", NodeText.credentials(node));
        printDetail("renewed", NodeText.renewed(node));
        for (Connection connection : details.session() == null
                ? List.<Connection>of()
                : details.session().connections()) {
            printDetail(
                    "connection",
                    "from " + connection.from() + ", with a certificate that expires at "
                            + Formats.time(connection.certificate().expiresAt()));
        }
    }

    private void printRegistration(Node node, Registration registration) {
        printDetail("likely cause", registration.likelyCause());
        printDetail("run", registration.run());
        printDetail("epoch", Long.toString(registration.epoch()));
        printDetail("address", node.address());
        printDetail("source address", registration.sourceAddress());
        printDetail("registered", Formats.ago(registration.joinedAt()));
        printDetail("last seen", Formats.ago(registration.lastSeen()));
        printDetail("client version", registration.clientVersion());
        printDetail("capabilities", String.join(",", registration.capabilities()));
        registration
                .metadata()
                .forEach((key, value) -> printDetail("metadata", Printable.quotation(key + "=" + value)));
    }

    /** Omits a value that the node does not have. */
    private void printDetail(String label, @Nullable String value) {
        if (value != null && !value.isEmpty() && !value.equals("-")) {
            output.line("  %-16s%s".formatted(label + ":", value));
        }
    }
}

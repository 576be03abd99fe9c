package io.rollcall.cli;

import static io.rollcall.cli.AdminCommand.text;
import static io.rollcall.cli.AdminCommand.time;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.text.Printable;

/** Prints the administration API's schema {@code NodeDetails}, starting with what happened to the node. */
record NodeDetailsText(Output output) {
    void print(JsonNode node) {
        output.line(
                Formats.nodeName(node) + " in " + text(node, "namespace") + ": ",
                text(node, "state"),
                node.path("leader").asBoolean() ? ", leader" : "");
        if (node.hasNonNull("since")) {
            printDetail("reason", Formats.reason(node) + ", " + Formats.ago(node.path("since")));
        }
        printDetail("likely cause", text(node, "likely_cause"));
        printDetail("run", text(node, "run"));
        printDetail("epoch", text(node, "epoch"));
        printDetail("address", text(node, "address"));
        printDetail("source address", text(node, "source_address"));
        printDetail("registered", Formats.ago(node.path("joined_at")));
        printDetail("last seen", Formats.ago(node.path("last_seen")));
        printDetail("client version", text(node, "client_version"));
        printDetail("capabilities", String.join(",", Formats.capabilities(node)));
        node.path("metadata")
                .forEachEntry((key, value) -> printDetail("metadata", Printable.quotation(key + "=" + value.asText())));
        printDetail("credentials", NodeTable.credentials(node.path("enrollment")));
        printDetail("renewed", Formats.ago(node.at("/enrollment/renewed_at")));
        for (JsonNode connection : node.path("connections")) {
            printDetail(
                    "connection",
                    "from " + text(connection, "from") + ", with a certificate that expires at "
                            + time(connection.path("certificate"), "expires_at"));
        }
    }

    /** Omits a value that the node does not have. */
    private void printDetail(String label, String value) {
        if (!value.isEmpty() && !value.equals("-")) {
            output.line("  %-16s%s".formatted(label + ":", value));
        }
    }
}

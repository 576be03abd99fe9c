package io.rollcall.cli.connection;

import io.rollcall.cli.output.Confirmation;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** An administration command whose first argument is a namespace. */
public abstract class NamespacedCommand extends AdminCommand {

    /**
     * The reason that is sent to the audit log if {@code --reason} is omitted. The API requires a reason, but an
     * operator who responds to an incident should not have to type one.
     */
    public static final String DEFAULT_REASON = "no reason given";

    @Parameters(index = "0", paramLabel = "NAMESPACE", description = "Name of the namespace.")
    protected String namespace = "";

    /** Returns the administration API's URL path for the namespace, with the given segments appended. */
    protected final String path(String... segments) {
        return Stream.concat(Stream.of("namespaces", namespace), Stream.of(segments))
                .map(NamespacedCommand::segment)
                .collect(Collectors.joining("/", "/", ""));
    }

    /**
     * Returns the text for use as one segment of a URL's path. Text with characters such as a slash is refused instead
     * of escaped, because no valid name or ID contains them.
     */
    public static String segment(String text) {
        if (!text.matches("[\\w-][\\w.-]*")) {
            throw new IllegalArgumentException("'" + text + "' is not a valid name or id");
        }
        return text;
    }

    /** A command that requires the user's confirmation, and sends a reason for its change to the audit log. */
    public abstract static class Destructive extends NamespacedCommand {
        @Option(names = "--reason", paramLabel = "TEXT", description = "Reason for the audit log.")
        protected String reason = DEFAULT_REASON;

        @Mixin
        protected Confirmation confirmation = new Confirmation();
    }
}

package io.rollcall.server.app.command;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import java.util.stream.Stream;

/** The outcome of a {@code rollcall-gateway} command that ran in the test's JVM. */
public record CommandResult(int exit, String out, String err) {
    public static CommandResult run(Object... arguments) {
        return runWith(Optional.empty(), arguments);
    }

    static CommandResult runWith(Optional<DefaultPaths> defaults, Object... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exit = Main.run(
                defaults,
                new PrintWriter(out, true),
                new PrintWriter(err, true),
                Stream.of(arguments).map(Object::toString).toArray(String[]::new));
        return new CommandResult(exit, out.toString(), err.toString());
    }
}

package io.rollcall.server.app.command;

import io.rollcall.file.OtherUserException;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.logging.LogFormat;
import io.rollcall.server.base.logging.LogQueue;
import io.rollcall.server.base.threads.OutOfMemory;
import io.rollcall.server.base.threads.Program;
import io.rollcall.server.store.UnfinishedException;
import io.rollcall.text.PastedSecrets;
import io.rollcall.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The base class of the subcommands. A subcommand reports a failure by throwing an exception from {@code run()}, and
 * never exits the process itself.
 *
 * <p>This class prints the failure to standard error, logs the stack trace at level debug, and chooses the exit code:
 *
 * <ul>
 * <li>A {@code CommandFailure} supplies its own message and exit code.
 * <li>A {@code ConfigException} or an {@code OtherUserException} is formatted by {@code failureMessage}, and leads to
 *     exit code 2.
 * <li>An {@code UnfinishedException} supplies its own message, and leads to exit code 1.
 * <li>Any other exception is formatted by {@code failureMessage}, and leads to the exit code that {@code failureCode}
 *     returns.
 * </ul>
 *
 * <p>To add a subcommand, extend this class, and list it in {@link Main}. Its {@code --help} text becomes its man page.
 */
abstract class Subcommand extends CommandHelp implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Does the subcommand's work. Returning normally means success. */
    abstract void run() throws IOException, InterruptedException;

    /**
     * Returns the text to print if the subcommand fails.
     *
     * @param reason the cause of the failure, which may have several lines
     */
    String failureMessage(String reason) {
        return spec.qualifiedName() + ": " + reason;
    }

    /** Returns the exit code for a failure that is not caused by invalid arguments. */
    int failureCode() {
        return ExitCode.FAILED;
    }

    final CommandSpec spec() {
        return spec;
    }

    /** Returns standard output. A failed write leads to exit code 74. */
    final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Returns an exception that reports invalid arguments, with exit code 2. */
    final CommandFailure usageError(String reason) {
        return new CommandFailure(ExitCode.USAGE, failureMessage(reason), null);
    }

    @Override
    public final Integer call() {
        try {
            run();
            return ExitCode.OK;
        } catch (CommandFailure e) {
            return fail(e, String.valueOf(e.getMessage()), e.exitCode());
        } catch (UnfinishedException e) {
            // Omit the usual prefix, such as "Nothing was restored", because the store may already have changed.
            return fail(e, String.valueOf(e.getMessage()), ExitCode.FAILED);
        } catch (OtherUserException e) {
            return fail(e, failureMessage(e.withCommand(spec.root().name(), maskedArguments())), ExitCode.USAGE);
        } catch (ConfigException e) {
            return fail(e, failureMessage(String.valueOf(e.getMessage())), ExitCode.USAGE);
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            return fail(e, failureMessage(Program.describe(e)), failureCode());
        }
    }

    private List<String> maskedArguments() {
        List<String> arguments = spec.commandLine().getParseResult().originalArgs();
        PastedSecrets secrets = new PastedSecrets(arguments.toArray(String[]::new));
        return arguments.stream().map(secrets::mask).toList();
    }

    private int fail(Throwable failure, String message, int exitCode) {
        // Get the logger here instead of keeping it in a static field. A static field would initialize the logging
        // library for every command, which would slow down --help.
        Logger log = LoggerFactory.getLogger(getClass());
        log.debug("{} failed", spec.name(), failure);
        LogQueue.STDERR.clearForFatalMessage();
        if (LogFormat.isJson()) {
            log.error(message);
            LogQueue.STDERR.drain();
        } else {
            err().println(Printable.lines(message));
        }
        return exitCode;
    }
}

package io.rollcall.cli;

import io.rollcall.client.CredentialsException;
import io.rollcall.client.GatewayException;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Prints a one-line error message for a failed command and selects the exit code.
 *
 * <p>The two picocli handler interfaces are implemented by a class, because lambdas would slow down startup. The
 * launcher scripts rely on a class data sharing (CDS) archive to start quickly, and picocli's interfaces are compiled
 * for Java 5. If a lambda implemented such an interface, the JVM would exclude the interface and all its
 * implementations from the archive.
 */
final class ErrorHandler implements IParameterExceptionHandler, IExecutionExceptionHandler {
    @Override
    public int handleParseException(ParameterException problem, String[] arguments) {
        return fail(problem.getCommandLine(), problem.getMessage() + " (see --help)", ExitCode.USAGE);
    }

    @Override
    public int handleExecutionException(Exception problem, CommandLine line, ParseResult parsed) {
        if (problem instanceof GatewayException e) {
            // When the gateway refuses a reset, its message suggests "reset with force". Reword that advice to name the
            // command-line option, --force.
            String message = String.valueOf(e.getMessage()).replace("or reset with force", "or pass --force");
            return fail(line, message, ExitCode.of(e));
        }
        if (problem instanceof CredentialsException e) {
            return fail(line, String.valueOf(e.getMessage()), ExitCode.CREDENTIALS);
        }
        if (problem instanceof IllegalArgumentException || problem instanceof IllegalStateException) {
            return fail(line, String.valueOf(problem.getMessage()), ExitCode.USAGE);
        }
        return fail(line, "internal error: " + problem, ExitCode.INTERNAL_ERROR);
    }

    static int fail(CommandLine line, String message, int code) {
        PrintWriter err = line.getErr();
        err.println("rollcall: " + message);
        err.flush();
        return code;
    }
}

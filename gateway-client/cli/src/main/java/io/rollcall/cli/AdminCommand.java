package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.text.PastedSecrets;
import io.rollcall.text.ShellWords;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that calls the administration API. With {@code --json}, these commands print the API's objects. */
abstract class AdminCommand implements Callable<Integer> {

    @Option(
            names = "--admin",
            order = OptionOrder.COMMON,
            paramLabel = "FILE",
            defaultValue = "${env:ROLLCALL_ADMIN}",
            description = "File with the console's URL and CA, and an API token. Default: admin.json in"
                    + " ~/.config/rollcall, or else in /etc/rollcall.")
    private @Nullable Path admin;

    @Mixin
    TimeoutOption timeout = new TimeoutOption();

    @Mixin
    Output output = new Output();

    /** The exit code after {@code run} has returned. A command sets it to fail without throwing an exception. */
    int exitCode = ExitCode.OK;

    private @Nullable AdminClient client;

    abstract void run(AdminClient api) throws InterruptedException;

    @Override
    public Integer call() throws Exception {
        run(client());
        return exitCode;
    }

    /**
     * Returns a client for the administration API. It reads {@code admin.json} on each call, because the file may be
     * replaced while a long command runs.
     */
    final AdminClient client() {
        boolean isNamed = admin != null && !admin.toString().isEmpty();
        if (isNamed && !new File(String.valueOf(admin)).exists()) {
            throw new AdminException(ExitCode.CREDENTIALS, "--admin or ROLLCALL_ADMIN: " + PastedSecrets.NO_SUCH_FILE);
        }
        AdminFile file = AdminFile.readFirst(isNamed ? List.of(admin) : AdminFile.defaultPaths(System.getenv()));
        if (client == null || !client.file().equals(file)) {
            client = connect(file);
        }
        return client;
    }

    final AdminClient connect(AdminFile file) {
        return new AdminClient(
                file, timeout.forAdminApi(), delay -> Thread.sleep(delay.toMillis()), System::nanoTime, output);
    }

    /**
     * Returns this command's {@code --admin} option, for a message that suggests another command to run with the same
     * credentials. Returns an empty string if the option was not given, or equals {@code ROLLCALL_ADMIN}.
     */
    final String adminOption() {
        return admin == null || admin.toString().equals(System.getenv("ROLLCALL_ADMIN"))
                ? ""
                : " --admin " + ShellWords.quote(admin);
    }

    /** Prints a list as a table, or as one JSON object per line. */
    final void printList(JsonNode list, List<String> header, Function<JsonNode, List<String>> row) {
        if (output.isJson()) {
            list.forEach(item -> output.json(Json.fields(item)));
        } else {
            output.table(header, list.valueStream().map(row).toList());
        }
    }

    /** Returns a field as text, or a hyphen if it is null. */
    static String text(JsonNode object, String field) {
        return object.hasNonNull(field) ? object.path(field).asText() : "-";
    }

    /** Returns a timestamp field as text, without the fraction of a second. */
    static String time(JsonNode object, String field) {
        return text(object, field).replaceFirst("\\.\\d+Z$", "Z");
    }
}

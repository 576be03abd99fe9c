package io.rollcall.cli.connection;

import io.rollcall.cli.option.OptionOrder;
import io.rollcall.cli.option.TimeoutOption;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Output;
import io.rollcall.process.ClassCache;
import io.rollcall.text.NaturalOrder;
import io.rollcall.text.PastedSecrets;
import io.rollcall.text.ShellWords;
import java.io.File;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that calls the administration API. With {@code --json}, these commands print the API's objects. */
public abstract class AdminCommand implements Callable<Integer> {

    @Option(
            names = "--admin",
            order = OptionOrder.COMMON,
            paramLabel = "FILE",
            defaultValue = "${env:ROLLCALL_ADMIN}",
            description = "File with the console's URL and CA, and an API token. Default: admin.json in"
                    + " ~/.config/rollcall, or else in /etc/rollcall.")
    private @Nullable Path admin;

    @Mixin
    protected TimeoutOption timeout = new TimeoutOption();

    @Mixin
    protected Output output = new Output();

    /** The exit code after {@code run} has returned. A command sets it to fail without throwing an exception. */
    protected int exitCode = ExitCode.OK;

    private @Nullable AdminClient client;

    protected abstract void run(AdminClient api) throws InterruptedException;

    @Override
    public Integer call() throws Exception {
        try (AdminClient api = client()) {
            run(api);
        }
        ClassCache.markLoaded("admin");
        return exitCode;
    }

    /**
     * Returns a client for the administration API. It reads {@code admin.json} on each call, because the file may be
     * replaced while a long command runs.
     */
    protected final AdminClient client() {
        boolean isNamed = admin != null && !admin.toString().isEmpty();
        if (isNamed && !new File(String.valueOf(admin)).exists()) {
            throw new AdminException(ExitCode.CREDENTIALS, "--admin or ROLLCALL_ADMIN: " + PastedSecrets.NO_SUCH_FILE);
        }
        AdminFile file = AdminFile.readFirst(isNamed ? List.of(admin) : AdminFile.defaultPaths(System.getenv()));
        if (client == null || !client.file().equals(file)) {
            if (client != null) {
                client.close();
            }
            client = connect(file);
        }
        return client;
    }

    protected final AdminClient connect(AdminFile file) {
        return new AdminClient(file, timeout.forAdminApi(), delay -> Thread.sleep(delay), System::nanoTime, output);
    }

    /**
     * Returns this command's {@code --admin} option, for a message that suggests another command to run with the same
     * credentials. Returns an empty string if the option was not given, or equals {@code ROLLCALL_ADMIN}.
     */
    protected final String adminOption() {
        return admin == null || admin.toString().equals(System.getenv("ROLLCALL_ADMIN"))
                ? ""
                : " --admin " + ShellWords.quote(admin);
    }

    /** Prints a list as a table, or as one JSON object per line. */
    protected final <T> void printList(List<Reply<T>> items, List<String> header, Function<T, List<String>> row) {
        if (output.isJson()) {
            items.forEach(output::json);
        } else {
            output.table(header, items.stream().map(Reply::value).map(row).toList());
        }
    }

    /** Returns a list in the order in which to print it. Unlike a table, JSON keeps the gateway's order. */
    protected final <T> List<Reply<T>> byName(List<Reply<T>> items, Function<T, String> name) {
        return output.isJson()
                ? items
                : items.stream()
                        .sorted(Comparator.comparing(item -> name.apply(item.value()), NaturalOrder::compare))
                        .toList();
    }
}

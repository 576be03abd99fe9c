package io.rollcall.cli.namespace;

import io.rollcall.admin.NamespaceTypes.NamespaceChange;
import io.rollcall.admin.NamespaceTypes.NamespaceChangeResult;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.AdminCommand;
import io.rollcall.cli.connection.NamespacedCommand;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.process.StopSignal;
import io.rollcall.text.ActionWarnings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code rollcall namespace apply}. */
@Command(
        name = "apply",
        description = {
            "Creates or updates the namespaces that a file declares.",
            "A namespace has either 'managed: true' or an external CA and token issuer. Its kind never changes.",
            "A setting that you delete from the file is reset, unless it was changed in another way since the last apply. Other omitted settings keep their values.",
            "An entry with only an external CA resets nothing. To reset its last setting, give it the value 'default'.",
            "No namespace is deleted. If a namespace is refused, the others are still applied, and the command fails."
        },
        footer = "  rollcall namespace apply -f namespaces.yaml --dry-run")
final class ApplyCommand extends AdminCommand {
    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "YAML file with the key 'namespaces'. Its paths are relative to its directory.")
    private Path file = Path.of("");

    @Option(names = "--dry-run", description = "Validates the namespaces, and only prints what would change.")
    private boolean isDryRun;

    @Option(
            names = "--watch",
            description =
                    "Keeps running, and applies changed files. Updates only the trust and the Kubernetes rules of existing namespaces.")
    private boolean isWatching;

    @Override
    public Integer call() throws Exception {
        return isWatching ? StopSignal.run(this::watch) : super.call();
    }

    @Override
    protected void run(AdminClient api) {
        NamespaceFile namespaces = NamespaceFile.read(file);
        // The JSON output has each namespace's configuration, which only its own request returns.
        Set<String> unchanged = output.isJson() ? Set.of() : UnchangedNamespaces.among(namespaces.withoutFiles(), api);
        namespaces.forEachRequest(
                (name, request) -> {
                    if (unchanged.contains(name)) {
                        output.line(describe(name, "unchanged"));
                    } else {
                        apply(() -> api, name, new NamespaceChange(request.document(), request.files(), null, true));
                    }
                },
                this::invalid);
    }

    private int watch() throws InterruptedException {
        TrustWatch watch = new TrustWatch((name, request) -> apply(this::client, name, request), this::invalid);
        while (true) {
            watch.poll(file);
            Thread.sleep(TrustWatch.POLL_PERIOD);
        }
    }

    private int apply(Supplier<AdminClient> api, String name, NamespaceChange request) {
        String query = "?dry_run=" + isDryRun + "&trust_only=" + isWatching;
        try {
            Reply<NamespaceChangeResult> reply = api.get()
                    .send(
                            "PUT",
                            "/namespaces/" + NamespacedCommand.segment(name) + query,
                            request,
                            NamespaceChangeResult.class);
            List<String> changes = reply.value().changes();
            String result = reply.value().result();
            String summary = result.equals("updated") ? "updated: " + describeChanges(reply.value()) : result;
            output.print(reply, describe(name, summary));
            if (result.equals("updated") && changes.contains("kubernetes")) {
                output.warn(ActionWarnings.OF_CHANGING_A_KUBERNETES_RULE, Map.of("namespace", name));
            }
            reply.value().warnings().forEach(warning -> output.warn(warning, Map.of("namespace", name)));
            return ExitCode.OK;
        } catch (AdminException e) {
            if (!isWatching && (e.exitCode() == ExitCode.UNREACHABLE || e.exitCode() == ExitCode.CREDENTIALS)) {
                throw e; // The remaining namespaces would fail in the same way, each after its own timeout.
            }
            return fail("namespace " + name + ": " + e.getMessage(), e.exitCode(), e.reason());
        }
    }

    private static String describeChanges(NamespaceChangeResult result) {
        return result.changes().stream()
                .map(key -> result.resets().contains(key) ? key + " (reset)" : key)
                .collect(Collectors.joining(", "));
    }

    private String describe(String name, String outcome) {
        return "namespace " + name + " " + outcome + (isDryRun ? " (dry run)" : "");
    }

    private void invalid(String message) {
        fail(message, ExitCode.USAGE, ExitCode.reason(ExitCode.USAGE));
    }

    private int fail(String message, int code, String reason) {
        output.error(message, code, reason);
        exitCode = code;
        return code;
    }
}

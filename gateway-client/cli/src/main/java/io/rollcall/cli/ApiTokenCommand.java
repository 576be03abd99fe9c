package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.file.FileErrors;
import io.rollcall.file.RootGuard;
import io.rollcall.text.Durations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code rollcall api-token}. */
@Command(
        name = "api-token",
        description = "Manages API tokens, with which tenants and programs use the API.",
        subcommands = {ApiTokenCommand.Create.class, ApiTokenCommand.ListAll.class, ApiTokenCommand.Revoke.class},
        footer = "  rollcall api-token list")
final class ApiTokenCommand {

    @Command(
            name = "create",
            description = {
                "Creates an API token, and writes it to a new file in the format of admin.json.",
                "A token with a role in only one team belongs to that team. Personal and team tokens cannot run this command.",
                "If the token exists with the same access, and the file still works, the command changes nothing."
            },
            footer = "  rollcall api-token create alpha-admin --namespace alpha --output alpha.json")
    static final class Create extends AdminCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the token.")
        private String name = "";

        @Option(names = "--namespace", paramLabel = "NAME", description = "Grants the role here. Repeatable.")
        private List<String> namespaces = new ArrayList<>();

        @Option(
                names = "--team",
                paramLabel = "TEAM",
                description = "Grants the role in this team, and in its current and future namespaces. Repeatable.")
        private List<String> teams = new ArrayList<>();

        @Option(names = "--all-namespaces", description = "Grants the role in all namespaces.")
        private boolean isGlobal;

        @Option(names = "--role", paramLabel = "ROLE", description = "viewer, operator or (by default) administrator.")
        private String role = "administrator";

        @Option(
                names = "--lifetime",
                paramLabel = "DURATION",
                description = "How long the token can be used, 1d to 366d. Default: 90d.")
        private Duration lifetime = Duration.ofDays(90);

        @Option(names = "--output", required = true, paramLabel = "FILE", description = "File to create.")
        private Path file = Path.of("");

        @Override
        void run(AdminClient api) {
            if (isGlobal != (namespaces.isEmpty() && teams.isEmpty())) {
                throw new IllegalArgumentException("give --team or --namespace, or else only --all-namespaces");
            }
            RootGuard.check(file);
            boolean isNew = !Files.exists(file);
            if (isNew) {
                create(api);
            } else {
                requireSame(api);
            }
            output.print(
                    Map.of("name", name, "changed", isNew),
                    "API token " + name + (isNew ? " written to " + file : " unchanged"));
        }

        private void create(AdminClient api) {
            Map<String, ?> body = Map.of(
                    "name",
                    name,
                    "role",
                    role,
                    "teams",
                    teams,
                    "namespaces",
                    namespaces,
                    "all_namespaces",
                    isGlobal,
                    "lifetime",
                    Durations.format(lifetime));
            try {
                // The gateway reveals the new token only once. Create the file before the request, so that an
                // unwritable directory cannot cause the token to be lost. The token stays private, because
                // createTempFile makes the file readable only by its owner.
                Path unfinished = Files.createTempFile(file.toAbsolutePath().getParent(), ".api-token", "");
                try {
                    Files.writeString(
                            unfinished, api.file().jsonWith(text(api.send("POST", "/api-tokens", body), "secret")));
                    Files.move(unfinished, file);
                } finally {
                    Files.deleteIfExists(unfinished);
                }
            } catch (NoSuchFileException e) {
                throw new AdminException(ExitCode.WRITE_FAILED, "cannot write " + file + ": no such directory");
            } catch (IOException e) {
                throw new AdminException(ExitCode.WRITE_FAILED, "cannot write " + file + ": " + FileErrors.reason(e));
            }
        }

        private void requireSame(AdminClient api) {
            Map<String, String> wanted = new HashMap<>();
            (isGlobal ? List.of("*") : namespaces).forEach(namespace -> wanted.put(namespace, role));
            teams.forEach(team -> wanted.put("team/" + team, role));
            if (api.get("/api-tokens")
                    .path("api_tokens")
                    .valueStream()
                    .filter(token ->
                            !token.hasNonNull("owner") || text(token, "owner").startsWith("team/"))
                    .noneMatch(token -> text(token, "name").equalsIgnoreCase(name)
                            && roles(token).equals(wanted))) {
                throw new AdminException(
                        ExitCode.REFUSED,
                        "already_exists",
                        file + " exists, but no API token has this name and access; choose another file");
            }
            connect(AdminFile.readFirst(List.of(file))).get("/namespaces");
        }
    }

    @Command(name = "list", description = "Lists the API tokens.", footer = "  rollcall api-token list")
    static final class ListAll extends AdminCommand {
        @Override
        void run(AdminClient api) {
            printList(
                    api.get("/api-tokens").path("api_tokens"),
                    List.of("NAME", "OWNER", "LAST USE", "EXPIRES", "ACCESS"),
                    token -> List.of(
                            text(token, "name"),
                            text(token, "owner"),
                            time(token, "last_used_at"),
                            time(token, "expires_at"),
                            roles(token).entrySet().stream()
                                    .map(Object::toString)
                                    .collect(Collectors.joining(","))));
        }
    }

    @Command(name = "revoke", description = "Revokes an API token.", footer = "  rollcall api-token revoke alpha-admin")
    static final class Revoke extends AdminCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the token.")
        private String name = "";

        @Option(
                names = "--owner",
                paramLabel = "OWNER",
                description = "Owner of a personal or team token, such as anna or team/ml. Default: the gateway.")
        private String owner = "";

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        void run(AdminClient api) {
            String path = "/api-tokens/" + NamespacedCommand.segment(name) + "/revoke";
            confirmation.require(
                    output,
                    "Revoke the API token " + name + (owner.isEmpty() ? "" : " of " + owner) + "?",
                    List.of(
                            "Every program and every admin.json that uses this token stops working immediately. This cannot be undone.",
                            "The accounts, tokens and identities that were created with it keep their access."));
            api.send("POST", path, Map.of("owner", owner));
            output.print(Map.of("name", name, "revoked", true), "API token " + name + " revoked");
        }
    }

    /**
     * Returns an API token's roles, keyed by where each applies. A key is a namespace's name, {@code team/NAME} for a
     * team, or {@code *} for all namespaces.
     */
    private static Map<String, String> roles(JsonNode token) {
        Map<String, String> roles = new TreeMap<>();
        token.at("/access/teams").forEachEntry((team, role) -> roles.put("team/" + team, role.asText()));
        token.at("/access/namespaces").forEachEntry((namespace, role) -> roles.put(namespace, role.asText()));
        Optional.ofNullable(token.at("/access/global_role").textValue()).ifPresent(role -> roles.put("*", role));
        return roles;
    }
}

package io.rollcall.cli.account;

import io.rollcall.admin.AccountTypes.ApiToken;
import io.rollcall.admin.AccountTypes.ApiTokenList;
import io.rollcall.admin.AccountTypes.NewAccess;
import io.rollcall.admin.AccountTypes.NewApiToken;
import io.rollcall.admin.AccountTypes.NewRole;
import io.rollcall.admin.AccountTypes.RemainingCredential;
import io.rollcall.admin.AccountTypes.RevokedToken;
import io.rollcall.admin.AccountTypes.Secret;
import io.rollcall.admin.AccountTypes.TokenRevocation;
import io.rollcall.admin.NamespaceTypes.NamespaceList;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.AdminCommand;
import io.rollcall.cli.connection.AdminFile;
import io.rollcall.cli.connection.NamespacedCommand;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.option.DurationConverter;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.Confirmation;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Formats;
import io.rollcall.file.FileErrors;
import io.rollcall.file.OwnerGuard;
import io.rollcall.text.ActionWarnings;
import io.rollcall.text.Durations;
import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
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
public final class ApiTokenCommand {

    @Command(
            name = "create",
            description = {
                "Creates an API token, and writes it to a new file in the format of admin.json.",
                "A token with a role in only one team belongs to that team. Personal and team tokens cannot run this command.",
                "If the file exists, the command renews its token once that has expired or is in the last tenth of its lifetime. It refuses to renew a revoked token."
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

        @Option(
                names = "--role",
                paramLabel = "ROLE",
                completionCandidates = Roles.class,
                description = "viewer, operator or (by default) administrator.")
        private String role = "administrator";

        @Option(
                names = "--lifetime",
                paramLabel = "DURATION",
                converter = DurationConverter.ApiTokenLifetime.class,
                description = "How long the token can be used, 1d to 366d. Default: 90d.")
        private Duration lifetime = Duration.ofDays(90);

        @Option(names = "--output", required = true, paramLabel = "FILE", description = "File to create.")
        private Path file = Path.of("");

        @Override
        protected void run(AdminClient api) {
            if (isGlobal != (namespaces.isEmpty() && teams.isEmpty())) {
                throw new IllegalArgumentException("give --team or --namespace, or else only --all-namespaces");
            }
            OwnerGuard.checkOutput(file);
            AdminFile old = Files.exists(file) ? AdminFile.readFirst(List.of(file)) : null;
            // A file with another URL may have been edited for a user who reaches the gateway through another address.
            boolean isEdited = old != null && !old.url().equals(api.file().url());
            if (old != null && isEdited) {
                requireOfThisGateway(api, old);
            }
            boolean isWritten = write(api, old, old != null && isEdited ? old : api.file());
            if (old != null) {
                // This first use also tells the gateway that a renewed token has arrived.
                AdminFile gateway = api.file();
                String token = AdminFile.readFirst(List.of(file)).token();
                tryOut(new AdminFile(file, gateway.url(), gateway.authorities(), gateway.ca(), token));
            }
            String result = old == null ? " written to " + file : " renewed in " + file;
            output.print(
                    Map.of("name", name, "changed", isWritten),
                    "API token " + name + (isWritten ? result : " unchanged"));
        }

        private void tryOut(AdminFile credentials) {
            try (AdminClient api = connect(credentials)) {
                api.get("/namespaces", NamespaceList.class);
            }
        }

        /**
         * Refuses to overwrite a working token that this gateway does not list, because it may be another gateway's.
         */
        private void requireOfThisGateway(AdminClient api, AdminFile old) {
            if (api.get("/api-tokens", ApiTokenList.class).value().apiTokens().stream()
                    .anyMatch(token -> token.name().equalsIgnoreCase(name))) {
                return;
            }
            try {
                tryOut(old);
            } catch (AdminException e) {
                if (e.reason().equals("unauthorized")) {
                    return;
                }
                throw e;
            }
            throw new AdminException(
                    ExitCode.REFUSED,
                    "already_exists",
                    file + " has a working token for " + old.url() + "; choose another file");
        }

        /**
         * Requests the token, and writes it with the URL and the CA of {@code template}.
         *
         * @return false if the old token is not due for renewal
         */
        private boolean write(AdminClient api, @Nullable AdminFile old, AdminFile template) {
            try {
                // The gateway reveals the new token only once. Create the file before the request, so that an
                // unwritable directory cannot cause the token to be lost. The token stays private, because
                // createTempFile makes the file readable only by its owner.
                Path target = old == null ? file.toAbsolutePath() : file.toRealPath();
                Path unfinished = Files.createTempFile(target.getParent(), ".api-token", "");
                try {
                    if (old != null) {
                        copyAccess(target, unfinished);
                    }
                    Optional<Reply<Secret>> issued = request(api, old);
                    if (issued.isPresent()) {
                        Files.writeString(
                                unfinished,
                                template.jsonWith(issued.get().value().secret()));
                        Files.move(
                                unfinished,
                                target,
                                old == null ? new CopyOption[0] : new CopyOption[] {StandardCopyOption.ATOMIC_MOVE});
                    }
                    return issued.isPresent();
                } finally {
                    Files.deleteIfExists(unfinished);
                }
            } catch (NoSuchFileException _) {
                throw new AdminException(ExitCode.WRITE_FAILED, "cannot write " + file + ": no such directory");
            } catch (IOException e) {
                throw new AdminException(ExitCode.WRITE_FAILED, "cannot write " + file + ": " + FileErrors.reason(e));
            }
        }

        /** Gives the new file the group and the mode of the old one, so that the program that reads it still can. */
        private static void copyAccess(Path from, Path to) throws IOException {
            PosixFileAttributeView view =
                    Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            if (view != null) {
                PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
                view.setGroup(old.group());
                view.setPermissions(old.permissions());
            }
        }

        private Optional<Reply<Secret>> request(AdminClient api, @Nullable AdminFile old) {
            NewAccess access = new NewAccess(new NewRole(role, teams, namespaces, isGlobal), List.of());
            NewApiToken body =
                    new NewApiToken(name, access, Durations.format(lifetime), old == null ? null : old.tokenHash());
            try {
                return api.sendForOptional("POST", "/api-tokens", body, Secret.class);
            } catch (AdminException e) {
                throw switch (old == null ? "" : e.reason()) {
                    case "token_revoked" ->
                        new AdminException(
                                e.exitCode(),
                                e.reason(),
                                e.getMessage() + " To issue a new token anyway, delete " + file + ".");
                    case "already_exists" ->
                        new AdminException(
                                e.exitCode(), e.reason(), e.getMessage() + " The file " + file + " was kept.");
                    default -> e;
                };
            }
        }
    }

    @Command(name = "list", description = "Lists the API tokens.", footer = "  rollcall api-token list")
    static final class ListAll extends AdminCommand {
        @Override
        protected void run(AdminClient api) {
            printList(
                    byName(
                            api.get("/api-tokens", ApiTokenList.class).items("api_tokens", ApiToken.class),
                            ApiToken::name),
                    List.of("NAME", "OWNER", "LAST USE", "EXPIRES", "ACCESS"),
                    token -> List.of(
                            token.name(),
                            Formats.text(token.owner()),
                            Formats.time(token.lastUsedAt()),
                            Formats.time(token.expiresAt()),
                            roles(token).entrySet().stream()
                                    .map(Object::toString)
                                    .collect(Collectors.joining(","))));
        }
    }

    @Command(
            name = "revoke",
            description = {
                "Revokes an API token, and the usable join tokens, operators and readers that it has created.",
                "Lists its other creations, such as nodes, with the commands that revoke them. The command can be repeated."
            },
            footer = "  rollcall api-token revoke alpha-admin")
    static final class Revoke extends AdminCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the token.")
        private String name = "";

        @Option(
                names = "--owner",
                paramLabel = "OWNER",
                description = "Owner of a personal or team token, such as anna or team/ml. Default: the gateway.")
        private String owner = "";

        @Option(
                names = "--keep-credentials",
                description =
                        "Keeps its join tokens, operators and readers. Use this only if the token has not leaked.")
        private boolean keepsCredentials;

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        protected void run(AdminClient api) {
            String path = "/api-tokens/" + NamespacedCommand.segment(name) + "/revoke";
            RevokedToken preview =
                    api.preview(path, new TokenRevocation(owner, null, keepsCredentials, true), RevokedToken.class);
            List<String> consequences = new ArrayList<>(List.of(ActionWarnings.OF_REVOKING_AN_API_TOKEN));
            if (preview.signedOutUser() != null) {
                consequences.add(ActionWarnings.ofSigningOut(preview.signedOutUser()));
            }
            if (confirmation.isInteractive()) {
                preview.revoked()
                        .forEach(credential -> consequences.add(describe(credential) + " will be revoked too."));
                preview.remaining().forEach(credential -> consequences.add(describe(credential) + " keeps working."));
            }
            confirmation.require(
                    output,
                    "Revoke the API token " + name + (owner.isEmpty() ? "" : " of " + owner) + "?",
                    consequences);

            Reply<RevokedToken> response = api.send(
                    "POST",
                    path,
                    new TokenRevocation(owner, preview.id(), keepsCredentials, false),
                    RevokedToken.class);
            if (output.isJson()) {
                output.json(response);
                return;
            }
            RevokedToken reply = response.value();
            output.line("API token " + name + " revoked");
            reply.revoked().forEach(credential -> output.line(describe(credential) + " revoked"));
            if (!reply.remaining().isEmpty()) {
                output.line("These credentials keep working. " + ActionWarnings.OF_REMAINING_CREDENTIALS);
            }
            for (RemainingCredential credential : reply.remaining()) {
                output.line("  " + describe(credential));
                output.line("    "
                        + (credential.command() != null
                                ? credential.command() + adminOption()
                                : api.file().url() + credential.revokePath()));
            }
            reply.warnings().forEach(output::note);
        }

        private static String describe(RemainingCredential credential) {
            return credential.name() + " (" + credential.access() + ")";
        }
    }

    /**
     * Returns an API token's roles, keyed by where each applies. A key is a namespace's name, {@code team/NAME} for a
     * team, or {@code *} for all namespaces.
     */
    private static Map<String, String> roles(ApiToken token) {
        Map<String, String> roles = new TreeMap<>(token.access().namespaces());
        token.access().teams().forEach((team, role) -> roles.put("team/" + team, role));
        Optional.ofNullable(token.access().globalRole()).ifPresent(role -> roles.put("*", role));
        return roles;
    }

    static final class Roles implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of("viewer", "operator", "administrator").iterator();
        }
    }
}

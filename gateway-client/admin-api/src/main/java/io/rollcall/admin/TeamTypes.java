package io.rollcall.admin;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Teams, which create and delete their own namespaces. */
public final class TeamTypes {
    private TeamTypes() {}

    public record TeamList(List<Team> teams) {}

    /**
     * @param id Distinguishes the team from deleted ones of the same name.
     * @param changed Only in the response to a creation. False if the team already existed.
     */
    public record Team(
            String name,
            String id,
            int maxNamespaces,
            List<String> namespaces,
            @JsonInclude(NON_NULL) @Nullable Boolean changed) {}

    /**
     * @param roles Null unless the caller administers the team. Omits the roles in all namespaces.
     * @param deletions The latest 50, newest first.
     */
    public record TeamDetails(
            @JsonUnwrapped Team team,
            List<TeamUsage> usage,
            @Nullable List<RoleHolder> roles,
            List<DeletedNamespace> deletions) {}

    /**
     * @param nodes The nodes that hold a lease.
     * @param connections The connections to this gateway.
     */
    public record TeamUsage(
            String namespace, String health, int nodes, int maxNodes, int connections, int maxConnections) {}

    /** @param namespace Null for a role in the whole team. */
    public record RoleHolder(
            @Schema(values = {"account", "api_token", "oidc_group"})
            String kind,

            String name,
            @Schema(ref = "Role") String role,
            @Nullable String namespace) {}

    /**
     * @param tokenCreator The user who created the personal or team token in {@code by}.
     * @param displayName The name of the OIDC user in {@code by}.
     */
    public record DeletedNamespace(
            String namespace,
            String by,
            @Nullable String tokenCreator,
            @Nullable String displayName,
            Instant at) {}

    /**
     * @param maxNamespaces The default for a new team is 10.
     * @param adopt Gives the team the existing namespaces with its prefix, with their keys and history.
     */
    public record NewTeam(
            @Schema(pattern = "^[a-z0-9]{1,32}$") String name,
            @Schema(min = 0, max = 1_000) @Nullable Integer maxNamespaces,
            boolean adopt)
            implements Request {}

    public record TeamSettings(@Schema(min = 0, max = 1_000) int maxNamespaces) implements Request {}
}

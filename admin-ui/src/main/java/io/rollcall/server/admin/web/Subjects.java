package io.rollcall.server.admin.web;

import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpStatus;
import io.rollcall.admin.ApiHeaders;
import io.rollcall.server.access.https.Problem;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.team.Team;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Binds each change to the namespace, team or account that its author saw, because a later one can have the same name.
 * A subject is a text such as {@code namespace/shop:ID}. Every form gets the subjects of its URL as hidden fields, and
 * the API has them in the header {@value ApiHeaders#SUBJECT}. A request that names none is not checked. Thread-safe.
 *
 * @param accountIds returns the ID of the account with a given name, or empty if there is none
 */
public record Subjects(Function<String, Optional<String>> accountIds) {
    private static final String FIELD = "subject";
    private static final String NAMESPACE = "namespace";
    private static final String TEAM = "team";
    private static final String ACCOUNT = "account";
    private static final Pattern SUBJECT = Pattern.compile("(namespace|team|account)/([\\w.@+-]{1,64}):[\\w-]*");
    private static final Map<String, String> KINDS_BY_PATH_PARAMETER =
            Map.of("name", NAMESPACE, "team", TEAM, "user", ACCOUNT);

    /** Register these filters after the authentication. */
    public void register(RoutesConfig routes) {
        routes.before(this::requireCurrent);
        routes.beforeMatched("/api/*", ctx -> {
            if (Viewer.find(ctx).isPresent()) {
                of(ctx).forEach(subject -> ctx.header(ApiHeaders.SUBJECT, subject));
            }
        });
    }

    /** Returns the subject for a form whose URL does not name its namespace. */
    public static String ofNamespace(String name, String id) {
        return subject(NAMESPACE, name, id);
    }

    /** Returns the present subjects of the request's URL. */
    List<String> of(Context ctx) {
        Viewer viewer = Viewer.of(ctx);
        List<String> subjects = new ArrayList<>();
        ctx.pathParamMap()
                .forEach((parameter, name) -> Optional.ofNullable(KINDS_BY_PATH_PARAMETER.get(parameter))
                        .ifPresent(kind -> subjects.add(present(viewer, kind, name))));
        Optional.ofNullable(ctx.queryParam(TEAM)).ifPresent(team -> subjects.add(present(viewer, TEAM, team)));
        Optional.ofNullable(ctx.queryParam("member"))
                .ifPresent(member -> subjects.add(present(viewer, NAMESPACE, member.replaceFirst("/.*", ""))));
        return subjects.stream()
                .filter(SUBJECT.asMatchPredicate())
                .filter(subject -> !subject.endsWith(":"))
                .toList();
    }

    private void requireCurrent(Context ctx) {
        Viewer viewer = Viewer.find(ctx).orElse(null);
        if (viewer == null
                || ctx.method().equals(HandlerType.GET)
                || ctx.method().equals(HandlerType.HEAD)) {
            return;
        }
        boolean isApi = Problem.isJson(ctx);
        for (String seen : isApi
                ? Optional.ofNullable(ctx.header(ApiHeaders.SUBJECT)).stream().toList()
                : ctx.formParams(FIELD)) {
            Matcher parts = SUBJECT.matcher(seen);
            if (!parts.matches()) {
                throw new BadRequestResponse(
                        "The request's subject is invalid (expected: the value that the gateway sent).");
            }
            if (!seen.equals(present(viewer, parts.group(1), parts.group(2)))) {
                throw new OutdatedFormResponse(
                        HttpStatus.CONFLICT,
                        "Nothing was changed, because the " + (isApi ? "request" : "form") + " was for an earlier "
                                + parts.group(1) + " of this name. That " + parts.group(2) + " has been deleted.");
            }
        }
    }

    /** The ID is empty for anything that the user may not see, so that no response shows whether it exists. */
    private String present(Viewer viewer, String kind, String name) {
        Optional<String> id = switch (kind) {
            case NAMESPACE -> viewer.facade().record(name).map(NamespaceRecord::id);
            case TEAM ->
                viewer.facade().teams().stream()
                        .filter(team -> team.name().equals(name))
                        .findAny()
                        .map(Team::id);
            default -> accountIds.apply(name).filter(_ -> viewer.access().canManageAccounts());
        };
        return subject(kind, name, id.orElse(""));
    }

    private static String subject(String kind, String name, String id) {
        return kind + "/" + name + ":" + id;
    }
}

package io.rollcall.server.admin.account;

import io.rollcall.admin.AccountTypes.Secret;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.web.PageUser;
import io.rollcall.text.Durations;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The view model of the API tokens page.
 *
 * @param tokens the tokens that the user may revoke
 * @param roles the user's roles, which determine the forms that the page offers
 * @param personalEnd for an OIDC user, the time at which a new personal token would expire; empty if the user can
 *     choose the lifetime (see {@link SignIns.SignIn#end})
 * @param issued the token that this request created, or null if there is none
 * @param submitted the values that the user submitted, if the gateway refused them, or else {@link Form#NONE}
 */
public record TokensModel(
        PageUser user,
        List<ApiTokens.Listed> tokens,
        RoleBindings roles,
        AccessFields.Choices choices,
        Optional<Instant> personalEnd,
        Instant now,
        @Nullable Issued issued,
        Form submitted) {

    /**
     * A token that was just created. The user can download it as {@code admin.json}, the file from which
     * {@code rollcall} reads the token, the console's URL and the gateway's CA.
     *
     * @param mayHaveProxy whether that URL may lead to a proxy that presents its own certificate instead of the
     *     gateway's. If so, the page also offers the file without the gateway's CA.
     */
    public record Issued(Secret token, AdminJson file, boolean mayHaveProxy) {}

    /**
     * The values of one of the page's forms.
     *
     * @param refusal the reason why the token was not created, or empty if there is no error
     */
    public record Form(String path, String name, String lifetime, AccessFields access, String refusal) {
        static final Form NONE =
                new Form("", "", Durations.format(TokenOperations.DEFAULT_LIFETIME), AccessFields.DEFAULTS, "");
    }

    /** Returns the values to show in the form that posts to this path. */
    public Form form(String path) {
        return submitted.path().equals(path) ? submitted : Form.NONE;
    }

    public List<ApiTokens.Listed> own() {
        return ownedBy(owner -> owner.name().equals(user.user()));
    }

    public List<ApiTokens.Listed> forAutomation() {
        return ownedBy(owner -> !owner.isPerson());
    }

    public List<ApiTokens.Listed> ofOtherUsers() {
        return ownedBy(owner -> owner.isPerson() && !owner.name().equals(user.user()));
    }

    private List<ApiTokens.Listed> ownedBy(Predicate<TokenOwner> filter) {
        return tokens.stream()
                .filter(listed -> filter.test(listed.token().owner()))
                .toList();
    }
}

package io.rollcall.server.admin.account;

import io.rollcall.admin.AccountTypes.RemainingCredential;
import java.util.List;

/**
 * The view model of the page that edits one account.
 *
 * @param csrf the session's CSRF token
 * @param isLastManager whether this is the only account that can manage accounts, in which case it cannot be removed or
 *     demoted
 * @param access the values of the form fields for the role and its namespaces
 * @param shown see {@link io.rollcall.server.admin.web.FormEdit#shown}
 * @param refusal the reason why the change was refused, or empty if there is no error
 */
public record AccountModel(
        String csrf,
        Account account,
        boolean isLastManager,
        List<RemainingCredential> issued,
        AccessFields access,
        AccessFields.Choices choices,
        String shown,
        String refusal) {}

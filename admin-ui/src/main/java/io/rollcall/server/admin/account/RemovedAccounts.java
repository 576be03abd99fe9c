package io.rollcall.server.admin.account;

import com.google.common.collect.Maps;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.store.RecordSet;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.tenant.restore.CarryOver;
import java.security.SecureRandom;
import java.util.Optional;

/** Keeps a restore from bringing back accounts, passwords, roles and API tokens that have ended since the backup. */
public final class RemovedAccounts {
    private final CarryOver carryOver;
    private final RecordSet restored;
    private final RecordSet previous;
    private final SecureRandom random;

    public RemovedAccounts(CarryOver carryOver, SecureRandom random) {
        this.carryOver = carryOver;
        this.random = random;
        restored = carryOver.restored();
        previous = carryOver.previous();
    }

    public void apply() {
        restored.all(Kind.API_TOKEN, ApiToken.class).forEach(this::keepEnded);
        previous.keys(Kind.IMPORTED_TOKEN).forEach(this::keepImported);
        if (carryOver.isLater()) {
            restored.all(Kind.ACCOUNT, Account.class).values().forEach(this::keepReduced);
            restored.all(Kind.METRICS_TOKEN, String.class).forEach(this::keepReplaced);
        }
    }

    private void keepEnded(String key, ApiToken token) {
        if (!token.isValid(carryOver.now())) {
            return;
        }
        Optional<ApiToken> ended = previous.find(Kind.API_TOKEN, key, ApiToken.class)
                .filter(later -> later.revocation() != null || later.isReplaced());
        if (ended.isPresent()) {
            restored.put(Kind.API_TOKEN, key, ended.get());
        } else if (carryOver.isLater() && !previous.contains(Kind.API_TOKEN, key)) {
            restored.remove(Kind.API_TOKEN, key);
            restored.remove(Kind.API_TOKEN_USE, key);
        } else {
            return;
        }
        carryOver.report("the API token " + token.qualifiedName() + " stays revoked");
    }

    /** A gateway would import a configured token again if it was both imported and ended after the backup. */
    private void keepImported(String key) {
        if (previous.find(Kind.API_TOKEN, key, ApiToken.class)
                .filter(token -> token.isValid(carryOver.now()))
                .isEmpty()) {
            restored.copy(Kind.IMPORTED_TOKEN, key, previous);
        }
    }

    private void keepReduced(Account account) {
        String name = account.name();
        if (!previous.contains(Kind.ACCOUNT, name)) {
            restored.remove(Kind.ACCOUNT, name);
            // A gateway without accounts would create its first administrator again, with the configured password.
            if (restored.keys(Kind.ACCOUNT).isEmpty()) {
                restored.put(Kind.ACCOUNT, name, disabled(account).withAccess(RoleBindings.NONE));
            }
            carryOver.report("the account " + name + " stays removed");
            return;
        }
        previous.find(Kind.ACCOUNT, name, Account.class).ifPresent(later -> {
            Account result = account;
            RoleBindings remaining = later.access().union(lostByDeletion(account.access()));
            if (!account.access().minus(remaining).equals(RoleBindings.NONE)) {
                result = result.withAccess(account.access().intersection(remaining));
                carryOver.report("the account " + name + " keeps its reduced roles: "
                        + result.access().describe());
            }
            if (!later.password().equals(account.password())) {
                result = disabled(result);
                carryOver.report("the password of " + name + " has changed, and is disabled; reset it "
                        + (name.equals(FirstAdministrator.USER)
                                ? "with 'rollcall-gateway reset-admin-password'"
                                : "on the Accounts page"));
            }
            restored.put(Kind.ACCOUNT, name, result);
        });
    }

    /** Returns the roles in deleted namespaces and teams, which return with them. */
    private RoleBindings lostByDeletion(RoleBindings access) {
        return new RoleBindings(
                null,
                Maps.filterEntries(
                        access.teams(),
                        team -> carryOver.wasTeamDeleted(team.getValue().name(), team.getKey())),
                Maps.filterKeys(access.namespaces(), carryOver::wasDeleted));
    }

    /** Returns the account with an expired one-time password that nobody knows, which also ends its personal tokens. */
    private Account disabled(Account account) {
        return new Account(
                account.name(),
                account.id(),
                account.access(),
                OneTimePassword.hash(OneTimePassword.generate(random)),
                account.version(),
                account.editVersion(),
                carryOver.now(),
                null,
                null,
                account.rolesBy());
    }

    /** Without the record, a gateway takes the token from its data directory, or generates one. */
    private void keepReplaced(String key, String metricsToken) {
        if (previous.find(Kind.METRICS_TOKEN, key, String.class)
                .filter(later -> !later.equals(metricsToken))
                .isPresent()) {
            restored.remove(Kind.METRICS_TOKEN, key);
            carryOver.report("the replaced metrics token stays invalid");
        }
    }
}

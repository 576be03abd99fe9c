package io.rollcall.server.admin.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.store.RecordSet;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.incident.ObservedTime.Span;
import io.rollcall.server.tenant.restore.CarryOver;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemovedAccountsTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_000);
    private static final RoleBindings FULL = FirstAdministrator.FULL_ACCESS;

    private final RecordSet backup = storeThatRan(100, 200);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the store that was backed up, 100, 300, true",
        "a store that stopped at the backup, 100, 200, true",
        "a store from an older backup, 100, 150, false",
        "a store that was left behind, 10, 50, false",
        "a store that was started empty, 400, 500, false"
    })
    void i6_aMissingAccount_countsAsRemoved_onlyInALaterStore_butARevocationAlwaysCounts(
            String store, long from, long until, boolean isLater) {
        RecordSet previous = storeThatRan(from, until);
        backup.put(Kind.ACCOUNT, "anna", account("anna", FULL));
        backup.put(Kind.ACCOUNT, "ben", account("ben", FULL));
        previous.put(Kind.ACCOUNT, "ben", account("ben", FULL));
        ApiToken token = token();
        backup.put(Kind.API_TOKEN, "hash", token);
        previous.put(Kind.API_TOKEN, "hash", token.revoked(new Revocation("ben", NOW, "")));

        CarryOver result = restore(previous);

        assertThat(result.restored().contains(Kind.ACCOUNT, "anna")).isEqualTo(!isLater);
        assertThat(result.restored().all(Kind.API_TOKEN, ApiToken.class).values())
                .singleElement()
                .matches(restored -> !restored.isValid(NOW));
        assertThat(result.describe(store).toString().contains("may therefore be valid again"))
                .isEqualTo(!isLater);
    }

    @Test
    void theLastAccount_staysWithoutAccess_soThatNoGatewayCreatesTheFirstAdministratorAgain() {
        backup.put(Kind.ACCOUNT, "admin", account("admin", FULL));

        Account kept = restore(storeThatRan(100, 300))
                .restored()
                .find(Kind.ACCOUNT, "admin", Account.class)
                .orElseThrow();

        assertThat(kept.access()).isEqualTo(RoleBindings.NONE);
        assertThat(kept.isPasswordExpired(NOW)).isTrue();
    }

    @Test
    void aConfiguredTokenFromAfterTheBackup_isImportedAgain_onlyIfItIsStillValid() {
        RecordSet previous = storeThatRan(100, 300);
        previous.put(Kind.API_TOKEN, "valid", token());
        previous.put(Kind.API_TOKEN, "replaced", token().replacedAt(NOW));
        previous.put(Kind.API_TOKEN, "revoked", token().revoked(new Revocation("ben", NOW, "")));
        List.of("valid", "replaced", "revoked", "pruned").forEach(key -> previous.put(Kind.IMPORTED_TOKEN, key, NOW));

        assertThat(restore(previous).restored().keys(Kind.IMPORTED_TOKEN))
                .containsExactly("pruned", "replaced", "revoked");
    }

    @Test
    void aRemovedToken_andAReplacedMetricsToken_doNotReturn_andADamagedRecordIsReported() {
        RecordSet previous = storeThatRan(100, 300);
        backup.put(Kind.API_TOKEN, "removed", token());
        backup.put(Kind.API_TOKEN, "damaged", token());
        previous.put(Kind.API_TOKEN, "damaged", List.of());
        backup.put(Kind.METRICS_TOKEN, "generated", "old");
        previous.put(Kind.METRICS_TOKEN, "generated", "new");

        CarryOver result = restore(previous);

        assertThat(result.restored().keys(Kind.API_TOKEN)).containsExactly("damaged");
        assertThat(result.restored().keys(Kind.METRICS_TOKEN)).isEmpty();
        assertThat(result.describe("")).anyMatch(line -> line.contains("API_TOKEN record damaged of the previous"));
    }

    @ParameterizedTest
    @CsvSource({
        "ADMINISTRATOR, *, VIEWER, *, viewer of all namespaces",
        "ADMINISTRATOR, *, OPERATOR, alpha, operator of alpha",
        "OPERATOR, alpha, VIEWER, *, viewer of alpha",
        "VIEWER, *, OPERATOR, alpha, viewer of alpha",
        "OPERATOR, alpha, OPERATOR, beta, no role",
        "VIEWER, alpha, ADMINISTRATOR, *, viewer of alpha"
    })
    void anAccount_keepsTheAccessThatItHadInBothStores(
            Role before, String scopeBefore, Role after, String scopeAfter, String expected) {
        RecordSet previous = storeThatRan(100, 300);
        backup.put(Kind.ACCOUNT, "anna", account("anna", roles(before, scopeBefore)));
        previous.put(Kind.ACCOUNT, "anna", account("anna", roles(after, scopeAfter)));

        assertThat(restore(previous).restored().find(Kind.ACCOUNT, "anna", Account.class))
                .map(account -> account.access().describe())
                .contains(expected);
    }

    private CarryOver restore(RecordSet previous) {
        CarryOver carryOver = new CarryOver(backup.toList(), previous.toList(), Duration.ofHours(1), NOW);
        new RemovedAccounts(carryOver, new SecureRandom()).apply();
        return carryOver;
    }

    private static RecordSet storeThatRan(long from, long until) {
        RecordSet store = new RecordSet(List.of());
        store.put(
                Kind.OBSERVED_TIME, from + "000", new Span(Instant.ofEpochSecond(from), Instant.ofEpochSecond(until)));
        return store;
    }

    private static RoleBindings roles(Role role, String scope) {
        return scope.equals("*") ? RoleBindings.everywhere(role) : RoleBindings.in(List.of(scope), role);
    }

    private static Account account(String name, RoleBindings access) {
        return new Account(name, null, access, "hash", "1", "1", null, null, null, null);
    }

    private static ApiToken token() {
        return new ApiToken("job", TokenOwner.GATEWAY, FULL, new Creator("ben"), Instant.EPOCH, NOW.plusSeconds(1));
    }
}

package io.rollcall.server.admin.backend.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.store.audit.AuditTrailFixture;
import io.rollcall.server.store.audit.FailureCause;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests the audit records for console sign-ins and actions, and that an action fails if it cannot be logged. */
class ConsoleActionAuditTest extends AuditTrailFixture {
    private static final String ADDRESS = "192.0.2.7";

    private ConsoleAudit audit;

    @BeforeEach
    void setUp() throws Exception {
        audit = new ConsoleAudit(log.audit, clock);
    }

    private static String describe(JsonNode line) {
        return "%s %s %s %s %s%s %s"
                .formatted(
                        line.path("event").asString(),
                        line.path("caller").asString("nobody"),
                        line.path("from").asString(),
                        line.path("method").asString("-"),
                        line.path("details").asString("").isEmpty()
                                ? ""
                                : line.path("details").asString() + " ",
                        line.path("outcome").asString(),
                        line.path("reason").asString("-"));
    }

    private List<String> lines() throws IOException {
        List<JsonNode> all = log.all();
        return all.stream().map(ConsoleActionAuditTest::describe).toList();
    }

    @Test
    void eachEvent_recordsUserAddressActionAndOutcome() throws Exception {
        audit.signInRefused(new Sender("", ADDRESS), RefusalReason.WRONG_PASSWORD);
        audit.signInRefused(new Sender("admin", ADDRESS), RefusalReason.TOO_MANY_ATTEMPTS);
        audit.signedIn(new Sender("admin", ADDRESS));
        audit.actionRefused(
                new Sender("admin", ADDRESS), new UserAction("POST /signout", ""), RefusalReason.CSRF_TOKEN_MISMATCH);
        audit.signedOut(new Sender("admin", ADDRESS));
        log.flush();
        assertThat(lines())
                .containsExactly(
                        "sign-in nobody 192.0.2.7 - refused WRONG_PASSWORD",
                        "sign-in console/admin 192.0.2.7 - refused TOO_MANY_ATTEMPTS",
                        "sign-in console/admin 192.0.2.7 - accepted -",
                        "console-action console/admin 192.0.2.7 POST /signout refused CSRF_TOKEN_MISMATCH",
                        "sign-out console/admin 192.0.2.7 - accepted -");
    }

    @Test
    void anOidcSignIn_recordsTheSubjectAndTheDisplayName() throws Exception {
        audit.signedIn(new Sender("oidc/4711", "anna", ADDRESS));
        log.flush();
        assertThat(lines()).containsExactly("sign-in console/oidc/4711 192.0.2.7 - accepted -");
        assertThat(log.all().getFirst().path("display_name").asString()).isEqualTo("anna");
    }

    @Test
    void anAction_isLoggedBeforeItRuns_andFailsIfTheLogIsUnwritable() throws Exception {
        audit.recordAction(new Sender("admin", ADDRESS), new UserAction("remove-account", "anna"));
        assertThat(lines()).containsExactly("console-action console/admin 192.0.2.7 remove-account anna accepted -");

        log.makeUnwritable();
        assertThatThrownBy(() ->
                        audit.recordAction(new Sender("admin", ADDRESS), new UserAction("reset-password", "anna")))
                .isInstanceOf(IOException.class);
        audit.signedIn(new Sender("admin", ADDRESS)); // a sign-in succeeds even while the log is unwritable
        log.makeWritable();
        log.flush();
        assertThat(lines()).hasSize(3).last().isEqualTo("sign-in console/admin 192.0.2.7 - accepted -");
    }

    @Test
    void anActionInANamespace_isLoggedWithThatNamespace() throws Exception {
        UserAction removal = new UserAction("remove-node", "alpha", "node 7: broken");
        audit.recordAction(new Sender("admin", ADDRESS), removal).failed(FailureCause.REFUSED, "no");
        log.flush();
        List<JsonNode> all = log.all();
        assertThat(all)
                .hasSize(2)
                .allMatch(line -> line.path("namespace").asString().equals("alpha"));
    }

    @Test
    void passwordGuesses_areSummarized_andDoNotHideASuccessfulSignIn() throws Exception {
        for (int guess = 0; guess < 1_000; guess++) {
            audit.signInRefused(new Sender("admin", ADDRESS), RefusalReason.WRONG_PASSWORD);
        }
        audit.signedIn(new Sender("admin", ADDRESS));
        ticker.advance(Duration.ofSeconds(1));
        log.flush();
        log.flush();
        assertThat(log.events()).filteredOn("sign-in"::equals).hasSize(11);
        assertThat(log.all())
                .filteredOn(line -> line.get("event").asString().equals("summary"))
                .singleElement()
                .satisfies(line -> {
                    assertThat(line.get("summarized_event").asString()).isEqualTo("sign-in");
                    assertThat(line.get("count").asInt()).isEqualTo(990);
                });
    }

    @Test
    void aUsersFlood_isSummarizedEachMinute_andHidesNoOtherUser() throws Exception {
        UserAction block = new UserAction("block-certificate", "");
        for (int second = 0; second < 59; second++) {
            audit.signedIn(new Sender("anna", ADDRESS));
            audit.signedOut(new Sender("anna", ADDRESS));
            audit.actionRefused(new Sender("anna", ADDRESS), block, RefusalReason.FORBIDDEN);
            ticker.advance(Duration.ofSeconds(1));
        }
        audit.actionRefused(new Sender("bob", ADDRESS), block, RefusalReason.FORBIDDEN);
        log.flush();
        assertThat(lines()).hasSize(3 * 30 + 1).last().asString().contains("console/bob");

        ticker.advance(Duration.ofMinutes(1));
        log.flush();
        assertThat(lines())
                .filteredOn(line -> line.startsWith("summary console/anna"))
                .hasSize(3);
    }

    @Test
    void onlyPermittedAccountChanges_goToTheChainOfAccounts() throws Exception {
        UserAction change = AccountChange.ADD_ACCOUNT.action("anna");
        audit.recordAction(new Sender("admin", ADDRESS), change).failed(FailureCause.REFUSED, "no");
        audit.actionRefused(new Sender("anna", ADDRESS), change, RefusalReason.FORBIDDEN);
        audit.recordAction(new Sender("anna", ADDRESS), new UserAction("change-password", ""));
        assertThat(log.all())
                .map(record -> record.get("chain").asString())
                .containsExactly("_accounts", "_accounts", "_gateway", "_gateway");
    }

    @Test
    void theFailureOfARecordedAction_isNeverSuppressed() throws Exception {
        for (int action = 0; action < 50; action++) {
            audit.recordAction(new Sender("anna", ADDRESS), new UserAction("reset-cluster", ""))
                    .failed(FailureCause.REFUSED, "no");
        }
        log.flush();
        assertThat(lines()).filteredOn(line -> line.endsWith("FAILED")).hasSize(50);
    }
}

package io.rollcall.server.tenant.team;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.deletion.NamespaceDeletion;
import io.rollcall.server.tenant.namespace.TestNamespaces;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord.Source;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.namespace.record.StoredTrust;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two gateways share a store, and neither is notified of the other's changes. */
class TeamsTest {
    private static final Administrator ADMIN = new Administrator("admin", List.of());

    private final RecordStore store = new TestNamespaces.Store();

    /** Runs once, after a gateway has made all its checks, and before it writes. */
    private Runnable race = () -> {};

    private Gateway gateway() throws IOException {
        RecordStore racing = new RecordStore() {
            @Override
            public Map<String, String> all(Kind kind, Listener listener) throws IOException {
                return store.all(kind, listener);
            }

            @Override
            public @Nullable String get(Kind kind, String key) throws IOException {
                return store.get(kind, key);
            }

            @Override
            public boolean commit(List<Change> changes) throws IOException {
                Runnable once = race;
                race = () -> {};
                once.run();
                return store.commit(changes);
            }
        };
        GatewayBudget budget = TestQuotas.unlimitedBudget();
        Namespaces namespaces = new Namespaces(racing, (_, _, _) -> {}, budget, Clock.systemUTC());
        return new Gateway(namespaces, new Teams(racing, namespaces, budget, new SecureRandom()));
    }

    private record Gateway(Namespaces namespaces, Teams teams) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # earlier steps    | request    | overtaken by       | result         | namespaces, with * if in the team
            team 2             | add ml-a   | add ml-b           | ok             | ml-a* ml-b*
            team 1             | add ml-a   | add ml-b           | team_full      | ml-b*
            team 1             | add ml-a   | max 0              | team_full      | ''
            team 1             | add ml-a   | add mlx-b, add ml  | ok             | ml ml-a* mlx-b
            team 2, add ml-a   | drop ml-a  | add ml-b           | ok             | ml-b*
            team 1, add ml-a, drop ml-a | add ml-b | ''        | ok             | ml-b*
            ''                 | add ml-a   | add ml-b           | ok             | ml-a ml-b
            ''                 | add ml-a   | team 1             | ok             | ml-a*
            ''                 | add ml-a   | team 0             | team_full      | ''
            ''                 | team 1     | add ml-a           | prefix_in_use  | ml-a
            ''                 | team 1     | team 2             | already_exists | ''
            add ml-a           | adopt 2    | add ml-b           | ok             | ml-a* ml-b*
            add ml-a           | adopt 1    | add ml-b           | team_full      | ml-a ml-b
            add ml-a           | adopt 1    | drop ml-a          | ok             | ''
            add ml-a           | drop ml-a  | adopt 1            | conflict       | ml-a*
            team 1             | end        | add ml-a           | team_not_empty | ml-a*
            team 1             | end        | end, team 1        | conflict       | ''
            team 1             | add ml-a   | end                | ok             | ml-a
            team 2             | own ml-a   | add ml-b           | ok             | ml-a* ml-b*
            team 1             | own ml-a   | end                | conflict       | ''
            team 1             | own ml-a   | end, team 1        | conflict       | ''
            add ml-large       | adopt 2    | add ml-xlarge      | refused        | ml-large ml-xlarge
            file ml-a          | adopt 1    | ''                 | prefix_in_use  | ml-a
            """)
    void i5_aRequestThatAnotherGatewayOvertakes_isDecidedAgain(
            String earlier, String request, String overtaking, String result, String expected) throws IOException {
        Gateway first = gateway();
        Gateway second = gateway();
        assertThat(run(first, earlier)).isEqualTo("ok");
        race = () -> assertThat(run(second, overtaking)).isEqualTo("ok");

        assertThat(run(first, request)).isEqualTo(result);

        Gateway restarted = gateway();
        String team = restarted.teams().find("ml").map(Team::id).orElse("none");
        assertThat(restarted.namespaces().all().stream()
                        .map(it -> it.name() + Strings.nullToEmpty(it.team()).replace(team, "*"))
                        .sorted()
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @Test
    void i5_anAdministratorWhoseAccountHasChanged_cannotChangeATeam() throws Exception {
        Teams teams = gateway().teams();
        Team team = teams.create(ADMIN, "ml", 1, false);
        Administrator former = ADMIN.requiring(RecordStore.Change.check(RecordStore.Kind.ACCOUNT, "admin", "{}"));

        assertThatThrownBy(() -> teams.create(former, "web", 1, false)).isInstanceOf(WriteConflictException.class);
        assertThatThrownBy(() -> teams.setMaxNamespaces(former, team, 2)).isInstanceOf(WriteConflictException.class);
        assertThatThrownBy(() -> teams.delete(former, team)).isInstanceOf(WriteConflictException.class);

        assertThat(gateway().teams().all()).containsExactly(team);
    }

    @Test
    void i5_aDeletedTeam_isNotTakenForANewTeamOfTheSameName() throws IOException {
        Gateway gateway = gateway();
        Teams teams = gateway.teams();
        assertThat(run(gateway, "team 1")).isEqualTo("ok");
        Team deleted = teams.find("ml").orElseThrow();
        assertThat(run(gateway, "end, team 1, max 2")).isEqualTo("ok");
        Team current = teams.find("ml").orElseThrow();

        assertThat(store.commit(List.of(teams.condition(deleted)))).isFalse();
        assertThat(store.commit(List.of(teams.condition(current)))).isTrue();
        assertThat(teams.findById(deleted.id())).isEmpty();
        assertThat(teams.findById(current.id())).contains(current);
    }

    @Test
    void i5_aFile_cannotUseOrTakeOverANameOfATeam() throws IOException {
        Gateway gateway = gateway();
        assertThat(run(gateway, "team 5, add ml-a, file other-a, file ml")).isEqualTo("ok");

        assertThatThrownBy(() -> run(gateway, "file ml-a")).hasMessageContaining("reserved for the team ml");
        assertThatThrownBy(() -> run(gateway, "file ml-b")).hasMessageContaining("reserved for the team ml");
        assertThat(run(gateway, "drop ml-a, end, file ml-b")).isEqualTo("ok");
        assertThat(store.get(RecordStore.Kind.NAMESPACE_PREFIX, "ml")).isNull();
    }

    @Test
    void reusingAName_neitherHidesADeletion_norShowsItToAnotherTeam() {
        NamespaceDeletion record =
                NamespaceDeletion.started("ml-a", "old", new Administrator("anna", List.of()), Instant.EPOCH, null);
        for (int i = 0; i < 20; i++) {
            record = NamespaceDeletion.started(
                    "ml-a", "old", new Administrator("job", List.of()), Instant.EPOCH, record);
        }
        NamespaceDeletion next =
                NamespaceDeletion.started("ml-a", "new", new Administrator("bob", List.of()), Instant.EPOCH, record);

        assertThat(record.entriesOf("old")).map(NamespaceDeletion.Entry::by).containsExactly("job", "anna");
        assertThat(record.entriesOf("new")).isEmpty();
        assertThat(next.entriesOf("new")).map(NamespaceDeletion.Entry::by).containsExactly("bob");
    }

    private static String run(Gateway gateway, String steps) {
        try {
            for (String step : Splitter.on(", ").omitEmptyStrings().split(steps)) {
                run(gateway, step.replaceFirst(" .*", ""), step.replaceFirst(".* ", ""));
            }
            return "ok";
        } catch (ChangeRefusedException e) {
            return e.reason();
        } catch (WriteConflictException _) {
            return "conflict";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Runs one step of a test case. The verb "own" adds a namespace as the team's administrator, and "end" deletes the
     * team.
     */
    private static void run(Gateway gateway, String verb, String argument) throws IOException, ChangeRefusedException {
        Teams teams = gateway.teams();
        switch (verb) {
            case "team", "adopt" -> teams.create(ADMIN, "ml", Integer.parseInt(argument), verb.equals("adopt"));
            case "max" ->
                teams.setMaxNamespaces(ADMIN, teams.findLatest("ml").orElseThrow(), Integer.parseInt(argument));
            case "end" -> teams.delete(ADMIN, teams.findLatest("ml").orElseThrow());
            case "add" -> put(gateway, argument, Source.API, List.of());
            case "own" ->
                put(
                        gateway,
                        argument,
                        Source.API,
                        List.of(teams.condition(teams.find("ml").orElseThrow())));
            case "file" -> put(gateway, argument, Source.FILE, List.of());
            case "drop" ->
                teams.removeNamespace(
                        argument, gateway.namespaces().findLatest(argument).orElseThrow(), List.of());
            default -> throw new AssertionError(verb);
        }
    }

    private static void put(Gateway gateway, String name, Source source, List<RecordStore.Change> conditions)
            throws IOException, ChangeRefusedException {
        String crl = name.endsWith("large") ? "A".repeat(600_000) : "";
        StoredTrust trust =
                new StoredTrust(Map.of(), Map.of(ExternalTrust.CRL, new StoredTrust.Content(crl, List.of())));
        NamespaceRecord record =
                new NamespaceRecord(name, "id", 0, null, source, NamespaceSettings.NONE, null, trust, null, null);
        gateway.teams().putNamespace(gateway.namespaces().find(name).orElse(null), record, Map.of(), conditions);
    }

    @Test
    void theTokensOfOneUser_displaceNoOtherUsersDeletion_andNameTheirCreator() {
        Administrator first = new Administrator(new Creator("team/ml#ci"), List.of(), "bob", null);
        NamespaceDeletion record = NamespaceDeletion.started("ml-db", "ml", first, Instant.EPOCH, null);
        for (int i = 0; i < 20; i++) {
            Administrator token = new Administrator(
                    new Creator((i % 2 == 0 ? "team/ml#t" : "anna#t") + i), List.of(), "anna", "Anna");
            record = NamespaceDeletion.started("ml-db", "ml", token, Instant.EPOCH, record);
        }

        assertThat(record.entriesOf("ml"))
                .map(NamespaceDeletion.Entry::tokenCreator)
                .containsExactly("anna", "bob");
        assertThat(record.entriesOf("ml"))
                .map(NamespaceDeletion.Entry::displayName)
                .containsExactly("Anna", null);
    }
}

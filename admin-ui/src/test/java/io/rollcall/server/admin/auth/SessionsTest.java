package io.rollcall.server.admin.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.FakeRecordStore;
import io.rollcall.server.admin.account.Accounts;
import io.rollcall.server.admin.auth.oidc.Groups;
import io.rollcall.server.admin.auth.oidc.OidcUser;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.identity.Tenants;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which session is evicted when the total limit is reached. */
@Tag("e2e")
class SessionsTest {
    private final Tenants tenants = new Tenants();

    private Sessions open(Path directory) throws IOException {
        FakeRecordStore store = new FakeRecordStore();
        SecureRandom random = new SecureRandom();
        Clock clock = Clock.systemUTC();
        return new Sessions(
                store,
                new Accounts(store, directory, "localhost", Optional.empty(), tenants, random, clock),
                "1",
                tenants,
                random,
                clock);
    }

    @Test
    void i4_aTeamWithManyNamespaces_evictsOnlyTheSessionsOfItsBusiestOnes(@TempDir Path directory) throws IOException {
        Sessions sessions = open(directory);
        tenants.put("ml-db", "ml");
        List<String> kept = new ArrayList<>();
        for (int user = 0; user < 100; user++) {
            kept.add(
                    begin(sessions, "kept" + user, RoleBindings.in(List.of(user < 3 ? "ml-db" : "beta"), Role.VIEWER)));
        }
        for (int user = 0; user < 905; user++) {
            tenants.put("ml-" + user % 20, "ml");
            begin(sessions, "user" + user, RoleBindings.in(List.of("ml-" + user % 20), Role.VIEWER));
        }

        assertThat(kept).allMatch(cookie -> sessions.peek(cookie).isPresent());
    }

    @Test
    void i4_manyUsersOfOneNamespace_evictOnlyTheirOwnSessions(@TempDir Path directory) throws IOException {
        Sessions sessions = open(directory);
        List<String> others = List.of(
                begin(sessions, "admin", RoleBindings.everywhere(Role.ADMINISTRATOR)),
                begin(sessions, "bob", RoleBindings.in(List.of("beta"), Role.VIEWER)),
                begin(sessions, "both", RoleBindings.in(List.of("alpha", "beta"), Role.VIEWER)));
        List<String> alpha = new ArrayList<>();
        for (int user = 0; user < 1_000; user++) {
            alpha.add(begin(sessions, "user" + user, RoleBindings.in(List.of("alpha"), Role.VIEWER)));
        }
        assertThat(others).allMatch(cookie -> sessions.peek(cookie).isPresent());
        assertThat(alpha).filteredOn(cookie -> sessions.peek(cookie).isEmpty()).hasSize(others.size());
    }

    private static String begin(Sessions sessions, String user, RoleBindings access) {
        return sessions.begin(new OidcUser(user, user, new Groups(List.of(), ""), Optional.empty()), access, user);
    }
}

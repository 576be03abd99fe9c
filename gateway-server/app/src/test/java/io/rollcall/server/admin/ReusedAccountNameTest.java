package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Tests whose credentials the console lists and revokes after an account's name has been used again. */
@Tag("e2e")
class ReusedAccountNameTest {

    @Test
    void aNewAccount_inheritsNoCreationsOfARemovedOne(@TempDir Path directory) throws Exception {
        try (GatewayFixture fixture =
                GatewayFixture.with(directory, List.of("alpha"), TestEnrollment.options(directory))) {
            TeamSetup setup = new TeamSetup(fixture);
            setup.createTeam("ml");
            setup.createNamespace("ml-db");
            Browser first = newAnna(fixture, setup);
            String earlier = createJoinTokenWithLaptop(first);
            TeamSetup.submit(first, "/api-tokens/team", "token=ci&role=viewer&teams=ml");
            assertThat(first.get("/account").body())
                    .contains(earlier, "API token team/ml#ci")
                    .as("a team's administrator cannot run this command")
                    .doesNotContain("rollcall api-token revoke");
            assertThat(setup.call("DELETE", "/accounts/anna", "")).contains(earlier, "rollcall api-token revoke");

            Browser second = newAnna(fixture, setup);
            String later = createJoinTokenWithLaptop(second);

            assertThat(second.get("/account").body()).contains(later).doesNotContain(earlier, "team/ml#ci");
            assertThat(TeamSetup.submit(second, "/api-tokens/laptop/revoke", "owner=anna")
                            .body())
                    .contains(later)
                    .doesNotContain(earlier);
        }
    }

    private static Browser newAnna(GatewayFixture fixture, TeamSetup setup) throws IOException {
        String added = setup.call("POST", "/accounts", "{'user': 'anna', 'role': 'administrator', 'teams': ['ml']}");
        Browser anna = fixture.newBrowser();
        anna.signInAs("anna", field(added, "secret"));
        anna.choosePassword("the password of anna");
        return anna;
    }

    private static String createJoinTokenWithLaptop(Browser user) throws IOException {
        String bearer = "Bearer " + TeamSetup.personalToken(user);
        return field(
                user.sendJson("POST", "/api/v1/namespaces/ml-db/join-tokens", "{}", "Authorization", bearer)
                        .body(),
                "id");
    }

    private static String field(String json, String name) throws IOException {
        return new ObjectMapper().readTree(json).required(name).asString();
    }
}

package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.Keycloak;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.testing.TestPorts;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests console sign-in and sign-out through the login page of a real Keycloak server. Keycloak's certificate is issued by a private
 * CA.
 */
@Tag("long")
@Tag("browser")
class KeycloakIT {
    private static final String SECRET = "test client secret";

    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    @TempDir
    private Path dir;

    /**
     * Each gateway is a different client of Keycloak, and each client receives the user's groups in a different way.
     * Keycloak shows its login page every time only if the preceding sign-out has ended the user's session there.
     */
    @Test
    void aUser_getsARoleFromGroupsRealmRolesOrUserInfo_andSignsOutOfKeycloak() throws Exception {
        int port = TestPorts.reserve();
        String issuer = "https://localhost:" + port + "/realms/office";
        CertificateAuthority office = TenantFiles.newAuthority("office");
        Path ca = Files.writeString(
                dir.resolve("office-ca.pem"), office.credential().certificatePem());
        try (InProcessGateway groups = startGateway(issuer, ca, "groups", "groups");
                InProcessGateway roles = startGateway(issuer, ca, "roles", "realm_access.roles");
                InProcessGateway userInfo = startGateway(issuer, ca, "userinfo", "groups");
                ChildProcess keycloak = Keycloak.start(
                        dir,
                        port,
                        office.certificate(CertificateSpec.server("CN=login")),
                        REALM.formatted(String.join(
                                ",",
                                client("groups", groups, ID_TOKEN_GROUPS_MAPPER),
                                client("roles", roles, REALM_ROLES_MAPPER),
                                client("userinfo", userInfo, USERINFO_GROUPS_MAPPER))))) {
            try {
                Keycloak.awaitReady(keycloak, ca, URI.create(issuer + "/.well-known/openid-configuration"));
                Page page = BROWSER.tab(ColorScheme.LIGHT, 1440);
                signInAndOut(page, groups.consoleUrl(), "operator of alpha");
                signInAndOut(page, roles.consoleUrl(), "viewer of beta");
                signInAndOut(page, userInfo.consoleUrl(), "operator of alpha");
            } finally {
                // Keycloak's start script forwards SIGTERM to the server. SIGKILL would stop only the script.
                keycloak.terminate();
            }
        }
    }

    private InProcessGateway startGateway(String issuer, Path ca, String clientId, String claim) throws Exception {
        Path secret = Files.writeString(dir.resolve("secret"), SECRET + "\n");
        return InProcessGateway.start(
                Files.createDirectory(dir.resolve(clientId)),
                "--oidc-issuer=" + issuer,
                "--oidc-ca=" + ca,
                "--oidc-client-id=" + clientId,
                "--oidc-client-secret-file=" + secret,
                "--oidc-groups-claim=" + claim,
                "--oidc-roles=\"developers, EMEA\"=operator:alpha, auditor=viewer:beta");
    }

    private static String client(String clientId, InProcessGateway gateway, String mapper) {
        return CLIENT.formatted(clientId, SECRET, gateway.consoleUrl(), mapper);
    }

    private static void signInAndOut(Page page, String console, String access) {
        page.navigate(console + "/account");
        page.click("a[href^='/signin/oidc']");
        page.fill("#username", "anna");
        page.fill("#password", "the test user password");
        page.click("#kc-login");
        page.waitForURL(console + "/account");
        assertThat(page.textContent("main")).contains("oidc/2f0c7a52-8d3e-4b1a-9c64-5e7d1b0a3f98");
        assertThat(page.getByTestId("access").textContent()).isEqualTo(access);
        assertThat(page.getByTestId("user").textContent()).isEqualTo("anna");

        page.getByTestId("user").click();
        page.click("form[action='/signout'] button");
        page.getByText("Sign out of the provider").click();
        page.waitForURL(console + "/signin");
    }

    private static final String REALM = """
            {"realm": "office", "enabled": true, "sslRequired": "none",
             "groups": [{"name": "developers, EMEA"}], "roles": {"realm": [{"name": "auditor"}]},
             "users": [{"id": "2f0c7a52-8d3e-4b1a-9c64-5e7d1b0a3f98", "username": "anna", "enabled": true,
               "email": "anna@office.example", "emailVerified": true, "firstName": "Anna", "lastName": "Miller",
               "groups": ["/developers, EMEA"], "realmRoles": ["auditor"],
               "credentials": [{"type": "password", "value": "the test user password"}]}],
             "clients": [%s]}
            """;

    private static final String CLIENT = """
            {"clientId": "%1$s", "enabled": true, "publicClient": false, "secret": "%2$s",
             "standardFlowEnabled": true, "redirectUris": ["%3$s/signin/oidc/callback"],
             "attributes": {"pkce.code.challenge.method": "S256", "post.logout.redirect.uris": "%3$s/signin"},
             "protocolMappers": [{"name": "for-rollcall", "protocol": "openid-connect", %4$s}]}
            """;

    private static final String ID_TOKEN_GROUPS_MAPPER = """
            "protocolMapper": "oidc-group-membership-mapper", "config": {"claim.name": "groups", "full.path": "false",
             "id.token.claim": "true", "userinfo.token.claim": "false"}
            """;

    private static final String USERINFO_GROUPS_MAPPER = """
            "protocolMapper": "oidc-group-membership-mapper", "config": {"claim.name": "groups", "full.path": "false",
             "id.token.claim": "false", "userinfo.token.claim": "true"}
            """;

    private static final String REALM_ROLES_MAPPER = """
            "protocolMapper": "oidc-usermodel-realm-role-mapper",
            "config": {"claim.name": "realm_access.roles", "multivalued": "true", "id.token.claim": "true"}
            """;
}

package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the console's pages for a namespace with an external CA. The file defines alpha, and the tests create shop. */
class TrustPagesTest extends GatewayConsoleTest {
    private static final String CREATE = "/create-namespace/external";
    private static final String TRUST = "/namespaces/shop/trust";

    private final Map<String, String> fields = new HashMap<>();
    private Browser admin;

    @BeforeEach
    void fillIn() throws IOException {
        admin = fixture.signedIn();
        fields.put("name", "shop");
        fields.put(
                "trust-bundle",
                Files.readString(fixture.certs.dir().resolve("alpha/ca.pem")).replace("\n", "\r\n"));
        fields.put("jwks", Files.readString(fixture.certs.dir().resolve("alpha/jwks.json")));
        fields.put("issuer", "https://<shop>");
        fields.put("audience", "shop-api");
        fields.put("crl", crl(5));
    }

    @Test
    void aNamespace_isCreatedShownAndDeleted_withoutAMasterKey() throws IOException {
        assertThat(admin.get(CREATE).body()).contains("spiffe://rollcall.dev/ns/NAME/node/1", "URL. Required.");
        fields.put("token-claims", "{azp: orders-service}");
        assertThat(post(admin, CREATE, fields)).startsWith("303");
        assertThat(post(admin, CREATE, fields)).startsWith("409").contains("shop already exists");

        Browser viewer = fixture.signedIn("vera", "viewer", "shop");
        assertThat(viewer.get("/namespaces/shop/settings").body())
                .contains("Expires", "1 revoked certificate", "https://&lt;shop&gt;", "shop-api", "azp")
                .doesNotContain("orders-service", "Change trust", "Delete namespace");
        assertThat(viewer.get("/connect?namespace=shop").body())
                .contains("https://&lt;shop&gt;", "shop-api", "/ns/shop/node/1")
                .doesNotContain("TRUST-DOMAIN", "orders-service");
        assertThat(admin.get("/namespaces/shop/settings").body()).contains("Change trust", "Delete namespace");

        assertThat(post(admin, "/namespaces/shop/delete", Map.of("confirm", "shop", "reason", "done")))
                .startsWith("303");
        assertThat(admin.get("/namespaces/shop").statusCode()).isEqualTo(404);
    }

    @Test
    void i3_oneChangedField_keepsTheRest_andAWeakerTrustNeedsForce() {
        post(admin, CREATE, fields);
        assertThat(admin.get(TRUST).body()).contains("Leave this empty").doesNotContain("Required.");

        assertThat(post(admin, TRUST, Map.of("trust-bundle", "", "jwks", "", "crl", crl(6))))
                .startsWith("303");
        assertThat(fixture.audit.entries()).last().asString().endsWith("configure-namespace shop: crl");

        Map<String, String> before = fixture.records(Kind.NAMESPACE);
        assertThat(post(admin, TRUST, Map.of("crl", crl(4)))).contains("is older (number 4", "name=\"force-replace\"");
        assertThat(post(admin, TRUST, Map.of("token-claims", "azp: x")))
                .contains("adds token-claims", "name=\"force-replace\"");
        assertThat(post(admin, TRUST, Map.of("issuer", "b", "shown_values", "")))
                .startsWith("409")
                .contains("value=\"b\"");
        String refused = post(admin, TRUST, Map.of("remove", "crl"));
        assertThat(fixture.records(Kind.NAMESPACE)).isEqualTo(before);

        String id = refused.replaceFirst("(?s).*force-replace: (trust-\\w+).*", "$1");
        assertThat(post(admin, TRUST, Map.of("remove", "crl", "force-replace", id)))
                .startsWith("303");
        assertThat(admin.get("/namespaces/shop/settings").body())
                .contains("shop-api")
                .doesNotContain("revoked certificate");
    }

    @ParameterizedTest
    @CsvSource({"jwks, a key with no key ID", "crl, is not signed by a CA in the trust bundle"})
    void i3_aTrustThatCannotWork_needsForce_inBothForms(String field, String cause) throws IOException {
        String unusable = field.equals("jwks")
                ? fields.get("jwks").replace("\"kid\"", "\"name\"")
                : crl(6) + TestCrls.of(fixture.certs.namespace("beta").issuer());
        post(admin, CREATE, fields);
        fields.put("name", "other");
        fields.put(field, unusable);

        for (String form : List.of(CREATE, TRUST)) {
            Map<String, String> before = fixture.records(Kind.NAMESPACE);
            String refused = post(admin, form, fields);
            assertThat(refused).startsWith("409").contains(cause, "name=\"force-replace\"");
            assertThat(fixture.records(Kind.NAMESPACE)).isEqualTo(before);

            Map<String, String> forced = new HashMap<>(fields);
            forced.put("force-replace", refused.replaceFirst("(?s).*force-replace: (trust-\\w+).*", "$1"));
            assertThat(post(admin, form, forced)).startsWith("303");
        }
        assertThat(post(admin, TRUST, Map.of("audience", "another")))
                .as("the stored files are not checked again")
                .startsWith("303");
    }

    @Test
    void anEmptyKeySet_isAccepted_butAHugeValueIsNot() {
        post(admin, CREATE, fields);

        assertThat(post(admin, TRUST, Map.of("jwks", "{\"keys\": []}"))).startsWith("303");
        assertThat(post(admin, TRUST, Map.of("token-claims", "azp: " + "x".repeat(3_000_000))))
                .startsWith("422")
                .contains("the value or comment is too long");
    }

    @ParameterizedTest
    @CsvSource({"trust-bundle, ca.pem", "crl, crl.pem", "jwks, jwks.json"})
    void aPath_isNotRead(String field, String file) {
        fields.put(field, fixture.certs.dir().resolve("alpha").resolve(file).toString());

        assertThat(post(admin, CREATE, fields)).startsWith("409").contains("the pasted " + field);
        assertThat(admin.get("/namespaces/shop").statusCode()).isEqualTo(404);
    }

    @Test
    void onlyTheTwoForms_acceptALargeBody_andOnlyFromACentralAdministrator() throws IOException {
        Map<String, String> large = Map.of("crl", crl(6) + "\n".repeat(10_000) + crl(6));
        fields.putAll(large);

        assertThat(post(admin, CREATE, fields)).startsWith("303");
        assertThat(post(admin, TRUST, large)).startsWith("303");
        assertThat(post(admin, "/namespaces/shop/settings", large)).startsWith("413");
        assertThat(post(fixture.signedIn("tom", "administrator", "shop"), TRUST, large))
                .startsWith("413");
    }

    @Test
    void aNamespaceFromTheFile_isShown_butReadOnly() {
        assertThat(admin.get("/namespaces/alpha/settings").body())
                .contains("id=\"h-trust\"")
                .doesNotContain("Change trust", "Delete namespace");
        assertThat(post(admin, "/namespaces/alpha/trust", Map.of("issuer", "b")))
                .startsWith("409")
                .contains("configuration file");
    }

    private String crl(int number) {
        return TestCrls.numbered(
                fixture.certs.namespace("alpha").issuer(),
                number,
                fixture.certs.namespace("alpha").node(1).credential().certificate());
    }

    private static String post(Browser browser, String path, Map<String, String> form) {
        Map<String, String> signed = new HashMap<>(form);
        signed.put("csrf", browser.csrf());
        HttpResponse<String> response = browser.post(path, signed);
        return response.statusCode() + " " + response.body();
    }
}

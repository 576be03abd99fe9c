package io.rollcall.server.admin.auth.oidc;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.util.JSONObjectUtils;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests reading groups from the claims of different providers, and the rules that map groups to roles. */
class GroupsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            groups                        | {"groups": ["ops, EMEA"]}
            groups                        | {"groups": "ops, EMEA"}
            groups                        | {"groups": [null, 7, "ops, EMEA"]}
            groups                        | {"groups": {"ops, EMEA": true, "a": false, "b": null, "c": {}, "d": "no"}}
            urn:zitadel:iam:org:project:roles | {"urn:zitadel:iam:org:project:roles": {"ops, EMEA": {"17": "a.org"}}}
            realm_access.roles            | {"realm_access": {"roles": ["ops, EMEA"]}}
            resource_access.my.app.roles  | {"resource_access": {"my": {}, "my.app": {"roles": ["ops, EMEA"]}}}
            https://example.org/roles     | {"https://example.org/roles": ["ops, EMEA"]}
            """)
    void groups_areFound(String claim, String json) throws ParseException {
        assertThat(Groups.in(JSONObjectUtils.parse(json), claim).names()).containsExactly("ops, EMEA");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"sub": "1", "roles": []}            | and oidc-scopes (received claims: "roles", "sub")
            {"groups": []}                       | is empty
            {"groups": {}}                       | is empty
            {"groups": {"roles": ["ops"]}}       | is not a string, a list of strings, or an object
            {"_claim_names": {"groups": "src1"}} | the user has too many groups
            {"groups": ["ops\\nWARN forged"]}     | groups: "ops?WARN forged"
            """)
    void diagnosis_explainsAMissingRole(String json, String expected) throws ParseException {
        assertThat(Groups.in(JSONObjectUtils.parse(json), "groups").diagnosis()).contains(expected);
    }

    @Test
    void diagnosis_hasABoundedLength() {
        List<String> groups =
                IntStream.range(0, 200).mapToObj(i -> i + "x".repeat(1000)).toList();
        assertThat(Groups.in(Map.of("groups", groups), "groups").diagnosis())
                .endsWith("and 170 more")
                .hasSizeLessThan(4000);
    }
}

package io.rollcall.server.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.identity.NamespaceName;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SettingTest {
    @Test
    void everySetting_isInExactlyOneGroup() {
        assertThat(Stream.of(SettingGroup.values())
                        .flatMap(group -> group.settings().stream())
                        .toList())
                .containsExactlyInAnyOrderElementsOf(Setting.all());
    }

    @Test
    void everySetting_hasAUniqueName_andAValidDefaultUnlessRequired() {
        assertThat(Setting.names()).doesNotHaveDuplicates().hasSizeGreaterThan(40);
        assertThat(Setting.all())
                .filteredOn(setting -> setting.defaultValue() == null)
                .extracting(Setting::name)
                .containsExactlyInAnyOrder("tls-certificate", "tls-key-file", "trust-domain");
        // Accessing TestSettings.DEFAULTS parses every default value, and throws if any of them is invalid.
        assertThat(TestSettings.DEFAULTS.get(Setting.DEV)).isFalse();
    }

    @Test
    void reloadableSettings_matchTheExpectedList() {
        assertThat(Setting.all())
                .filteredOn(setting -> setting.isReloadable() && !setting.isQuota())
                .extracting(Setting::name)
                .containsExactlyInAnyOrder(
                        "dev",
                        "log-level",
                        "bootstrap-policy",
                        "tls-certificate",
                        "tls-key-file",
                        "trust-domain",
                        "audience",
                        "max-token-lifetime",
                        "jwks-refresh",
                        "jwks-outage-tolerance",
                        "public-addresses",
                        "enroll-addresses",
                        "force-tls-ca",
                        "console-certificate",
                        "console-key-file",
                        "admin-token-sha256");
        assertThat(Setting.all()).filteredOn(Setting::isQuota).hasSize(7).allMatch(Setting::isReloadable);
    }

    @Test
    void everyPath_endsInFile_unlessItsContentIsPublic() {
        assertThat(Setting.all())
                .filteredOn(setting -> setting.valueLabel().equals("PATH") && !setting.isSecretFile())
                .extracting(Setting::name)
                .allMatch(name -> name.matches("data-dir|.*-(ca|certificate|crl)"));
    }

    @Test
    void consoleUrl_isNormalizedToAnOrigin() {
        Path here = Path.of("");
        assertThat(Setting.CONSOLE_URL
                        .parse("https://Console.Example:443/", here)
                        .map(URI::toString))
                .hasValue("https://console.example");
        assertThat(Setting.CONSOLE_URL.parse("https://[::1]:8444/", here).map(URI::toString))
                .hasValue("https://[::1]:8444");
        for (String wrong : List.of(
                "console.example",
                "http://a",
                "https://a/rollcall",
                "https://u@a",
                "https://a?b",
                "https://a:70000",
                "https:///")) {
            assertThatThrownBy(() -> Setting.CONSOLE_URL.parse(wrong, here))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("expected https://HOST");
        }
    }

    @Test
    void issuerAndRoles_areChecked_whenTheConfigurationIsRead() {
        Path here = Path.of("");
        for (String safe : List.of("https://login.example/realms/office", "http://127.0.0.1:8180/realms/office")) {
            assertThat(Setting.OIDC_ISSUER.parse(safe, here)).hasValue(URI.create(safe));
        }
        for (String unsafe : List.of("http://login.example", "login.example", "https:///realms", "https://a b")) {
            assertThatThrownBy(() -> Setting.OIDC_ISSUER.parse(unsafe, here))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("expected an https URL");
        }
        assertThat(Setting.OIDC_ROLES.parse("/a=b=viewer, makers = operator:alpha ,", here))
                .containsExactly(
                        new RoleMapping("/a=b", "viewer", Optional.empty(), Optional.empty()),
                        new RoleMapping("makers", "operator", NamespaceName.parse("alpha"), Optional.empty()));
        for (String wrong : List.of(
                "makers",
                "=viewer",
                "makers=boss",
                "makers=viewer:Alpha",
                "makers=viewer:",
                "a=viewer:team/",
                "a=viewer:team/ml-db")) {
            assertThatThrownBy(() -> Setting.OIDC_ROLES.parse(wrong, here))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("expected");
        }
    }

    @Test
    void aRoleMapping_distinguishesATeamFromANamespace() {
        assertThat(RoleMapping.parse("a=viewer:team/ml, b=viewer:team"))
                .containsExactly(
                        new RoleMapping("a", "viewer", Optional.empty(), Optional.of("ml")),
                        new RoleMapping("b", "viewer", NamespaceName.parse("team"), Optional.empty()));
    }

    @Test
    void quotedGroupNames_mayContainCommas() {
        List<RoleMapping> roles =
                RoleMapping.parse("a\\b=viewer, \"cn=ops,dc=example\" = operator:alpha,\"x \"\"y\"\", z\"=viewer");
        assertThat(roles).extracting(RoleMapping::group).containsExactly("a\\b", "cn=ops,dc=example", "x \"y\", z");
        for (String wrong :
                List.of("cn=ops,dc=example=viewer", "\"ops=viewer", "\"ops\"", "\"a\"b=viewer", "\"\"=viewer")) {
            assertThatThrownBy(() -> RoleMapping.parse(wrong))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("in double quotes");
        }
    }
}

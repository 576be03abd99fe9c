package io.rollcall.server.base.config;

import static io.rollcall.server.testing.GeneratedDocs.header;
import static io.rollcall.server.testing.GeneratedDocs.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.GeneratedDocs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that the documentation of the settings matches their declarations in {@link Setting}. */
@Tag("lint")
class SettingsReferenceTest {
    private static final String PAGE = "docs/reference/settings.md";
    private static final String OPEN_API = "admin-ui/src/main/resources/io/rollcall/server/admin/web/json/openapi.yaml";
    private static final String ONLY_EXTERNAL = " *Only with an external CA.*";
    private static final Pattern MENTION = Pattern.compile(
            "`(?:--)?((?:audit|cluster|etcd|jwks|keepalive|max|oidc|peer|quota|tls)-[a-z-]*[a-z])(?:`|: | )");

    @Test
    void reference_describesEverySetting() throws IOException {
        StringBuilder text = new StringBuilder();
        for (SettingGroup group : SettingGroup.values()) {
            text.append("\n## ").append(group.title()).append("\n\n");
            text.append(header("Setting", "Default", "Description"));
            for (Setting<?> setting : group.settings()) {
                text.append(row("`" + setting.name() + "`", defaultValue(setting), description(setting)));
            }
        }
        GeneratedDocs.check(PAGE, "settings", text + "\n");
    }

    /** The chart uses this list to refuse misspelled settings, and to decide whether an upgrade restarts the pods. */
    @Test
    void helmChart_listsEverySetting() throws IOException {
        StringBuilder text = new StringBuilder();
        for (Setting<?> setting : Setting.all()) {
            text.append(setting.name()).append(setting.isReloadable() ? ": reload\n" : ": restart\n");
        }
        // The end marker is in a YAML comment.
        GeneratedDocs.check("gateway-server/distribution/helm/rollcall/settings.yaml", "settings", text + "# ");
    }

    @Test
    void reference_describesEveryNamespaceKey() throws IOException {
        String text = "\n" + keyTable(key -> key.existsIn(NamespaceKind.MANAGED))
                + "\nThese keys exist only with an external CA:\n\n"
                + keyTable(key -> !key.existsIn(NamespaceKind.MANAGED));
        GeneratedDocs.check(PAGE, "namespace keys", text + "\n");
    }

    private static String keyTable(Predicate<NamespaceKey<?>> isListed) {
        StringBuilder text = new StringBuilder(header("Key", "Default", "Also set by", "Description"));
        for (NamespaceKey<?> key : NamespaceKey.all()) {
            if (!isListed.test(key)) {
                continue;
            }
            String defaultValue = key.overridden().isPresent()
                    ? "The gateway's"
                    : key.ownDefault()
                            .map(value -> "`" + Settings.format(value) + "`")
                            .orElse("");
            String description = key.isQuota()
                    ? "See [quotas](#namespace-quotas)."
                    : description(key).replace(ONLY_EXTERNAL, "");
            text.append(row("`" + key + "`", defaultValue, otherSetters(key), description));
            for (NamespaceKey.Part part : key.parts()) {
                text.append(row(
                        "`" + key + "." + part.name() + "`",
                        part.isRequired() ? "Required" : "",
                        otherSetters(key),
                        part.description()));
            }
        }
        return text.toString();
    }

    @Test
    void openApi_describesEveryNamespaceKey() throws IOException {
        StringBuilder text = new StringBuilder();
        for (NamespaceKey<?> key : NamespaceKey.all()) {
            String description = description(key).replace("*", "")
                    + (otherSetters(key).isEmpty() ? "" : " Also set by: " + otherSetters(key) + ".");
            text.append(key).append(":\n  description: \"").append(description).append("\"\n");
            if (key.equals(NamespaceKey.TOKEN_CLAIMS)) {
                // With additionalProperties, OpenAPI Generator 7.27's Java client sends an empty map in every document.
                text.append("  type: object\n  minProperties: 1\n");
                continue;
            }
            if (key.parts().isEmpty()) {
                text.append(
                        key.ownDefault().orElse(null) instanceof Boolean ? "  type: boolean\n" : "  type: string\n");
                continue;
            }
            text.append(
                    "  anyOf:\n    - {type: string, enum: [default]}\n    - type: object\n      additionalProperties: false\n");
            text.append("      required: ")
                    .append(key.parts().stream()
                            .filter(NamespaceKey.Part::isRequired)
                            .map(NamespaceKey.Part::name)
                            .toList());
            text.append("\n      properties:\n");
            key.parts()
                    .forEach(part -> text.append("        %s: {type: string, description: \"%s\"}\n"
                            .formatted(part.name(), part.description())));
        }
        // The end marker is in a YAML comment.
        GeneratedDocs.check(OPEN_API, "namespace keys", text.toString().indent(8) + "        # ");
    }

    private static String otherSetters(NamespaceKey<?> key) {
        if (key.isSettableBy(NamespaceKey.Setter.NAMESPACE)) {
            return "Its team, its administrators";
        }
        return key.isSettableBy(NamespaceKey.Setter.TEAM) ? "Its team" : "";
    }

    private static String description(NamespaceKey<?> key) {
        return key.description()
                + (key.existsIn(NamespaceKind.EXTERNAL) ? "" : " *Only if managed.*")
                + (key.existsIn(NamespaceKind.MANAGED) ? "" : ONLY_EXTERNAL)
                + (key.isFixed() ? " *Set only at creation.*" : "");
    }

    @Test
    void settingsThatTheDocumentationMentions_exist() throws IOException {
        Set<String> mentioned = new HashSet<>();
        try (Stream<Path> files = Files.walk(Checkout.path("docs"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                MENTION.matcher(Files.readString(page)).results().forEach(name -> mentioned.add(name.group(1)));
            }
        }
        assertThat(mentioned).hasSizeGreaterThan(40);
        Setting.names().forEach(mentioned::remove);
        NamespaceKey.all().forEach(key -> mentioned.remove(key.name()));
        mentioned.remove("peer-tls"); // a setting of the adapters
        mentioned.remove("cluster-id"); // a line that a recipe's check prints
        mentioned.remove("max-workers"); // an option of the legacy server
        mentioned.remove("max-namespaces"); // an option of the team commands
        Stream.of(Kind.values()).map(Kind::logName).forEach(mentioned::remove); // audit events have similar names
        mentioned.removeIf(name -> Files.exists(Checkout.path("scripts").resolve(name)));
        assertThat(mentioned).isEmpty();
    }

    @Test
    void quotasThatRefusalsAndAdviceMention_exist() throws IOException {
        Pattern quota = Pattern.compile("\\bquota(-[a-z]+)+");
        Set<String> mentioned = new HashSet<>();
        for (String module : List.of("gateway-server/core", "gateway-server/xds", "admin-ui")) {
            try (Stream<Path> files = Files.walk(Checkout.path(module + "/src/main/java"))) {
                for (Path source : files.filter(Files::isRegularFile).toList()) {
                    quota.matcher(Files.readString(source)).results().forEach(name -> mentioned.add(name.group()));
                }
            }
        }
        assertThat(mentioned).isNotEmpty().isSubsetOf(Setting.names());
    }

    private static String defaultValue(Setting<?> setting) {
        String value = setting.defaultValue();
        return value == null ? "Required" : value.isEmpty() ? "" : "`" + value + "`";
    }

    private static String description(Setting<?> setting) {
        List<String> sentences = new ArrayList<>(List.of(setting.help()));
        if (!setting.range().isEmpty()) {
            sentences.add("Range: " + setting.range() + ".");
        }
        if (setting.isReloadable()) {
            sentences.add("*Reloadable.*");
        }
        if (setting.isClusterWide() || setting.isQuota()) {
            sentences.add("*Cluster-wide.*");
        }
        return String.join(" ", sentences);
    }
}

package io.rollcall.server.admin.namespace;

import io.javalin.http.Context;
import io.rollcall.server.admin.web.FormEdit;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.server.tenant.namespace.record.StoredTrust;
import io.rollcall.text.InputText;
import io.rollcall.yaml.YamlException;
import io.rollcall.yaml.YamlReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields for the keys of an {@link ExternalTrust}. A key that names a file in a document has the file's content here,
 * so no field is ever read as a path. An empty field keeps a stored file, which may be too large or too binary to show.
 *
 * @param values the text of each field
 * @param storedFiles the keys for which the namespace has a file
 * @param removed the stored files that the user has chosen to remove
 */
public record TrustForm(Map<String, String> values, Set<String> storedFiles, Set<String> removed) {
    private static final Pattern URL = Pattern.compile("[a-zA-Z]++://\\S*+");

    /**
     * Returns the form with the user's changes. Every other field has the stored value.
     *
     * @param stored null for a new namespace
     */
    static TrustForm of(Context ctx, @Nullable StoredTrust stored) {
        Map<String, String> values = new HashMap<>(stored == null ? Map.of() : stored.options());
        values.putAll(edit(ctx, stored).changes());
        values.values().removeIf(String::isEmpty);
        return new TrustForm(
                values, stored == null ? Set.of() : stored.files().keySet(), Set.copyOf(ctx.formParams("remove")));
    }

    static FormEdit edit(Context ctx, @Nullable StoredTrust stored) {
        Map<String, String> submitted = new HashMap<>();
        for (NamespaceKey<?> key : NamespaceKey.trustKeys()) {
            String text = ctx.formParam(key.name());
            // The key set is required, so an empty field keeps its URL, as it would keep its file.
            if (text != null && !(isFile(key) && InputText.trim(text).isEmpty())) {
                // Browsers send each line break of a text area as CRLF.
                submitted.put(key.name(), InputText.trim(text).replace("\r\n", "\n"));
            } else if (ctx.formParams("remove").contains(key.name())
                    && !key.name().equals(ExternalTrust.JWKS)) {
                submitted.put(key.name(), "");
            }
        }
        return FormEdit.of(ctx, stored == null ? Map.of() : fieldsOf(stored), submitted);
    }

    /** Returns the stored options, and a text that identifies each stored file. */
    static Map<String, String> fieldsOf(StoredTrust stored) {
        Map<String, String> fields = new HashMap<>(stored.options());
        stored.files().forEach((key, file) -> fields.put(key, "the file " + file.id()));
        return fields;
    }

    /** Returns whether a refusal offers to save the trust anyway (I3). */
    public static boolean asksForForce(String refusal) {
        return refusal.contains(ExternalTrust.FORCE + ":");
    }

    /** Returns the keys that always have a field. */
    public static List<NamespaceKey<?>> keys() {
        return NamespaceKey.trustKeys().stream()
                .filter(key -> !key.name().equals(ExternalTrust.FORCE))
                .toList();
    }

    public static boolean isFile(NamespaceKey<?> key) {
        return ExternalTrust.FILE_KEYS.contains(key.name());
    }

    public static List<String> choices(NamespaceKey<?> key) {
        return key.defaultText().equals("true") ? List.of("true", "false") : key.choices();
    }

    /** Describes a field. The table of keys describes a file by its path, which does not apply here. */
    public String hint(NamespaceKey<?> key) {
        String hint = description(key);
        return storedFiles.contains(key.name()) ? hint.replace(" Required.", "") : hint;
    }

    private static String description(NamespaceKey<?> key) {
        return switch (key.name()) {
            case ExternalTrust.JWKS -> "The key set that verifies tokens, as JSON, or its HTTPS URL. Required.";
            case ExternalTrust.CLAIMS -> key.description() + " For example: {azp: orders-service}";
            default -> key.description();
        };
    }

    /** Returns the type of PEM block for a DER file that the user chooses, or null if the key takes no such file. */
    public static @Nullable String pemType(NamespaceKey<?> key) {
        return switch (key.name()) {
            case ExternalTrust.JWKS -> null;
            case ExternalTrust.CRL -> "X509 CRL";
            default -> "CERTIFICATE";
        };
    }

    public String value(NamespaceKey<?> key) {
        return values.getOrDefault(key.name(), "");
    }

    public String placeholder(NamespaceKey<?> key) {
        return storedFiles.contains(key.name()) ? "Leave this empty to keep the stored file." : "";
    }

    public boolean isRemovable(NamespaceKey<?> key) {
        return storedFiles.contains(key.name())
                && Set.of(ExternalTrust.CRL, ExternalTrust.JWKS_CA).contains(key.name());
    }

    /**
     * Returns the document that replaces the whole trust.
     *
     * @param files the namespace's stored files, by key
     * @throws ConfigException if a field is invalid
     */
    NamespaceDocument toDocument(String namespace, ObjectNode settings, Map<String, InputFile> files) {
        ObjectNode document = settings.deepCopy().put(NamespaceKey.IS_MANAGED.name(), false);
        Map<String, byte[]> contents = new HashMap<>();
        files.forEach((key, file) -> {
            if (!removed.contains(key) && !values.containsKey(key)) {
                document.put(key, file.toString());
                contents.put(file.toString(), file.read(key, Integer.MAX_VALUE));
            }
        });
        values.forEach((key, text) -> {
            if (key.equals(ExternalTrust.CLAIMS)) {
                document.set(key, claims(text));
            } else if (ExternalTrust.FILE_KEYS.contains(key)
                    && !(key.equals(ExternalTrust.JWKS) && URL.matcher(text).matches())) {
                document.put(key, "the pasted " + key);
                contents.put("the pasted " + key, (text + "\n").getBytes(StandardCharsets.UTF_8));
            } else {
                document.put(key, text);
            }
        });
        return NamespaceDocument.parse(namespace, document, contents);
    }

    private static JsonNode claims(String text) {
        try {
            return YamlReader.read(text.getBytes(StandardCharsets.UTF_8));
        } catch (YamlException e) {
            throw new ConfigException(List.of(
                    ExternalTrust.CLAIMS + ": expected a map such as {azp: my-client} (" + e.getMessage() + ")"));
        }
    }
}

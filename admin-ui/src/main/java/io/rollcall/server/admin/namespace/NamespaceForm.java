package io.rollcall.server.admin.namespace;

import com.google.common.collect.Maps;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.view.QuotaReport;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.FormEdit;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields with which the console creates or configures a namespace. Each field has the name of its
 * {@link NamespaceKey}, or {@code KEY.PART} if the key's value is a map.
 *
 * @param keys the keys to show
 * @param editable the keys that the user may change
 * @param values the text of the fields, in the shape of a document
 * @param derived the timeouts whose default depends on the other timeout
 * @param quotas the namespace's usage of its quotas; empty for a new namespace
 * @param refusal the error message for a refused submission, or empty
 */
public record NamespaceForm(
        List<NamespaceKey<?>> keys,
        Predicate<NamespaceKey<?>> editable,
        JsonNode values,
        NamespaceSettings defaults,
        Set<NamespaceKey<?>> derived,
        List<QuotaReport> quotas,
        String refusal) {

    public String value(NamespaceKey<?> key) {
        return values.path(key.name()).asString("");
    }

    public String value(NamespaceKey<?> key, NamespaceKey.Part part) {
        return values.path(key.name()).path(part.name()).asString("");
    }

    /** Returns the value that an empty field stands for, which for the two timeouts may depend on the other one. */
    public String placeholder(NamespaceKey<?> key) {
        return derived.contains(key) ? "automatic" : defaultText(key);
    }

    /** Returns how much of the quota that the key sets is in use, or an empty string. */
    public String usage(NamespaceKey<?> key) {
        return quotas.stream()
                .filter(quota ->
                        quota.setting().equals(key.name()) && quota.used().isPresent())
                .map(quota -> Formats.capitalized(quota.resource()) + ": "
                        + Formats.amount(quota.used().getAsLong(), quota.isBytes()) + " of "
                        + Formats.amount(quota.limit(), quota.isBytes()) + ".")
                .collect(Collectors.joining(" "));
    }

    public String hint(NamespaceKey<?> key, boolean isNew) {
        return key.description()
                + (key.isFixed() ? " It cannot be changed after the namespace is created." : "")
                + (!isNew && key.equals(NamespaceKey.NODE_TIMEOUT)
                        ? " A shorter timeout applies to a running node only after the old one has passed."
                        : "")
                + " " + defaultHint(key);
    }

    /** Explains what an empty field stands for. See {@link NamespaceSettings#withInitialTimeouts}. */
    public String defaultHint(NamespaceKey<?> key) {
        if (!derived.contains(key)) {
            return "Default: " + defaultText(key) + ".";
        }
        return "If both timeouts are empty, it is " + defaultText(key) + ". If only this one is, it is "
                + (key.equals(NamespaceKey.NODE_TIMEOUT)
                        ? "six intervals, but at least 30s."
                        : "a sixth of the timeout, from 1s to 5s.");
    }

    private String defaultText(NamespaceKey<?> key) {
        return defaults.find(key).isPresent() ? defaults.text(key) : "not set";
    }

    /** Returns whether the user has to see any of the fields that follow the bootstrap policy. */
    public boolean hasMoreInUse() {
        return keys.stream().anyMatch(key -> !key.equals(NamespaceKey.BOOTSTRAP_POLICY) && isInUse(key));
    }

    /** Returns whether the user has to see a key's field, because it has a value or is named in the refusal. */
    public boolean isInUse(NamespaceKey<?> key) {
        return values.has(key.name()) || refusal.contains(key.name());
    }

    /** Returns the text of each field that the request has. A disabled field is missing. */
    static Map<String, String> submitted(Context ctx) {
        return NamespaceKey.settings().stream()
                .flatMap(NamespaceForm::fieldsOf)
                .filter(ctx.formParamMap()::containsKey)
                // Browsers send each line break of a text area as CRLF.
                .collect(Collectors.toMap(
                        field -> field,
                        field -> Parameters.formValue(ctx, field).replace("\r\n", "\n")));
    }

    /** Returns the text of each field for which the settings have a value. */
    static Map<String, String> fieldsOf(NamespaceSettings settings) {
        Map<String, String> fields = new HashMap<>();
        settings.toJson().forEachEntry((key, value) -> {
            if (value.isObject()) {
                value.forEachEntry((part, text) -> fields.put(key + "." + part, text.asString("")));
            } else {
                fields.put(key, value.asString(""));
            }
        });
        return fields;
    }

    private static Stream<String> fieldsOf(NamespaceKey<?> key) {
        return key.parts().isEmpty()
                ? Stream.of(key.name())
                : key.parts().stream().map(part -> key + "." + part.name());
    }

    /** Returns the fields that are not empty, in the shape of a document. */
    static ObjectNode toJson(Map<String, String> fields) {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        Maps.filterValues(fields, text -> !text.isEmpty()).forEach((field, text) -> {
            int dot = field.indexOf('.');
            ObjectNode parent = dot < 0 ? document : document.withObjectProperty(field.substring(0, dot));
            parent.put(field.substring(dot + 1), text);
        });
        return document;
    }

    /** Returns the stored values with the user's changes, in the shape of a document. */
    static ObjectNode valuesToShow(Context ctx, NamespaceSettings stored, FormEdit edit) {
        Map<String, String> fields = edit.appliedTo(fieldsOf(stored));
        // If another user has removed a map such as the Kubernetes rule, one changed part could not be saved alone.
        Map<String, String> submitted = submitted(ctx);
        NamespaceKey.settings().stream()
                .filter(key -> !stored.keys().contains(key) && fieldsOf(key).anyMatch(edit.changes()::containsKey))
                .flatMap(NamespaceForm::fieldsOf)
                .forEach(field -> fields.put(field, submitted.getOrDefault(field, "")));
        return toJson(fields);
    }

    /** Returns a document with only the keys that the user has changed. An emptied key is reset. */
    static NamespaceDocument changes(String name, NamespaceSettings stored, FormEdit edit) {
        ObjectNode all = toJson(edit.appliedTo(fieldsOf(stored)));
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        for (NamespaceKey<?> key : NamespaceKey.settings()) {
            boolean isChanged = fieldsOf(key).anyMatch(edit.changes()::containsKey);
            if (isChanged && all.has(key.name())) {
                document.set(key.name(), all.get(key.name()));
            } else if (isChanged) {
                document.put(key.name(), NamespaceKey.DEFAULT);
            }
        }
        return NamespaceDocument.parse(name, document, Map.of());
    }

    /** Parses and applies a change. If it is refused, sets the response's status and returns the error message. */
    static Optional<String> submit(Context ctx, AuditedActions actions, Supplier<NamespaceChange> change) {
        try {
            NamespaceOperations.perform(ctx, actions, change.get(), "", false);
            return Optional.empty();
        } catch (ConfigException e) {
            ctx.status(HttpStatus.UNPROCESSABLE_CONTENT);
            return Optional.of("Nothing was changed: " + e.inOneLine() + ".");
        } catch (ChangeRefusedException e) {
            ctx.status(HttpStatus.CONFLICT);
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}

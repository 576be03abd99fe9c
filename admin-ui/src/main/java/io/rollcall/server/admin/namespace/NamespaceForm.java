package io.rollcall.server.admin.namespace;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.view.QuotaReport;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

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
        return values.path(key.name()).asText();
    }

    public String value(NamespaceKey<?> key, NamespaceKey.Part part) {
        return values.path(key.name()).path(part.name()).asText();
    }

    /** Returns the value that an empty field stands for, which for the two timeouts may depend on the other one. */
    public String placeholder(NamespaceKey<?> key) {
        return derived.contains(key) ? "automatic" : defaultText(key);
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

    /**
     * Returns the submitted fields as a document. A field that is missing, as a disabled one is, keeps its value. An
     * empty field resets the key if {@code current} has it.
     */
    static ObjectNode submitted(Context ctx, NamespaceSettings current) {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        for (NamespaceKey<?> key : NamespaceKey.settings()) {
            if (!Parameters.formValue(ctx, key.name()).isEmpty()) {
                document.put(key.name(), Parameters.formValue(ctx, key.name()));
            }
            for (NamespaceKey.Part part : key.parts()) {
                // Browsers send each line break of a text area as CRLF.
                String text = Parameters.formValue(ctx, key + "." + part.name()).replace("\r\n", "\n");
                if (!text.isEmpty()) {
                    document.withObjectProperty(key.name()).put(part.name(), text);
                }
            }
            boolean isSubmitted = ctx.formParamMap().keySet().stream()
                    .anyMatch(field -> field.equals(key.name()) || field.startsWith(key + "."));
            if (isSubmitted && !document.has(key.name()) && current.keys().contains(key)) {
                document.put(key.name(), NamespaceKey.DEFAULT);
            }
        }
        return document;
    }

    /** Returns the submitted fields, parsed. See {@link #submitted}. */
    static NamespaceDocument document(Context ctx, String name, NamespaceSettings current) {
        return NamespaceDocument.parse(name, submitted(ctx, current), Map.of());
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

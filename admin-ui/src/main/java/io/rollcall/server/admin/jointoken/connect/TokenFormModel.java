package io.rollcall.server.admin.jointoken.connect;

import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.util.List;

/**
 * The model of the "Connect a node" page for a managed namespace, before the user has created a join token.
 *
 * @param namespaces the names of the available namespaces
 * @param mayCreate whether the signed-in user may create join tokens in the namespace
 */
public record TokenFormModel(
        List<String> namespaces,
        ManagedNamespace namespace,
        BootstrapPolicy policy,
        TokenFields fields,
        boolean mayCreate) {

    public boolean isExperiment() {
        return policy == BootstrapPolicy.WHEN_EMPTY;
    }

    public boolean hasSuggestedFields() {
        return fields.equals(TokenFields.suggested("", policy));
    }
}

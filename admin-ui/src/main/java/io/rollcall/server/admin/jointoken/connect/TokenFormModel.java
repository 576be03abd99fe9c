package io.rollcall.server.admin.jointoken.connect;

import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.util.List;

/**
 * The model of the "Connect a node" page for a managed namespace, before the user has created a join token.
 *
 * @param namespaces the names of the available namespaces
 * @param mayCreate whether the signed-in user may create join tokens in the namespace
 */
public record TokenFormModel(
        List<String> namespaces, ManagedNamespace namespace, TokenFields fields, boolean mayCreate) {}

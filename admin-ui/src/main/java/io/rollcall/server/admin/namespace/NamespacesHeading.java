package io.rollcall.server.admin.namespace;

/**
 * The model of the heading and the filter above the namespace list.
 *
 * @param mayCreate whether the signed-in user may create namespaces
 */
public record NamespacesHeading(NamespaceQuery query, boolean mayCreate) {}

/**
 * Writes the records of namespaces, and serves them.
 *
 * <pre>
 *   the configuration file ─► NamespaceImport ─┐
 *                                              ├─► NamespaceEditor ─► the record ─► ServedNamespaces, at each gateway
 *   the API and the console ───────────────────┘
 * </pre>
 */
@NullMarked
package io.rollcall.server.tenant.namespace;

import org.jspecify.annotations.NullMarked;

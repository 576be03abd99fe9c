/**
 * Writes the record that defines each namespace, and applies the stored records to the running gateway.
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

/**
 * Deletes namespaces, so that a later namespace of the same name inherits nothing. Each of the following steps can
 * safely be repeated, so a deletion continues after a crash or a failover.
 *
 * <ol>
 *   <li>{@link io.rollcall.server.tenant.deletion.NamespaceDeleter} stores a deletion record, and removes a managed
 *       namespace's keys in the same transaction.
 *   <li>At every gateway, {@link io.rollcall.server.tenant.deletion.Deletions} stops serving the name.
 *   <li>At the namespace's owner, {@link io.rollcall.server.tenant.deletion.DeletionService} waits until no gateway
 *       serves the name, erases the data, and marks the record as complete.
 *   <li>Every gateway discards what it has in memory, and allows the name to be served again.
 *   <li>After the audit retention, {@link io.rollcall.server.tenant.deletion.DeletedNameCollector} forgets the name.
 * </ol>
 */
@NullMarked
package io.rollcall.server.tenant.deletion;

import org.jspecify.annotations.NullMarked;

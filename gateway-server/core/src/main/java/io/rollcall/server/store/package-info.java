/**
 * Everything that a gateway stores: the registry, the audit log, backups, and records such as accounts and join tokens.
 * The storage engines implement {@link io.rollcall.server.registry.RegistryStore} and
 * {@link io.rollcall.server.store.records.RecordStore}.
 */
@NullMarked
package io.rollcall.server.store;

import org.jspecify.annotations.NullMarked;

/**
 * The key-value records that are kept outside the registry, such as namespaces, certificate blocks, accounts and
 * sessions, and their in-memory cache. All kinds share one store, so that a change can be made conditional on the
 * account of the user who requests it.
 */
@NullMarked
package io.rollcall.server.store.records;

import org.jspecify.annotations.NullMarked;

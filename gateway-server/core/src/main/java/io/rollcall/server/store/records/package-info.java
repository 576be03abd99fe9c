/**
 * Stores and caches the key-value records that are kept outside the registry, such as namespaces, certificate blocks,
 * accounts and sessions. All kinds of records share one store, so one transaction can cover several kinds. For example,
 * a write can require that the account of the requesting user has not changed in the meantime.
 */
@NullMarked
package io.rollcall.server.store.records;

import org.jspecify.annotations.NullMarked;

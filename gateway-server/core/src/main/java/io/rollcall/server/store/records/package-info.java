/**
 * The key-value records that are kept outside the registry, and their in-memory cache. The gateway stores the records
 * and enforces the certificate blocks and quotas. The console edits them, and keeps its accounts and sessions
 * in the same store, so that a change can be conditional on its author's account.
 */
@NullMarked
package io.rollcall.server.store.records;

import org.jspecify.annotations.NullMarked;

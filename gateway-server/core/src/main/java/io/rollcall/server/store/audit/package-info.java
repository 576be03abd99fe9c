/** The audit log of security decisions and changes: hash chains in SQLite, with their retention and verification. */
@NullMarked
package io.rollcall.server.store.audit;

import org.jspecify.annotations.NullMarked;

/** Stores a single gateway's state in SQLite, and backs it up. */
@NullMarked
package io.rollcall.server.store.sqlite;

import org.jspecify.annotations.NullMarked;

/** The SQLite databases of the registry, the records and the audit log. */
@NullMarked
package io.rollcall.server.store.sqlite;

import org.jspecify.annotations.NullMarked;

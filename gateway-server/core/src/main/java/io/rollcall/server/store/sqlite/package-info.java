/** The SQLite databases of the registry, the console's records and the audit log. */
@NullMarked
package io.rollcall.server.store.sqlite;

import org.jspecify.annotations.NullMarked;

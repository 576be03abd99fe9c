/** The embedded database, and the audit database of a gateway that uses another store. */
@NullMarked
package io.rollcall.server.store.sqlite;

import org.jspecify.annotations.NullMarked;

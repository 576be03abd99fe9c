/**
 * The gateway's SQLite databases: the embedded store of a single gateway, and the separate database for the audit log
 * of a gateway that keeps its registry elsewhere, such as in etcd.
 */
@NullMarked
package io.rollcall.server.store.sqlite;

import org.jspecify.annotations.NullMarked;

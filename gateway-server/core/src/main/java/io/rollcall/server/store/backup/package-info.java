/**
 * Backs up and restores everything that a gateway stores, except for the audit log.
 *
 * <pre>
 *   Backups           the two operations
 *   BackupArchive     the file format, which is the same for all stores
 *   BackupStore       a store to back up or restore: SqliteBackupStore or EtcdBackupStore
 * </pre>
 */
@NullMarked
package io.rollcall.server.store.backup;

import org.jspecify.annotations.NullMarked;

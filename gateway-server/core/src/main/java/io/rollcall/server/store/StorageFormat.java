package io.rollcall.server.store;

/**
 * The format numbers of the stored data. This version reads every format from {@link #oldest} to {@link #newest}, and
 * writes only the newest. It refuses any other number.
 *
 * <p>The three numbers rise together, because all stores hold the same records. Even a change that concerns only the
 * audit database must raise the number in etcd, because gateways with the same number can replace each other.
 * CONTRIBUTING.md explains how to change a format.
 */
public enum StorageFormat {
    /** The {@code user_version} of {@code registry.db} and {@code audit.db}. */
    SQLITE(20),
    /** The value of the key {@code w/format}. */
    ETCD(16),
    /** The field {@code format} of {@code backup.json}. */
    BACKUP(13);

    /** How often the formats have been raised since the first release. Raise it once between two releases at most. */
    private static final int TIMES_RAISED = 2;

    private final int oldest;

    StorageFormat(int oldest) {
        this.oldest = oldest;
    }

    /** Returns the format of the first release. */
    public int oldest() {
        return oldest;
    }

    public int newest() {
        return oldest + TIMES_RAISED;
    }
}

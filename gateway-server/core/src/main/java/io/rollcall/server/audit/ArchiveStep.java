package io.rollcall.server.audit;

/**
 * The steps of archiving and pruning. Archiving moves the lines of a closed audit log file to the per-namespace
 * archives, and pruning deletes old archived lines. The audit log stays intact if the process crashes after any step.
 */
enum ArchiveStep {
    /** The archive files have been written under temporary names. */
    WRITTEN,
    /** The archive files have been renamed from their temporary names to their final names. */
    RENAMED,
    /**
     * Each archive's new {@link ArchiveState}, which gives the range of files and lines in the archive, has been
     * written to the audit log.
     */
    LOGGED,
    /** The original log file has been deleted. */
    DELETED,
    /** The audit log has recorded that old archived lines are about to be deleted. */
    PRUNE_LOGGED,
    /** The old archived lines have been deleted. */
    PRUNED
}

package io.rollcall.client;

/**
 * Identifies a point in a namespace's change history. Each response carries the revision at which it was produced. Two
 * revision numbers are comparable only if they have the same registry id and branch.
 *
 * @param registryId the id that was generated when the gateway's store was created. Empty for a legacy gateway.
 * @param epoch the bootstrap epoch, which increases whenever the cluster has to be bootstrapped again. It is 0 for a
 *     legacy gateway.
 * @param number the count of changes to the namespace
 * @param branch identifies the line of history that the revision belongs to, like a PostgreSQL timeline. After the
 *     gateway's store is restored from a backup, revision numbers are reused, and the branch distinguishes the new
 *     revisions from the old ones. It is 0 for a legacy gateway.
 */
public record Revision(String registryId, long epoch, long number, long branch) {}

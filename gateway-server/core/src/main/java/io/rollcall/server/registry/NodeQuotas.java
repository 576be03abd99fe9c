package io.rollcall.server.registry;

/**
 * The quotas of a namespace that a registration must stay within.
 *
 * @param nodes the maximum number of live nodes
 * @param nodeIds the maximum number of distinct node ids that have ever been used
 * @param metadataBytes the maximum total size of all nodes' metadata, capabilities and addresses
 */
public record NodeQuotas(int nodes, int nodeIds, long metadataBytes) {}

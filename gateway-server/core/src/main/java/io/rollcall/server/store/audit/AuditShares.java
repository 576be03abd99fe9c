package io.rollcall.server.store.audit;

import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.base.identity.Tenants;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Divides the audit log's space equally among the tenants, and a team's share equally among its namespaces (I4).
 *
 * <p>Deleted namespaces keep their records. If each of them had a share, many short-lived namespaces would push out the
 * records of long-lived ones. All deleted namespaces of a team therefore count as one namespace, and all deleted
 * namespaces without a team count as one tenant.
 *
 * <p>Tenants and namespaces may also use space that others leave unused. A chain loses no records to the size limit
 * while it, or its team, is within its share.
 */
final class AuditShares {
    /** Checkpoints grow with the number of chains, so their share is this fixed fraction of the size limit. */
    private static final double CHECKPOINT_SHARE = 0.1;

    private static final Tenant DELETED = Tenant.single("(deleted)");

    private final Tenants tenants;

    /**
     * A chain that exceeds its share.
     *
     * @param bytes the amount that may be deleted from the chain. It is 0 if deleting from the team's larger chains is
     *     enough to bring the team within its share.
     * @param isDeleted whether the chain is that of a deleted namespace
     */
    record Excess(Chain chain, long bytes, boolean isDeleted) {}

    /** Chains that have one share together. */
    private record Group(List<Chain> chains, long share, long excess) {}

    AuditShares(Tenants tenants) {
        this.tenants = tenants;
    }

    /** Returns the chains that exceed their share of the budget, those of the tenant with the largest excess first. */
    List<Excess> exceeded(Collection<Chain> chains, long budget) {
        List<Chain> checkpoints = new ArrayList<>();
        List<Chain> others = new ArrayList<>();
        chains.forEach(chain -> (chain.name().equals(Chain.CHECKPOINTS) ? checkpoints : others).add(chain));
        long checkpointShare = Math.min(Chain.totalBytes(checkpoints), (long) (budget * CHECKPOINT_SHARE));
        return Stream.concat(
                        divide(new Group(checkpoints, checkpointShare, Long.MAX_VALUE), name -> name),
                        divide(new Group(others, budget - checkpointShare, Long.MAX_VALUE), this::tenantOf))
                .sorted(Comparator.comparingLong(Group::excess).reversed())
                .flatMap(tenant -> divide(tenant, name -> tenants.isDeleted(name) ? "" : name))
                .flatMap(namespaces -> divide(namespaces, name -> name))
                .map(single -> {
                    Chain chain = single.chains().get(0);
                    return new Excess(chain, single.excess(), tenants.isDeleted(chain.name()));
                })
                .toList();
    }

    private Tenant tenantOf(String chain) {
        if (chain.startsWith(Chain.TEAM_PREFIX)) {
            return Tenant.team(chain.substring(Chain.TEAM_PREFIX.length()));
        }
        Tenant tenant = tenants.of(chain);
        return !tenant.isTeam() && tenants.isDeleted(chain) ? DELETED : tenant;
    }

    /**
     * Splits a group of chains into parts with equal shares, and returns the parts that exceed their share, largest
     * first. The excess of each part is capped, so that the parts together lose no more than the excess of the whole
     * group.
     *
     * @param key maps a chain's name to the part that the chain belongs to
     */
    private static Stream<Group> divide(Group whole, Function<String, Object> key) {
        Map<Object, List<Chain>> parts =
                whole.chains().stream().collect(Collectors.groupingBy(chain -> key.apply(chain.name())));
        long share = whole.share() / Math.max(1, parts.size());
        List<Group> overShare = parts.values().stream()
                .map(part -> new Group(part, share, Chain.totalBytes(part) - share))
                .filter(part -> part.excess() > 0)
                .sorted(Comparator.comparingLong(Group::excess).reversed())
                .toList();
        Stream.Builder<Group> limited = Stream.builder();
        long remaining = whole.excess();
        for (Group part : overShare) {
            long excess = Math.min(part.excess(), remaining);
            limited.add(new Group(part.chains(), share, excess));
            remaining -= excess;
        }
        return limited.build();
    }
}

package io.rollcall.server.store.audit;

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
 * Divides the audit log's space equally among the tenants, and a team's share equally among its namespaces (I4). All
 * deleted namespaces of a team count as one, so that throwaway clusters do not displace the records of lasting ones.
 * Each may also use space that others leave unused. A chain loses no records while it, or its team, is within its share.
 */
final class AuditShares {
    /** Checkpoints grow with the number of chains, so their share is this fixed fraction of the size limit. */
    private static final double CHECKPOINT_SHARE = 0.1;

    private final Tenants tenants;

    /**
     * The number of bytes that a chain may lose.
     *
     * @param isDeleted whether the chain is that of a team's deleted namespace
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
                        divide(new Group(others, budget - checkpointShare, Long.MAX_VALUE), tenants::of))
                .sorted(Comparator.comparingLong(Group::excess).reversed())
                .flatMap(tenant -> divide(tenant, name -> tenants.isDeletedFromTeam(name) ? "" : name))
                .flatMap(namespaces -> divide(namespaces, name -> name))
                .map(single -> {
                    Chain chain = single.chains().get(0);
                    return new Excess(chain, single.excess(), tenants.isDeletedFromTeam(chain.name()));
                })
                .toList();
    }

    /** Splits a group by a key of the chains' names, and returns the parts above an equal share, the largest first. */
    private static Stream<Group> divide(Group whole, Function<String, Object> key) {
        Map<Object, List<Chain>> parts =
                whole.chains().stream().collect(Collectors.groupingBy(chain -> key.apply(chain.name())));
        long share = whole.share() / Math.max(1, parts.size());
        return parts.values().stream()
                .map(part -> new Group(part, share, Chain.totalBytes(part) - share))
                .filter(part -> part.excess() > 0)
                .sorted(Comparator.comparingLong(Group::excess).reversed())
                .map(part -> new Group(part.chains(), share, Math.min(part.excess(), whole.excess())));
    }
}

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
 * Decides whose audit records are deleted when the audit log reaches its size limit. Each namespace's records form a
 * separate hash {@link Chain}. Every tenant gets an equal share of the limit, and a team's share is divided equally
 * among its namespaces (I4).
 *
 * <p>The audit records of a deleted namespace are kept. If each deleted namespace had its own share, many short-lived
 * namespaces would leave little space for the long-lived ones. All deleted namespaces of a team therefore count as one
 * namespace, and all deleted namespaces without a team count as one tenant.
 *
 * <p>Tenants and namespaces may also use space that others leave unused. The size limit never causes records to be
 * deleted from a chain that is within its share, or whose team is within the team's share.
 */
final class AuditShares {
    /**
     * The share of the audit log's size limit that checkpoint records get. They do not get an equal share like a
     * tenant, because each checkpoint lists every hash chain, and so grows with the number of namespaces.
     */
    private static final double CHECKPOINT_SHARE = 0.1;

    private static final Tenant DELETED = Tenant.single("(deleted)");

    private final Tenants tenants;

    /**
     * An audit hash chain that uses more than its share of the log's size limit.
     *
     * @param bytes the number of bytes that may be deleted from the chain. If the chain belongs to a team, this can be
     *     0, because deleting from the team's larger chains may be enough to bring the team within its share.
     * @param isDeleted whether the chain belongs to a namespace that has been deleted
     */
    record Excess(Chain chain, long bytes, boolean isDeleted) {}

    /**
     * Audit hash chains that are limited together, such as those of one team. Together they may use {@code share}
     * bytes, and up to {@code excess} bytes may be deleted from them.
     */
    private record Group(List<Chain> chains, long share, long excess) {}

    AuditShares(Tenants tenants) {
        this.tenants = tenants;
    }

    /**
     * Returns the audit hash chains from which records may be deleted to fit the log into {@code budget} bytes. The
     * chains of the tenant that exceeds its share by the most come first.
     */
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
                    Chain chain = single.chains().getFirst();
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
     * Divides the space that a group of audit hash chains may use equally among the group's parts, such as a team's
     * space among its namespaces. Returns the parts that use more than their share, largest first.
     *
     * <p>A part's {@code excess} is the number of bytes of old records that may be deleted from it. A part may borrow
     * the space that other parts leave unused, so the returned excesses add up to no more than the excess of
     * {@code whole}.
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

package io.rollcall.server.registry.simulation;

import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Restored;
import io.rollcall.server.registry.simulation.SimulatedMember.Cluster;
import io.rollcall.server.registry.simulation.SimulatedMember.Storage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks B1, B3, B4, B7 and B10 from the nodes' point of view. The guarantees have three exceptions, each of which requires
 * that the registry is lost after a cluster was confirmed:
 *
 * <ol>
 *   <li>Before a member returns, the new registry confirms a new node's grant, or passes the lost epoch.
 *   <li>A member of an earlier epoch returns first, so that the new registry adopts that epoch.
 *   <li>A joining node reaches, at an outdated address, a restarted node that has created another cluster. A registry
 *       that was never lost refuses the joining node's ready report, because that cluster has another epoch.
 * </ol>
 *
 * <p>After a restore, the first two exceptions apply only if no ready member of the latest cluster has been running and
 * able to reach the gateway (B11).
 */
final class SafetyChecker {
    /** Whether one of the exceptions has occurred, after which nothing is guaranteed. */
    boolean isExempt;

    int resets;

    /** Whether the registry is restored from backups instead of being lost. */
    boolean hasRestores;

    /** The sessions that the request of the current step could not have detected, which B4 does not cover. */
    Set<Long> cutOffFromBoth = Set.of();

    private final boolean needsReset;
    private final SimulatedGateway gateway;
    private final TreeMap<Long, Cluster> confirmed = new TreeMap<>();
    private final Map<Long, Cluster> served = new HashMap<>();
    private boolean awaitsAdoption;

    SafetyChecker(SimulatedGateway gateway, boolean needsReset) {
        this.needsReset = needsReset;
        this.gateway = gateway;
    }

    @Nullable
    Cluster confirmedCluster() {
        return confirmed.get(gateway.state.bootstrap().epoch());
    }

    NamespaceState onReadyAccepted(NamespaceState state, Cluster cluster) {
        if (state.bootstrap().confirmed() && state.bootstrap().bootstrapNode() != null) {
            confirmed.putIfAbsent(state.bootstrap().epoch(), cluster);
        }
        return state;
    }

    void onRegistryLost() {
        awaitsAdoption = !confirmed.isEmpty();
    }

    /** Returns whether a restored registry lacks the latest cluster. */
    private boolean isBehind(Bootstrap bootstrap) {
        return !confirmed.isEmpty()
                && (bootstrap.epoch() < confirmed.lastKey()
                        || (bootstrap.epoch() == confirmed.lastKey() && !bootstrap.confirmed()));
    }

    private void checkRestore(Bootstrap after, boolean isOperatorAction, List<SimulatedMember> members) {
        if (gateway.registryId > 0
                && isBehind(after)
                && after.restored().filter(Restored::preventsGrant).isEmpty()) {
            require(
                    isOperatorAction
                            || members.stream()
                                    .noneMatch(member -> member.isEligible
                                            && member.session.isWitness
                                            && member.storage.epoch == confirmed.lastKey()),
                    "B11: a restored namespace gives no grant while an unknown cluster can reach the gateway");
            isExempt = true;
        }
    }

    /** Called when {@code EPOCH_ENDED} makes a node discard its storage, or stop if it has been ready. */
    void onEpochEnded(Storage storage) {
        // A lost registry cannot confirm that a bootstrap node whose acknowledgment was lost had created the cluster.
        boolean isUnverifiable = gateway.registryId > 0 && !storage.hasBeenReady;
        require(
                resets > 0 || !needsReset || isUnverifiable || !confirmed.containsValue(storage.cluster),
                "B3: without a reset, no node has to give up a confirmed cluster");
    }

    void check(Bootstrap before, boolean isOperatorAction, List<SimulatedMember> members) {
        Bootstrap after = gateway.state.bootstrap();
        boolean isAdopted = after.confirmed() && after.bootstrapNode() == null;
        require(!isAdopted || confirmed.containsKey(after.epoch()), "B7: a registry adopts only a confirmed cluster");
        require(
                gateway.state
                        .activeMembers()
                        .allMatch(node -> Objects.equals(node.details().run(), after.run())),
                "B10: all ready members belong to the epoch's run");
        if (hasRestores) {
            checkRestore(after, isOperatorAction, members);
        } else if (awaitsAdoption) {
            isExempt |= after.epoch() > confirmed.lastKey()
                    || (after.confirmed() && (!isAdopted || after.epoch() < confirmed.lastKey()));
            awaitsAdoption = !after.confirmed();
        }
        boolean isReplaced = before.confirmed() && after.epoch() > before.epoch() && !isOperatorAction && !isAdopted;
        for (SimulatedMember member : members) {
            Storage storage = member.storage;
            boolean hasJoinedAnother = !storage.isBootstrap
                    && storage.cluster != null
                    && !storage.cluster.equals(confirmed.get(storage.epoch));
            isExempt |= hasJoinedAnother && gateway.registryId > 0;
            if (storage.hasBeenReady && !isExempt) {
                require(
                        served.computeIfAbsent(storage.epoch, _ -> storage.cluster)
                                .equals(storage.cluster),
                        "B1: at most one cluster serves per epoch");
                require(
                        Objects.equals(storage.cluster.run(), member.session.run),
                        "B10: a node serves only in a cluster of its own run");
                boolean holdsLease = gateway.state
                        .live(member.id)
                        .filter(node -> node.session().incarnation().matches(member.session.incarnation))
                        .isPresent();
                require(
                        !(isReplaced && holdsLease && member.isEligible && storage.epoch == before.epoch()),
                        "B4: an epoch lasts while a serving member holds a lease");
                boolean isDetectable =
                        !member.session.isDismissed && !cutOffFromBoth.contains(member.session.listedIncarnation);
                require(
                        !(isReplaced && isDetectable && member.isEligible && storage.epoch == before.epoch()),
                        "B4: an epoch lasts while a ready member is running and reachable from the requesting node");
            }
        }
        cutOffFromBoth = Set.of();
        require(
                !needsReset || served.size() <= 1 + resets,
                "B4: under once or with disks, only a reset allows another cluster to serve");
    }

    private void require(boolean condition, String guarantee) {
        if (!condition && !isExempt) {
            throw new AssertionError(guarantee);
        }
    }
}

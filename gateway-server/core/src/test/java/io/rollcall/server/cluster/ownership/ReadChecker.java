package io.rollcall.server.cluster.ownership;

import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.ReportLeader;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Checks R1 in the {@link ClusterSimulation}, through each gateway's real read barrier. A read includes every write
 * that its gateway has answered, and every revision that its client has seen at any gateway.
 */
final class ReadChecker {
    private final BiConsumer<Boolean, String> require;
    private final LongSupplier storedRevision;
    /** The highest revision in a reply to a write, for each gateway process. */
    private final Map<NamespaceRegistry, Long> answered = new IdentityHashMap<>();
    /** The highest revision in any reply, for each node. */
    private final Map<Integer, Long> seen = new HashMap<>();

    ReadChecker(BiConsumer<Boolean, String> require, LongSupplier storedRevision) {
        this.require = require;
        this.storedRevision = storedRevision;
    }

    /** Relays the owner's reply to a write through {@code edge}, the gateway that the node called. */
    <R> CompletableFuture<R> relay(
            int node, NamespaceRegistry edge, NamespaceRegistry owner, CompletableFuture<R> reply) {
        CompletableFuture<R> relayed = edge == owner
                ? reply
                : reply.thenCompose(result ->
                        edge.barrier().beforeAnswering(owner.state().revision()).thenApply(_ -> result));
        return relayed.thenApply(result -> {
            long revision = result instanceof RegisterNode.Registration registration
                    ? registration.state().revision()
                    : ((ReportLeader.Report) result).state().revision();
            answered.merge(edge, revision, Math::max);
            seen.merge(node, revision, Math::max);
            readAsLegacyClient(edge);
            return result;
        });
    }

    /** Reads without a position, with the node's position, and, if requested, with a position that was lost. */
    void read(int node, NamespaceRegistry edge, boolean withLostPosition) {
        readAsLegacyClient(edge);
        long position = seen.getOrDefault(node, 0L);
        check(edge, position, position, "node " + node + " has seen")
                .thenAccept(revision -> seen.merge(node, revision, Math::max));
        if (withLostPosition) {
            check(edge, Long.MAX_VALUE, storedRevision.getAsLong(), "etcd had").thenAccept(_ -> {});
        }
    }

    private void readAsLegacyClient(NamespaceRegistry edge) {
        check(edge, 0, answered.getOrDefault(edge, 0L), "the gateway has answered a write at");
    }

    private CompletableFuture<Long> check(NamespaceRegistry edge, long position, long expected, String source) {
        return edge.barrier().read(position).thenApply(state -> {
            if (state.revision() < expected) {
                require.accept(
                        false,
                        "R1: a read returned revision " + state.revision() + ", but " + source + " revision "
                                + expected);
            }
            return state.revision();
        });
    }
}

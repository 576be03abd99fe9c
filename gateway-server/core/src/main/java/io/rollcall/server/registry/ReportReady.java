package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Handles a joining node's report that it has created or joined the cluster. The report of the bootstrap node confirms
 * the bootstrap (B3). A repeated report changes nothing.
 *
 * @param epoch the epoch of the cluster that the node has created or joined
 * @param bootstrapped whether the node created that cluster itself, and has never received an acknowledgment of its
 *     ready report. If so, the command checks that the node's bootstrap grant is still valid
 * @param hasDisk whether the node keeps its cluster's state on disk
 * @param isUnready whether the node is reporting that it belongs to the cluster, but temporarily cannot serve (B9)
 * @param now the wall-clock time, for display
 */
public record ReportReady(
        NodeId id,
        long incarnationNumber,
        long epoch,
        boolean bootstrapped,
        boolean hasDisk,
        boolean isUnready,
        Instant now)
        implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.READY_REPORT;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("node", id.value(), "incarnation", Incarnation.unsigned(incarnationNumber), "epoch", epoch);
    }

    /**
     * Returns the parameters for this command's audit record. If the node reports that it is unready, they include the
     * node's explanation. The request has no field for the explanation, so it is taken from the node's metadata.
     *
     * <p>A node may also add the explanation to its metadata later, by registering again. The explanation then appears
     * in the audit record of that registration.
     */
    @Override
    public Map<String, Object> parametersIn(NamespaceState before) {
        Map<String, Object> parameters = new HashMap<>(parameters());
        before.live(id, incarnationNumber)
                .map(node -> node.details().explanation())
                .filter(explanation -> isUnready && !explanation.isEmpty())
                .ifPresent(explanation -> parameters.put("explanation", explanation));
        return parameters;
    }

    @Override
    public NamespaceState decide(Draft draft) {
        NamespaceState before = draft.state();
        Bootstrap bootstrap = before.bootstrap();
        Node node = before.live(id, incarnationNumber)
                .orElseThrow(() -> Refusal.SESSION_ENDED.because(
                        "incarnation: this session is not registered; register again, and then repeat the report"));
        // If the registry has lost its data, a node may report an epoch that the registry does not know yet. The
        // registry restores that epoch when one of the cluster's members registers again. A node that is not
        // leader-eligible cannot restore it (B8), so tell such a node to retry later. Refusing it with EPOCH_ENDED
        // would make it discard the state of a cluster that is still valid.
        boolean mayBecomeCurrent = epoch == bootstrap.epoch()
                || (epoch > bootstrap.epoch() && (before.expectsLaterEpoch() || before.isClusterGone()));
        if (!node.role().isLeaderEligible() && epoch > node.epoch() && mayBecomeCurrent) {
            throw Refusal.BOOTSTRAP_PENDING.because("epoch: the session has not registered in epoch " + epoch
                    + " yet; repeat the report after a member of that epoch has returned");
        }
        if (epoch != bootstrap.epoch() || epoch != node.epoch()) {
            throw Refusal.EPOCH_ENDED.because("epoch: " + epoch + " (the current epoch is " + bootstrap.epoch()
                    + ", and the session registered in epoch " + node.epoch()
                    + "); discard the cluster that this node has created or joined");
        }
        // A matching epoch does not prove that the node's grant is still valid. A registry that has lost its data can
        // issue a grant for an epoch number that an existing cluster already uses. If a member of that cluster returns
        // while the node is creating its own, the registry keeps the existing cluster, and voids the grant (B7).
        Session holder = bootstrap.bootstrapNode();
        if (bootstrapped && (holder == null || !holder.node().equals(id))) {
            throw Refusal.EPOCH_ENDED.because("epoch: another cluster exists in epoch " + epoch
                    + ", so this node's bootstrap grant is void; discard the cluster that this node has created");
        }
        if (bootstrap.confirmed() && bootstrap.excludes(node)) {
            throw Refusal.EPOCH_ENDED.because("epoch: epoch " + epoch + " belongs to " + bootstrap.describeRun()
                    + ", which is not this node's run; discard the cluster that this node has joined");
        }
        boolean isHolder = node.session().equals(holder);
        if (node.role().isLeaderEligible() && !bootstrap.confirmed() && !isHolder) {
            throw Refusal.BOOTSTRAP_PENDING.because(
                    "the bootstrap node has not reported ready yet, so there is no cluster to join");
        }
        NodeRole role = isUnready ? node.role().asUnready() : node.role().asReady();
        if (role != node.role()) {
            draft.put(node.with(role, now));
        }
        if (isUnready) {
            // Only a ready node can be the leader, so clear the recorded leader if it is this node (B8).
            draft.vacateLeaderOf(node, now);
        }
        if (node.role().isLeaderEligible()) {
            draft.set(bootstrap.asConfirmed().withMember(hasDisk), now);
        }
        return draft.state();
    }
}

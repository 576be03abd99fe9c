package io.rollcall.server.store.etcd;

import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.namespace.NamespaceName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A commit whose outcome is not known yet. The same transaction is sent until the answer is definite: it compares what it
 * changes, so it takes effect at most once.
 *
 * <pre>
 *   answer                                                       it took effect
 *   succeeded                                                    yes
 *   the last revision is there, on this gateway's branch         yes: an earlier attempt did
 *   otherwise: another gateway has claimed a slot since          no, and never will
 * </pre>
 *
 * Used by one thread.
 *
 * @param claims of the slots of its namespaces
 * @param changes in the order in which the request reads their namespaces if it fails, after the slots
 */
record PendingCommit(TxnRequest request, List<Claim> claims, List<Change> changes) {

    /** @param token the revision of the claim */
    record Claim(int slot, long token) {}

    /**
     * What it does in one namespace.
     *
     * @param revision after the commit
     * @param branch of that revision, which is this gateway's alone
     */
    record Change(NamespaceName namespace, long revision, long branch) {}

    /**
     * What became of it.
     *
     * @param at the revision of etcd at which it took effect; 0: not known, since others have committed on top of it
     * @param lost the slots for which this gateway decides no more
     * @param refusal why it had no effect, as a sentence; empty: it had
     */
    record Outcome(long at, List<Integer> lost, String refusal) {
        boolean isCommitted() {
            return refusal.isEmpty();
        }
    }

    /**
     * Sends it once.
     *
     * @throws EtcdException if there was no answer; it says whether it had no effect for certain
     */
    Outcome attempt(Etcd etcd) throws IOException {
        TxnResponse response = etcd.txn(request);
        if (response.getSucceeded()) {
            return new Outcome(response.getHeader().getRevision(), List.of(), "");
        }
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            for (KeyValue value : read(response, claims.size() + i)) {
                Commit last = Commit.read(change.namespace(), value.getValue());
                if (last.branchOf(change.revision()) == change.branch()) {
                    boolean isLast = last.revision() == change.revision();
                    return new Outcome(isLast ? value.getModRevision() : 0, isLast ? List.of() : lost(response), "");
                }
            }
        }
        return new Outcome(0, lost(response), "another gateway decides now");
    }

    /** Returns the slots that others have claimed; all, if it was refused for another reason. */
    private List<Integer> lost(TxnResponse response) {
        List<Integer> lost = new ArrayList<>();
        for (int i = 0; i < claims.size(); i++) {
            long token = claims.get(i).token();
            if (read(response, i).stream().noneMatch(value -> value.getModRevision() == token)) {
                lost.add(claims.get(i).slot());
            }
        }
        return lost.isEmpty() ? claims.stream().map(Claim::slot).toList() : lost;
    }

    private static List<KeyValue> read(TxnResponse response, int index) {
        return response.getResponses(index).getResponseRange().getKvsList();
    }
}

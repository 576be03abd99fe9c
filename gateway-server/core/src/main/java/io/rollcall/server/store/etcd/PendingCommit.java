package io.rollcall.server.store.etcd;

import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A commit whose outcome is not yet known. The same etcd transaction (txn) is resent until etcd gives a definite
 * response. The txn is conditional on the previous commit of each namespace, so it takes effect at most once.
 *
 * <ul>
 * <li>If the txn succeeds, the commit has taken effect.
 * <li>If the txn fails, but etcd shows that this gateway has already written the commit's revision, then an earlier
 *     attempt took effect.
 * <li>If the txn fails and this gateway has not written that revision, another gateway has taken over, and the commit
 *     will never take effect.
 * </ul>
 *
 * <p>If etcd has run out of space, it returns an error that does not show whether the txn was applied (see
 * {@link EtcdException}). This class then reads the keys that the txn compares. If they are unchanged, the commit has
 * failed, with one exception: an earlier attempt that got no response may still reach etcd. In that case, the outcome
 * stays unknown until the keys change or etcd accepts the txn again.
 *
 * <p>Used by one thread.
 */
final class PendingCommit {
    private final TxnRequest request;
    private final List<Claim> claims;
    private final List<NamespaceChanges> changes;
    private boolean mayBeInFlight;
    /**
     * The error that etcd returned if it had no space left (NOSPACE) at the first attempt to commit, or null otherwise.
     * After that error, the transaction is not sent again. No attempt can then still be on its way to etcd, so reading
     * the keys shows whether the commit took effect.
     */
    private @Nullable EtcdException noSpace;

    /**
     * @param claims this gateway's ownership claims on the affected slots. A slot is a group of namespaces with one
     *     owner.
     * @param changes the commit's effect on each namespace. If the txn fails, etcd's response contains one read result
     *     for each element of {@code claims}, followed by one for each element of {@code changes}, in list order.
     */
    PendingCommit(TxnRequest request, List<Claim> claims, List<NamespaceChanges> changes) {
        this.request = request;
        this.claims = claims;
        this.changes = changes;
    }

    /** @param token the fencing token, which is the etcd revision at which this gateway claimed the slot */
    record Claim(int slot, long token) {}

    /**
     * The outcome of the commit.
     *
     * @param etcdRevision the etcd revision at which the commit took effect. The value is 0 if the commit failed, or if
     *     a later commit has already replaced this one in etcd.
     * @param lost the slots that this gateway no longer owns
     * @param refusal the reason why the commit had no effect, or an empty string if it took effect
     */
    record Outcome(long etcdRevision, List<Integer> lost, String refusal) {
        boolean isCommitted() {
            return refusal.isEmpty();
        }
    }

    List<NamespaceChanges> changes() {
        return changes;
    }

    /**
     * Makes one attempt to commit, or to learn the outcome of the earlier attempts.
     *
     * @throws EtcdException if the outcome is still unknown
     * @throws IOException if etcd's response cannot be read
     */
    Outcome attempt(Etcd etcd) throws IOException {
        if (noSpace != null) {
            return readOutcome(etcd, noSpace);
        }
        boolean isFirst = !mayBeInFlight;
        // Set the flag before the call, so that it is also set if the call throws an unexpected exception.
        mayBeInFlight = true;
        TxnResponse response;
        try {
            response = etcd.txn(request);
        } catch (EtcdException e) {
            if (isFirst && e.isDefinite()) {
                return refused(e);
            }
            if (!e.isNoSpace()) {
                throw e;
            }
            if (isFirst) {
                mayBeInFlight = false;
                noSpace = e;
            }
            return readOutcome(etcd, e);
        }
        if (response.getSucceeded()) {
            return new Outcome(response.getHeader().getRevision(), List.of(), "");
        }
        try {
            return afterFailedComparison(response);
        } catch (IOException e) {
            if (isFirst) {
                return refused(e);
            }
            throw e;
        }
    }

    /**
     * Determines the commit's outcome after etcd has reported that it has no space left. This method sends the commit's
     * transaction without its writes. That makes the transaction a linearizable read, which etcd accepts even when it
     * is full.
     */
    private Outcome readOutcome(Etcd etcd, EtcdException refusal) throws IOException {
        TxnResponse response = etcd.txn(request.toBuilder().clearSuccess().build());
        if (!response.getSucceeded()) {
            return afterFailedComparison(response);
        }
        if (mayBeInFlight) {
            throw refusal;
        }
        return refused(refusal);
    }

    private static Outcome refused(IOException refusal) {
        return new Outcome(0, List.of(), String.valueOf(refusal.getMessage()));
    }

    /**
     * Determines the outcome after the txn's comparisons have failed: either an earlier attempt took effect, or another
     * gateway has taken over. The result is final, because revisions only increase, so the comparisons can never hold
     * again.
     */
    private Outcome afterFailedComparison(TxnResponse response) throws IOException {
        for (int i = 0; i < changes.size(); i++) {
            NamespaceChanges change = changes.get(i);
            NamespaceState after = change.after();
            KeyValue value = Requests.result(response, claims.size() + i);
            if (value.getModRevision() != 0) {
                // A commit that erases a damaged namespace overwrites a corrupt value. If that commit has not taken
                // effect, the corrupt value is still there. Treat it as a sign that the commit was not applied, instead
                // of throwing because the value cannot be read.
                Commit last = change.isErasure()
                        ? Commit.readIfIntact(change.namespace(), value.getValue())
                                .orElse(null)
                        : Commit.read(change.namespace(), value.getValue());
                // Even if the namespace has reached this commit's revision, another gateway may have written that
                // revision. Each owner commits on its own history branch, so a matching branch proves that the write
                // was this gateway's.
                if (last != null && last.branchOf(after.revision()) == after.branch()) {
                    boolean isLast = last.revision() == after.revision();
                    return new Outcome(isLast ? value.getModRevision() : 0, isLast ? List.of() : lost(response), "");
                }
            }
        }
        return new Outcome(0, lost(response), "another gateway owns the namespace now");
    }

    /**
     * Returns the slots that this gateway must give up after a failed transaction. These are the slots whose etcd keys
     * no longer hold this gateway's ownership claim. If all claims are intact, the transaction must have conflicted
     * with another commit, and the method returns every slot that this commit affects.
     */
    private List<Integer> lost(TxnResponse response) {
        List<Integer> lost = new ArrayList<>();
        for (int i = 0; i < claims.size(); i++) {
            if (Requests.result(response, i).getModRevision() != claims.get(i).token()) {
                lost.add(claims.get(i).slot());
            }
        }
        return lost.isEmpty() ? claims.stream().map(Claim::slot).toList() : lost;
    }
}

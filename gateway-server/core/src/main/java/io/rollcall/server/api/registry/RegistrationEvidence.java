package io.rollcall.server.api.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.registry.LaterEpoch;
import io.rollcall.server.registry.LostBranchDetector;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RateLimitedCommand;
import io.rollcall.server.registry.RecordLaterEpoch;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.RestoreTimers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Records what one registration shows about a namespace whose state may be outdated (B7, B11). The command cannot do
 * that itself, because it raises no alarms, and a refused command changes nothing.
 */
record RegistrationEvidence(
        RegisterNode request,
        NamespaceRegistry namespace,
        CallIdentity identity,
        Caller caller,
        LostBranchDetector lostBranches) {

    /** Raises the alarm if the node belongs to a later epoch, although the registry was neither lost nor restored. */
    void afterAcceptance(NamespaceState before) {
        if (request.intent().memberOfEpoch() > before.bootstrap().epoch() && !before.expectsLaterEpoch()) {
            lostBranches.reportUnknownEpoch(namespace.name(), request.intent().memberOfEpoch(), true, caller);
        }
    }

    /**
     * Returns a future that completes when the evidence is stored.
     *
     * @param rateLimit the refusal for any change, if the caller has exceeded its write rate
     */
    CompletableFuture<?> afterRefusal(Refusal refusal, Optional<RefusedException> rateLimit) {
        if (refusal == Refusal.AWAITING_MEMBERS) {
            RestoreTimers.of(namespace).recordWaitingNode();
        } else if (refusal == Refusal.EPOCH_UNKNOWN) {
            LaterEpoch later = new LaterEpoch(
                    request.intent().memberOfEpoch(), request.details().run());
            RecordLaterEpoch command =
                    new RecordLaterEpoch(later, request.settings().policy(), request.now());
            boolean isAdoptable =
                    !namespace.state().bootstrap().needsReset(request.settings().policy());
            lostBranches.reportUnknownEpoch(namespace.name(), later.number(), isAdoptable, caller);
            if (request.intent().role().isLeaderEligible() && command.changes(namespace.state())) {
                return namespace.submit(identity, RateLimitedCommand.wrapIfLimited(rateLimit, command, _ -> false));
            }
        }
        return CompletableFuture.completedFuture(null);
    }
}

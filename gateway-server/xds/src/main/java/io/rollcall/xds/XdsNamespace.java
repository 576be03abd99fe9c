package io.rollcall.xds;

import io.rollcall.server.api.xds.XdsContext;
import io.rollcall.server.api.xds.XdsStatus;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.audit.Nack;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The state that the xDS streams of one namespace share: the resource snapshot, the limit on response bytes in flight,
 * and statistics on the responses that clients rejected (NACKs). This class is thread-safe.
 */
final class XdsNamespace {
    private final XdsContext context;
    private final ResponseBudget<AdsStream> budget;
    private final Set<AdsStream> streams = ConcurrentHashMap.newKeySet();
    private final SharedResources resources;
    private final LongAdder nacks = new LongAdder();
    private volatile @Nullable Nack lastNack;

    XdsNamespace(NamespaceName name, XdsContext context) {
        this.context = context;
        this.budget = new ResponseBudget<>(
                () -> context.maxBufferedBytes().applyAsLong(name) / 2,
                AdsStream::wake,
                context.timers(),
                context.ticker());
        this.resources = new SharedResources(() -> !streams.isEmpty(), context.timers(), context.ticker());
    }

    /**
     * Returns this namespace's response budget, which limits how many bytes may be in flight (sent but not yet
     * flushed).
     */
    ResponseBudget<AdsStream> budget() {
        return budget;
    }

    SharedResources resources() {
        return resources;
    }

    /**
     * Wakes the namespace's xDS streams, so that they check for responses to send. The namespace's other watch streams
     * are not woken, because they may be collecting changes into a batch, and would then send that batch too early.
     */
    void wakeStreams() {
        streams.forEach(AdsStream::wake);
    }

    void opened(AdsStream stream) {
        streams.add(stream);
    }

    /** Removes a closed stream. This method is idempotent. */
    void closed(AdsStream stream) {
        streams.remove(stream);
        budget.close(stream);
        resources.releaseIfUnused();
    }

    void rejected(Nack nack) {
        nacks.increment();
        lastNack = nack;
        context.nacks().accept(nack);
    }

    XdsStatus status() {
        return new XdsStatus(streams.size(), resources.excludedNodes(), nacks.sum(), Optional.ofNullable(lastNack));
    }
}

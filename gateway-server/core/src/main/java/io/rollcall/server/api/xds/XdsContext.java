package io.rollcall.server.api.xds;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceRuntime;
import io.rollcall.server.registry.watch.Feed;
import io.rollcall.server.store.audit.Nack;
import java.time.Clock;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The gateway components that an {@link XdsApi} depends on.
 *
 * @param feed notifies the xDS streams of changes to each namespace's nodes and leader
 * @param requireAnsweredWrites a check to run before a new stream starts. It throws a refusal if this gateway has
 *     acknowledged a write, but has not yet passed that write to {@code feed}. Without the check, the stream's first
 *     response could lack the write (R1)
 * @param nacks is notified when an xDS client rejects a response
 * @param maxBufferedBytes returns the maximum number of response bytes that may be buffered for a namespace
 * @param timers a scheduler whose tasks must not block
 * @param clock the wall clock, used for displayed timestamps
 */
public record XdsContext(
        Feed feed,
        Function<NamespaceName, NamespaceRuntime> runtimes,
        Consumer<NamespaceName> requireAnsweredWrites,
        Consumer<Nack> nacks,
        ToLongFunction<NamespaceName> maxBufferedBytes,
        ScheduledExecutorService timers,
        Clock clock,
        Ticker ticker) {}

package io.rollcall.server.mesh;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.watch.Feed;
import java.time.Clock;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * The parts of the gateway that a {@link MeshFace} uses.
 *
 * @param feed tells of each namespace's changes
 * @param nacks is notified of what clients reject
 * @param mostUnread how many bytes a namespace's callers may leave unread
 * @param timers their tasks must return at once
 * @param clock for displayed times
 * @param nanos the monotonic clock
 */
public record MeshContext(
        Feed feed,
        NackListener nacks,
        ToLongFunction<NamespaceName> mostUnread,
        ScheduledExecutorService timers,
        Clock clock,
        LongSupplier nanos) {}

package io.rollcall.server.access.admission;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.error.DeferredRefusal;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceRuntime;
import io.rollcall.v1.Traffic;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Limits each namespace's request rates, and the memory that the namespace's open calls may hold. Heartbeats are exempt
 * from the rate limits. This interceptor runs after authentication and authorization, so that no caller can consume
 * another namespace's quota. A call that exceeds one of these limits is refused before the service does any work. If a
 * write exceeds only its node's own rate limit, the decision may be left to the service (see {@code DeferredRefusal}).
 *
 * <p>Calls are intercepted on the event loops. Replies may be sent from any thread.
 *
 * <p>Refusing heartbeats would not reduce the load: the nodes would expire and register again, which costs far more.
 *
 * @param random the source of jitter for retry delays; must be thread-safe
 * @param maxHeaderBytes the maximum size of a call's headers
 */
public record AdmissionInterceptor(
        MethodTraffic traffic,
        Function<NamespaceName, Quotas> quotas,
        GatewayBudget budget,
        Function<NamespaceName, NamespaceRuntime> runtimes,
        Ticker ticker,
        RandomGenerator random,
        int maxHeaderBytes)
        implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Caller caller = CurrentCall.caller();
        NamespaceName namespace = caller.namespace();
        Quotas limits = quotas.apply(namespace);
        Traffic kind = traffic.of(call.getMethodDescriptor());
        Consumption consumption = consumptionOf(namespace);
        NamespaceRateLimiter limiter = kind == Traffic.TRAFFIC_HEARTBEAT ? null : consumption.rateLimiter(limits);
        Context context = Context.current();
        if (limiter != null && kind == Traffic.TRAFFIC_CHANGE) {
            // A node that has exceeded its own write rate limit may still make writes that change little or nothing,
            // such as a repeated registration. Only the service can recognize those, so pass the refusal to the service
            // in the gRPC context instead of throwing it here (see DeferredRefusal).
            context = limiter.admitWrite(caller)
                    .map(refusal -> Context.current().withValue(DeferredRefusal.KEY, refusal))
                    .orElse(context);
        } else if (limiter != null) {
            limiter.admitRead();
        }
        OpenCalls calls = consumption.calls;
        if (limiter == null) {
            return start(countHeartbeat(call, headers, calls, limits), headers, next);
        }
        ReadCost cost = new ReadCost(limiter);
        Context contextWithCost = context.withValue(ReadCost.KEY, cost);
        if (isUnary(call)) {
            return start(
                    new CountedUnary<>(call, headerSize(call, headers), calls, limits, cost),
                    headers,
                    withContext(contextWithCost, next));
        }
        CountedStream<Q, R> stream = CountedStream.of(call, headerSize(call, headers), calls, limits);
        return start(stream, headers, withContext(contextWithCost.withValue(CallMemory.KEY, stream), next));
    }

    private static <Q, R> ServerCallHandler<Q, R> withContext(Context context, ServerCallHandler<Q, R> next) {
        return (call, headers) -> Contexts.interceptCall(context, call, headers, next);
    }

    /**
     * Starts counting a heartbeat call or stream against the quotas. A call's headers count toward its memory, but
     * measuring them would slow a unary heartbeat down by about 10%. A unary heartbeat is therefore charged for the
     * maximum allowed header size.
     */
    private <Q, R> CountedCall<Q, R> countHeartbeat(
            ServerCall<Q, R> call, Metadata headers, OpenCalls calls, Quotas limits) {
        return isUnary(call)
                ? new CountedUnary<>(call, maxHeaderBytes, calls, limits, null)
                : CountedStream.ofHeartbeats(call, headerSize(call, headers), calls, limits);
    }

    private static boolean isUnary(ServerCall<?, ?> call) {
        return call.getMethodDescriptor().getType() == MethodType.UNARY;
    }

    /**
     * Returns the size in bytes of a call's headers, including the HTTP/2 {@code :authority} header. While the call is
     * open, gRPC keeps at least the bearer token, the authority and the accepted encodings in memory. It may keep other
     * headers as well, so all headers are counted.
     */
    private static int headerSize(ServerCall<?, ?> call, Metadata headers) {
        String authority = call.getAuthority();
        int bytes = authority == null ? 0 : authority.length();
        for (byte[] nameOrValue : InternalMetadata.serialize(headers)) {
            bytes += nameOrValue.length;
        }
        return bytes;
    }

    private static <Q, R> ServerCall.Listener<Q> start(
            CountedCall<Q, R> counted, Metadata headers, ServerCallHandler<Q, R> next) {
        try {
            return counted.wrapListener(next.startCall(counted, headers));
        } catch (RuntimeException | Error e) {
            counted.onClosed();
            throw e;
        }
    }

    /** Returns the current resource usage of a namespace's open calls. */
    public OpenCalls.Usage usage(NamespaceName namespace) {
        return consumptionOf(namespace).calls.usage();
    }

    private Consumption consumptionOf(NamespaceName namespace) {
        return runtimes.apply(namespace).get(Consumption.class, () -> new Consumption(namespace));
    }

    /** What one namespace has used of its quotas. */
    private final class Consumption {
        final OpenCalls calls;
        private volatile @Nullable NamespaceRateLimiter limiter;

        Consumption(NamespaceName namespace) {
            calls = new OpenCalls(budget.of(namespace));
        }

        /**
         * Returns the namespace's rate limiter. If the quotas have changed since the limiter was created, this method
         * creates a new one. It takes a lock only in that case.
         */
        NamespaceRateLimiter rateLimiter(Quotas limits) {
            NamespaceRateLimiter current = limiter;
            return current != null && current.quotas().equals(limits) ? current : replaceIfOutdated(limits);
        }

        private synchronized NamespaceRateLimiter replaceIfOutdated(Quotas limits) {
            if (limiter == null || !limiter.quotas().equals(limits)) {
                limiter = new NamespaceRateLimiter(limits, ticker, random);
            }
            return limiter;
        }
    }
}

package io.rollcall.server.api.httpsd;

import io.rollcall.server.auth.Authentication;
import io.rollcall.server.auth.Authenticator;
import io.rollcall.server.auth.Connection;
import io.rollcall.server.auth.access.MethodPermissions;
import io.rollcall.server.auth.identity.CallIdentity;
import io.rollcall.server.auth.identity.RequiredCredentials;
import io.rollcall.server.error.Refusal;
import io.rollcall.server.error.RefusalThrottle;
import io.rollcall.server.error.RefusedException;
import io.rollcall.server.limits.admission.AdmissionInterceptor;
import io.rollcall.server.limits.admission.CountedRead;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.Registry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the nodes of the caller's namespace as Prometheus scrape targets. A request passes the same checks as a gRPC
 * call, in two stages:
 *
 * <ol>
 *   <li>The web server's thread checks the client certificate, the token and the caller's permission. It also checks
 *       that the gateway's node list is complete.
 *   <li>A builder thread checks the namespace's quotas and builds the list with {@link TargetLists}.
 * </ol>
 *
 * <p>If a check fails, the refusal is audited and throttled, and the client receives an HTTP error.
 *
 * <p>Prometheus replaces its targets with the contents of every successful response, even an empty one, but keeps its
 * targets after an error. The gateway therefore refuses the request if its node list might be incomplete.
 *
 * <p>This class is thread-safe. Building a large target list takes up to 100 MB of memory, so lists are built on a
 * small pool of builder threads rather than on the web server's many threads. Quotas are also checked on the builder
 * threads, because a list counts against the namespace's read rate only when it is built. In a burst of requests, the
 * first lists use up the quota, and the remaining requests are refused instead of occupying the pool.
 */
final class HttpSdService implements HttpSdBackend<Connection> {
    private static final Duration NOT_READY_RETRY_DELAY = Duration.ofSeconds(5);

    private final Authenticator authenticator;
    private final MethodPermissions permissions = new MethodPermissions();
    private final AdmissionInterceptor admission;
    private final Registry registry;
    private final Executor builderPool;
    private final Predicate<NamespaceName> isNodeListComplete;
    private final RefusalThrottle throttle;
    private final RefusalObserver refusalObserver;
    private final TargetLists lists = new TargetLists();

    /** Receives each refusal. Implementations must not block. */
    @FunctionalInterface
    interface RefusalObserver {
        /**
         * @param caller the refused caller. If it presented no valid certificate, only its network address is known.
         */
        void refused(CallIdentity caller, String method, RefusedException refusal);
    }

    /**
     * @param builderPool the small thread pool that builds the target lists
     * @param isNodeListComplete tests whether a namespace's node list can be served. This requires that the registry
     *     contains all nodes of the namespace, and that the list is either kept up to date or marked with its age.
     */
    HttpSdService(
            Authenticator authenticator,
            AdmissionInterceptor admission,
            Registry registry,
            Executor builderPool,
            Predicate<NamespaceName> isNodeListComplete,
            RefusalThrottle throttle,
            RefusalObserver refusalObserver) {
        this.authenticator = authenticator;

        this.admission = admission;
        this.registry = registry;
        this.builderPool = builderPool;
        this.isNodeListComplete = isNodeListComplete;
        this.throttle = throttle;
        this.refusalObserver = refusalObserver;
    }

    @Override
    public void targets(Request request, @Nullable Connection client, Reply reply) {
        try {
            Authentication caller = authenticate(request, client);
            permissions.requireMayCall(MethodPermissions.TARGETS, caller.caller());
            NamespaceName namespace = caller.caller().namespace();
            if (!isNodeListComplete.test(namespace)) {
                throw Refusal.NOT_READY
                        .because("the gateway's node list may be incomplete; keep your current targets and retry later")
                        .retryAfter(NOT_READY_RETRY_DELAY);
            }
            TargetQuery query = TargetQuery.of(request.parameters());
            builderPool.execute(() -> respond(caller.identity(), namespace, query, reply));
        } catch (RefusedException e) {
            CallIdentity caller =
                    client == null ? CallIdentity.unknown(CallIdentity.address(request.address())) : client.identity();
            refuse(caller, e, reply);
        }
    }

    @Override
    public String namespace(Connection client) {
        NamespaceName namespace = client.identity().namespace();
        return namespace == null ? "" : namespace.value();
    }

    private Authentication authenticate(Request request, @Nullable Connection client) {
        Authentication identified = authenticator.identify(client);
        RequiredCredentials required = permissions.credentials(MethodPermissions.TARGETS);
        authenticator.requireNotBehind(identified, required);
        return authenticator.needsToken(identified, required)
                ? authenticator.authenticate(identified, request.authorization())
                : identified;
    }

    /**
     * Responds with the target list, a refusal or an internal error. Catches all exceptions, because an uncaught
     * exception on a thread of the builder pool would leave the client without a response.
     */
    private void respond(CallIdentity caller, NamespaceName namespace, TargetQuery query, Reply reply) {
        try {
            sendTargets(namespace, query, reply);
        } catch (RefusedException e) {
            refuse(caller, e, reply);
        } catch (RuntimeException | Error e) {
            reply.failed(e);
        }
    }

    private void sendTargets(NamespaceName namespace, TargetQuery query, Reply reply) {
        CountedRead read = admission.admitRead(namespace);
        try {
            Duration age = registry.freshness().age();
            ByteBuffer json =
                    lists.of(namespace, registry.of(namespace).barrier().readNow(), query, read::chargeNodes);
            read.reserveReply(json.remaining());
            reply.targets(json, age, read::close);
        } catch (RuntimeException | Error e) {
            read.close();
            throw e;
        }
    }

    private void refuse(CallIdentity caller, RefusedException refusal, Reply reply) {
        refusalObserver.refused(caller, MethodPermissions.TARGETS, refusal);
        NamespaceName namespace = caller.namespace();
        throttle.throttle(
                namespace == null ? "" : namespace,
                () -> reply.refuse(
                        refusal.refusal().code().httpStatus(),
                        refusal.refusal() + ": " + refusal.getMessage(),
                        refusal.retryAfter()));
    }
}

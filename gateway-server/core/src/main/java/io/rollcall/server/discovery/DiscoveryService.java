package io.rollcall.server.discovery;

import io.rollcall.adminui.DiscoveryBackend;
import io.rollcall.server.access.MethodPermissions;
import io.rollcall.server.admission.AdmissionInterceptor;
import io.rollcall.server.admission.CountedRead;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusalThrottle;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.identity.Authentication;
import io.rollcall.server.identity.Authenticator;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.identity.Connection;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.Registry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the nodes of the caller's namespace as targets for Prometheus. A request passes the same checks as a gRPC call:
 *
 * <pre>
 *   the web server's thread                                  a builder's thread
 *   certificate ▶ token ▶ permission ▶ all nodes known? ──▶ quotas ▶ {@link TargetLists}
 *        └──────────┴──────────┴──────────────┴────────────────┴──── refused: audited, paced, an HTTP status
 * </pre>
 *
 * Prometheus takes an empty list for the truth, and keeps its targets after an error. So a gateway that may not know all
 * nodes refuses.
 *
 * <p>Thread-safe. The web server has many threads, and a list of many nodes takes up to 100 MB while it is built, so a few
 * other threads build the lists. They check the quotas, too: a list is charged when it is built, so the later ones of many
 * requests that come at once are refused instead of occupying those threads.
 */
public final class DiscoveryService implements DiscoveryBackend<Connection> {
    private static final Duration RETRY_WHEN_NOT_READY = Duration.ofSeconds(5);

    private final Authenticator authenticator;
    private final MethodPermissions permissions;
    private final AdmissionInterceptor admission;
    private final Registry registry;
    private final Executor builders;
    private final Predicate<NamespaceName> allNodesKnown;
    private final RefusalThrottle throttle;
    private final Refusals refusals;
    private final TargetLists lists = new TargetLists();

    /** Is notified of each refusal; returns at once. */
    @FunctionalInterface
    public interface Refusals {
        /** @param caller only its address is known if it has no valid certificate */
        void refused(CallIdentity caller, String method, RefusedException why);
    }

    /**
     * @param builders few threads, which build the lists
     * @param allNodesKnown whether the registry has all nodes of a namespace, and can store that one of them has gone
     */
    public DiscoveryService(
            Authenticator authenticator,
            MethodPermissions permissions,
            AdmissionInterceptor admission,
            Registry registry,
            Executor builders,
            Predicate<NamespaceName> allNodesKnown,
            RefusalThrottle throttle,
            Refusals refusals) {
        this.authenticator = authenticator;
        this.permissions = permissions;
        this.admission = admission;
        this.registry = registry;
        this.builders = builders;
        this.allNodesKnown = allNodesKnown;
        this.throttle = throttle;
        this.refusals = refusals;
    }

    @Override
    public void targets(Request request, @Nullable Connection client, Reply reply) {
        try {
            Authentication caller = authenticate(request, client);
            permissions.requireMayCall(MethodPermissions.TARGETS, caller.caller());
            NamespaceName namespace = caller.caller().namespace();
            if (!allNodesKnown.test(namespace)) {
                throw Refusal.NOT_READY
                        .because("the gateway may not know all nodes now; keep the targets you have")
                        .retryAfter(RETRY_WHEN_NOT_READY);
            }
            TargetQuery query = TargetQuery.of(request.parameters());
            builders.execute(() -> answer(caller.identity(), namespace, query, reply));
        } catch (RefusedException e) {
            CallIdentity caller =
                    client == null ? CallIdentity.unknown(CallIdentity.address(request.address())) : client.identity();
            refuse(caller, e, reply);
        }
    }

    private Authentication authenticate(Request request, @Nullable Connection client) {
        Authentication identified = authenticator.identify(client);
        return authenticator.needsToken(identified, permissions.credentials(MethodPermissions.TARGETS))
                ? authenticator.authenticate(identified, request.authorization())
                : identified;
    }

    /** Always answers: nobody else would, on this thread. */
    private void answer(CallIdentity caller, NamespaceName namespace, TargetQuery query, Reply reply) {
        try {
            list(namespace, query, reply);
        } catch (RefusedException e) {
            refuse(caller, e, reply);
        } catch (RuntimeException | Error e) {
            reply.failed(e);
        }
    }

    private void list(NamespaceName namespace, TargetQuery query, Reply reply) {
        CountedRead read = admission.admitRead(namespace);
        try {
            ByteBuffer json = lists.of(namespace, registry.of(namespace).state(), query, read::lookedAt);
            read.reply(json.remaining());
            reply.targets(json, read::close);
        } catch (RuntimeException | Error e) {
            read.close();
            throw e;
        }
    }

    private void refuse(CallIdentity caller, RefusedException why, Reply reply) {
        refusals.refused(caller, MethodPermissions.TARGETS, why);
        NamespaceName namespace = caller.namespace();
        throttle.pace(
                namespace == null ? "" : namespace,
                () -> reply.refuse(
                        why.refusal().code().httpStatus(), why.refusal() + ": " + why.getMessage(), why.retryAfter()));
    }
}

package io.rollcall.server.api;

import static io.rollcall.server.api.Interceptors.Scope.FORWARDED_ACTIONS;
import static io.rollcall.server.api.Interceptors.Scope.FORWARDED_WRITES;
import static io.rollcall.server.api.Interceptors.Scope.GATEWAY_SERVICE;
import static io.rollcall.server.api.Interceptors.Scope.NODE_PORT;
import static io.rollcall.server.api.Interceptors.Scope.PEER_PORT;
import static io.rollcall.server.api.Interceptors.Scope.STANDARD_SERVICES;

import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.rollcall.server.access.AccessPart;
import io.rollcall.server.access.admission.AdmissionInterceptor;
import io.rollcall.server.access.admission.MethodTraffic;
import io.rollcall.server.access.admission.StandardServicesInterceptor;
import io.rollcall.server.access.grpc.ConnectionIdentifier;
import io.rollcall.server.access.grpc.IdentityInterceptor;
import io.rollcall.server.access.permissions.AccessInterceptor;
import io.rollcall.server.access.permissions.MethodPermissions;
import io.rollcall.server.access.permissions.SubjectInterceptor;
import io.rollcall.server.base.error.RefusalInterceptor;
import io.rollcall.server.base.error.RefusalListener;
import io.rollcall.server.base.error.RefusalThrottle;
import io.rollcall.server.base.error.ReplyBudget;
import io.rollcall.server.cluster.forward.ForwardedCallerInterceptor;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.cluster.forward.OwnerRevisionInterceptor;
import io.rollcall.server.cluster.forward.ServedNamespaceInterceptor;
import io.rollcall.server.registry.Registry;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/** The order in which calls pass through the gRPC interceptors, on the node port and on the peer port. */
public final class Interceptors {
    /**
     * The set of calls that an interceptor applies to: either all calls on a port, or the calls to one service. A
     * port's interceptors run first, before the request is parsed. A service's interceptors run afterward.
     */
    enum Scope {
        /** Every call on the node port. */
        NODE_PORT,
        /** Calls to {@code GatewayService} on the node port. */
        GATEWAY_SERVICE,
        /** Calls to gRPC's health and reflection services on the node port. */
        STANDARD_SERVICES,
        /** Every call on the peer port. */
        PEER_PORT,
        /** Writes that another gateway forwards to the peer port. */
        FORWARDED_WRITES,
        /** Console actions that another gateway forwards to the peer port. */
        FORWARDED_ACTIONS
    }

    private record Step(ServerInterceptor interceptor, List<Scope> scopes) {}

    private final List<Step> outermostFirst = new ArrayList<>();

    /**
     * Assembles the interceptors of both ports.
     *
     * @param refusals the interceptor that handles refused calls on the node port. It converts each refusal to a gRPC
     *     error, throttles these errors, and audits them.
     */
    Interceptors(
            RefusalInterceptor refusals,
            AccessPart access,
            ConnectionIdentifier connections,
            MethodPermissions permissions,
            AdmissionInterceptor admission,
            Forwarding forwarding,
            Registry registry) {
        add(refusals, NODE_PORT);
        // Refusals on the peer port are neither throttled nor audited here. The gateway that forwarded the call does
        // both when it returns the error to the original caller.
        add(
                new RefusalInterceptor(
                        new SecureRandom(), RefusalThrottle.none(), RefusalListener.NOOP, ReplyBudget.UNLIMITED),
                PEER_PORT);
        add(new IdentityInterceptor(access.authenticator(), permissions::credentials), NODE_PORT);
        forwarding.authenticatePeers().ifPresent(step -> add(step, PEER_PORT));
        add(new ForwardedCallerInterceptor(access.policies()::isBlocked), FORWARDED_WRITES);
        add(new ServedNamespaceInterceptor(registry), FORWARDED_WRITES);
        add(new AccessInterceptor(permissions), NODE_PORT, FORWARDED_WRITES);
        add(admission, NODE_PORT, FORWARDED_WRITES);
        add(new StandardServicesInterceptor(), STANDARD_SERVICES);
        add(new SubjectInterceptor(permissions), GATEWAY_SERVICE, FORWARDED_WRITES);
        forwarding.awaitOwner(connections::requireStillValid).ifPresent(step -> add(step, GATEWAY_SERVICE));
        forwarding.forwardWrites(new MethodTraffic()::isWrite).ifPresent(step -> add(step, GATEWAY_SERVICE));
        add(new OwnerRevisionInterceptor(registry), FORWARDED_WRITES, FORWARDED_ACTIONS);
    }

    private void add(ServerInterceptor interceptor, Scope... scopes) {
        outermostFirst.add(new Step(interceptor, List.of(scopes)));
    }

    /** Returns the interceptors for every call on the peer port, outermost first. */
    public List<ServerInterceptor> ofPeerPort() {
        return of(PEER_PORT);
    }

    /** Adds the interceptors to the service that executes the console actions that other gateways forward. */
    public ServerServiceDefinition applyToActions(ServerServiceDefinition service) {
        return apply(FORWARDED_ACTIONS, service);
    }

    /** Returns the service with the interceptors of the given scope in front of it. */
    ServerServiceDefinition apply(Scope scope, ServerServiceDefinition service) {
        return ServerInterceptors.interceptForward(service, of(scope));
    }

    List<ServerInterceptor> of(Scope scope) {
        return outermostFirst.stream()
                .filter(step -> step.scopes.contains(scope))
                .map(Step::interceptor)
                .toList();
    }
}

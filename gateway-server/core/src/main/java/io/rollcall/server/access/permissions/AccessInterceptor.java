package io.rollcall.server.access.permissions;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.server.access.grpc.CurrentCall;

/**
 * Refuses a call if this kind of caller (node, operator or reader) may not call the method. This check happens before
 * the request is read. {@link SubjectInterceptor} later checks that the caller may act on the node that each request
 * names.
 *
 * <p>This interceptor must run after the {@link io.rollcall.server.access.grpc.IdentityInterceptor}, which identifies
 * the caller.
 */
public record AccessInterceptor(MethodPermissions permissions) implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        PermissionCheck.requireMayCall(
                permissions.of(call.getMethodDescriptor()),
                CurrentCall.caller(),
                call.getMethodDescriptor().getBareMethodName());
        return next.startCall(call, headers);
    }
}

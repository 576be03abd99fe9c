package io.rollcall.server.access.permissions;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.identity.Caller;

/**
 * Refuses a request if the caller may not act on the node that the request names. Every message of a call is checked,
 * including stream messages. This interceptor must be the last one before the service, because earlier interceptors
 * receive requests as raw bytes and cannot read their fields.
 */
public record SubjectInterceptor(MethodPermissions permissions) implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodPermissions.Rule rule = permissions.rule(call.getMethodDescriptor());
        ServerCall.Listener<Q> service = next.startCall(call, headers);
        MethodPermissions.Subject subject = rule.subject();
        if (subject == null) {
            return service;
        }
        Caller caller = CurrentCall.caller();
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q message) {
                int node = (Integer) ((Message) message).getField(subject.field());
                PermissionCheck.requireMayActOn(rule.permission(), caller, subject.name(), node);
                service.onMessage(message);
            }

            @Override
            public void onHalfClose() {
                service.onHalfClose();
            }

            @Override
            public void onReady() {
                service.onReady();
            }

            @Override
            public void onCancel() {
                service.onCancel();
            }

            @Override
            public void onComplete() {
                service.onComplete();
            }
        };
    }
}

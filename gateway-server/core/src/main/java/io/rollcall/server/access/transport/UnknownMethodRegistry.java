package io.rollcall.server.access.transport;

import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerMethodDefinition;
import io.rollcall.server.base.error.Refusal;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Provides a handler for calls to unknown methods, so that these calls pass through the interceptors and are refused,
 * counted and audited like any other invalid call. Without a handler, gRPC would reject them before the interceptors
 * run.
 */
final class UnknownMethodRegistry extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String fullName, @Nullable String authority) {
        MethodDescriptor<InputStream, InputStream> method = MethodDescriptor.newBuilder(
                        DeferredParsing.BYTES, DeferredParsing.BYTES)
                .setType(MethodType.UNKNOWN)
                .setFullMethodName(fullName)
                .build();
        return ServerMethodDefinition.create(method, (_, _) -> {
            throw Refusal.METHOD_UNKNOWN.because("this gateway has no such method");
        });
    }
}

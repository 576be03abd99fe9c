package io.rollcall.server.api;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.rollcall.server.access.permissions.MethodPermissions;

/**
 * Exposes the gateway service under its unqualified name, {@code GatewayService}. Legacy clients call this name because
 * their proto file declares no package. The eight legacy methods are available under both the unqualified and the fully
 * qualified name, with the same handlers and wire format. Newer methods are available only under the fully qualified
 * name.
 */
public final class LegacyServiceName {
    private LegacyServiceName() {}

    /**
     * Returns a service definition that exposes the legacy methods under the service name without a package.
     *
     * @param gateway the definition of the gateway service, with its fully qualified name
     * @throws IllegalArgumentException if {@code gateway} lacks one of the eight legacy methods
     */
    public static ServerServiceDefinition of(ServerServiceDefinition gateway) {
        ServerServiceDefinition.Builder unqualified = ServerServiceDefinition.builder(MethodPermissions.BARE_SERVICE);
        String fullName = gateway.getServiceDescriptor().getName();
        for (String name : MethodPermissions.BARE_METHODS) {
            ServerMethodDefinition<?, ?> method =
                    gateway.getMethod(MethodDescriptor.generateFullMethodName(fullName, name));
            if (method == null) {
                throw new IllegalArgumentException(fullName + " has no method " + name);
            }
            unqualified.addMethod(renamed(method, name));
        }
        return unqualified.build();
    }

    private static <Q, R> ServerMethodDefinition<Q, R> renamed(ServerMethodDefinition<Q, R> method, String name) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor().toBuilder()
                .setFullMethodName(MethodDescriptor.generateFullMethodName(MethodPermissions.BARE_SERVICE, name))
                .build();
        return ServerMethodDefinition.create(descriptor, method.getServerCallHandler());
    }
}

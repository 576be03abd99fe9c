package io.rollcall.systemtests.harness;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.envoyproxy.envoy.service.discovery.v3.AdsProto;
import io.grpc.Channel;
import io.grpc.health.v1.HealthProto;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionProto;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.permissions.MethodPermissions;
import io.rollcall.v1.GatewayProto;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Uses gRPC reflection to list every method that a running gateway serves, and builds requests for these methods. New
 * methods of a known service are included automatically. If the gateway serves a service that is missing from
 * {@link #KNOWN}, the calling test fails.
 */
public final class ServedMethods {
    private static final List<FileDescriptor> KNOWN = List.of(
            GatewayProto.getDescriptor(),
            HealthProto.getDescriptor(),
            ServerReflectionProto.getDescriptor(),
            AdsProto.getDescriptor());
    private static final long TIMEOUT_SECONDS = 20;

    private ServedMethods() {}

    /**
     * A gRPC method, together with the full name that clients use to call it.
     *
     * @param fullName the name in the form {@code service/method}
     */
    public record ServedMethod(String fullName, MethodDescriptor descriptor) {
        public boolean isStream() {
            return descriptor.isServerStreaming();
        }

        /** Returns a request with no fields set. */
        public Message emptyRequest() {
            return DynamicMessage.getDefaultInstance(descriptor.getInputType());
        }

        /**
         * Returns a request with every scalar field set. Each integer field is set to {@code node}, so that any node ID
         * in the request refers to that node.
         */
        public Message fullRequest(int node) {
            DynamicMessage.Builder request = DynamicMessage.newBuilder(descriptor.getInputType());
            for (FieldDescriptor field : descriptor.getInputType().getFields()) {
                if (field.isRepeated() || field.getContainingOneof() != null && !field.hasPresence()) {
                    continue;
                }
                switch (field.getJavaType()) {
                    case INT -> request.setField(field, node);
                    case LONG -> request.setField(field, (long) node);
                    case BOOLEAN -> request.setField(field, true);
                    case STRING -> request.setField(field, field.getName().contains("token") ? "" : "10.9.9.9");
                    default -> {}
                }
            }
            return request.build();
        }

        @Override
        public String toString() {
            return fullName;
        }
    }

    /** Returns all methods that the gateway serves. The channel's credentials must permit gRPC reflection. */
    public static List<ServedMethod> of(Channel channel) throws Exception {
        List<ServedMethod> methods = new ArrayList<>();
        for (ServiceResponse service : services(channel)) {
            for (MethodDescriptor method : descriptor(service.getName()).getMethods()) {
                methods.add(new ServedMethod(service.getName() + "/" + method.getName(), method));
            }
        }
        // Put Rollcall's own methods before those of the standard gRPC and xDS services.
        methods.sort(Comparator.comparing(method -> !method.fullName().startsWith("rollcall.")));
        // Legacy clients call some methods through a service name that has no package prefix. That name has no protobuf
        // descriptor, so gRPC reflection does not list it. Add those methods here.
        for (MethodDescriptor method : descriptor("rollcall.v1.GatewayService").getMethods()) {
            if (MethodPermissions.BARE_METHODS.contains(method.getName())) {
                methods.add(new ServedMethod(MethodPermissions.BARE_SERVICE + "/" + method.getName(), method));
            }
        }
        return methods;
    }

    private static ServiceDescriptor descriptor(String service) {
        return KNOWN.stream()
                .flatMap(file -> file.getServices().stream())
                .filter(found -> found.getFullName().equals(service))
                .findFirst()
                .orElseThrow(() -> new AssertionError(
                        "the gateway serves " + service + "; add its descriptor to ServedMethods.KNOWN"));
    }

    private static List<ServiceResponse> services(Channel channel) throws Exception {
        CompletableFuture<List<ServiceResponse>> result = new CompletableFuture<>();
        StreamObserver<ServerReflectionRequest> requests = ServerReflectionGrpc.newStub(channel)
                .serverReflectionInfo(new StreamObserver<>() {
                    @Override
                    public void onNext(ServerReflectionResponse response) {
                        result.complete(response.getListServicesResponse().getServiceList());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        result.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        result.cancel(false);
                    }
                });
        requests.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
        List<ServiceResponse> services = result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        requests.onCompleted();
        return services;
    }
}

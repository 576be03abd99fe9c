package io.rollcall.mesh;

import io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.identity.grpc.CurrentCall;
import io.rollcall.server.mesh.MeshContext;
import io.rollcall.server.mesh.MeshFace;
import io.rollcall.server.mesh.MeshStatus;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.grpc.EncodedReplies;
import io.rollcall.server.registry.grpc.EncodedReply;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves aggregated xDS, version 3, state of the world: each caller is shown its own namespace. Incremental xDS is not
 * served. Thread-safe; the caller comes from the current gRPC context.
 */
final class AdsFace implements MeshFace {
    private final MeshContext gateway;
    private final Map<NamespaceName, MeshNamespace> namespaces = new ConcurrentHashMap<>();

    AdsFace(MeshContext gateway) {
        this.gateway = gateway;
    }

    @Override
    public List<ServerServiceDefinition> services() {
        return List.of(EncodedReplies.only(AggregatedDiscoveryServiceGrpc.getServiceDescriptor())
                .bidiStream(AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(), this::open)
                .build());
    }

    private StreamObserver<DiscoveryRequest> open(StreamObserver<EncodedReply> reply) {
        NamespaceName namespace = CurrentCall.caller().namespace();
        return AdsStream.open(
                gateway, namespaces.computeIfAbsent(namespace, name -> new MeshNamespace(name, gateway)), reply);
    }

    @Override
    public MeshStatus status(NamespaceName namespace) {
        MeshNamespace known = namespaces.get(namespace);
        return known == null ? MeshStatus.NOTHING : known.status();
    }
}

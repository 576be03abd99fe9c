package io.rollcall.xds;

import static io.grpc.stub.ServerCalls.asyncBidiStreamingCall;

import io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.api.registry.EncodedReplies;
import io.rollcall.server.api.registry.EncodedReply;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.api.xds.XdsContext;
import io.rollcall.server.api.xds.XdsStatus;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;

/**
 * Implements the xDS v3 Aggregated Discovery Service (ADS) in its state-of-the-world variant. Incremental xDS is not
 * supported. The caller's authenticated identity determines the namespace, and the caller receives only that
 * namespace's nodes. This class is thread-safe.
 */
record AdsApi(XdsContext context) implements XdsApi {

    @Override
    public List<ServerServiceDefinition> services() {
        return List.of(new EncodedReplies(AggregatedDiscoveryServiceGrpc.getServiceDescriptor())
                .encoded(
                        AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(),
                        asyncBidiStreamingCall(this::open))
                .build());
    }

    private StreamObserver<DiscoveryRequest> open(StreamObserver<EncodedReply> reply) {
        return AdsStream.open(context, stateOf(CurrentCall.caller().namespace()), reply);
    }

    @Override
    public XdsStatus status(NamespaceName namespace) {
        return stateOf(namespace).status();
    }

    private XdsNamespace stateOf(NamespaceName namespace) {
        return context.runtimes().apply(namespace).get(XdsNamespace.class, () -> new XdsNamespace(namespace, context));
    }
}

package io.rollcall.xds;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.envoyproxy.envoy.config.core.v3.HealthStatus;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.envoyproxy.envoy.config.listener.v3.Listener;
import io.envoyproxy.envoy.config.route.v3.RouteConfiguration;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.rollcall.xds.AdsSession.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Parses responses from their serialized bytes, as a client does. */
final class SentResources {
    private SentResources() {}

    static DiscoveryResponse read(Response response) {
        try {
            return DiscoveryResponse.parseFrom(response.encoded().readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static <M extends Message> M unpack(Any resource, Class<M> type) {
        try {
            return resource.unpack(type);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Returns the resources by name. Endpoints are formatted as {@code 10.0.0.1:5000}, with a leading minus sign if
     * they are draining.
     */
    static Map<String, Object> contents(DiscoveryResponse response) {
        Map<String, Object> contents = new TreeMap<>();
        for (Any resource : response.getResourcesList()) {
            if (resource.is(ClusterLoadAssignment.class)) {
                ClusterLoadAssignment assignment = unpack(resource, ClusterLoadAssignment.class);
                contents.put(assignment.getClusterName(), addresses(assignment));
            } else if (resource.is(Cluster.class)) {
                contents.put(unpack(resource, Cluster.class).getName(), "cluster");
            } else if (resource.is(Listener.class)) {
                contents.put(unpack(resource, Listener.class).getName(), "listener");
            } else {
                contents.put(unpack(resource, RouteConfiguration.class).getName(), "routes");
            }
        }
        return contents;
    }

    static List<String> addresses(ClusterLoadAssignment assignment) {
        return assignment.getEndpointsList().stream()
                .flatMap(zone -> zone.getLbEndpointsList().stream())
                .map(endpoint -> {
                    var address = endpoint.getEndpoint().getAddress().getSocketAddress();
                    boolean isDraining = endpoint.getHealthStatus() == HealthStatus.DRAINING;
                    return (isDraining ? "-" : "") + address.getAddress() + ":" + address.getPortValue();
                })
                .sorted()
                .toList();
    }
}

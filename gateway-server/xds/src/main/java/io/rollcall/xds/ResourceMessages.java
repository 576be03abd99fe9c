package io.rollcall.xds;

import com.google.protobuf.Any;
import com.google.protobuf.UInt32Value;
import io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.envoyproxy.envoy.config.core.v3.Address;
import io.envoyproxy.envoy.config.core.v3.AggregatedConfigSource;
import io.envoyproxy.envoy.config.core.v3.ApiVersion;
import io.envoyproxy.envoy.config.core.v3.ConfigSource;
import io.envoyproxy.envoy.config.core.v3.HealthStatus;
import io.envoyproxy.envoy.config.core.v3.Locality;
import io.envoyproxy.envoy.config.core.v3.SocketAddress;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.envoyproxy.envoy.config.endpoint.v3.Endpoint;
import io.envoyproxy.envoy.config.endpoint.v3.LbEndpoint;
import io.envoyproxy.envoy.config.endpoint.v3.LocalityLbEndpoints;
import io.envoyproxy.envoy.config.listener.v3.ApiListener;
import io.envoyproxy.envoy.config.listener.v3.Listener;
import io.envoyproxy.envoy.config.route.v3.Route;
import io.envoyproxy.envoy.config.route.v3.RouteAction;
import io.envoyproxy.envoy.config.route.v3.RouteConfiguration;
import io.envoyproxy.envoy.config.route.v3.RouteMatch;
import io.envoyproxy.envoy.config.route.v3.VirtualHost;
import io.envoyproxy.envoy.extensions.filters.http.router.v3.Router;
import io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager;
import io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.HttpFilter;
import io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.Rds;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds the four xDS resources of a service: Listener, RouteConfiguration, Cluster and ClusterLoadAssignment. Each
 * refers to the next by the service name, and all are delivered on the same ADS stream.
 */
final class ResourceMessages {
    private static final ConfigSource ADS_CONFIG_SOURCE = ConfigSource.newBuilder()
            .setAds(AggregatedConfigSource.getDefaultInstance())
            .setResourceApiVersion(ApiVersion.V3)
            .build();
    private static final HttpFilter ROUTER = HttpFilter.newBuilder()
            .setName("envoy.filters.http.router")
            .setTypedConfig(Any.pack(Router.getDefaultInstance()))
            .build();
    private static final UInt32Value ONE = UInt32Value.of(1);

    private ResourceMessages() {}

    static Listener listener(String service) {
        HttpConnectionManager manager = HttpConnectionManager.newBuilder()
                .setRds(Rds.newBuilder().setRouteConfigName(service).setConfigSource(ADS_CONFIG_SOURCE))
                .addHttpFilters(ROUTER)
                .build();
        return Listener.newBuilder()
                .setName(service)
                .setApiListener(ApiListener.newBuilder().setApiListener(Any.pack(manager)))
                .build();
    }

    static RouteConfiguration routes(String service) {
        return RouteConfiguration.newBuilder()
                .setName(service)
                .addVirtualHosts(VirtualHost.newBuilder()
                        .setName(service)
                        .addDomains("*")
                        .addRoutes(Route.newBuilder()
                                .setMatch(RouteMatch.newBuilder().setPrefix(""))
                                .setRoute(RouteAction.newBuilder().setCluster(service))))
                .build();
    }

    static Cluster cluster(String service) {
        return Cluster.newBuilder()
                .setName(service)
                .setType(Cluster.DiscoveryType.EDS)
                .setEdsClusterConfig(Cluster.EdsClusterConfig.newBuilder()
                        .setEdsConfig(ADS_CONFIG_SOURCE)
                        .setServiceName(service))
                .setLbPolicy(Cluster.LbPolicy.ROUND_ROBIN)
                .build();
    }

    /**
     * Groups the endpoints into one locality per zone, all with priority 0. A locality's weight is its number of
     * healthy nodes, so that every healthy node receives the same fraction of the calls regardless of the node's zone.
     */
    static ClusterLoadAssignment endpoints(String service, List<Endpoints.Endpoint> endpoints) {
        Map<String, LocalityLbEndpoints.Builder> zones = new TreeMap<>();
        for (Endpoints.Endpoint endpoint : endpoints) {
            LocalityLbEndpoints.Builder zone = zones.computeIfAbsent(
                    endpoint.zone(),
                    name -> LocalityLbEndpoints.newBuilder()
                            .setLocality(Locality.newBuilder().setZone(name)));
            zone.addLbEndpoints(endpoint(endpoint));
            if (endpoint.isHealthy()) {
                zone.setLoadBalancingWeight(
                        UInt32Value.of(zone.getLoadBalancingWeight().getValue() + 1));
            }
        }
        ClusterLoadAssignment.Builder assignment =
                ClusterLoadAssignment.newBuilder().setClusterName(service);
        zones.values()
                .forEach(zone -> assignment.addEndpoints(
                        zone.hasLoadBalancingWeight() ? zone : zone.setLoadBalancingWeight(ONE)));
        return assignment.build();
    }

    private static LbEndpoint endpoint(Endpoints.Endpoint endpoint) {
        return LbEndpoint.newBuilder()
                .setEndpoint(Endpoint.newBuilder()
                        .setAddress(Address.newBuilder()
                                .setSocketAddress(SocketAddress.newBuilder()
                                        .setAddress(endpoint.host())
                                        .setPortValue(endpoint.port()))))
                .setHealthStatus(endpoint.isHealthy() ? HealthStatus.HEALTHY : HealthStatus.DRAINING)
                .setLoadBalancingWeight(ONE)
                .build();
    }
}

#!/usr/bin/env bash
# This script tests how a channel in io.grpc:grpc-xds 1.83.1 reacts when the xDS control plane takes a node out of
# service, either by sending an empty endpoint list (EDS resource) or by marking the node UNHEALTHY.
#
# Expected: the node receives no new calls. New calls go to other endpoints or fail.
# Observed: if the node was the last endpoint, only new channels avoid the node. A channel that is already connected
# keeps its connection, and continues to send every call to the node.
# Workaround: make the node refuse calls or close its connections once it is out of service.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars io.grpc:grpc-xds:1.83.1 io.grpc:grpc-services:1.83.1 io.grpc:grpc-netty-shaded:1.83.1 \
  io.envoyproxy.controlplane:server:1.0.49 org.slf4j:slf4j-nop:2.0.17

cat >Seen.java <<'END'
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import io.envoyproxy.controlplane.cache.v3.SimpleCache;
import io.envoyproxy.controlplane.cache.v3.Snapshot;
import io.envoyproxy.controlplane.server.V3DiscoveryServer;
import io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.envoyproxy.envoy.config.listener.v3.Listener;
import io.envoyproxy.envoy.extensions.filters.http.router.v3.Router;
import io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

public class Seen {
    private static final JsonFormat.Parser JSON = JsonFormat.parser().usingTypeRegistry(TypeRegistry.newBuilder()
            .add(List.of(HttpConnectionManager.getDescriptor(), Router.getDescriptor()))
            .build());
    private static final SimpleCache<String> CONTROL_PLANE = new SimpleCache<>(node -> "every client");
    private static int version;

    public static void main(String[] args) throws Exception {
        int node = serve(new HealthStatusManager().getHealthService());
        int controlPlane = serve(new V3DiscoveryServer(CONTROL_PLANE).getAggregatedDiscoveryServiceImpl());
        System.setProperty("io.grpc.xds.bootstrapConfig", """
                {"node": {"id": "client"}, "xds_servers": [{"server_uri": "127.0.0.1:%d",
                  "channel_creds": [{"type": "insecure"}], "server_features": ["xds_v3"]}]}""".formatted(controlPlane));
        for (String out : new String[] {"", endpoint(node, "UNHEALTHY")}) {
            publish(endpoint(node, "HEALTHY"));
            Channel old = channelOnceAnswered("SERVING");
            publish(out);
            channelOnceAnswered("UNAVAILABLE");
            Thread.sleep(3000);
            System.out.printf("%s: %s for a new channel, %s for the old one%n",
                    out.isEmpty() ? "empty" : "unhealthy", call(channel()), call(old));
        }
        System.exit(0);
    }

    /** Opens new channels until a call returns the given status, which shows that the xDS update has arrived. */
    private static Channel channelOnceAnswered(String answer) throws InterruptedException {
        Channel channel = channel();
        for (int i = 0; i < 100 && !call(channel).equals(answer); i++) {
            Thread.sleep(100);
            channel = channel();
        }
        return channel;
    }

    private static int serve(BindableService service) throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(service)
                .build();
        return server.start().getPort();
    }

    private static Channel channel() {
        return Grpc.newChannelBuilder("xds:///nodes", InsecureChannelCredentials.create()).build();
    }

    private static String call(Channel channel) {
        try {
            return HealthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .check(HealthCheckRequest.getDefaultInstance())
                    .getStatus()
                    .name();
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode().name();
        }
    }

    private static String endpoint(int port, String health) {
        return """
                {"locality": {}, "loadBalancingWeight": 1, "lbEndpoints": [{"healthStatus": "%s", "endpoint":
                  {"address": {"socketAddress": {"address": "127.0.0.1", "portValue": %d}}}}]}""".formatted(health, port);
    }

    private static void publish(String endpoints) throws Exception {
        Listener.Builder listener = Listener.newBuilder();
        JSON.merge("""
                {"name": "nodes", "apiListener": {"apiListener": {
                  "@type": "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
                  "routeConfig": {"virtualHosts": [{"name": "nodes", "domains": ["*"],
                    "routes": [{"match": {"prefix": ""}, "route": {"cluster": "nodes"}}]}]},
                  "httpFilters": [{"name": "router", "typedConfig":
                    {"@type": "type.googleapis.com/envoy.extensions.filters.http.router.v3.Router"}}]}}}""", listener);
        Cluster.Builder cluster = Cluster.newBuilder();
        JSON.merge("""
                {"name": "nodes", "type": "EDS", "edsClusterConfig": {"edsConfig": {"ads": {}}}}""", cluster);
        ClusterLoadAssignment.Builder assignment = ClusterLoadAssignment.newBuilder();
        JSON.merge("{\"clusterName\": \"nodes\", \"endpoints\": [" + endpoints + "]}", assignment);
        CONTROL_PLANE.setSnapshot("every client", Snapshot.create(List.of(cluster.build()), List.of(assignment.build()),
                List.of(listener.build()), List.of(), List.of(), Integer.toString(++version)));
    }
}
END
expect "$(java -cp 'lib/*' Seen.java 2>java.log)" <<'END'
empty: UNAVAILABLE for a new channel, SERVING for the old one
unhealthy: UNAVAILABLE for a new channel, SERVING for the old one
END

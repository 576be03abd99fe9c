#!/usr/bin/env bash
# This script tests ServiceInstanceBuilder.enabled(false) in org.apache.curator:curator-x-discovery 5.9.0. It registers
# a service instance as disabled, which should keep clients from calling that instance.
#
# Expected: a ServiceProvider skips the instance, as documented, and queryForInstance reports it as disabled.
# Observed: the default serializer writes an old format that has no "enabled" field, and an entry without the field is
# read as enabled. The provider returns the instance. An update that disables a running instance has no effect either.
# Workaround: register through a ServiceDiscovery built with serializer(new JsonInstanceSerializer<>(type, false)).
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars org.apache.curator:curator-x-discovery:5.9.0 org.apache.curator:curator-test:5.9.0 org.slf4j:slf4j-nop:1.7.36

cat >Seen.java <<'END'
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.curator.x.discovery.ServiceProvider;
import org.apache.curator.x.discovery.details.JsonInstanceSerializer;

public class Seen {
    public static void main(String[] args) throws Exception {
        Map<String, Object> loopback = Map.of("clientPortAddress", "127.0.0.1");
        InstanceSpec spec = new InstanceSpec(null, -1, -1, -1, true, -1, -1, -1, loopback);
        try (TestingServer server = new TestingServer(spec, true);
                CuratorFramework client =
                        CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(100))) {
            client.start();
            tell("by default", client, ServiceDiscoveryBuilder.builder(Void.class).basePath("/default"));
            tell("new format", client, ServiceDiscoveryBuilder.builder(Void.class)
                    .basePath("/new")
                    .serializer(new JsonInstanceSerializer<>(Void.class, false)));
        }
    }

    private static void tell(String form, CuratorFramework client, ServiceDiscoveryBuilder<Void> builder) throws Exception {
        try (ServiceDiscovery<Void> discovery = builder.client(client).build()) {
            discovery.start();
            discovery.registerService(ServiceInstance.<Void>builder()
                    .name("raft").id("node-1").address("127.0.0.1").port(8081).enabled(false).build());
            try (ServiceProvider<Void> provider = discovery.serviceProviderBuilder().serviceName("raft").build()) {
                provider.start();
                System.out.printf("%s: read as enabled: %s, returned by the provider: %s%n", form,
                        discovery.queryForInstance("raft", "node-1").isEnabled(), provider.getInstance() != null);
            }
        }
    }
}
END
expect "$(java -cp 'lib/*' Seen.java)" <<'END'
by default: read as enabled: true, returned by the provider: true
new format: read as enabled: false, returned by the provider: false
END

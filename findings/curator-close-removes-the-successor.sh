#!/usr/bin/env bash
# This script tests ServiceDiscovery.close in org.apache.curator:curator-x-discovery 5.9.0. It simulates a rolling
# update: a node's new process registers under the same id as the old process, which then shuts down gracefully.
#
# Expected: when the old process closes, it removes only its own entry, as with ZooKeeper's ephemeral nodes.
# Observed: the new process replaces the old entry. When the old process closes, it deletes the entry by id, and so
# removes the new entry. The service disappears although the new process is running. The new process is not notified,
# and registers again only after it loses its ZooKeeper connection.
# Workaround: use a new id at each start, or close the old process's session without closing its ServiceDiscovery.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars org.apache.curator:curator-x-discovery:5.9.0 org.apache.curator:curator-test:5.9.0 org.slf4j:slf4j-nop:1.7.36

cat >Seen.java <<'END'
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;

public class Seen {
    private static TestingServer server;

    public static void main(String[] args) throws Exception {
        Map<String, Object> loopback = Map.of("clientPortAddress", "127.0.0.1");
        server = new TestingServer(new InstanceSpec(null, -1, -1, -1, true, -1, -1, -1, loopback), true);
        for (boolean inOrder : new boolean[] {true, false}) {
            CuratorFramework oldSession = session();
            ServiceDiscovery<Void> old = register(oldSession, 8081);
            ServiceDiscovery<Void> successor = register(session(), 8082);
            System.out.println("both running: " + ports(successor));
            if (inOrder) {
                old.close();
            }
            oldSession.close();
            System.out.println("old process " + (inOrder ? "closed" : "closed only its session") + ": " + ports(successor));
            successor.close();
        }
        server.close();
        System.exit(0);
    }

    /** Returns a session that has already connected. A later CONNECTED event would make Curator register again. */
    private static CuratorFramework session() throws InterruptedException {
        CuratorFramework session = CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(100));
        CountDownLatch connected = new CountDownLatch(1);
        session.getConnectionStateListenable().addListener((client, state) -> connected.countDown());
        session.start();
        connected.await();
        return session;
    }

    private static ServiceDiscovery<Void> register(CuratorFramework session, int port) throws Exception {
        ServiceDiscovery<Void> discovery =
                ServiceDiscoveryBuilder.builder(Void.class).client(session).basePath("/nodes").build();
        discovery.start();
        discovery.registerService(ServiceInstance.<Void>builder()
                .name("raft").id("node-1").address("127.0.0.1").port(port).build());
        return discovery;
    }

    private static String ports(ServiceDiscovery<Void> discovery) throws Exception {
        return discovery.queryForInstances("raft").stream().map(ServiceInstance::getPort).toList().toString();
    }
}
END
expect "$(java -cp 'lib/*' Seen.java)" <<'END'
both running: [8082]
old process closed: []
both running: [8082]
old process closed only its session: [8082]
END

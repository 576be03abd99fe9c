package io.rollcall.systemtests.frameworks;

import com.hazelcast.config.Config;
import com.hazelcast.config.DiscoveryStrategyConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.logging.ConsoleHandler;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;

/** Runs Hazelcast members. A restarted member binds its previous port, as it would in production. */
final class HazelcastFramework implements Framework {
    static final String STRATEGY = "io.rollcall.hazelcast.RollcallDiscoveryStrategy";

    /** This logger bypasses the root logger, whose records other tests attribute to their gateways. */
    static final Logger LOG = Logger.getLogger("com.hazelcast");

    static {
        LOG.setLevel(Level.WARNING);
        LOG.setUseParentHandlers(false);
        LOG.addHandler(new ConsoleHandler());
    }

    @Override
    public Member start(int id, Map<String, String> settings, Path storage) throws IOException {
        Config config = config(settings);
        Path portFile = Files.createDirectories(storage).resolve("port");
        if (Files.exists(portFile)) {
            config.getNetworkConfig().setPort(Integer.parseInt(Files.readString(portFile)));
        }
        Instance member = new Instance(config);
        Files.writeString(portFile, Integer.toString(member.port()));
        return member;
    }

    static Config config(Map<String, String> settings) {
        Config config = configWithoutDiscovery().setProperty("hazelcast.discovery.enabled", "true");
        config.getNetworkConfig()
                .getJoin()
                .getDiscoveryConfig()
                .addDiscoveryStrategyConfig(new DiscoveryStrategyConfig(STRATEGY, new HashMap<>(settings)));
        return config;
    }

    static Config configWithoutDiscovery() {
        Config config = new Config()
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.local.localAddress", "127.0.0.1");
        config.getNetworkConfig().setPort(0);
        config.getMetricsConfig().setEnabled(false);
        return config;
    }

    record Instance(HazelcastInstance hazelcast) implements Member {
        /** Blocks until the member has started. */
        Instance(Config config) {
            this(Hazelcast.newHazelcastInstance(config));
        }

        ClusterServiceImpl cluster() {
            return ((HazelcastInstanceProxy) hazelcast).getOriginal().node.getClusterService();
        }

        int port() {
            return cluster().getThisAddress().getPort();
        }

        boolean isRunning() {
            return hazelcast.getLifecycleService().isRunning();
        }

        @Override
        public String clusterId() {
            return String.valueOf(cluster().getClusterId());
        }

        /** Writes each entry that is missing, so the result changes if a partition has been lost. */
        @Override
        public String data() {
            Map<Integer, UUID> map = hazelcast.getMap("random");
            return IntStream.range(0, 20)
                    .mapToObj(key -> map.computeIfAbsent(key, _ -> UUID.randomUUID()))
                    .toList()
                    .toString();
        }

        @Override
        public int memberCount() {
            return hazelcast.getCluster().getMembers().size();
        }

        @Override
        public boolean isLeader() {
            return hazelcast.getCluster().getMembers().iterator().next().localMember();
        }

        @Override
        public void serve() {
            hazelcast.getMap("work").set(UUID.randomUUID(), "done");
        }

        @Override
        public void close() {
            hazelcast.getLifecycleService().terminate();
        }
    }
}

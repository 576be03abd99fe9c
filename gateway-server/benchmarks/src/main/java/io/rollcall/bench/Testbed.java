package io.rollcall.bench;

import com.google.common.io.Closer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The environment of one benchmark.
 *
 * @param builds the gateway builds to measure: the build of this checkout, optionally followed by a build of another
 *     checkout for comparison (the baseline)
 * @param closer stops the servers and clients when the benchmark ends
 */
record Testbed(List<Build> builds, Path certs, Path scratch, Closer closer) {
    /** Starts a gateway that the caller must stop. Each build keeps its data directory between starts. */
    ServerProcess launch(Build build, List<String> options) throws IOException {
        return ServerProcess.gateway(build, certs, scratch.resolve(build.name()), options);
    }

    /** Starts a gateway of each build. Returns a list to which the caller may add other servers. */
    List<Target> startGateways(int nodes, List<String> options) throws IOException {
        List<Target> targets = new ArrayList<>();
        for (Build build : builds) {
            targets.add(connect(build.name(), launch(build, options), nodes));
        }
        return targets;
    }

    Target startCeiling(int nodes, int replyBytes) throws IOException {
        return connect(CeilingServer.NAME, ServerProcess.ceiling(certs, replyBytes), nodes);
    }

    /** Starts etcd if it is installed. */
    Optional<Target> startEtcd(int nodes) throws IOException {
        return Etcd.isInstalled()
                ? Optional.of(connect(Etcd.NAME, Etcd.start(certs, scratch), nodes))
                : Optional.empty();
    }

    /**
     * Connects {@code count} simulated nodes of the default namespace to the server, each through its own gRPC channel.
     */
    Target connect(String name, ServerProcess server, int count) throws IOException {
        return connect(name, closer.register(server), Nodes.NAMESPACE, count);
    }

    Target connect(String name, ServerProcess server, String namespace, int count) throws IOException {
        Nodes.ChannelFactory channels = name.equals(Etcd.NAME)
                ? id -> Channels.openWithoutToken(certs, namespace, id, server.port())
                : id -> Channels.open(certs, namespace, id, server.port());
        return new Target(name, server, closer.register(new Nodes(count, channels)));
    }

    /** Returns a new data directory with the given number of registered nodes. */
    Path createStore(int nodes) throws IOException {
        return PrefilledStore.create(scratch, List.of(Nodes.NAMESPACE), nodes);
    }
}

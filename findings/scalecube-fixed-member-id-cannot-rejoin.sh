#!/usr/bin/env bash
# This script tests the memberId setting in io.scalecube:scalecube-cluster 2.7.10. One member is given a fixed id, so
# that the other members can recognize it after a restart. That member shuts down gracefully and restarts immediately.
#
# Expected: the other members receive LEAVING and then ADDED, and list the member at its new address.
# Observed: the other members never list the restarted member. The restarted member reports no error and lists the
# others. However, it is missing from its own member list, because the others still gossip that its id is leaving. With
# a new memberId at each start, which is the default, a restart works as expected.
# Workaround: keep the default memberId, and put the stable identity into memberAlias or the metadata.
#
# This script uses an in-memory transport, because the library's transports listen on all interfaces. The behavior is
# the same over TCP.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars io.scalecube:scalecube-cluster:2.7.10 org.slf4j:slf4j-nop:1.7.36

cat >Memory.java <<'END'
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.cluster.transport.api.Transport;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** An in-memory transport that delivers messages between the members in this process, by address. */
final class Memory implements Transport {
    private static final Map<String, Memory> OPEN = new ConcurrentHashMap<>();
    private static final AtomicInteger PORT = new AtomicInteger(1);

    private final String address = "127.0.0.1:" + PORT.getAndIncrement();
    private final Sinks.Many<Message> received = Sinks.many().multicast().directBestEffort();

    @Override
    public Mono<Transport> start() {
        return Mono.fromCallable(() -> {
            OPEN.put(address, this);
            return this;
        });
    }

    @Override
    public Mono<Void> stop() {
        return Mono.fromRunnable(() -> OPEN.remove(address));
    }

    @Override
    public boolean isStopped() {
        return !OPEN.containsKey(address);
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public Flux<Message> listen() {
        return received.asFlux();
    }

    @Override
    public Mono<Void> send(String to, Message message) {
        return Mono.defer(() -> {
            Memory receiver = OPEN.get(to);
            if (receiver == null) {
                return Mono.error(new ConnectException(to));
            }
            receiver.received.emitNext(message, Sinks.EmitFailureHandler.busyLooping(Duration.ofSeconds(1)));
            return Mono.empty();
        });
    }

    @Override
    public Mono<Message> requestResponse(String to, Message request) {
        Mono<Message> response = listen()
                .filter(message -> request.correlationId().equals(message.correlationId()))
                .next();
        return Mono.zip(response, send(to, request).thenReturn(true)).map(both -> both.getT1());
    }
}
END
cat >Seen.java <<'END'
import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterConfig;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.Member;
import java.util.List;

public class Seen {
    public static void main(String[] args) throws Exception {
        restart("node-2", "node-2");
        restart("node-2", "node-2b");
        System.exit(0);
    }

    private static void restart(String id, String idAfterwards) throws Exception {
        Cluster other = start("node-1");
        Cluster node = start(id, other.address());
        while (other.otherMembers().isEmpty()) {
            Thread.sleep(100);
        }
        node.shutdown();
        node.onShutdown().block();
        node = start(idAfterwards, other.address());
        Thread.sleep(10_000);
        System.out.printf("%s comes back as %s: the other lists %s, it lists %s%n", id, idAfterwards, ids(other), ids(node));
    }

    private static Cluster start(String id, String... seeds) {
        return new ClusterImpl(ClusterConfig.defaultLocalConfig().memberId(id).membership(m -> m.seedMembers(seeds)))
                .transportFactory(() -> config -> new Memory())
                .startAwait();
    }

    private static List<String> ids(Cluster cluster) {
        return cluster.members().stream().map(Member::id).sorted().toList();
    }
}
END
javac -cp 'lib/*' Memory.java Seen.java
expect "$(java -cp 'lib/*:.' Seen)" <<'END'
node-2 comes back as node-2: the other lists [node-1], it lists [node-1]
node-2 comes back as node-2b: the other lists [node-1, node-2b], it lists [node-1, node-2b]
END

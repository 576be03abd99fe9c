package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rollcall.pekko.Rollcall;
import io.rollcall.systemtests.harness.JvmSetup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.pattern.Patterns;

/** Runs Pekko members that gossip and down each other much faster than by default. */
final class PekkoFramework implements Framework {
    private static final Config DEFAULTS = ConfigFactory.parseString("""
            pekko {
              extensions = ["io.rollcall.pekko.Rollcall"]
              actor.provider = cluster
              log-dead-letters = off
              remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
              remote.artery.bind.bind-timeout = 1m
              remote.artery.advanced.shutdown-flush-timeout = 100ms
              cluster {
                jmx.enabled = off
                periodic-tasks-initial-delay = 50ms
                gossip-interval = 100ms
                leader-actions-interval = 100ms
                seed-node-timeout = 1s
                failure-detector.acceptable-heartbeat-pause = 8s
                downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
                split-brain-resolver.stable-after = 4s
              }
            }
            """);

    private static final Config TLS = ConfigFactory.parseString(
            "pekko.remote.artery { transport = tls-tcp, ssl.ssl-engine-provider = io.rollcall.pekko.PeerTlsProvider }");

    /** @param overrides settings in HOCON that replace the defaults */
    static ActorSystem create(Map<String, String> settings, String overrides) {
        return ActorSystem.create(
                "test",
                ConfigFactory.parseString(overrides)
                        .withFallback(ConfigFactory.parseMap(settings).atPath("rollcall"))
                        .withFallback("true".equals(settings.get("peer-tls")) ? TLS : ConfigFactory.empty())
                        .withFallback(DEFAULTS));
    }

    static void terminate(ActorSystem system) {
        system.terminate();
        assertThat(system.getWhenTerminated()).succeedsWithin(JvmSetup.TIMEOUT);
    }

    @Override
    public Member start(int id, Map<String, String> settings, Path storage) throws Exception {
        return start(settings, "pekko.coordinated-shutdown.exit-jvm = " + settings.containsKey("exit-jvm"));
    }

    /** Restores Pekko's default intervals, and slows down its timer thread. */
    @Override
    public Framework forManyMembers() {
        return (_, settings, _) -> start(settings, """
                pekko.scheduler.tick-duration = 100ms
                pekko.cluster {
                  scheduler.tick-duration = 100ms
                  gossip-interval = 1s
                  leader-actions-interval = 1s
                  seed-node-timeout = 5s
                  split-brain-resolver.stable-after = 20s
                }
                """);
    }

    private static Member start(Map<String, String> settings, String overrides) throws Exception {
        ActorSystem system = create(settings, overrides);
        try {
            return awaitReady(system);
        } catch (Exception e) {
            system.terminate();
            throw e;
        }
    }

    /** Pekko has no cluster ID, so the first member invents one, and the others copy it from the oldest member. */
    static Member awaitReady(ActorSystem system) throws ExecutionException, InterruptedException {
        CompletableFuture<String> clusterId = new CompletableFuture<>();
        system.actorOf(Props.create(ClusterIdActor.class, () -> new ClusterIdActor(clusterId)), "cluster-id");
        Rollcall.ready(system).toCompletableFuture().get();
        Cluster cluster = Cluster.get(system);
        Address oldest = Collections.min(reachableMembers(cluster), org.apache.pekko.cluster.Member.ageOrdering())
                .address();
        clusterId.complete(
                oldest.equals(cluster.selfAddress())
                        ? Long.toString(cluster.selfUniqueAddress().longUid())
                        : clusterIdOf(system, oldest, JvmSetup.TIMEOUT));
        return new PekkoMember(system, cluster, clusterId.get());
    }

    private static List<org.apache.pekko.cluster.Member> reachableMembers(Cluster cluster) {
        CurrentClusterState state = cluster.state();
        return StreamSupport.stream(state.getMembers().spliterator(), false)
                .filter(member -> !state.getUnreachable().contains(member))
                .toList();
    }

    private static String clusterIdOf(ActorSystem system, Address member, Duration timeout)
            throws ExecutionException, InterruptedException {
        return (String) Patterns.ask(system.actorSelection(member + "/user/cluster-id"), PAYLOAD, timeout)
                .toCompletableFuture()
                .get();
    }

    private record PekkoMember(ActorSystem system, Cluster cluster, String clusterId) implements Member {
        @Override
        public int memberCount() {
            return reachableMembers(cluster).size();
        }

        @Override
        public boolean isLeader() {
            return cluster.selfAddress().equals(cluster.state().getLeader());
        }

        @Override
        public void serve() throws ExecutionException, InterruptedException {
            if (cluster.isTerminated()) {
                throw new IllegalStateException("the member has left the cluster");
            }
            for (var member : reachableMembers(cluster)) {
                clusterIdOf(system, member.address(), Duration.ofSeconds(20));
            }
        }

        @Override
        public void close() {
            if (system.settings()
                    .config()
                    .getString("pekko.remote.artery.transport")
                    .equals("tls-tcp")) {
                cluster.registerOnMemberRemoved(this::limitTransportShutdown);
            }
            terminate(system);
        }

        /**
         * With TLS, Pekko 1.7.0 sometimes waits without a deadline for its transport's streams, also without Rollcall.
         * Stopping the materializers ends those streams. This runs once the member has been removed or its cluster
         * extension has stopped, so it cannot interrupt a graceful leave.
         */
        private void limitTransportShutdown() {
            ActorSelection materializers = system.actorSelection("/system/Materializers/*");
            CompletableFuture.delayedExecutor(15, TimeUnit.SECONDS)
                    .execute(() -> materializers.tell(PoisonPill.getInstance(), ActorRef.noSender()));
        }
    }

    private static final class ClusterIdActor extends AbstractActor {
        private final CompletableFuture<String> clusterId;

        ClusterIdActor(CompletableFuture<String> clusterId) {
            this.clusterId = clusterId;
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .matchAny(_ -> Patterns.pipe(clusterId, getContext().getDispatcher())
                            .to(getSender()))
                    .build();
        }
    }
}
